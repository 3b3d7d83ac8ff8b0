/**
 * The auction formats and their format-specific terms (`formatTerms`, called "own terms" in the code).
 *
 * Each term is declared once here, and its kind determines its validation, type, command-line option and form
 * field. The state machine has the formats' rules and checks that the terms are consistent.
 *
 * A test checks that these formats match the state machine's. Released formats and terms must keep their
 * meaning.
 * Source: docs/reference/protocol.md, "Formats"; docs/internals/spec.md FORMAT1 to FORMAT3.
 */

import { type Amount, amountMax } from '../money.ts'
import { hasOwn } from '../values/built-ins.ts'

const dayMs = 86_400_000

interface Ranged<Kind extends string> {
  readonly kind: Kind
  readonly min: number
  readonly max: number
  /** The default value. A term without one is required, unless `isOptional` is set. */
  readonly standard?: number
  readonly isOptional?: true
  /** A short description for users. */
  readonly words: string
}

/** An `amount` is in minor units, a `duration` in ms. */
export type OwnTerm =
  | Ranged<'amount'>
  | Ranged<'duration'>
  | Ranged<'count'>
  | {
      readonly kind: 'choice'
      readonly of: readonly string[]
      readonly standard?: string
      readonly isOptional?: true
      readonly words: string
    }

export interface FormatFacts {
  /** Which way bids move the price. */
  readonly direction: 'rising' | 'falling'
  /** Bids stay hidden until the close. */
  readonly isSealed?: true
  /** A short description for users. */
  readonly words: string
  readonly terms: Readonly<Record<string, OwnTerm>>
}

/** The terms that turn on commit and reveal for sealed bids. */
const commitmentTerms = {
  revealForMs: {
    kind: 'duration',
    min: 1_000,
    max: 30 * dayMs,
    isOptional: true,
    words: 'bids are commitments, and bidders reveal them for this long after the close',
  },
  deposit: {
    kind: 'amount',
    min: 1,
    max: 10 ** 10,
    isOptional: true,
    words: 'amount that a bidder forfeits by not revealing their bid',
  },
} as const satisfies FormatFacts['terms']

export const auctionFormats = {
  english: { direction: 'rising', words: 'the price rises, the highest bid wins', terms: {} },
  reverse: {
    direction: 'falling',
    words: 'suppliers bid, the price falls, the lowest bid wins',
    terms: {
      visibility: {
        kind: 'choice',
        of: ['price', 'rank'],
        isOptional: true,
        words: 'what bidders see before the close: the price, or only their own rank',
      },
      afterClose: {
        kind: 'choice',
        of: ['result', 'ranking'],
        isOptional: true,
        words: 'in a ranked auction, what everyone sees after the close: the winner and price, or every bid',
      },
    },
  },
  dutch: {
    direction: 'rising',
    words: 'the price falls by the clock, the first bid takes it',
    terms: {
      floor: { kind: 'amount', min: 0, max: amountMax, words: 'the lowest price' },
      fallBy: { kind: 'amount', min: 1, max: amountMax, words: 'amount of each price drop' },
      fallEveryMs: { kind: 'duration', min: 100, max: dayMs, words: 'time between price drops' },
    },
  },
  sealed: {
    direction: 'rising',
    isSealed: true,
    words: 'sealed bids, the highest bidder wins and pays their own bid',
    terms: commitmentTerms,
  },
  vickrey: {
    direction: 'rising',
    isSealed: true,
    words: 'sealed bids, the highest bidder wins and pays the second-highest bid',
    terms: commitmentTerms,
  },
  multi_unit: {
    direction: 'rising',
    isSealed: true,
    words: 'identical units go to the highest sealed bids, which name a price and a quantity',
    terms: {
      quantity: { kind: 'count', min: 1, max: 1_000_000_000, words: 'how many units are sold' },
      pricing: {
        kind: 'choice',
        of: ['uniform', 'pay_as_bid', 'highest_losing'],
        standard: 'uniform',
        words: 'what winners pay: the lowest winning price, their own price, or the highest losing price',
      },
      whenShort: {
        kind: 'choice',
        of: ['pass', 'sell'],
        standard: 'pass',
        words: 'what happens when the bids cover fewer units than are on sale',
      },
      ties: {
        kind: 'choice',
        of: ['earlier', 'drawn'],
        standard: 'earlier',
        words: 'how ties between equal prices are broken',
      },
    },
  },
} as const satisfies Readonly<Record<string, FormatFacts>>

export type FormatName = keyof typeof auctionFormats

type ValueOf<Term> = Term extends { readonly kind: 'choice'; readonly of: readonly (infer Word)[] }
  ? Word
  : Amount

type TermsOf<Name extends FormatName> = (typeof auctionFormats)[Name]['terms']
type OptionalIn<Terms> = {
  [Term in keyof Terms]: Terms[Term] extends { readonly isOptional: true } ? Term : never
}[keyof Terms]

/** A format's own terms with defaults applied. Only optional terms may be absent. */
export type OwnTermsOf<Name extends FormatName> = {
  readonly [Term in Exclude<keyof TermsOf<Name>, OptionalIn<TermsOf<Name>>>]: ValueOf<TermsOf<Name>[Term]>
} & {
  readonly [Term in OptionalIn<TermsOf<Name>>]?: ValueOf<TermsOf<Name>[Term]>
}

/** The format-specific terms of any format, by name. */
export type OwnTerms = Readonly<Record<string, number | string>>

/**
 * Looks up a format by name. An unknown format, such as one from a newer server, is treated as having a
 * rising price.
 */
export function factsOfFormat(name: string): FormatFacts {
  return hasOwn(auctionFormats, name)
    ? auctionFormats[name as FormatName]
    : { direction: 'rising', words: name, terms: {} }
}

/** Why a buy-now price does not fit the other amounts of an English auction, or `undefined`. */
export function buyNowFault({
  buyNow,
  openingBid,
  reserve = 0,
}: {
  readonly buyNow?: Amount | undefined
  readonly openingBid: Amount
  readonly reserve?: Amount | undefined
}): string | undefined {
  if (buyNow === undefined) return undefined
  if (buyNow === 0) return 'buyNow must be at least 1 (minor units); omit it for no buy-now price'
  if (buyNow < openingBid) return `buyNow must be at least openingBid (${openingBid})`
  return buyNow < reserve ? `buyNow must be at least reserve (${reserve})` : undefined
}

/** The fields that determine an auction's rules. */
interface Rules {
  readonly format: string
  readonly formatTerms?: OwnTerms
}

/** Whether each bidder sees its own rank, and nothing else of others until the close. */
export function showsRanks({ formatTerms }: Rules): boolean {
  return formatTerms?.['visibility'] === 'rank'
}

/** Whether the amounts of other bidders stay hidden until the close. */
export function areBidsSealed(rules: Rules): boolean {
  return factsOfFormat(rules.format).isSealed === true || showsRanks(rules)
}

function isOfKind(term: OwnTerm, value: number | string): boolean {
  if (term.kind === 'choice') return typeof value === 'string' && term.of.includes(value)
  return Number.isSafeInteger(value) && (value as number) >= term.min && (value as number) <= term.max
}

const units = { amount: ' (minor units)', duration: ' (ms)', count: '' } as const

/** Describes the valid values of a term, for messages. */
export function rangeInWords(term: OwnTerm): string {
  return term.kind === 'choice'
    ? `one of ${term.of.join(', ')}`
    : `an integer from ${term.min} to ${term.max}${units[term.kind]}`
}

/** Returns the validation error for a format's own terms, or `undefined` if they are valid. */
export function ownTermsFault(format: string, given: OwnTerms = {}): string | undefined {
  const { terms } = factsOfFormat(format)
  for (const name of Object.keys(given))
    if (!hasOwn(terms, name)) {
      const known = Object.keys(terms).join(', ')
      return `formatTerms.${name} must be left out: ${format} has ${known === '' ? 'no terms of its own' : `only ${known}`}`
    }
  for (const [name, term] of Object.entries(terms)) {
    const value = given[name] ?? term.standard
    if (value === undefined && 'isOptional' in term) continue
    if (value === undefined || !isOfKind(term, value))
      return `formatTerms.${name} must be ${rangeInWords(term)}`
  }
  return undefined
}

/**
 * Fills in the defaults and puts the terms in their declared order. Returns `undefined` if there are no
 * terms.
 */
export function completeTerms(format: string, given: OwnTerms = {}): OwnTerms | undefined {
  const complete = Object.entries(factsOfFormat(format).terms).flatMap(([name, { standard }]) => {
    const value = given[name] ?? standard
    return value === undefined ? [] : [[name, value] as const]
  })
  return complete.length === 0 ? undefined : Object.fromEntries(complete)
}

/** Whether a bid was refused because it does not reach the asking bid. */
export function isShortOfAskingBid(code: string): boolean {
  return code === 'bid_too_low' || code === 'bid_too_high'
}

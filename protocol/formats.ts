/**
 * The formats of auctions, as clients know them, with their own terms.
 *
 * One line describes a term for everybody: its kind gives the check, the type, the option of the command line and the field
 * of a page. What a format decides, and whether its terms agree, is in the machine.
 *
 * Invariant: the formats are exactly those of the auction machine (a test compares them); a released name keeps its rules,
 * and a released term its meaning. Source: docs/reference/protocol.md, "Formats"; docs/reference/spec.md FORMAT1 to FORMAT3.
 */
import { type Amount, amountMax } from './money.ts'

const dayMs = 86_400_000

interface Ranged<Kind extends string> {
  readonly kind: Kind
  readonly min: number
  readonly max: number
  /** In the place of one that is not given; absent: it must be given, unless it is optional. */
  readonly standard?: number
  readonly isOptional?: true
  /** Half a sentence for people. */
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
  /** Nobody learns of a bid until the close. */
  readonly isSealed?: true
  /** Half a sentence for people. */
  readonly words: string
  readonly terms: Readonly<Record<string, OwnTerm>>
}

/** By which bids become commitments. */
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

/** The own terms of a format, all of them there but for optional ones. */
export type OwnTermsOf<Name extends FormatName> = {
  readonly [Term in Exclude<keyof TermsOf<Name>, OptionalIn<TermsOf<Name>>>]: ValueOf<TermsOf<Name>[Term]>
} & {
  readonly [Term in OptionalIn<TermsOf<Name>>]?: ValueOf<TermsOf<Name>[Term]>
}

/** Own terms of any format, by name. */
export type OwnTerms = Readonly<Record<string, number | string>>

/** What is known of a format by its name; a format of a newer house is taken for one whose price rises. */
export function factsOfFormat(name: string): FormatFacts {
  return Object.hasOwn(auctionFormats, name)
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

/** What an auction's rules follow from. */
interface Rules {
  readonly format: string
  readonly formatTerms?: OwnTerms
}

/** Whether each bidder sees its own rank, and nothing else of others until the close. */
export function showsRanks({ formatTerms }: Rules): boolean {
  return formatTerms?.['visibility'] === 'rank'
}

/** Whether nobody learns an amount that others bid until the close. */
export function areBidsSealed(rules: Rules): boolean {
  return factsOfFormat(rules.format).isSealed === true || showsRanks(rules)
}

function isOfKind(term: OwnTerm, value: number | string): boolean {
  if (term.kind === 'choice') return typeof value === 'string' && term.of.includes(value)
  return Number.isSafeInteger(value) && (value as number) >= term.min && (value as number) <= term.max
}

const units = { amount: ' (minor units)', duration: ' (ms)', count: '' } as const

/** What a value of this term must be. */
export function rangeInWords(term: OwnTerm): string {
  return term.kind === 'choice'
    ? `one of ${term.of.join(', ')}`
    : `an integer from ${term.min} to ${term.max}${units[term.kind]}`
}

/** Why these are not the own terms of a format, or `undefined` when they are. */
export function ownTermsFault(format: string, given: OwnTerms = {}): string | undefined {
  const { terms } = factsOfFormat(format)
  for (const name of Object.keys(given))
    if (!Object.hasOwn(terms, name)) {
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

/** The own terms of a format with what was not given, in their fixed order; `undefined` where there are none. */
export function completeTerms(format: string, given: OwnTerms = {}): OwnTerms | undefined {
  const complete = Object.entries(factsOfFormat(format).terms).flatMap(([name, { standard }]) => {
    const value = given[name] ?? standard
    return value === undefined ? [] : [[name, value] as const]
  })
  return complete.length === 0 ? undefined : Object.fromEntries(complete)
}

/**
 * The three kinds of sale. Words, filters and defaults follow these tables, which have no schemas, so that web pages can
 * import them. The words themselves are in the pages, where they are translated. Rules of bidding and access compare
 * `mode` directly, because they must not change with a table.
 *
 * Source: docs/internals/spec.md KIND1, KIND2.
 */

import type { z } from 'zod'
import type { IncrementTable } from '../money.ts'
import { incrementsForMode, type SaleMode } from './sale-modes.ts'
import type { saleBodies } from './sale-terms.ts'

export type SaleKind = SaleMode | 'timed'

/** A timed sale is stored and sent without a `mode`, as programs of every release expect. */
export const findSaleKind = (sale: { readonly mode?: SaleMode | undefined }): SaleKind => sale.mode ?? 'timed'

export const findSaleMode = (kind: SaleKind): SaleMode | undefined => (kind === 'timed' ? undefined : kind)

/** How a kind is presented. This holds for every sale of the kind, however it was created. */
interface SaleTraits {
  /** How its lots end: one after another, at one time, or when the auctioneer says so. */
  readonly closing: 'in_turn' | 'together' | 'by_hammer'
  /** The catalogue's filters by the state of a lot. */
  readonly filters: readonly ('coming' | 'unbid')[]
  /** Bidders come to a venue, where staff check them in. */
  readonly hasVenue: boolean
  /** A bidder gets one reminder for the sale, and a winner one summary, instead of messages about single lots. */
  readonly gathersNews: boolean
  /** The time that dates the sale. Forms ask for it first, and the other times move with it. */
  readonly mainTime: 'opensAt' | 'closesAt'
  /** By default it asks for donations, admits whoever checks in, and is paid at a desk. It uses no outside platforms. */
  readonly isFundraiser: boolean
}

const saleKinds: Readonly<Record<SaleKind, SaleTraits>> = {
  timed: {
    closing: 'in_turn',
    filters: ['coming', 'unbid'],
    hasVenue: false,
    gathersNews: true,
    mainTime: 'closesAt',
    isFundraiser: false,
  },
  silent: {
    closing: 'together',
    filters: ['unbid'],
    hasVenue: true,
    gathersNews: false,
    mainTime: 'closesAt',
    isFundraiser: true,
  },
  live: {
    closing: 'by_hammer',
    filters: ['coming'],
    hasVenue: true,
    gathersNews: false,
    mainTime: 'opensAt',
    isFundraiser: false,
  },
}

/** Closes that are further apart than this belong to different days of a sale, and each day has its own messages. */
export const saleBreakMs = 6 * 3_600_000

export const findKindTraits = (kind: SaleKind): SaleTraits => saleKinds[kind]

export const findTraits = (sale: { readonly mode?: SaleMode | undefined }): SaleTraits =>
  saleKinds[findSaleKind(sale)]

/** Whether the lots of a sale or a section are called from the desk, and so have no times of their own. */
export const hasAuctioneer = (part: { readonly mode?: SaleMode | undefined }): boolean =>
  findTraits(part).closing === 'by_hammer'

/** The same for a kind that a form holds. */
export const isCalledKind = (kind: SaleKind): boolean => saleKinds[kind].closing === 'by_hammer'

/** The default increments of a kind. A timed sale has none, and follows the deployment's table. */
export function findKindIncrements(kind: SaleKind, currency: string): IncrementTable | undefined {
  const mode = findSaleMode(kind)
  return mode && incrementsForMode(mode, currency)
}

type SaleDefaults = Omit<z.input<typeof saleBodies.createSale>, 'title'>

/** Lower numbers stay free for printed paddles. */
const selfPaddlesFrom = 1_000
const softClose = { windowMs: 120_000, extensionMs: 120_000 }

/** The terms that the office and the demo give a new sale. The API applies none of them by itself. */
const saleDefaults: Readonly<Record<SaleKind, SaleDefaults>> = {
  timed: {
    allowsLowerMaximum: true,
    closesEveryMs: 30_000,
    extendsAlone: true,
    selfPaddlesFrom,
    showsCollection: true,
    softClose,
  },
  silent: {
    mode: 'silent',
    refusesImplausibleBids: true,
    selfPaddlesFrom,
    showsCollection: true,
    softClose,
  },
  live: {
    mode: 'live',
    allowsLowerMaximum: true,
    showsAdvanceBids: true,
    refusesImplausibleBids: true,
    selfPaddlesFrom,
    showsCollection: true,
    needsApproval: true,
  },
}

interface Organiser {
  readonly isAuctionHouse: boolean
}

export function findSaleDefaults(kind: SaleKind, { isAuctionHouse }: Organiser): SaleDefaults {
  // An auction house opens low on purpose, so a hundred times the opening bid is no slip of the finger.
  const terms = Object.entries(saleDefaults[kind]).filter(
    ([name]) => name !== 'refusesImplausibleBids' || !isAuctionHouse,
  )
  return Object.fromEntries(terms)
}

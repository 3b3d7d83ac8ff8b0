/**
 * The three kinds of sale. Whatever depends on the kind reads it from these tables, which have no schemas, so that web
 * pages can import them. The kinds' names are in clients/web/auction/sale-words.ts, where they are translated.
 *
 * Source: docs/internals/spec.md KIND1, KIND2.
 */
import type { HttpRequestOf } from '../http/http-bodies.ts'
import type { SaleMode } from './sale-modes.ts'

export type SaleKind = SaleMode | 'timed'

/** A timed sale is stored and sent without a `mode`, as programs of every release expect. */
export const findSaleKind = (sale: { readonly mode?: SaleMode | undefined }): SaleKind => sale.mode ?? 'timed'

/** How a kind is presented. This holds for every sale of the kind, however it was created. */
interface SaleTraits {
  /** How its lots end: one after another, at one time, or when the auctioneer says so. */
  readonly closing: 'in_turn' | 'together' | 'by_hammer'
  /** The catalogue's filters by the state of a lot. */
  readonly filters: readonly ('coming' | 'unbid')[]
  /** Bidders come to a venue, where staff check them in. */
  readonly hasVenue: boolean
}

export const saleKinds: Readonly<Record<SaleKind, SaleTraits>> = {
  timed: { closing: 'in_turn', filters: ['coming', 'unbid'], hasVenue: false },
  silent: { closing: 'together', filters: ['unbid'], hasVenue: true },
  live: { closing: 'by_hammer', filters: ['coming'], hasVenue: true },
}

export const findTraits = (sale: { readonly mode?: SaleMode | undefined }): SaleTraits =>
  saleKinds[findSaleKind(sale)]

export type SaleDefaults = Omit<HttpRequestOf<'createSale'>, 'title'>

const softClose = { windowMs: 120_000, extensionMs: 120_000 }

/** The terms that the office and the demo give a new sale. The API applies none of them by itself. */
export const saleDefaults: Readonly<Record<SaleKind, SaleDefaults>> = {
  timed: {
    closesEveryMs: 30_000,
    softClose,
  },
  silent: {
    mode: 'silent',
    softClose,
  },
  live: {
    mode: 'live',
    needsApproval: true,
  },
}

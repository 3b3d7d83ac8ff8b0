/**
 * The changes to a buyer's notices on one channel. Each function returns a new value, and changes no state.
 *
 *   a match or a change ──► waits ── queued ──► the notifier asks what is news now ── delivered ──► told
 *
 * Being queued is not recorded. A later cause lets a notice wait again, and a notice that finds no news is dropped. So a notice
 * that is lost, or finds nothing to say, leaves the sale untold.
 * Source: docs/internals/spec.md MATCH1 to MATCH3, MATCH9.
 */
import type { AuctionId, SaleId } from '../../../../protocol/ids.ts'
import type { ToldMatches } from '../../../../protocol/office/match-notices.ts'
import { compact } from '../../core/compact.ts'
import type { ChannelNotices, ItemsNotice, SaleNotice } from '../../engine/buyers/notice-channels.ts'

/** Sales that a record remembers. A lot that is added to a sale which it has forgotten leads to a second notice. */
export const rememberedSalesMax = 100
/** As many as one message lists. */
const editedItemsMax = 20
const namedItemsMax = 60

export const noNotices: ChannelNotices = { sales: [] }
const noItems: ItemsNotice = { edited: [], named: [] }

/** New or edited lots of one sale, or else single items. */
export interface Cause {
  readonly saleId?: SaleId
  readonly fromMs: number
  /** For single items: the one that was edited. */
  readonly editedId?: AuctionId
}

export const findSaleNotice = (notices: ChannelNotices | undefined, saleId: SaleId): SaleNotice | undefined =>
  notices?.sales.find((sale) => sale.saleId === saleId)

function changeSale(
  notices: ChannelNotices,
  saleId: SaleId,
  change: (sale: SaleNotice) => SaleNotice,
): ChannelNotices {
  const known = findSaleNotice(notices, saleId)
  const sales =
    known === undefined
      ? [...notices.sales, change({ saleId })].slice(-rememberedSalesMax)
      : notices.sales.map((sale) => (sale === known ? change(sale) : sale))
  return { ...notices, sales }
}

/** Whether these matching lots call for a notice that does not wait yet. */
export function isNewsOnChannel(notices: ChannelNotices, { editedId, saleId }: Cause): boolean {
  if (saleId !== undefined) {
    const { told, waitsSinceMs } = findSaleNotice(notices, saleId) ?? {}
    return waitsSinceMs === undefined && (told === undefined || told.end !== undefined)
  }

  const { edited, named, waitsSinceMs } = notices.items ?? noItems
  if (editedId === undefined) return waitsSinceMs === undefined
  if (named.includes(editedId)) return false
  return waitsSinceMs === undefined || (edited.length < editedItemsMax && !edited.includes(editedId))
}

/** `earlierMs` is when the last daily notice from before the feature left. */
export function addCause(notices: ChannelNotices, cause: Cause, earlierMs?: number): ChannelNotices {
  const { editedId, fromMs, saleId } = cause
  if (saleId !== undefined) return changeSale(notices, saleId, (sale) => ({ waitsSinceMs: fromMs, ...sale }))

  const known = notices.items ?? compact({ ...noItems, toldAtMs: earlierMs })
  const edited = [...new Set([...known.edited, ...(editedId ? [editedId] : [])])].slice(-editedItemsMax)
  const start = known.seen === undefined && { sinceMs: fromMs }
  return { ...notices, items: { waitsSinceMs: fromMs, ...start, ...known, edited } }
}

export function markQueuedOnChannel(notices: ChannelNotices, saleId: SaleId | undefined): ChannelNotices {
  if (saleId !== undefined) return changeSale(notices, saleId, ({ waitsSinceMs: _, ...sale }) => sale)
  const { waitsSinceMs: _, ...items } = notices.items ?? noItems
  return { ...notices, items }
}

export function markTold(
  notices: ChannelNotices,
  { facts, items, saleId, toldBy }: ToldMatches & { readonly toldBy?: number },
  atMs: number,
): ChannelNotices {
  const by = compact({ toldBy })
  if (saleId !== undefined)
    return changeSale(notices, saleId, (sale) => ({ ...sale, ...by, told: facts ?? {} }))

  const { edited, named: before } = notices.items ?? noItems
  const named = [...new Set([...before, ...(items?.named ?? [])])].slice(-namedItemsMax)
  return {
    ...notices,
    items: {
      // An item may have come while this notice was on its way, so the next day looks again.
      waitsSinceMs: atMs,
      ...by,
      toldAtMs: atMs,
      seen: items?.seen ?? [],
      // The rest have ended, or were edited a moment ago. They must leave room for the coming day's edits.
      edited: edited.filter((id) => !named.includes(id)).slice(-editedItemsMax / 2),
      named,
    },
  }
}

/** Gives up everything that has not been delivered. */
export function keepTold({ items, sales }: ChannelNotices): ChannelNotices {
  return compact({
    sales: sales.flatMap(({ saleId, told }) => (told === undefined ? [] : { saleId, told })),
    items: items && compact({ toldAtMs: items.toldAtMs, edited: [], named: items.named }),
  })
}

export function shiftChannel(
  { items, sales }: ChannelNotices,
  shift: (ms: number) => number,
): ChannelNotices {
  const shiftAny = (ms: number | undefined): number | undefined => (ms === undefined ? ms : shift(ms))
  return compact({
    sales: sales.map((sale) => compact({ ...sale, waitsSinceMs: shiftAny(sale.waitsSinceMs) })),
    items:
      items &&
      compact({
        ...items,
        waitsSinceMs: shiftAny(items.waitsSinceMs),
        toldAtMs: shiftAny(items.toldAtMs),
        sinceMs: shiftAny(items.sinceMs),
      }),
  })
}

/** For a merge. The queued notices of the record that ends are dropped, so every notice waits again. */
export function joinChannels(
  one: ChannelNotices | undefined,
  other: ChannelNotices | undefined,
  atMs: number,
): ChannelNotices | undefined {
  if (one === undefined && other === undefined) return undefined

  const sales = [...(other?.sales ?? []), ...(one?.sales ?? [])]
  const told = sales.filter((sale) => sale.told !== undefined)
  const bySale = new Map([...sales, ...told].map((sale) => [sale.saleId, { ...sale, waitsSinceMs: atMs }]))

  const daily = [one?.items, other?.items].filter((items) => items !== undefined)
  const [latest] = daily.toSorted((x, y) => (y.toldAtMs ?? 0) - (x.toldAtMs ?? 0))
  return compact({
    sales: [...bySale.values()].slice(-rememberedSalesMax),
    items: latest && {
      ...latest,
      waitsSinceMs: atMs,
      edited: [...new Set(daily.flatMap(({ edited }) => edited))].slice(0, editedItemsMax),
      named: [...new Set(daily.flatMap(({ named }) => named))].slice(-namedItemsMax),
    },
  })
}

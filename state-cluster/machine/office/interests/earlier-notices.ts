/**
 * Notices before the feature `delivered_notices`, each of which went by both mail and push. Old logs replay by these rules, so do not change them.
 *
 * note_matches: records that new lots match these buyers' interests. Its successor is `note_news`.
 * note_items_mailed: records that a notice of single items has been mailed. Its successor is `note_told`.
 *
 * Replies: done. Events: none.
 */
import { count, id, list, optional } from '../../../../lib/wire/codec.ts'
import type { SaleId, SubjectId } from '../../../../protocol/ids.ts'
import { declareCommand } from '../../core/command.ts'
import type { Reply } from '../../core/domain.ts'
import type { InterestNotices } from '../../engine/buyers/interests.ts'
import { buyersPerCommandMax } from './channel-commands.ts'
import { rememberedSalesMax } from './channel-notices.ts'

const done: Reply = { ok: true, type: 'done' }

/** New lots of one sale, or else single items, which were created from `fromMs` to `untilMs`. */
interface NewLots {
  readonly saleId?: SaleId
  readonly fromMs: number
  readonly untilMs: number
}

/** Whether no notice covers these lots, neither a past one nor one that waits. */
export function isNews(notices: InterestNotices | undefined, { saleId, untilMs }: NewLots): boolean {
  if (notices?.isOn !== true) return false
  if (saleId !== undefined) return !notices.sales.some((sale) => sale.saleId === saleId)
  return notices.itemsSinceMs === undefined && untilMs > (notices.itemsNotice?.queuedAtMs ?? 0)
}

function addMatch(notices: InterestNotices, { fromMs, saleId }: NewLots): InterestNotices {
  if (saleId === undefined)
    return { ...notices, itemsSinceMs: Math.max(fromMs, (notices.itemsNotice?.queuedAtMs ?? 0) + 1) }
  return { ...notices, sales: [...notices.sales, { saleId, matchedAtMs: fromMs }].slice(-rememberedSalesMax) }
}

export function markQueued(
  notices: InterestNotices,
  saleId: SaleId | undefined,
  atMs: number,
): InterestNotices {
  if (saleId !== undefined)
    return { ...notices, sales: notices.sales.map((sale) => (sale.saleId === saleId ? { saleId } : sale)) }

  const { itemsSinceMs: sinceMs = atMs, ...rest } = notices
  return { ...rest, itemsNotice: { ...notices.itemsNotice, sinceMs, queuedAtMs: atMs } }
}

/** New lots of one sale, or else single items, and when the first and the last of them were created. */
export const newLotsShape = { saleId: optional(id<SaleId>()), fromMs: count, untilMs: count }

export const noteMatchesCommand = declareCommand('note_matches', 865, {
  buyerIds: list(id<SubjectId>(), buyersPerCommandMax),
  ...newLotsShape,
}).as({
  mayRepeat: true,
  run({ state: { buyers } }, command) {
    for (const buyerId of command.buyerIds) {
      const buyer = buyers.getPresent(buyerId)
      if (buyer?.interestNotices !== undefined && isNews(buyer.interestNotices, command))
        buyers.setInterestNotices(buyer, addMatch(buyer.interestNotices, command))
    }
    return done
  },
})

/** Mail can wait long for the quota, so the day between two notices counts from here. */
export const noteItemsMailedCommand = declareCommand('note_items_mailed', 867, {
  buyerId: id<SubjectId>(),
}).as({
  mayRepeat: true,
  run({ atMs, state: { buyers } }, { buyerId }) {
    const buyer = buyers.getPresent(buyerId)
    const notices = buyer?.interestNotices
    if (buyer !== undefined && notices?.itemsNotice !== undefined)
      buyers.setInterestNotices(buyer, {
        ...notices,
        itemsNotice: { ...notices.itemsNotice, mailedAtMs: atMs },
      })
    return done
  },
})

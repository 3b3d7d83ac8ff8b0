/** The reads that decide which e-mail a buyer still needs. */
import { count, id, list, message, optional, record } from '../../../../lib/wire/codec.ts'
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import { closingToleranceMs } from '../../../../protocol/office/mail.ts'
import { keys } from '../../core/keys.ts'
import { readLimit, readOfGroup } from '../../core/read.ts'
import { mailHistoryCodec, toldCloseShape } from './mail-history.ts'
import { takesMailedAlerts } from './takes-alerts.ts'

const mailHistory = readOfGroup({
  code: 46,
  args: record('mail history', { buyerId: id<SubjectId>() }),
  answer: message('mail history', { history: mailHistoryCodec, groupTimeMs: count }),
  scope: () => 'first',
  dependsOn: ({ buyerId }) => [keys.person(buyerId)],
  run: ({ state }, { buyerId }) => ({
    history: state.buyers.getPresent(buyerId)?.mailHistory ?? {},
    groupTimeMs: state.group.lastAtMs,
  }),
})

/** Watchers of these lots who receive e-mail and have not been reminded of them. */
const watchersToRemind = readOfGroup({
  code: 47,
  args: record('watchers to remind', { auctionIds: list(id<AuctionId>(), 1_000), limit: readLimit }),
  answer: list(message('watch', { auctionId: id<AuctionId>(), buyerId: id<SubjectId>() })),
  scope: () => 'first',
  dependsOn: () => [keys.people],
  run({ state: { buyers } }, { auctionIds, limit }) {
    const found: { auctionId: AuctionId; buyerId: SubjectId }[] = []
    for (const auctionId of auctionIds)
      for (const buyerId of buyers.watches.watchersAfter(auctionId, undefined, buyers.watches.size)) {
        if (found.length >= limit) return found
        const buyer = buyers.get(buyerId)
        if (takesMailedAlerts(buyer?.contact) && !buyer?.mailHistory?.closing?.includes(auctionId))
          found.push({ auctionId, buyerId })
      }
    return found
  },
})

/** Watchers of these lots whose reminder stated another time than `closesAt`, or any time if that is absent. */
const remindedWatchers = readOfGroup({
  code: 44,
  args: record('reminded watchers', {
    lots: list(record('lot', { id: id<AuctionId>(), closesAt: optional(count) }), 1_000),
    limit: readLimit,
  }),
  answer: list(message('reminded watcher', { buyerId: id<SubjectId>(), ...toldCloseShape })),
  scope: () => 'first',
  dependsOn: () => [keys.people],
  run({ state: { buyers } }, { limit, lots }) {
    const found = []
    for (const { closesAt = 0, id: lotId } of lots)
      for (const buyerId of buyers.watches.watchersAfter(lotId, undefined, buyers.watches.size)) {
        if (found.length >= limit) return found
        const told = buyers.get(buyerId)?.mailHistory?.closes?.find(({ auctionId }) => auctionId === lotId)
        if (told !== undefined && Math.abs(told.closesAt - closesAt) >= closingToleranceMs)
          found.push({ buyerId, ...told })
      }
    return found
  },
})

export const mailReads = { mailHistory, remindedWatchers, watchersToRemind }

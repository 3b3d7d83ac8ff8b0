/** The reads that decide which e-mail a buyer still needs. */
import { count, id, list, message, record } from '../../../../lib/wire/codec.ts'
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import { mayReceiveMail } from '../../../../protocol/mail-kinds.ts'
import { readLimit, readOfGroup } from '../../core/read.ts'
import { mailHistoryCodec } from './mail-history.ts'

const mailHistory = readOfGroup({
  code: 46,
  args: record('mail history', { buyerId: id<SubjectId>() }),
  answer: message('mail history', { history: mailHistoryCodec, groupTimeMs: count }),
  scope: () => 'first',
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
  run({ state: { buyers } }, { auctionIds, limit }) {
    const found: { auctionId: AuctionId; buyerId: SubjectId }[] = []
    for (const auctionId of auctionIds)
      for (const buyerId of buyers.watches.watchersAfter(auctionId, undefined, buyers.watches.size)) {
        if (found.length >= limit) return found
        const buyer = buyers.get(buyerId)
        if (
          mayReceiveMail(buyer?.contact, 'CLOSING_SOON') &&
          !buyer?.mailHistory?.closing?.includes(auctionId)
        )
          found.push({ auctionId, buyerId })
      }
    return found
  },
})

export const mailReads = { mailHistory, watchersToRemind }

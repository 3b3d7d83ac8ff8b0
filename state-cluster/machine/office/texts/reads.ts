/** The reads of text messages. All need the feature `text_messages`. */
import { added, count, id, list, mark, message, optional, record, text } from '../../../../lib/wire/codec.ts'
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import { keys, listShareKeys } from '../../core/keys.ts'
import { findRehearsalOf } from '../../../../protocol/sales/practice.ts'
import { readOfGroup } from '../../core/read.ts'
import { numberCodec, textHistoryCodec } from '../../engine/buyers/mobile.ts'
import { findKeyNumber } from '../../engine/buyers/ways-in.ts'
import { isLive } from '../billing/book.ts'
import { bookId, ofBook } from '../billing/ids.ts'
import { isWinHeld } from '../billing/resale/notices.ts'
import { listSharedPurchases, resolveParty } from '../billing/shared-bills.ts'
import { dayMs, failureCodec } from './text-log.ts'

const buyerId = id<SubjectId>()
const scope = () => 'first' as const
const candidatesPerRead = 200

/** The records that a number may sign in to, each with its number as stored. The server parses those. */
const numberCandidates = readOfGroup({
  code: 800,
  args: record('number candidates', {
    number: numberCodec,
    /** Lists the records that have the number, even if it does not sign in. Needs the feature `right_phone`. */
    withClosed: added(mark),
  }),
  answer: list(message('candidate', { buyerId, stored: text() })),
  scope,
  dependsOn: () => [keys.people],
  run: ({ state }, { number, withClosed }) =>
    state.buyers.numbers
      .listCandidates(number)
      .flatMap((buyer) => {
        const all = withClosed ? [buyer.mobile?.number, buyer.contact?.phone] : [findKeyNumber(state, buyer)]
        if (findRehearsalOf(buyer.id) !== undefined) return []
        return all.flatMap((stored) => (stored === undefined ? [] : { buyerId: buyer.id, stored }))
      })
      .slice(0, candidatesPerRead),
})

const textHistory = readOfGroup({
  code: 801,
  args: record('text history', { buyerId }),
  answer: message('text history', { history: textHistoryCodec, groupTimeMs: count }),
  scope,
  dependsOn: ({ buyerId }) => [keys.person(buyerId)],
  run: ({ state }, args) => ({
    history: state.buyers.getPresent(args.buyerId)?.textHistory ?? { bidding: {}, wins: [], winSentAtMs: 0 },
    groupTimeMs: state.group.lastAtMs,
  }),
})

const textLog = readOfGroup({
  code: 802,
  args: record('text log', {}),
  answer: message('text log', {
    sent: message('sent texts', { alerts: count, codes: count, newCodes: count }),
    failures: list(failureCodec),
    problem: optional(failureCodec),
  }),
  scope,
  dependsOn: () => [keys.texts, keys.moment],
  run({ state: { group, textLog: log } }) {
    const atMs = group.lastAtMs
    const { failures, problem } = log.content
    const sent = {
      alerts: log.countSent('alerts', atMs),
      codes: log.countSent('codes', atMs),
      newCodes: log.countSent('newCodes', atMs),
    }
    return { sent, failures, ...(problem && problem.atMs > atMs - dayMs && { problem }) }
  },
})

/** The lots on a person's bill, except wins that staff have yet to announce. */
const announcedWins = readOfGroup({
  code: 803,
  args: record('announced wins', { bookId, buyerId }),
  answer: list(id<AuctionId>()),
  scope: ofBook,
  dependsOn: ({ bookId, buyerId }) => listShareKeys(bookId, buyerId),
  run({ state }, args) {
    const book = state.books.get(args.bookId)
    if (book === undefined) return []
    return listSharedPurchases(book, resolveParty(book, args.buyerId))
      .filter((purchase) => isLive(purchase) && !isWinHeld(book, purchase))
      .map(({ auctionId }) => auctionId)
  },
})

export const textReads = { announcedWins, numberCandidates, textHistory, textLog }

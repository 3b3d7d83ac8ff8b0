/** The reads of text messages. All need the feature `text_messages`. */
import { added, count, id, list, mark, message, optional, record, text } from '../../../../lib/wire/codec.ts'
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import { findRehearsalOf } from '../../../../protocol/sales/practice.ts'
import { keys, listShareKeys } from '../../core/keys.ts'
import { readOfGroup } from '../../core/read.ts'
import { numberCodec, textHistoryCodec } from '../../engine/buyers/mobile.ts'
import { findKeyNumber } from '../../engine/buyers/ways-in.ts'
import { bookId, ofBook } from '../billing/ids.ts'
import { isAnnounced } from '../billing/letters/sale-wins.ts'
import { listSharedPurchases, resolveParty } from '../billing/shared-bills.ts'
import { emptyHistory } from './sent-texts.ts'
import { dayMs, failureCodec } from './text-log.ts'

const buyerId = id<SubjectId>()
const scope = () => 'first' as const
const candidatesPerRead = 200
const peoplePerRead = 500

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
  answer: message('text history', {
    history: textHistoryCodec,
    groupTimeMs: count,
    /** The texts on which no carrier has reported yet. */
    openTextIds: added(list(text())),
    /** Another record has the same mobile number. */
    sharesNumber: added(mark),
    /** How long the sender needs for the texts that it has. It is exact just after a command. */
    backlogMs: added(count),
  }),
  scope,
  dependsOn: () => [keys.people, keys.texts, keys.moment],
  run({ state: { buyers, group, textLog: log } }, args) {
    const {
      mobile,
      sentTexts = [],
      textHistory: history = emptyHistory,
    } = buyers.getPresent(args.buyerId) ?? {}
    const sharesNumber = mobile !== undefined && buyers.numbers.listHolders(mobile.number).length > 1
    return {
      history,
      groupTimeMs: group.lastAtMs,
      openTextIds: sentTexts.filter(({ state }) => state === 'accepted').map(({ textId }) => textId),
      ...(sharesNumber && { sharesNumber }),
      backlogMs: Math.max(0, (log.content.busyUntilMs ?? 0) - group.lastAtMs),
    }
  },
})

/** A page of the last day's texts on which no carrier has reported yet. */
const openTexts = readOfGroup({
  code: 804,
  args: record('open texts', { after: optional(buyerId) }),
  answer: message('open texts', {
    texts: list(message('open text', { buyerId, number: numberCodec, textId: text() })),
    next: optional(buyerId),
  }),
  scope,
  dependsOn: () => [keys.people, keys.texts, keys.moment],
  run({ state: { buyers, group, textLog: log } }, { after }) {
    const texts: { buyerId: SubjectId; number: string; textId: string }[] = []
    if (log.countSent('alerts', group.lastAtMs) === 0) return { texts }

    let last = after
    for (let scanned = 0; scanned < peoplePerRead; scanned++) {
      last = buyers.ids.firstAfter(last)
      if (last === undefined) break

      const { mobile, sentTexts = [] } = buyers.get(last) ?? {}
      for (const { atMs, state, textId } of sentTexts) {
        const isOpen = state === 'accepted' && textId !== '' && atMs > group.lastAtMs - dayMs
        if (isOpen && mobile) texts.push({ buyerId: last, number: mobile.number, textId })
      }
    }
    return { texts, ...(last && { next: last }) }
  },
})

const textLog = readOfGroup({
  code: 802,
  args: record('text log', {}),
  answer: message('text log', {
    sent: message('sent texts', { alerts: count, codes: count, newCodes: count }),
    failures: list(failureCodec),
    problem: optional(failureCodec),
    repliedIds: added(list(buyerId)),
  }),
  scope,
  dependsOn: () => [keys.texts, keys.moment],
  run({ state: { group, textLog: log } }) {
    const atMs = group.lastAtMs
    const { failures, problem, repliedIds = [] } = log.content
    const sent = {
      alerts: log.countSent('alerts', atMs),
      codes: log.countSent('codes', atMs),
      newCodes: log.countSent('newCodes', atMs),
    }
    return { sent, failures, repliedIds, ...(problem && problem.atMs > atMs - dayMs && { problem }) }
  },
})

/** The lots on a person's bill, except wins that wait for staff or for the sale's summary. */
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
      .filter((purchase) => isAnnounced(book, purchase))
      .map(({ auctionId }) => auctionId)
  },
})

export const textReads = { announcedWins, numberCandidates, openTexts, textHistory, textLog }

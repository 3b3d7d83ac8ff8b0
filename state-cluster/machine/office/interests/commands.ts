/**
 * set_interest_notices: a buyer asks for notices of matching auctions, or stops them.
 * note_matches: records that new lots match these buyers' interests. With `delivered_notices`, `note_news` does.
 * queue_matches: puts the next notices that are due into the outbox.
 * note_items_mailed: records that a notice of single items has been mailed. With `delivered_notices`, `note_told` does.
 *
 *   new lots ── note_matches ──► waits in the buyer's row ── queue_matches ──► outbox ──► mail, push
 *
 * Replies: done; set_interest_notices also terms_invalid (unknown buyer). Events: none. Outbox entries: `kindsByLane`.
 * Notices wait in the rows, because thousands in the outbox would fill the publisher's window and hold up all others.
 * Source: docs/internals/spec.md MATCH1 to MATCH4.
 */
import { count, flag, id, list, optional } from '../../../../lib/wire/codec.ts'
import type { SaleId, ServerId, SubjectId } from '../../../../protocol/ids.ts'
import { declareCommand } from '../../core/command.ts'
import type { ApplyContext, DomainState, Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import { findNextNotice, type NoticeLane } from '../../engine/buyers/interests.ts'
import { queueMailEntry } from '../../engine/buyers/mail.ts'
import { buyersPerCommandMax, channelCommands, setChannel } from './channel-commands.ts'
import { markQueuedOnChannel, noNotices } from './channel-notices.ts'
import { earlierLanes } from './earlier-lanes.ts'
import { addMatch, dropWaiting, isNews, markQueued } from './notices.ts'

/** Notices of a lane in the outbox at a time. It is below the publisher's window, and enough to keep a mail server busy. */
const queuedNoticesMax = 400

const done: Reply = { ok: true, type: 'done' }

const kindsByLane = {
  both: 'NEW_MATCHES',
  mail: 'MATCH_MAIL',
  corrections: 'MATCH_CORRECTION',
  news: 'MATCH_MAIL',
  push: 'MATCH_PUSH',
} as const

export const listLanes = ({ group }: DomainState): readonly NoticeLane[] =>
  group.has('recorded_messages') ? ['both', 'corrections', 'news', 'push'] : earlierLanes

export const countRoom = ({ outbox }: DomainState, lane: NoticeLane): number =>
  queuedNoticesMax - outbox.countOf(kindsByLane[lane])

/** New lots of one sale, or else single items, and when the first and the last of them were created. */
export const newLotsShape = { saleId: optional(id<SaleId>()), fromMs: count, untilMs: count }

const setInterestNoticesCommand = declareCommand('set_interest_notices', 864, {
  buyerId: id<SubjectId>(),
  isOn: flag,
}).as({
  mayRepeat: true,
  run({ state: { buyers } }, { buyerId, isOn }) {
    const buyer = buyers.getPresent(buyerId)
    if (buyer === undefined) return refuse('terms_invalid')

    const notices = { sales: [], ...buyer.interestNotices, isOn }
    buyers.setInterestNotices(buyer, isOn ? notices : dropWaiting(notices))
    return done
  },
})

const noteMatchesCommand = declareCommand('note_matches', 865, {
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

const queueMatchesCommand = declareCommand('queue_matches', 866, {
  /** The server that publishes the outbox entries, if it is live. */
  serverId: id<ServerId>(),
}).as({
  mayRepeat: true,
  run(context, { serverId }) {
    for (const lane of listLanes(context.state)) queueDue(context, lane, serverId)
    return done
  },
})

function queueDue(context: ApplyContext, lane: NoticeLane, through: ServerId): void {
  const { atMs, state } = context
  const { buyers } = state
  const channel = lane === 'push' ? lane : 'mail'

  for (let left = Math.min(buyersPerCommandMax, countRoom(state, lane)); left > 0; left--) {
    const { first } = buyers.interests.due[lane]
    const buyer = first && buyers.get(first.buyerId)
    const notices = buyer?.interestNotices
    const next = findNextNotice(notices, lane)
    if (buyer === undefined || notices === undefined || next === undefined || next.dueMs > atMs) break

    if (lane === 'both') buyers.setInterestNotices(buyer, markQueued(notices, next.saleId, atMs))
    else setChannel(state, buyer, channel, markQueuedOnChannel(notices[channel] ?? noNotices, next.saleId))
    queueMailEntry(context, { kind: kindsByLane[lane], recipient: buyer.id, about: next.saleId, through })
  }
}

/** Mail can wait long for the quota, so the day between two notices counts from here. */
const noteItemsMailedCommand = declareCommand('note_items_mailed', 867, { buyerId: id<SubjectId>() }).as({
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

export const interestCommands = [
  setInterestNoticesCommand,
  noteMatchesCommand,
  queueMatchesCommand,
  noteItemsMailedCommand,
  ...channelCommands,
] as const

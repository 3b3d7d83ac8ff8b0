/**
 * set_interest_notices: a buyer asks for notices of matching auctions, or stops them.
 * queue_matches: puts the next notices that are due into the outbox.
 *
 *   new lots ── note_news ──► waits in the buyer's row ── queue_matches ──► outbox ──► mail, push
 *
 * Replies: done; set_interest_notices also terms_invalid (unknown buyer). Events: none. Outbox entries: `kindsByLane`.
 * Notices wait in the rows, because thousands in the outbox would fill the publisher's window and hold up all others.
 * Source: docs/internals/spec.md MATCH1 to MATCH4.
 */
import { flag, id } from '../../../../lib/wire/codec.ts'
import type { ServerId, SubjectId } from '../../../../protocol/ids.ts'
import { declareCommand } from '../../core/command.ts'
import type { ApplyContext, DomainState, Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import { findNextNotice, type NoticeLane } from '../../engine/buyers/interests.ts'
import { queueMailEntry } from '../../engine/buyers/mail.ts'
import { buyersPerCommandMax, channelCommands, setChannel } from './channel-commands.ts'
import { markQueuedOnChannel, noNotices } from './channel-notices.ts'
import { earlierLanes } from './earlier-lanes.ts'
import { markQueued, noteItemsMailedCommand, noteMatchesCommand } from './earlier-notices.ts'
import { dropWaiting } from './notices.ts'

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

export const interestCommands = [
  setInterestNoticesCommand,
  noteMatchesCommand,
  queueMatchesCommand,
  noteItemsMailedCommand,
  ...channelCommands,
] as const

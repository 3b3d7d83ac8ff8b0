/**
 * Codecs for the link messages behind the view of the cluster: what processes announce, and what a node reports.
 *
 * Source: docs/internals/spec.md WATCH12.
 */
import {
  added,
  count,
  flag,
  list,
  message,
  optional,
  pair,
  text,
  type ValueOf,
  word,
} from '../../lib/wire/codec.ts'
import { ownersViewCodec } from '../machine/index.ts'
import { memberRows } from './member-wire.ts'

/** The most servers that one failover names as its heirs. */
export const heirsMax = 256

const name = text(160)

const failover = message('failover', {
  at: count,
  kind: word({ leader: 1, server: 2, monitor: 3 }),
  group: count,
  /** The new leader's term, the dead server's epoch or the new lease's token. It identifies the failover. */
  serial: count,
  from: name,
  to: list(name, heirsMax),
  auctions: optional(count),
})
export type RecordedFailover = ValueOf<typeof failover>

/** A fact that only one process knows, and that the state nodes remember for everybody. */
export const announcement = message('announcement', {
  failover: optional(failover),
  /** The number of messages in the notification queue. */
  queued: optional(count),
})
export type Announcement = ValueOf<typeof announcement>

/** How far a node has come in one group. */
const progress = message('progress', {
  /** The leader that it knows, or 0. */
  leaderId: count,
  appliedIndex: count,
  /** It cannot get past an entry without an operator. */
  isStalled: flag,
})

export const nodeReport = message('node report', {
  groups: list(
    message('group report', {
      term: count,
      commitIndex: count,
      /** Empty while the node cannot read its state. */
      owners: ownersViewCodec,
      /** Present only in the leader's report. */
      members: optional(memberRows),
      progress: added(progress),
    }),
  ),
  /** Each peer whose connection was lost, and when (epoch ms). */
  lostPeers: list(pair(count, count)),
  clients: list(
    message('known client', {
      name,
      /** Absent while it is connected. */
      lostAt: optional(count),
      /** A monitor declared this server dead, so it did not simply stop. */
      hasFailed: flag,
    }),
  ),
  failovers: list(failover),
  queued: optional(count),
})
export type NodeReport = ValueOf<typeof nodeReport>

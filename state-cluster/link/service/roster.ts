/**
 * What a state node remembers of the other processes: who is connected, who was lost and when, and recent failovers.
 *
 * It is kept in memory and never logged. A restarted node has forgotten it, so readers merge the rosters of all nodes.
 *
 * Source: docs/internals/spec.md WATCH12.
 */
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { GroupId } from '../../../protocol/ids.ts'
import type { LeaderView } from '../../replica/feed.ts'
import type { Announcement, NodeReport, RecordedFailover } from '../survey-wire.ts'

const failoversMax = 20
const lostClientsMax = 256
/** A lost server or monitor may have been retired or renamed, so it is forgotten after a day. */
const lostClientMsMax = 86_400_000
const queueCountMsMax = 15_000

export class Roster {
  readonly #clock: Clock
  readonly #lostPeers = new Map<number, number>()
  /** By principal, oldest first. */
  readonly #lostClients = new Map<string, { readonly lostAt: number; hasFailed: boolean }>()
  readonly #leaders = new Map<GroupId, number>()
  #failovers: readonly RecordedFailover[] = []
  #queue: { readonly queued: number; readonly atMs: number } | undefined

  constructor(clock: Clock) {
    this.#clock = clock
  }

  notePeer(nodeId: number, isUp: boolean): void {
    if (isUp) this.#lostPeers.delete(nodeId)
    else if (!this.#lostPeers.has(nodeId)) this.#lostPeers.set(nodeId, this.#clock.nowMs())
  }

  noteClient(name: string, isUp: boolean): void {
    if (isUp) this.#lostClients.delete(name)
    else this.#loseClient(name)
  }

  noteLeader(group: GroupId, { leaderId, term }: LeaderView): void {
    if (leaderId === 0) return
    const previous = this.#leaders.get(group)
    this.#leaders.set(group, leaderId)
    if (previous === undefined || previous === leaderId) return
    const at = this.#clock.nowMs()
    this.#record({ at, kind: 'leader', group, serial: term, from: `${previous}`, to: [`${leaderId}`] })
  }

  receive({ failover, queued }: Announcement): void {
    if (queued !== undefined) this.#queue = { queued, atMs: this.#clock.monotonicMs() }
    if (failover === undefined) return
    this.#record(failover)
    // A server that hangs can be declared dead before its connection to this node times out.
    if (failover.kind === 'server') this.#loseClient(`server:${failover.from}`).hasFailed = true
  }

  /** `connected` are the principals of the node's open sessions that are not silent. */
  report(connected: readonly string[]): Omit<NodeReport, 'groups'> {
    const oldestMs = this.#clock.nowMs() - lostClientMsMax
    const lost = [...this.#lostClients]
      .filter(([name, { lostAt }]) => lostAt > oldestMs && !connected.includes(name))
      .map(([name, facts]) => ({ name, ...facts }))
    const queue = this.#queue
    const isFresh = queue !== undefined && this.#clock.monotonicMs() - queue.atMs < queueCountMsMax
    return {
      lostPeers: [...this.#lostPeers],
      clients: [...connected.map((name) => ({ name, hasFailed: false })), ...lost],
      failovers: this.#failovers,
      ...(isFresh && { queued: queue.queued }),
    }
  }

  #loseClient(name: string): { hasFailed: boolean } {
    const lost = { lostAt: this.#clock.nowMs(), hasFailed: this.#lostClients.get(name)?.hasFailed ?? false }
    this.#lostClients.delete(name)
    this.#lostClients.set(name, lost)
    const [oldest = name] = this.#lostClients.keys()
    if (this.#lostClients.size > lostClientsMax) this.#lostClients.delete(oldest)
    return lost
  }

  #record(failover: RecordedFailover): void {
    this.#failovers = [failover, ...this.#failovers].slice(0, failoversMax)
  }
}

/**
 * Notices a leader that is reachable but commits nothing, so that this process does not call itself ready.
 *
 * While all is well it sends nothing. After a sign of trouble it probes the leaders at every status check, until they
 * commit again.
 *
 * Source: docs/internals/spec.md WATCH14.
 */
import { flag } from '../../../lib/wire/codec.ts'
import type { Timing } from '../../../lib/wire/timing.ts'
import type { GroupId } from '../../../protocol/ids.ts'
import { ClusterError, type GroupStatus } from '../../cluster.ts'
import { encodeRequest } from '../wire.ts'
import type { Leaders } from './leaders.ts'
import { type ReadRequestLimits, ReadRequests } from './read-requests.ts'

/** The share of a read's timeout that a probe waits. It is a little more than the leader waits (commit-probe.ts). */
const timeoutShare = 0.6

export class CommitWatch {
  readonly #leaders: Leaders
  readonly #requests: ReadRequests
  /** The groups whose leader said that it commits nothing, each with that leader's term. */
  readonly #stuck = new Map<GroupId, number>()
  #isInDoubt = false
  #isChecking = false

  constructor(timing: Timing, { readsMax, readTimeoutMs }: ReadRequestLimits, leaders: Leaders) {
    this.#leaders = leaders
    this.#requests = new ReadRequests(timing, { readsMax, readTimeoutMs: timeoutShare * readTimeoutMs })
  }

  /** A new leader starts with a clean record. */
  isStuck(groupId: GroupId): boolean {
    return this.#stuck.get(groupId) === this.#leaders.termOf(groupId)
  }

  /** Call this when a command had to be retried or got no outcome. */
  doubt(): void {
    this.#isInDoubt = true
  }

  /** Probes if there is a reason to. `groups` is the last status of a node. */
  check(groups: readonly GroupStatus[]): void {
    const isDue = this.#isInDoubt || groups.some(({ groupId, ready }) => !ready || this.isStuck(groupId))
    if (!isDue || this.#isChecking) return

    this.#isInDoubt = false
    this.#isChecking = true
    void this.probe(groups.map(({ groupId }) => groupId)).finally(() => {
      this.#isChecking = false
    })
  }

  /** Whether a command from this process would commit in every group. */
  async probe(groups: readonly GroupId[]): Promise<boolean> {
    const results = await Promise.all(groups.map((groupId) => this.#probeGroup(groupId)))
    return !results.includes(false)
  }

  /** Sends the probes that waited for a leader. */
  flush(): void {
    this.#requests.flush()
  }

  close(): void {
    this.#requests.close()
  }

  async #probeGroup(groupId: GroupId): Promise<boolean> {
    if (this.#leaders.of(groupId) === undefined) return false

    let term = 0
    try {
      const commits = await this.#requests.request({
        target: () => this.#leaders.of(groupId),
        encode: (id) => {
          term = this.#leaders.termOf(groupId)
          return encodeRequest({ type: 'probe', id, groupId, ...this.#leaders.forwardingOf(groupId) })
        },
        decode: flag.decode,
      })
      if (commits) this.#stuck.delete(groupId)
      else this.#stuck.set(groupId, term)
      return commits
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      return false
    }
  }
}

/** Gets signed checkpoints and inclusion proofs for the routes that return them. Source: docs/internals/spec.md LEDGER13. */
import { type Clock, sleep } from '../../../lib/runtime/clock.ts'
import { KeyedCounts } from '../../../lib/runtime/keyed-counts.ts'
import type { HttpQueryOf } from '../../../protocol/http/http-queries.ts'
import type { GroupId } from '../../../protocol/ids.ts'
import type { Entry } from '../../../protocol/ledger/entry.ts'
import {
  type Cluster,
  ClusterError,
  type PlacedEvent,
  proofsPerReadMax,
  reads,
} from '../../../state-cluster/engine.ts'
import { hasRole } from '../auth/auth.ts'
import { problemAnswer } from '../http/answers.ts'
import type { Call } from '../http/route.ts'
import type { HttpAnswer } from '../transport/socket.ts'

/** How long a request waits for a checkpoint that covers what it asks for. */
const signedWithinMs = 4_000
const signedPollMs = 100

type Disclosure = HttpQueryOf<'outcome'>['disclose']

class NotFound extends Error {}

/** Ends an `admitted` handler with `not_found`. */
export function notFound(detail: string): never {
  throw new NotFound(detail)
}

/** Requests for ledger proofs in flight. A further one gets `overloaded`, unless it comes from an operator or auditor. */
export const proofCallsMax = 256
/** Requests for ledger proofs in flight per client, operators included (`overloaded`). */
export const ownProofCallsMax = 8

export class Prover {
  readonly cluster: Pick<Cluster, 'read'>
  readonly #calls = new KeyedCounts()
  readonly #clock: Clock

  constructor(cluster: Cluster, clock: Clock) {
    this.cluster = cluster
    this.#clock = clock
  }

  /** Wraps a handler that reads the ledger, and limits how many such requests are in flight. */
  readonly admitted =
    <Query>(answer: (call: Call<Query>) => Promise<HttpAnswer>) =>
    async (call: Call<Query>): Promise<HttpAnswer> => {
      const { address, identity } = call
      const isExempt = hasRole(identity, 'operator') || hasRole(identity, 'auditor')
      const client = identity?.subject ?? address
      const isFull = this.#calls.total >= proofCallsMax && !isExempt
      if (isFull || this.#calls.get(client) >= ownProofCallsMax) return problemAnswer('overloaded')

      this.#calls.add(client, 1)
      try {
        return await answer(call)
      } catch (error) {
        if (error instanceof NotFound) return problemAnswer('not_found', { detail: error.message })
        throw error
      } finally {
        this.#calls.add(client, -1)
      }
    }

  async ledgerOf(groupId: GroupId) {
    const ledger = await this.cluster.read(reads.ledger, { groupId })
    return ledger ?? notFound('the ledger is not enabled: see MARTILLO_LEDGER')
  }

  /** Waits for a signed checkpoint that covers `position`, or by default the whole current ledger. */
  async signed(groupId: GroupId, position?: number) {
    const clock = this.#clock
    const untilMs = clock.monotonicMs() + signedWithinMs
    const first = await this.ledgerOf(groupId)
    const needed = position === undefined ? first.size : position - first.base
    for (let { head } = first; ; { head } = await this.ledgerOf(groupId)) {
      if (head.signed !== undefined && head.signed.size >= needed) return { ...head, ...head.signed }
      if (clock.monotonicMs() >= untilMs)
        throw new ClusterError('unavailable', 'no majority has signed the ledger')
      await sleep(clock, signedPollMs)
    }
  }

  async prove(
    groupId: GroupId,
    size: number,
    all: readonly PlacedEvent[],
    disclose: Disclosure,
  ): Promise<readonly Entry[]> {
    const entries: Entry[] = []
    const shown = (['party', 'amount'] as const).filter((name) => disclose === 'all' || disclose === name)
    for (let at = 0; at < all.length; at += proofsPerReadMax) {
      const events = all.slice(at, at + proofsPerReadMax)
      const proven = await this.cluster.read(reads.inclusionProofs, { groupId, size, events })
      for (const one of proven ?? notFound('this is older than the ledger, or the ledger has no such size'))
        entries.push({
          index: one.index,
          leaf: one.leaf,
          secrets: shown.map((name) => one[name]).filter((secret) => secret !== undefined),
          proof: one.proof,
        })
    }
    return entries
  }
}

/**
 * Finds out when no server acts under a merged id any more.
 *
 * A server learns of a merge by polling, and until then may still give the old id a paddle. Once it knows, and has finished the
 * requests that it admitted before, it records a confirmation. Source: docs/internals/spec.md PERSON5.
 */
import { sleep } from '../../../../lib/runtime/clock.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { ClusterError, reads } from '../../../../state-cluster/index.ts'
import { firstGroup } from '../../../engine/access/revoked.ts'
import type { Engine } from '../../../engine/feature.ts'
import { derive } from '../../../engine/http/derived-ids.ts'

const checkEveryMs = 100
/** A server that has just failed never confirms. */
const timeoutMs = 10_000

export type BarrierContext = Pick<
  Engine,
  | 'clock'
  | 'cluster'
  | 'config'
  | 'faults'
  | 'readAuctionTime'
  | 'released'
  | 'revoked'
  | 'tokens'
  | 'watchWrites'
>

const nameConfirmation = (mergedId: SubjectId, serverId: string): string =>
  derive('merge known', mergedId, serverId)

export class MergeBarrier {
  readonly #context: BarrierContext

  constructor(context: BarrierContext) {
    this.#context = context
    context.tokens.merges.listeners.add(({ atMs, fromId }) => {
      if (context.readAuctionTime() - atMs > timeoutMs) return
      this.#confirm(fromId).catch((error: unknown) => {
        // The timeout covers a lost confirmation.
        if (!(error instanceof ClusterError)) context.faults.report(error, 'intent')
      })
    })
  }

  /** Resolves once every live server has stopped using this id, or at the timeout. Rejects with `ClusterError`. */
  async wait(mergedId: SubjectId): Promise<void> {
    await this.#context.revoked()
    const areWritesDone = this.#context.watchWrites()
    await this.#until(async () => areWritesDone() && (await this.#haveOthersConfirmed(mergedId)))
  }

  async #confirm(mergedId: SubjectId): Promise<void> {
    const { cluster, config, watchWrites } = this.#context
    if ((await this.#listOtherServers()).length === 0) return
    await this.#until(watchWrites())

    // A finished intent is a short-lived record that every server can read.
    const id = nameConfirmation(mergedId, config.serverId as string)
    await cluster.propose(firstGroup(cluster), {
      type: 'save_intent',
      id,
      kind: 'merge_known',
      step: 0,
      state: '{}',
      isDone: true,
    })
  }

  async #haveOthersConfirmed(mergedId: SubjectId): Promise<boolean> {
    for (const serverId of await this.#listOtherServers()) {
      const id = nameConfirmation(mergedId, serverId)
      if ((await this.#context.cluster.read(reads.intent, { id })) === undefined) return false
    }
    return true
  }

  async #listOtherServers(): Promise<string[]> {
    const { cluster, config } = this.#context
    const { servers } = await cluster.read(reads.owners, { groupId: firstGroup(cluster) })
    return servers
      .filter(({ serverId, standing }) => standing === 'live' && serverId !== config.serverId)
      .map(({ serverId }) => serverId)
  }

  async #until(holds: () => boolean | Promise<boolean>): Promise<void> {
    const { clock, released } = this.#context
    const deadlineMs = clock.monotonicMs() + timeoutMs
    while (!(await holds()) && clock.monotonicMs() < deadlineMs) {
      await sleep(clock, checkEveryMs, released)
      if (released.aborted) throw new ClusterError('stopped', 'the server is closing')
    }
  }
}

/**
 * Runs a node's ledger cosigners, one for each group.
 *
 * A replica signs nothing after it has stopped or while it installs a snapshot. A leader starts signing only
 * once its timeline has begun.
 *
 * Source: docs/internals/spec.md LEDGER5.
 */

import type { CancelTimer, Clock } from '../../lib/runtime/clock.ts'
import type { Signer } from '../../lib/runtime/signatures.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { ClusterError } from '../cluster.ts'
import { Cosigner, type LedgerAlarm, type SignedGroup } from '../ledger/cosigner.ts'
import type { Cosignature } from '../peers/cosignature.ts'
import type { Replica } from '../replica/replica.ts'

/**
 * The signing interval, and so roughly the longest wait for a receipt. An unchanged ledger is not re-signed.
 */
const signEveryMs = 500

export interface CosigningOptions {
  readonly nodeId: number
  readonly signer: Signer
  readonly clock: Clock
  readonly replicas: readonly Replica[]
  readonly broadcast: (groupId: GroupId, cosignature: Cosignature) => void
  readonly alarm: (alarm: LedgerAlarm, groupId: GroupId) => void
}

export class Cosigning {
  readonly #clock: Clock
  readonly #groups: readonly { readonly replica: Replica; readonly cosigner: Cosigner }[]
  #cancelTick: CancelTimer | undefined

  constructor({ alarm, broadcast, clock, nodeId, replicas, signer }: CosigningOptions) {
    this.#clock = clock
    this.#groups = replicas.map((replica) => ({
      replica,
      cosigner: new Cosigner({
        nodeId,
        signer,
        nowMs: () => clock.nowMs(),
        broadcast: (cosignature) => broadcast(replica.groupId, cosignature),
        alarm: (raised) => alarm(raised, replica.groupId),
      }),
    }))
  }

  start(): void {
    this.#cancelTick = this.#clock.setTimer(signEveryMs, () => {
      this.start()
      for (const { cosigner, replica } of this.#groups) withLedger(replica, (group) => cosigner.tick(group))
    })
  }

  stop(): void {
    this.#cancelTick?.()
  }

  receive(from: number, groupId: GroupId, cosignature: Cosignature): void {
    const one = this.#groups[groupId]
    if (one !== undefined) withLedger(one.replica, (group) => one.cosigner.receive(group, from, cosignature))
  }
}

function withLedger(replica: Replica, work: (group: SignedGroup) => void): void {
  try {
    replica.read(({ ledger, state }) => {
      if (ledger === undefined) return
      const origin = ledger.originIn(state.house.timeline)
      work({ ledger, origin, isLeader: replica.status().ready, voters: replica.voters })
    })
  } catch (error) {
    // The replica has reported why it cannot be read, and signatures are sent again.
    if (!(error instanceof ClusterError)) throw error
  }
}

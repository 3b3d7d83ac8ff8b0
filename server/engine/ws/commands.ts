/**
 * Tracks the commands from sockets that are waiting for their outcome.
 *
 * Commands of one event-loop iteration are proposed as a batch with a single promise, and each finds its
 * outcome by its index. bids.ts and orders.ts build the responses.
 *
 * Invariant: every command gets exactly one response, even if another command fails.
 * Source: docs/reference/websocket.md; docs/internals/spec.md LINK15.
 */

import type { ClientFrame } from '../../../protocol/socket/client-frames.ts'
import {
  type Added,
  type Batch,
  type ClusterErrorCode,
  isBatch,
  outcomeAt,
  type Reply,
} from '../../../state-cluster/engine.ts'
import { type ChargeContext, chargeForOldLot } from '../auth/old-lot-bids.ts'
import type { Backlog } from '../limits/backlog.ts'
import type { Tally } from '../limits/tally.ts'
import { type FaultContext, refuseByFault } from './refuse.ts'
import type { SocketSession } from './socket-session.ts'

export interface CommandContext extends FaultContext, ChargeContext {
  /** Commands in flight. */
  readonly pending: Tally
  readonly backlog: Backlog
}

export interface Asked<Frame> {
  readonly session: SocketSession
  readonly frame: Frame
  /** Monotonic ms. */
  readonly sinceMs: number
}

/** Sends the response to a frame, given the outcome of its command. */
export type Answer<Frame> = (asked: Asked<Frame>, outcome: Reply | ClusterErrorCode) => void

interface Waiting extends Asked<ClientFrame> {
  /** The command's index in its batch. */
  readonly at: number
  readonly answer: Answer<ClientFrame>
}

export class Commands {
  readonly #context: CommandContext
  /** The waiting commands of each batch that has no outcome yet. */
  readonly #waiting = new Map<Batch, Waiting[]>()

  constructor(context: CommandContext) {
    this.#context = context
  }

  /**
   * Responds to the frame when the outcome of its command is known. Call it directly after adding the command,
   * which must still be the last one of its batch.
   */
  wait<Frame extends ClientFrame>(
    session: SocketSession,
    frame: Frame,
    added: Added,
    answer: Answer<Frame>,
  ): void {
    const { backlog, clock, pending } = this.#context
    const isWaiting = isBatch(added)
    const at = isWaiting ? added.count - 1 : 0
    // The cast is safe because `answer` is only ever called with this frame.
    const ofFrame = answer as unknown as Answer<ClientFrame>
    const command: Waiting = { session, frame, sinceMs: clock.monotonicMs(), at, answer: ofFrame }

    // `#end` undoes these counts, also for a command that was refused before it joined a batch.
    session.commandCount += 1
    pending.add()
    if (!isWaiting) {
      this.#end(command, added)
      return
    }

    this.#waitingFor(added).push(command)
    backlog.add(session.holder.key)
  }

  /** The batch's waiting commands. The first call for a batch subscribes to its outcome. */
  #waitingFor(batch: Batch): Waiting[] {
    const known = this.#waiting.get(batch)
    if (known !== undefined) return known

    const waiting: Waiting[] = []
    this.#waiting.set(batch, waiting)
    void batch.outcome.then((outcome) => {
      this.#waiting.delete(batch)
      this.#context.backlog.remove(waiting.map(({ session }) => session.holder.key))
      for (const command of waiting) {
        const { identity } = command.session
        const reply = typeof outcome === 'string' ? undefined : outcome[command.at]
        if (identity !== undefined && reply !== undefined) chargeForOldLot(this.#context, identity, reply)
        this.#end(command, outcomeAt(outcome, command.at))
      }
    })
    return waiting
  }

  #end(waiting: Waiting, outcome: Reply | ClusterErrorCode): void {
    const { answer, frame, session } = waiting
    session.commandCount -= 1
    this.#context.pending.remove()

    // An error in one response must not keep the rest of the batch from theirs.
    try {
      answer(waiting, outcome)
    } catch (error) {
      refuseByFault(this.#context, session, frame, error)
    }
    session.closeIfDismissed()
  }
}

/**
 * Handles order frames: proposes their commands, sends the responses, and cancels orders on disconnect.
 *
 * Invariant: the trader is always the token's subject, never a field of the frame. Orders of a trading
 * session that a socket opened are cancelled when the socket closes, by this server or, if it dies, by the
 * state machine.
 * Source: docs/guides/exchange.md; docs/internals/spec.md ORDER5, ORDER6.
 */

import { InvariantError } from '../../../lib/runtime/assert.ts'
import { sleep } from '../../../lib/runtime/clock.ts'
import type { OrderOutcome } from '../../../protocol/exchange/exchange-answers.ts'
import type { AuctionId, GroupId, ServerId, SubjectId } from '../../../protocol/ids.ts'
import type { RejectionCode } from '../../../protocol/rejection-codes.ts'
import type { ClientFrameOf, FrameId } from '../../../protocol/socket/client-frames.ts'
import { type EncodedFrame, encodeServerFrame } from '../../../protocol/socket/encode.ts'
import {
  type Cluster,
  ClusterError,
  type ClusterErrorCode,
  type Command,
  type Reply,
} from '../../../state-cluster/engine.ts'
import type { FeatureWatch } from '../access/features.ts'
import { subjectOf } from '../auth/caller.ts'
import type { ClientLimits } from '../auth/client-limits.ts'
import {
  batchAnswers,
  findMarket,
  type OrderRequest,
  orderCommand,
  searchCost,
  type TradingRequest,
  unpackBatch,
} from '../frames/exchange-frames.ts'
import {
  confirmCancellation,
  type Decided,
  findRetryRefusal,
  listRetries,
  noRecord,
  readOutcomes,
} from '../frames/order-outcomes.ts'
import { faultMessage, faultOf } from '../http/answers.ts'
import type { Answer, Asked, CommandContext, Commands } from './commands.ts'
import { refuse, refuseByFault } from './refuse.ts'
import type { SocketSession } from './socket-session.ts'

export interface OrderContext extends CommandContext {
  readonly cluster: Pick<Cluster, 'add' | 'groupOf' | 'propose'>
  readonly clientLimits: Pick<ClientLimits, 'worked'>
  /** The socket's share of the read queue. */
  readonly readOf: (session: SocketSession) => Cluster['read']
  readonly keyedCancels: Pick<FeatureWatch, 'isOn'>
  readonly serverId: ServerId
  /** This server's epoch in a group, or `undefined` until it has registered there. */
  readonly epochOf: (groupId: GroupId) => number | undefined
}

type OpenSession = ClientFrameOf<'open_session'>
type BatchFrame = ClientFrameOf<'batch_orders'>

/** The first backoff delay between attempts to end a session. It doubles with each attempt. */
const retryMs = 100
/** The longest backoff between attempts to end the trading session of a closed socket. */
const retryMsMax = 5_000

export class Orders {
  readonly #context: OrderContext
  readonly #commands: Commands

  constructor(context: OrderContext, commands: Commands) {
    this.#context = context
    this.#commands = commands
  }

  ask(session: SocketSession, subject: SubjectId, frame: OrderRequest): void {
    const marketId = findMarket(frame)
    const epoch = session.tradingEpochs.get(keyOf(marketId, frame.session))
    const groupId = this.#groupOf(marketId)
    const takesKeys = this.#context.keyedCancels.isOn(groupId)
    const added = this.#context.cluster.add(groupId, orderCommand(subject, frame, { epoch, takesKeys }))
    this.#commands.wait(session, frame, added, this.#answer)
  }

  /** Proposes a batch in one log entry, so that all or none of it is logged, even if the socket closes. */
  askTogether(session: SocketSession, subject: SubjectId, frame: BatchFrame): void {
    const { cluster } = this.#context
    const unpacked = unpackBatch(frame)
    if (!unpacked.ok) {
      refuse(session, frame.id, { code: 'field_invalid', message: unpacked.fault })
      return
    }

    const { marketId, requests } = unpacked
    const groupId = this.#groupOf(marketId)
    const epoch = session.tradingEpochs.get(keyOf(marketId, frame.session))
    const setting = { epoch, takesKeys: this.#context.keyedCancels.isOn(groupId) }
    const commands = requests.map((request) => orderCommand(subject, request, setting))
    const outcomes = new Map<number, Reply | ClusterErrorCode>()
    for (const [at, command] of commands.entries()) {
      const added = cluster.add(groupId, command, commands.length - 1 - at)
      this.#commands.wait(session, frame, added, (asked, outcome) => {
        outcomes.set(at, outcome)
        if (outcomes.size === requests.length)
          this.#answerBatch(
            asked,
            requests,
            commands.map((_, place) => outcomes.get(place) as Reply | ClusterErrorCode),
          )
      })
    }
  }

  /** Opens a trading session. After the response, its orders are cancelled when the socket closes. */
  open(session: SocketSession, subject: SubjectId, frame: OpenSession): void {
    const { cluster, epochOf, serverId } = this.#context
    const { marketId, session: number } = frame
    const groupId = this.#groupOf(marketId)
    const epoch = epochOf(groupId)
    if (epoch === undefined) {
      refuse(session, frame.id, {
        code: 'unavailable',
        message: 'this server has not registered with the state nodes yet: try again shortly',
      })
      return
    }
    const command: Command = {
      type: 'open_session',
      marketId,
      subject,
      session: number,
      gateway: { serverId, epoch },
    }
    this.#commands.wait(session, frame, cluster.add(groupId, command), this.#opened)
  }

  /** Ends the trading sessions of a closed socket, which cancels their orders. */
  leave(session: SocketSession): void {
    const { identity, tradingEpochs } = session
    if (identity === undefined || tradingEpochs.size === 0) return
    const all = [...tradingEpochs]
    tradingEpochs.clear()
    for (const [key, epoch] of all) void this.#end(subjectOf(identity), key, epoch)
  }

  async #end(subject: SubjectId, key: string, epoch: number): Promise<void> {
    const [marketId, number] = key.split(' ') as [string, string]
    const { clock, cluster, fault } = this.#context
    const command: Command = { type: 'end_session', marketId, subject, session: Number(number), epoch }
    for (let waitMs = retryMs; ; waitMs = Math.min(retryMsMax, 2 * waitMs))
      try {
        await cluster.propose(this.#groupOf(marketId), command)
        return
      } catch (error) {
        if (!(error instanceof ClusterError)) return fault(error, 'end_session')
        // This server is shutting down, which ends its sessions anyway.
        if (!error.retryable) return
        await sleep(clock, waitMs)
      }
  }

  #groupOf(marketId: string): GroupId {
    return this.#context.cluster.groupOf(marketId as AuctionId)
  }

  readonly #answer: Answer<OrderRequest> = ({ frame, session, sinceMs }, outcome) => {
    const { clock, metrics } = this.#context
    const replyTo = frame.id
    if (typeof outcome === 'string') {
      const code = faultOf(outcome)
      metrics.orders.add(1, { outcome: code })
      refuse(session, replyTo, { code, message: faultMessage(outcome) })
      return
    }
    this.#charge(session, frame, outcome)
    metrics.orders.add(1, { outcome: outcome.ok ? 'accepted' : outcome.code })
    metrics.orderSeconds.observe((clock.monotonicMs() - sinceMs) / 1000)
    const isResent = frame.type === 'cancel_order' && Boolean(frame.ageMs)
    this.#sendWithOutcomes(session, frame, { requests: [frame], replies: [outcome], isResent }, ([found]) =>
      encodeAnswer(frame, confirmCancellation(outcome, found), found),
    )
  }

  #answerBatch(
    { frame, session, sinceMs }: Asked<BatchFrame>,
    requests: readonly TradingRequest[],
    outcomes: readonly (Reply | ClusterErrorCode)[],
  ): void {
    const { clock, metrics } = this.#context
    const { bookId, id: replyTo, session: ofSession } = frame
    const seconds = (clock.monotonicMs() - sinceMs) / 1000
    const replies: Reply[] = []
    let fault: Parameters<typeof faultOf>[0] | undefined
    for (const [at, outcome] of outcomes.entries()) {
      if (typeof outcome === 'string') {
        fault = outcome
        metrics.orders.add(1, { outcome: faultOf(fault) })
        continue
      }
      replies.push(outcome)
      this.#charge(session, requests[at] as TradingRequest, outcome)
      metrics.orders.add(1, { outcome: outcome.ok ? 'accepted' : outcome.code })
      metrics.orderSeconds.observe(seconds)
    }
    if (fault !== undefined) refuse(session, replyTo, { code: faultOf(fault), message: faultMessage(fault) })
    else {
      this.#sendWithOutcomes(
        session,
        frame,
        { requests, replies, isResent: Boolean(frame.ageMs) },
        (found) => {
          const answers = [...batchAnswers(replies, found)]
          return encodeServerFrame({ type: 'orders_batched', replyTo, bookId, session: ofSession, answers })
        },
      )
    }
  }

  /** Sends the response immediately, or after a read if the frame holds a retry. */
  #sendWithOutcomes(
    session: SocketSession,
    frame: OrderRequest | BatchFrame,
    decided: Decided,
    encode: (outcomes: readonly (OrderOutcome | undefined)[]) => EncodedFrame,
  ): void {
    const { identity } = session
    if (identity === undefined || listRetries(decided).length === 0) {
      session.send(encode([]))
      return
    }

    const cluster = { read: this.#context.readOf(session) }
    readOutcomes(cluster, subjectOf(identity), decided)
      .then((outcomes) => session.send(encode(outcomes)))
      .catch((error: unknown) => refuseByFault(this.#context, session, frame, error))
  }

  #charge(
    { identity }: SocketSession,
    { type }: Pick<OrderRequest | OpenSession, 'type'>,
    reply: Reply,
  ): void {
    const { clientLimits, clock } = this.#context
    if (identity !== undefined) clientLimits.worked(identity, searchCost(type, reply), clock.monotonicMs())
  }

  readonly #opened: Answer<OpenSession> = ({ frame, session }, outcome) => {
    const { id: replyTo, marketId, session: number } = frame
    if (typeof outcome !== 'string') this.#charge(session, frame, outcome)
    if (typeof outcome === 'string') {
      const code = faultOf(outcome)
      refuse(session, replyTo, { code, message: faultMessage(outcome) })
    } else if (!outcome.ok)
      session.send(encodeServerFrame({ type: 'order_rejected', replyTo, code: outcome.code }))
    else if (outcome.type === 'session') {
      const { epoch, last } = outcome
      session.tradingEpochs.set(keyOf(marketId, number), epoch)
      session.send(encodeServerFrame({ type: 'session_opened', replyTo, marketId, session: number, last }))
      // The socket may have closed while the command was in flight.
      if (!session.isOpen) this.leave(session)
    } else throw new InvariantError(`${outcome.type} is no reply to open_session`)
  }
}

/** Builds the response to a single request. `outcome` is that of its first attempt, if it is a retry. */
function encodeAnswer(frame: OrderRequest, reply: Reply, outcome: OrderOutcome | undefined): EncodedFrame {
  const replyTo = frame.id
  if (!reply.ok) return encodeRefusal(replyTo, reply.code)
  if (reply.type === 'orders_cancelled')
    return encodeServerFrame({ type: 'orders_cancelled', replyTo, count: reply.count })
  if ((reply.type !== 'order' && reply.type !== 'order_known') || !('number' in frame))
    throw new InvariantError(`${reply.type} is no reply to an order`)

  const { bookId, number, session } = frame
  const { left, orderId } = reply
  const placed = { type: 'order_placed', replyTo, bookId, session, number, orderId, left } as const
  if (reply.type === 'order') return encodeServerFrame(placed)

  const code = findRetryRefusal(orderId, outcome)
  if (code !== undefined) return encodeRefusal(replyTo, code)
  return encodeServerFrame({ ...placed, repeated: true, outcome: outcome ?? { status: 'unknown' } })
}

function encodeRefusal(replyTo: FrameId, code: RejectionCode): EncodedFrame {
  return code === 'outcome_unknown'
    ? encodeServerFrame({ type: 'error', replyTo, code, message: noRecord, final: true })
    : encodeServerFrame({ type: 'order_rejected', replyTo, code })
}

const keyOf = (marketId: string, session: number): string => `${marketId} ${session}`

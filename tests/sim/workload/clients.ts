/** Sends requests, retries them through other servers, and compares each response with the log. */

import type { Random } from '../../../lib/runtime/random.ts'
import type { RequestId, SaleId, SubjectId } from '../../../protocol/ids.ts'
import type { ClusterErrorCode } from '../../../state-cluster/cluster.ts'
import type { Command, Reply } from '../../../state-cluster/machine/index.ts'
import type { CheckedGroup } from '../checked-group.ts'
import { isSame } from '../checks.ts'
import { requestKey } from '../ledger.ts'
import type { ModelLot } from '../model-lot.ts'
import { namesWhatItMade } from '../remembered.ts'
import type { RunParts } from '../run-parts.ts'
import type { SimServer } from '../server.ts'

export type ClientCommand = Extract<Command, { requestId: RequestId }>

interface Operation {
  readonly number: number
  readonly client: string
  readonly command: ClientCommand
  /** The group that handles the request. */
  readonly group: CheckedGroup
  /**
   * The group's highest acknowledged index before the first attempt. The request's own index must be higher.
   */
  readonly floorIndex: number
  attempts: number
  readonly fromMs: number
  /** An attempt may have been proposed. */
  isUncertain: boolean
  /** Attempts without any answer yet. */
  open: number
  reply: Reply | undefined
  isGivenUp: boolean
}

const attemptsMax = 6
/** How late a copy of a request may arrive, and how many one bidder makes in that time. Source: REQUEST4. */
const requestLifeMs = 60_000
const requestsInLifeMax = 100
export const tagLists = [[], ['art'], ['art', 'clock'], ['oak']]

export class SimClients {
  readonly context: RunParts
  readonly random: Random
  /** Created, and not known to have ended. */
  lots: string[] = []
  auctions = 0
  readonly sales: SaleId[] = []
  operations = 0
  isStopped = false
  /** The newest index that was acknowledged to any client, by group. */
  readonly #ackIndex = new Map<CheckedGroup, number>()
  readonly open = new Set<Operation>()
  /** Requests of which every attempt was refused as not proposed. */
  readonly refused: Operation[] = []
  readonly accepted: Operation[] = []
  /** Requests that the state machine refused. No copy of them may ever be accepted. */
  readonly denied: Operation[] = []
  /** When each bidder made its recent requests. */
  readonly #requestedAtMs = new Map<string, number[]>()
  /** The auction of the newest answer. */
  lastAnsweredId = ''
  /** The highest `seq` of each auction in any answer. */
  readonly acknowledgedSeq = new Map<string, number>()

  constructor(context: RunParts, random: Random) {
    this.context = context
    this.random = random
  }

  nextRequestId(): RequestId {
    return `r${this.operations + 1}` as RequestId
  }

  pickServer(): SimServer {
    return this.random.pick(this.context.servers.filter((server) => !server.host.endsWith('-double')))
  }

  findLot(id: string): ModelLot | undefined {
    return this.context.groupOf(id).auditor.lots.get(id)
  }

  /**
   * Rate-limits each subject, so that newer requests cannot evict a remembered one while a copy of it may
   * still arrive.
   */
  mayRequest(subject: string): boolean {
    const nowMs = this.context.world.elapsedMs
    const recent = (this.#requestedAtMs.get(subject) ?? []).filter((atMs) => atMs > nowMs - requestLifeMs)
    const mayAsk = recent.length < requestsInLifeMax
    if (mayAsk) recent.push(nowMs)
    this.#requestedAtMs.set(subject, recent)
    return mayAsk
  }

  submit(client: string, command: ClientCommand, done?: (reply: Reply | undefined) => void): void {
    this.operations += 1
    const id = 'auctionId' in command ? command.auctionId : 'saleId' in command ? command.saleId : undefined
    const group = this.context.groupOf(id)
    const operation: Operation = {
      number: this.operations,
      client,
      command,
      group,
      floorIndex: this.#ackIndex.get(group) ?? 0,
      attempts: 0,
      fromMs: this.context.world.elapsedMs,
      isUncertain: false,
      open: 0,
      reply: undefined,
      isGivenUp: false,
    }
    this.open.add(operation)
    this.#attempt(operation, this.pickServer(), done)
  }

  #attempt(operation: Operation, server: SimServer, done?: (reply: Reply | undefined) => void): void {
    const { world, network, history, counts } = this.context
    const random = this.random
    operation.attempts += 1
    operation.open += 1
    const { number, client, attempts: attempt } = operation
    const ageMs = Math.max(1, Math.ceil(world.elapsedMs - operation.fromMs))
    const command = attempt === 1 ? operation.command : { ...operation.command, ageMs }
    if (attempt > 1) counts.add('retries')
    history.note({
      type: 'invoke',
      op: number,
      attempt,
      client,
      server: server.host,
      atMs: world.elapsedMs,
      command,
    })
    let isOver = false
    const end = (outcome: Reply | ClusterErrorCode | 'timeout'): void => {
      const isLate = isOver
      isOver = true
      if (typeof outcome !== 'string') {
        history.note({ type: 'response', op: number, attempt, atMs: world.elapsedMs, reply: outcome })
        this.#answered(operation, outcome, done)
      }
      if (isLate) return
      operation.open -= 1
      if (typeof outcome === 'string') this.#failed(operation, attempt, outcome, done)
    }
    world.schedule(random.pick([800, 3_000, 8_000]), () => {
      if (!isOver) end('timeout')
    })
    network.carryCall(() => {
      server.receive(operation.group.groupId, command, (outcome) => {
        network.carryCall(() => end(outcome))
      })
    })
  }

  #answered(operation: Operation, reply: Reply, done?: (reply: Reply | undefined) => void): void {
    const { checks, counts, world } = this.context
    const { command, number, group } = operation
    const known = group.ledger.answered.get(requestKey(command))
    const facts = (): string => `operation ${number}, ${JSON.stringify(command)}: ${JSON.stringify(reply)}`
    checks.hold(known !== undefined, 'acknowledged bids survive', () => `${facts()} is nowhere in the log`)
    if (known === undefined) return
    checks.hold(
      !namesWhatItMade(command) && (reply.ok || known.reply.ok)
        ? isSame(known.reply, reply) || isUnknown(reply)
        : known.replies.some((one) => isSame(one, reply)),
      'a retry counts once',
      () => `${facts()}, first answered ${JSON.stringify(known.reply)}`,
    )
    if (operation.reply !== undefined) return
    if (isUnknown(reply)) {
      counts.add('outcomes.forgotten')
      this.open.delete(operation)
      operation.isGivenUp = true
      done?.(undefined)
      return
    }
    checks.hold(
      known.index > operation.floorIndex,
      'linearizable',
      () =>
        `${facts()} is at ${known.index}; ${operation.floorIndex} was acknowledged before it was requested`,
    )
    operation.reply = reply
    this.#ackIndex.set(group, Math.max(this.#ackIndex.get(group) ?? 0, known.index))
    if ('seq' in reply && reply.seq !== undefined && 'auctionId' in command) {
      this.lastAnsweredId = command.auctionId
      const before = this.acknowledgedSeq.get(command.auctionId) ?? 0
      this.acknowledgedSeq.set(command.auctionId, Math.max(before, reply.seq))
    }
    if (this.open.delete(operation)) {
      counts.add(reply.ok ? `acknowledged.${command.type}` : `rejected.${reply.code}`)
      if (isBid(command)) counts.add(reply.ok ? 'bids.acknowledged' : 'bids.refused')
      if (reply.ok) this.accepted.push(operation)
      else this.denied.push(operation)
      done?.(reply)
      // Some clients retry although they have a response, a few so late that the request has been forgotten.
      if (!this.isStopped && this.random.chance(0.05)) {
        const withinMs = this.random.chance(0.3) ? 90_000 : 5_000
        world.schedule(this.random.unit() * withinMs, () => {
          if (!this.isStopped) this.#attempt(operation, this.pickServer())
        })
      }
    }
  }

  #failed(
    operation: Operation,
    attempt: number,
    code: ClusterErrorCode | 'timeout',
    done?: (reply: Reply | undefined) => void,
  ): void {
    const { world, history, counts } = this.context
    const random = this.random
    const isSafe = code === 'unavailable' || code === 'overloaded'
    if (!isSafe) operation.isUncertain = true
    history.note({
      type: isSafe ? 'refused' : 'unknown',
      op: operation.number,
      attempt,
      atMs: world.elapsedMs,
      code,
    })
    if (operation.reply !== undefined || operation.isGivenUp) return
    if (operation.attempts < attemptsMax && random.chance(0.9)) {
      world.schedule(20 + random.unit() * 600 * operation.attempts, () => {
        if (operation.reply === undefined) this.#attempt(operation, this.pickServer(), done)
      })
      return
    }
    operation.isGivenUp = true
    this.open.delete(operation)
    const ofBids = isBid(operation.command)
    if (operation.isUncertain || operation.open > 0) counts.add(ofBids ? 'bids.unknown' : 'others.unknown')
    else {
      counts.add(ofBids ? 'bids.unavailable' : 'others.unavailable')
      this.refused.push(operation)
    }
    done?.(undefined)
  }
}

function isBid({ type }: Command): boolean {
  return ['place_bid', 'buy_now', 'withdraw_bid', 'lower_maximum', 'commit_bid', 'reveal_bid'].includes(type)
}

function isUnknown(reply: Reply): boolean {
  return !reply.ok && reply.code === 'outcome_unknown'
}

export function bidderId(number: number): SubjectId {
  return `bidder:${number}` as SubjectId
}

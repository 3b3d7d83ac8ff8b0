/**
 * The exchange workload: traders who place, replace and cancel orders in one book, through random servers.
 *
 * A trader sends one command at a time and retries it until there is a reply. Occasionally a session ends,
 * the book enters a call auction, or a stop or all-or-nothing order is placed. exchange-rule.ts checks the
 * trades. Whichever attempt gets the reply, the resting order that it reports must match the log.
 *
 * Source: docs/internals/spec.md ORDER1 to ORDER5.
 */

import type { Random } from '../../lib/runtime/random.ts'
import type { GroupId, SubjectId } from '../../protocol/ids.ts'
import type { Command, PlaceOrder, Reply } from '../../state-cluster/machine/index.ts'
import { fees } from './exchange-rule.ts'
import type { RunParts } from './run-parts.ts'
import type { SimServer } from './server.ts'

const marketId = 'market'
const bookId = 'market:gold'
const traderCount = 5
const tick = 5
const patienceMs = 700

const terms = {
  base: 'GOLD',
  quote: 'USD',
  tick,
  lotUnits: 1,
  ...fees,
  staticBandPpm: 0,
  dynamicBandPpm: 150_000,
  volatilityMs: 2_000,
  protectionPpm: 50_000,
}

interface Trader {
  readonly subject: SubjectId
  number: number
  epoch: number
}

export class Traders {
  readonly #context: RunParts
  readonly #random: Random
  readonly #groupId: GroupId
  #isStopped = false
  /** Commands without an answer yet. */
  openCount = 0

  constructor(context: RunParts, random: Random) {
    this.#context = context
    this.#random = random
    this.#groupId = context.groupOf(marketId).groupId
  }

  start(): void {
    if (this.#context.options.ordersPerSecond === 0) return
    const subjects = Array.from({ length: traderCount }, (_, at) => `trader:${at}` as SubjectId)
    const funds = subjects.flatMap((subject) =>
      ['GOLD', 'USD'].map((asset): Command => {
        const money = { marketId, subject, asset, amount: 1e9, isDeposit: true }
        return { type: 'move_funds', transferId: `${subject} ${asset}`, ...money }
      }),
    )
    const accounts = subjects.map(
      (subject): Command => ({ type: 'configure_account', marketId, subject, group: 0, isSuspended: false }),
    )
    this.#inSteps(
      [
        [{ type: 'create_market', marketId, feesTo: 'house' as SubjectId }],
        [{ type: 'create_book', bookId, terms }, ...accounts],
        [{ type: 'change_phase', bookId, phase: 'continuous' }, ...funds],
      ],
      () => {
        for (const subject of subjects) this.#trade({ subject, number: 0, epoch: 0 })
        this.#conduct()
      },
    )
  }

  /** Stops sending new commands. Those in flight continue. */
  stop(): void {
    this.#isStopped = true
  }

  /** Sends each step's commands concurrently, and starts the next step when all have succeeded. */
  #inSteps([first, ...others]: readonly (readonly Command[])[], done: () => void): void {
    if (first === undefined) {
      done()
      return
    }
    let left = first.length
    const insist = (command: Command): void =>
      this.#send(command, (reply) => {
        if (reply.ok && --left === 0) this.#inSteps(others, done)
        if (!reply.ok && !this.#isStopped) this.#context.world.schedule(patienceMs, () => insist(command))
      })
    for (const command of first) insist(command)
  }

  /** Sends a trader's next command after a random delay. */
  #trade(trader: Trader): void {
    const { options, world } = this.#context
    const pauseMs = (traderCount * 1_000) / options.ordersPerSecond
    world.schedule(2 * pauseMs * this.#random.unit(), () => {
      if (this.#isStopped) return
      this.#send(this.#command(trader), (reply) => {
        if (reply.ok && reply.type === 'session') trader.epoch = reply.epoch
        this.#trade(trader)
      })
    })
  }

  #command(trader: Trader): Command {
    const random = this.#random
    const { epoch, subject } = trader
    const roll = random.below(100)
    const session = { marketId, subject, session: 0 }
    if (roll < 4) return { type: 'open_session', ...session }
    // Sometimes the gateway of an older connection ends its session late.
    if (roll < 8) return { type: 'end_session', ...session, epoch: Math.max(0, epoch - random.below(2)) }
    const older = Math.max(1, trader.number - random.below(12))
    if (roll < 22) return { type: 'cancel_order', subject, bookId, session: 0, number: older }
    const number = ++trader.number
    const price = tick * (95 + random.below(11))
    const quantity = 1 + random.below(30)
    if (roll < 40)
      return { type: 'replace_order', subject, bookId, session: 0, number, order: older, price, quantity }
    const order: PlaceOrder = {
      type: 'place_order',
      subject,
      bookId,
      session: 0,
      number,
      isBuy: random.chance(0.5),
      price,
      quantity,
      force: random.pick(['gtc', 'gtc', 'gtc', 'day', 'ioc', 'fok'] as const),
      selfTrade: random.pick(['cancel_newest', 'cancel_oldest', 'cancel_both', 'decrement'] as const),
      ...(random.chance(0.1) && { stopPrice: tick * (95 + random.below(11)) }),
    }
    return epoch > 0 && random.chance(0.5) ? { ...order, epoch } : order
  }

  /** Periodically changes the book's phase, which starts call auctions and resumes halted trading. */
  #conduct(): void {
    this.#context.world.schedule(3_000 + 4_000 * this.#random.unit(), () => {
      if (this.#isStopped) return
      const phase = this.#random.pick(['closing_auction', 'continuous', 'continuous'] as const)
      this.#send({ type: 'change_phase', bookId, phase }, () => this.#conduct())
    })
  }

  /** Sends a command, and retries it through other servers until there is a reply. */
  #send(command: Command, done: (reply: Reply) => void): void {
    const { counts, servers, world } = this.#context
    let isAnswered = false
    this.openCount++
    const answered = (reply: Reply): void => {
      if (isAnswered) return
      isAnswered = true
      this.openCount--
      counts.add(`exchange.${reply.ok ? reply.type : reply.code}`)
      done(reply)
    }
    const attempt = (): void => {
      if (isAnswered) return
      const server = this.#random.pick(servers) as SimServer
      server.receive(this.#groupId, command, (outcome) => {
        if (typeof outcome !== 'string') answered(outcome)
      })
      world.schedule(patienceMs, attempt)
    }
    attempt()
  }
}

/**
 * Turns the events of a trader's account into FIX reports with sequence numbers, both live and for resends.
 *
 *   checkpoint ──replay the account stream──► numbered reports ──► now ──follow──► new reports
 *
 * Each event of the session always gets the same sequence number, in account order, even across reconnects
 * and crashes. Source: docs/guides/fix.md, "Sequence numbers"; docs/reference/protocol.md, "Streams"; spec
 * FIX3, FIX4.
 */

import { type Clock, sleep } from '../../lib/runtime/clock.ts'
import type { OwnOrderBody } from '../../protocol/exchange/exchange-answers.ts'
import { pageLimitMax } from '../../protocol/limits.ts'
import type { StreamEventBody } from '../../protocol/socket/server-frames.ts'
import { type FollowEvent, ProblemError } from '../core/index.ts'
import type { House } from './house.ts'
import type { Field } from './message.ts'
import { Numbers } from './numbers.ts'
import type { OrderFacts } from './order-facts.ts'
import { type ReportContext, Reports } from './reports.ts'
import type { Sender } from './sender.ts'
import type { Checkpoint, SessionStore } from './store.ts'

/** The session cannot continue from its sequence numbers. */
export class NumbersLost extends Error {
  readonly code = 'numbers_lost'
  readonly retryable = false
  /** True if only a sequence reset helps. Otherwise a later logon may succeed. */
  readonly isFinal: boolean

  constructor(message: string, isFinal = false) {
    super(message)
    this.isFinal = isFinal
  }
}

export const resetAdvice = 'Log on with ResetSeqNumFlag=Y'
const removedText = `Events of the account have expired. ${resetAdvice}`
const behindText = `The account has fewer events than were already reported. Try again later, or log on with ResetSeqNumFlag=Y`
/**
 * How long the gateway waits for a server that lags behind the one it used before. After that, it logs the client out
 * and advises a fresh start.
 */
const behindMsMax = 5_000
const lookAgainMs = 50
/**
 * A checkpoint is written after this many events, but no sooner than twice the number of open orders. It
 * saves replaying them.
 */
const checkpointEvery = 1_000

interface NumberedReport {
  readonly number: number
  readonly fields: readonly Field[]
}

export interface AccountOptions {
  readonly house: House
  readonly store: SessionStore
  readonly reports: ReportContext
  /** The account's `seq` before it is opened. A checkpoint knows only that of its own session's last event. */
  readonly seq: number
  readonly clock: Clock
  /** Called with the report of each new event, which must be sent. */
  readonly onReport: (number: number, fields: readonly Field[]) => void
  /** Called when the account stream has ended and no more reports will follow. */
  readonly onEnd: (reason: string) => void
}

export class Account {
  readonly #options: AccountOptions
  numbers: Numbers
  reports: Reports
  #cursor: string
  #seq: number
  /** The `seq` of the latest event in the market, whatever its session. */
  #marketSeq: number
  /** Those who wait for the stream, with the `seq` that each needs. */
  readonly #waiting = new Map<() => void, number>()
  #nextCatchUp: Promise<void> | undefined
  #sinceCheckpoint = 0

  private constructor(options: AccountOptions, from: Checkpoint) {
    this.#options = options
    this.numbers = new Numbers(from.number, options.store.own)
    this.reports = new Reports(options.reports, from.orders, (order) => options.store.noteEnded(order))
    this.#cursor = from.cursor
    this.#seq = from.seq
    this.#marketSeq = Math.max(from.seq, options.seq)
  }

  /**
   * Opens the account and replays its events up to now. Rejects with `NumbersLost`, `ClientError` or
   * `ProblemError`.
   */
  static async open(options: AccountOptions, isReset: boolean): Promise<Account> {
    const { clock, store } = options
    if (isReset || store.last === undefined) store.reset(await present(options))
    const account = new Account(options, store.last as Checkpoint)
    const untilMs = clock.monotonicMs() + behindMsMax
    for (;;) {
      const isEnd = await account.#readPage()
      if (isEnd && !account.numbers.isBehind) return account
      if (isEnd && clock.monotonicMs() > untilMs) throw new NumbersLost(behindText)
      if (isEnd) await sleep(clock, lookAgainMs)
    }
  }

  /** Whether a report was numbered after the client was last heard from. The client may be missing that report. */
  get hasUnconfirmedReports(): boolean {
    const { confirmed, own } = this.#options.store
    const [from, to] = own.at(-1) ?? [1, 1]
    return confirmed < this.numbers.next && (from > confirmed || to < this.numbers.next)
  }

  /** Restarts the sequence numbers at 1 from the current position in the account stream. */
  restartNumbers(): void {
    const { store } = this.#options
    store.reset({ number: 1, cursor: this.#cursor, seq: this.#seq, orders: this.reports.orders })
    this.numbers = new Numbers(1, store.own)
  }

  /** Reports every event from now on. */
  follow(): void {
    this.#options.house.session.follow('account', (event) => this.#onFollow(event), this.#cursor)
  }

  /** Resolves once everything that has happened so far is reported. Rejects with `ClientError` or `ProblemError`. */
  catchUp(): Promise<void> {
    // The refusals of one batch share a read. Nobody joins one that has begun, because it may be older than their refusal.
    this.#nextCatchUp ??= sleep(this.#options.clock, 0).then(() => {
      this.#nextCatchUp = undefined
      return this.#awaitPresent()
    })
    return this.#nextCatchUp
  }

  async #awaitPresent(): Promise<void> {
    const { house, reports } = this.#options
    const { seq } = await house.http.account(reports.marketId, { limit: 1 })
    if (seq > this.#marketSeq) await new Promise<void>((resolve) => this.#waiting.set(resolve, seq))
  }

  /** Resends the messages numbered `from` to `to`. Stops early when `isWanted` turns false. */
  async resend(sender: Sender, from: number, to: number, isWanted: () => boolean): Promise<void> {
    const { clock, reports: context, store } = this.#options
    const checkpoint = store.before(from)
    if (checkpoint === undefined)
      throw new NumbersLost(
        `Messages before ${store.last?.number} are no longer available. ${resetAdvice}`,
        true,
      )
    const numbers = new Numbers(checkpoint.number, store.own)
    const reports = new Reports(context, checkpoint.orders)
    const untilMs = clock.monotonicMs() + behindMsMax
    let { cursor } = checkpoint
    let next = from
    while (numbers.next <= to) {
      const page = await this.#page(cursor)
      if (!isWanted()) return
      cursor = page.next
      for (const { event } of page.events) {
        if (numbers.next > to) break
        if (!reports.isOwn(event) || event.seq <= checkpoint.seq) continue
        const fields = reports.take(event)
        const number = numbers.event()
        if (number < next) continue
        sender.ownAgain(next, number)
        sender.again(number, fields)
        next = number + 1
      }
      while (!sender.hasRoom && isWanted()) await sleep(clock, lookAgainMs)
      if (!page.isEnd || numbers.next > to) continue
      if (clock.monotonicMs() > untilMs) throw new NumbersLost(behindText)
      await sleep(clock, lookAgainMs)
    }
    if (isWanted()) sender.ownAgain(next, to + 1)
  }

  async #readPage(): Promise<boolean> {
    const page = await this.#page(this.#cursor)
    for (const { cursor, event } of page.events) this.#see(event, cursor)
    this.#cursor = page.next
    return page.isEnd
  }

  async #page(after: string) {
    const page = await this.#options.house.http
      .stream('account', { after, limit: pageLimitMax })
      .catch((error: unknown) => {
        // The position is unknown to the server, for example after a restore from a backup.
        const isUnknown = error instanceof ProblemError && error.problem.code === 'cursor_unknown'
        throw isUnknown ? new NumbersLost(`${error.message}. ${resetAdvice}`, true) : error
      })
    if (page.removedUntil !== undefined) throw new NumbersLost(removedText, true)
    return page
  }

  #see(event: StreamEventBody, cursor: string): NumberedReport | undefined {
    this.#cursor = cursor
    this.#notePosition(event)
    if (!this.reports.isOwn(event) || event.seq <= this.#seq) return undefined
    const fields = this.reports.take(event)
    this.#seq = event.seq
    const number = this.numbers.event()
    this.#sinceCheckpoint += 1
    if (this.#sinceCheckpoint >= checkpointEvery && !this.numbers.isBehind) this.#noteCheckpoint()
    return { number, fields }
  }

  #notePosition(event: StreamEventBody): void {
    const marketId = 'marketId' in event ? event.marketId : 'bookId' in event && event.bookId.split(':')[0]
    if (marketId !== this.#options.reports.marketId || !('seq' in event)) return

    this.#marketSeq = Math.max(this.#marketSeq, event.seq)
    for (const [resolve, seq] of this.#waiting)
      if (seq <= this.#marketSeq && this.#waiting.delete(resolve)) resolve()
  }

  #noteCheckpoint(): void {
    const { orders } = this.reports
    if (this.#sinceCheckpoint < 2 * orders.length) return
    this.#sinceCheckpoint = 0
    const checkpoint = { number: this.numbers.next, cursor: this.#cursor, seq: this.#seq, orders }
    this.#options.store.noteCheckpoint(checkpoint)
  }

  #onFollow(event: FollowEvent): void {
    const { onEnd, onReport } = this.#options
    if (event.type === 'refused') onEnd(`${event.message}. ${resetAdvice}`)
    else if (event.type === 'removed') onEnd(removedText)
    else if (event.type === 'event') {
      let seen: NumberedReport | undefined
      try {
        seen = this.#see(event.event, event.cursor)
      } catch (error) {
        if (!(error instanceof NumbersLost)) throw error
        onEnd(error.message)
        return
      }
      if (seen !== undefined) onReport(seen.number, seen.fields)
    }
  }
}

/** Creates the first checkpoint of a new sequence, from the open orders and the current stream position. */
async function present({ house, reports, store }: AccountOptions): Promise<Checkpoint> {
  const cursor = await new Promise<string>((resolve, reject) => {
    const end = house.session.follow('account', (event) => {
      if (event.type === 'refused') reject(new NumbersLost(event.message))
      if (event.type !== 'following') return
      end()
      resolve(event.cursor)
    })
    house.session.opened().catch(reject)
  })
  const { marketId, session } = reports
  for (;;) {
    const first = await house.http.account(marketId, { limit: pageLimitMax })
    const orders = [...first.orders]
    let page = first
    while (page.next !== undefined && page.seq === first.seq) {
      page = await house.http.account(marketId, { after: page.next, limit: pageLimitMax })
      orders.push(...page.orders)
    }
    // The account changed between two pages, so start again.
    if (page.seq !== first.seq) continue
    const names = store.log.latestReplacements()
    const own = orders
      .filter((order) => order.session === session)
      .map((order) => factsOf(order, names.get(order.number)))
    return { number: 1, cursor, seq: first.seq, orders: own }
  }
}

/** The fill prices are no longer known, so the filled part is valued at the order's limit price. */
function factsOf(
  { bookId, left, number, orderId, price, quantity, side }: OwnOrderBody,
  name = number,
): OrderFacts {
  const filled = quantity - left
  return { number, orderId, bookId, side, name, price, quantity, filled, paid: filled * price }
}

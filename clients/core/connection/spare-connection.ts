/**
 * A second connection, which a session opens while it doubts its server.
 *
 * The session keeps its own connection until the spare has proved better. A server that was only slow therefore loses no
 * response and no watch, and when all servers are cut off, no client moves. There is at most one spare, with backoff between
 * attempts.
 *
 *   none ──doubt──▶ opening ──hello──▶ greeted ──server failing, or the spare answers a bid first──▶ the session moves
 *     ▲────────────────┴── timeout, closed, cut off, no doubt left ──┘
 *
 * After a move, the former connection stays here until the pending bids are answered, because it may still answer them.
 * Source: spec CLIENT47, CLIENT48.
 */
import type { ServerFrame, ServerFrameOf } from '../../../protocol/socket/server-frames.ts'
import type { Clock, Random } from '../ports.ts'
import type { Addresses } from './addresses.ts'
import { Backoff, defaultBackoff, urgentStepMsMax } from './backoff.ts'
import type { Line } from './dialer.ts'
import type { PendingRequests } from './pending-requests.ts'

export interface SpareConnectionOptions {
  readonly clock: Clock
  readonly random: Random
  readonly addresses: Addresses
  /** Returns the address of the session's server. */
  readonly readUrl: () => string
  readonly bids: PendingRequests
  /** Starts an attempt, which leads to `onHello` or `retry`. `failures` is the number of attempts before it. */
  readonly dial: (url: string, failures: number, needsSocket: boolean) => void
  readonly cancelDialing: () => void
  /** Whether the session's server is silent or cut off. */
  readonly isFailing: () => boolean
  /** Whether the session works over HTTP, so that any socket is better. */
  readonly isPolling: () => boolean
  /** Makes the session continue on `line`. */
  readonly move: (line: Line, hello: ServerFrameOf<'hello'>) => void
}

const spareBackoff = { ...defaultBackoff, baseMs: 1_000 }

export class SpareConnection {
  readonly #options: SpareConnectionOptions
  readonly #backoff: Backoff
  #line: Line | undefined
  #hello: ServerFrameOf<'hello'> | undefined
  /** Whether `#line` is the session's former connection. */
  #isFormer = false
  /** Set while the next attempt waits for its time. */
  #cancelWait: (() => void) | undefined
  #failures = 0
  /** What the attempts are looking for, once they have begun. */
  #goal: 'server' | 'socket' | undefined

  constructor(options: SpareConnectionOptions) {
    this.#options = options
    this.#backoff = new Backoff(spareBackoff, options.random)
  }

  /**
   * Opens, uses or closes the spare, as the state of the session's server requires. Call it regularly while the session is
   * open. Without a pending bid, the first attempt comes at a random time within `spreadMs`.
   */
  review(spreadMs = 0): void {
    const { bids, cancelDialing, random } = this.#options
    const goal = this.#chooseGoal()
    const owesResponse = this.#line !== undefined && bids.hasCopied
    if (goal !== 'server' && owesResponse) return
    if (goal === undefined) {
      cancelDialing()
      this.close()
      return
    }

    // The search for another server must not inherit the long backoff of blocked sockets.
    if (this.#goal !== undefined && this.#goal !== goal) this.close()

    if (this.#hello !== undefined) this.#use()
    else if (this.#goal !== undefined) return
    else if (bids.size > 0 || spreadMs === 0) this.#open()
    else if (this.#cancelWait === undefined) this.#openLater(spreadMs * random())
  }

  #chooseGoal(): 'server' | 'socket' | undefined {
    const { bids, isFailing, isPolling } = this.#options
    if (isFailing() || bids.hasOverdue) return 'server'
    return isPolling() ? 'socket' : undefined
  }

  /** Keeps the connection that the session has just left, for the responses that it still owes. */
  keepFormer(line: Line): void {
    this.#line = line
    this.#isFormer = true
  }

  close(): void {
    this.#drop()
    this.#goal = undefined
    this.#failures = 0
    this.#backoff.reset()
  }

  /** Takes the line of an attempt that has succeeded. */
  onHello(line: Line, hello: ServerFrameOf<'hello'>): void {
    this.#drop()
    this.#line = line
    if (hello.cutOff) {
      this.onLost(line)
      return
    }

    if (!line.isPolled) this.#options.cancelDialing()
    this.#goal = 'server'
    this.#hello = hello
    this.#use()
  }

  onFrame(line: Line, frame: ServerFrame | undefined): void {
    if (line !== this.#line) return

    if (frame === undefined || ('cutOff' in frame && frame.cutOff)) this.onLost(line)
    else if (frame.type === 'bid_accepted' || frame.type === 'bid_rejected') {
      // The copy was sent seconds after the original, so a server that answers it first is the better one.
      if (this.#options.bids.answered(frame) && !this.#isFormer) this.#move()
    }
  }

  onLost(line: Line, isLate = false): void {
    if (line !== this.#line) return
    const wasAttempt = !this.#isFormer
    this.#drop()
    if (wasAttempt) this.retry(isLate)
  }

  /** Schedules the next attempt. `isLate`: the server is overloaded, so it gets the longest delay. */
  retry(isLate = false): void {
    this.#cancelWait?.()
    this.#failures += 1
    this.#openLater(this.#backoff.next(isLate, this.#options.bids.hasBids ? urgentStepMsMax : undefined))
  }

  /** Starts an attempt that is waiting for its time. */
  hurry(): void {
    if (this.#cancelWait !== undefined) this.#open()
  }

  #openLater(delayMs: number): void {
    this.#cancelWait = this.#options.clock.setTimer(delayMs, () => this.#open())
  }

  #open(): void {
    const { addresses, dial, readUrl } = this.#options
    this.#drop()
    if (this.#failures === 0) addresses.postpone(readUrl())
    this.#goal = this.#chooseGoal()
    dial(addresses.take(), this.#failures, this.#goal !== 'server')
  }

  /** A server that still talks keeps the session and its watches, and only the overdue bids go to the spare. */
  #use(): void {
    const { bids, isFailing, isPolling } = this.#options
    if (isFailing() || (isPolling() && !this.#line?.isPolled)) this.#move()
    else bids.copyOverdue((frame) => this.#line?.socket.send(this.#line.codec.encode(frame)))
  }

  #move(): void {
    const line = this.#line
    const hello = this.#hello
    if (line === undefined || hello === undefined) return
    this.#line = undefined
    this.#options.move(line, hello)
  }

  #drop(): void {
    const line = this.#line
    this.#cancelWait?.()
    this.#cancelWait = undefined
    this.#line = undefined
    this.#hello = undefined
    this.#isFormer = false
    line?.socket.close(1000, 'done')
  }
}

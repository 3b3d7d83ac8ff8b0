/**
 * The report of `martillo cluster`: a line for each failure, and the verdict.
 *
 * Its counts of bids come from the demo's bidders, who compare their own records with the history.
 */
import {
  type Audit,
  CliFailure,
  type Crowd,
  exitCodes,
  type Fairness,
  type Io,
  startCrowd,
  startNotifiedBuyer,
  type Target,
} from '../../clients/cli/index.ts'
import { sleep, systemClock } from '../../lib/runtime/clock.ts'
import type { Failover } from '../../protocol/operating/cluster-view.ts'
import type { ManagedProcess } from './managed-process.ts'
import type { Death } from './supervisor.ts'

const bidsResumeMsMax = 60_000
const notificationMsMax = 30_000

/** Returns a signal that is aborted with `signal`, or after `ms`. */
export function limitTime(signal: AbortSignal, ms: number): AbortSignal {
  const limited = new AbortController()
  void sleep(systemClock, ms, signal).then(() => limited.abort())
  return limited.signal
}

type Findings = Audit & Fairness

/** A failure that leaves its process alive. `text` completes a sentence that starts with the name. */
interface Disturbance extends Pick<Death, 'name' | 'role'> {
  readonly kind: 'freeze' | 'cut'
  readonly text: string
}

const nameProcess = ({ name, role }: Pick<Death, 'name' | 'role'>): string =>
  role === undefined ? name : `${name} (${role})`

export class Trial {
  readonly #print: (text: string, facts: object) => void
  readonly #io: Io
  /** By kind. */
  readonly #notifications = new Map<string, number>()
  /** Why the trial has failed, apart from the last audit. */
  readonly #faults = new Set<string>()
  #startMs = systemClock.monotonicMs()
  #demo: { readonly crowd: Crowd; readonly buyer: { stop(): void } } | undefined
  #deaths = 0
  #disturbances = 0
  #longestWaitMs = 0

  constructor(print: (text: string, facts: object) => void, io: Io) {
    this.#print = print
    this.#io = io
  }

  async startDemo(target: Target): Promise<void> {
    const buyer = await startNotifiedBuyer(target, (kind, text) => this.#notified(kind, text), this.#io)
    this.#demo = { buyer, crowd: await startCrowd(target, buyer.bidOn) }
    this.#startMs = systemClock.monotonicMs()
    this.#say("Simulated bidders are bidding. Ada's webhook prints the first notification of each kind", {
      event: 'demo',
    })
  }

  async untilBidsFlow(signal: AbortSignal): Promise<void> {
    await this.#demo?.crowd.untilBidsFlow(signal)
  }

  async untilLastSeconds(signal: AbortSignal): Promise<void> {
    if (!signal.aborted) await this.#demo?.crowd.untilLastSeconds(signal)
  }

  /** Reports what bidders saw of a freeze or a cut. `cause` resolves when it is over. */
  async disturb(disturbance: Disturbance, cause: () => Promise<void>): Promise<void> {
    const { kind, name, role, text } = disturbance
    this.#disturbances++
    const startMs = systemClock.monotonicMs()
    this.#takeLongestWaitMs()
    await cause()

    const seconds = Math.round((systemClock.monotonicMs() - startMs) / 1_000)
    const bids = await this.#checkBids()
    const parts = [`${nameProcess(disturbance)} ${text} for ${seconds} s`, ...describeBids(bids)]
    this.#say(parts.join('; '), { event: 'disturbed', name, role, kind, ...bids }, startMs)
  }

  async died({ cause, name, role, takeover }: Death): Promise<void> {
    this.#deaths++
    const diedMs = systemClock.monotonicMs()
    this.#takeLongestWaitMs()
    const failover = await takeover
    const heirs = failover?.to.map((id) => (failover.kind === 'leader' ? name.replace(/\d+$/, id) : id))
    const parts = [`${nameProcess({ name, role })} died of ${cause}`]
    if (takeover !== undefined) parts.push(describeTakeover(failover, heirs))
    const bids = await this.#checkBids()
    parts.push(...describeBids(bids))
    const facts = { event: 'died', name, role, cause, tookOver: heirs, auctions: failover?.auctions, ...bids }
    this.#say(parts.join('; '), facts, diedMs)
  }

  restarted({ name, pid }: ManagedProcess): void {
    this.#say(`${name} is back, with pid ${pid}`, { event: 'restarted', name, pid })
  }

  failedToStart(reason: string): void {
    this.#say(reason, { event: 'start_failed', reason })
  }

  /** Prints the verdict. Rejects with `CliFailure` unless it is good. A slow failover is reported, but is no failure. */
  async conclude({ hasRecovered }: { readonly hasRecovered: boolean }): Promise<void> {
    if (!hasRecovered) this.#faults.add('the cluster did not recover')
    const audit = await this.#endDemo()
    const notifications = [...this.#notifications.values()].reduce((sum, count) => sum + count, 0)
    const faults = [...this.#faults]
    const lines = [`Processes that died: ${this.#deaths}. Freezes and cut links: ${this.#disturbances}.`]
    if (audit !== undefined) {
      lines.unshift(
        `Lost: ${audit.lost} of ${audit.acknowledged} acknowledged bids.`,
        `Refused as late: ${audit.refusedAsLate} of ${audit.sentInTime} bids that were sent a second or more before the close.`,
        `Longest time that an old price was shown as live: ${audit.longestStaleMs} ms.`,
      )
      lines.push(
        `Counted twice or after a refusal: ${audit.wrong}. Without a response: ${audit.unanswered}.`,
        `Longest wait for a response: ${this.#longestWaitMs} ms. Notifications that Ada received: ${notifications}.`,
      )
    }
    const passed = faults.length === 0
    this.#print(['', ...lines, passed ? 'Passed.' : 'FAILED.'].join('\n'), {
      event: 'verdict',
      passed,
      faults,
      deaths: this.#deaths,
      disturbances: this.#disturbances,
      ...(audit && { ...audit, longestWaitMs: this.#longestWaitMs, notifications }),
    })
    if (!passed) throw new CliFailure(exitCodes.refused, faults.join('; '))
  }

  async #endDemo(): Promise<Findings | undefined> {
    if (this.#demo === undefined) return undefined
    const { buyer, crowd } = this.#demo
    const waiting = limitTime(this.#io.signal, notificationMsMax)
    while (this.#notifications.size === 0 && !waiting.aborted) await sleep(systemClock, 100, waiting)
    await crowd.untilBidsFlow(waiting)
    await crowd.stop()
    this.#takeLongestWaitMs()
    const audit = await this.#audit(crowd)
    buyer.stop()
    // After Ctrl-C, the demo may simply have had no time.
    if (this.#io.signal.aborted) return audit
    if (this.#notifications.size === 0) this.#faults.add('no notification arrived')
    if (audit?.acknowledged === 0) this.#faults.add('no bid was acknowledged')
    return audit
  }

  async #checkBids(): Promise<(Findings & { readonly waitedMs: number }) | undefined> {
    const crowd = this.#demo?.crowd
    if (crowd === undefined) return undefined
    await crowd.untilBidsFlow(limitTime(this.#io.signal, bidsResumeMsMax))
    const waitedMs = this.#takeLongestWaitMs()
    const audit = await this.#audit(crowd)
    return audit && { ...audit, waitedMs }
  }

  async #audit(crowd: Crowd): Promise<Findings | undefined> {
    try {
      const audit = { ...(await crowd.audit()), ...crowd.readFairness() }
      if (audit.refusedAsLate > 0) this.#faults.add('bids that were sent in time were refused as late')
      if (audit.lost > 0) this.#faults.add('acknowledged bids were missing from the history')
      if (audit.wrong > 0) this.#faults.add('bids were counted twice or after a refusal')
      return audit
    } catch (error) {
      this.#faults.add(`the history could not be read: ${(error as Error).message}`)
      return undefined
    }
  }

  #takeLongestWaitMs(): number {
    const waitedMs = this.#demo?.crowd.takeLongestWaitMs() ?? 0
    this.#longestWaitMs = Math.max(this.#longestWaitMs, waitedMs)
    return waitedMs
  }

  #notified(kind: string, text: string): void {
    const earlier = this.#notifications.get(kind) ?? 0
    this.#notifications.set(kind, earlier + 1)
    if (earlier === 0) this.#say(`Ada's webhook: ${text}`, { event: 'notified', kind })
  }

  #say(text: string, facts: object, atMs = systemClock.monotonicMs()): void {
    const seconds = Math.round((atMs - this.#startMs) / 1_000)
    this.#print(`${String(seconds).padStart(4)} s  ${text}`, { ...facts, seconds })
  }
}

function describeBids(bids: (Findings & { readonly waitedMs: number }) | undefined): string[] {
  if (bids === undefined) return []
  return [
    `bids waited at most ${bids.waitedMs} ms`,
    `${bids.acknowledged} acknowledged so far, ${bids.lost} lost, ${bids.refusedAsLate} refused as late`,
  ]
}

function describeTakeover(failover: Failover | undefined, heirs: readonly string[] = []): string {
  if (failover === undefined) return 'nobody took over'
  const { auctions } = failover
  const work = auctions === undefined ? '' : ` ${auctions} ${auctions === 1 ? 'auction' : 'auctions'}`
  return `${heirs.join(' and ')} took over${work}`
}

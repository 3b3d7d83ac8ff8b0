/**
 * Slows exports down when they delay bids.
 *
 * The baseline is the p99 of bids and orders while no export runs. Exports get a share of wall time, which is halved when the
 * p99 exceeds the baseline and grows slowly otherwise (additive increase, multiplicative decrease).
 * Invariant: a server reads one page at a time, exports always make progress, and an idle server never delays them.
 * Source: docs/internals/spec.md REPORT6.
 */
import type { Clock } from '../../../lib/runtime/clock.ts'
import { DutyCycle } from '../../../lib/runtime/duty-cycle.ts'

const shares = { least: 0.02, first: 0.1, most: 0.5, step: 0.01 }
/** A p99 up to this multiple of the baseline is not a rise. */
const tolerance = 1.1
const baselineSamples = 4_096
const windowSamples = 200
/** Exports, and bids, count as running for this long after the last one. */
const activeMs = 2_000
/** The longest pause between two pages of an export while bids slow it down. */
const exportPauseMsMax = 1_000
/** Export pages that may wait. A further request gets `overloaded`. */
const exportsWaitingMax = 16
/** The number of events per page. It is small under load, because a bid may have to wait for a whole page. */
const pageEvents = { idle: 2_048, busy: 128 }

function p99Of(samples: readonly number[]): number {
  return Float64Array.from(samples).sort()[Math.ceil(samples.length * 0.99) - 1] as number
}

export class ExportPace {
  readonly #clock: Clock
  /** A ring buffer of latencies measured while no export ran. */
  readonly #quiet: number[] = []
  #quietCount = 0
  #baseline: number | undefined
  #window: number[] = []
  #share = shares.first
  #bidMs = Number.NEGATIVE_INFINITY
  #pageMs = Number.NEGATIVE_INFINITY
  readonly #cycle: DutyCycle

  constructor(clock: Clock) {
    this.#clock = clock
    this.#cycle = new DutyCycle(clock)
  }

  get isFull(): boolean {
    return this.#cycle.pending >= exportsWaitingMax
  }

  /** Records the latency of one bid or order. */
  observe(seconds: number): void {
    this.#bidMs = this.#clock.monotonicMs()
    if (this.#bidMs - this.#pageMs > activeMs) {
      this.#quiet[this.#quietCount++ % baselineSamples] = seconds
      this.#baseline = undefined
    } else if (this.#window.push(seconds) === windowSamples) {
      this.#adjust(p99Of(this.#window))
      this.#window = []
    }
  }

  /** Queues `read`, and calls it with the page size and the time that it waited. */
  inTurn<T>(read: (limit: number, waitedMs: number) => Promise<T>): Promise<T> {
    return this.#cycle.run(async (waitedMs) => {
      const startMs = this.#clock.monotonicMs()
      const isBusy = startMs - this.#bidMs < activeMs
      this.#pageMs = startMs
      const result = await read(isBusy ? pageEvents.busy : pageEvents.idle, waitedMs)
      const pauseMs = isBusy ? (this.#clock.monotonicMs() - startMs) * (1 / this.#share - 1) : 0
      this.#cycle.pause(Math.min(pauseMs, exportPauseMsMax))
      return result
    })
  }

  #adjust(p99: number): void {
    if (this.#quiet.length < windowSamples) return
    this.#baseline ??= p99Of(this.#quiet)
    this.#share =
      p99 > this.#baseline * tolerance
        ? Math.max(shares.least, this.#share / 2)
        : Math.min(shares.most, this.#share + shares.step)
  }
}

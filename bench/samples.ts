/**
 * Samples memory and disk use over time, and decides whether they stay flat.
 *
 * Checkpoints make single samples fluctuate, so it compares the maximum of the second quarter with that of
 * the last quarter. Memory is sampled after a full garbage collection. It is split into the heap, the
 * process's own memory, and mapped pages of the data file, which the OS can reclaim.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import type { SingleNode } from '../state-cluster/index.ts'
import { ownBytesOf } from './usage.ts'

export interface Sample {
  /** The number of bids or auctions so far. */
  readonly done: number
  readonly seconds: number
  /** Resident memory, including mapped file pages. */
  readonly rssBytes: number
  /** Resident memory without mapped file pages. */
  readonly ownBytes: number
  readonly heapBytes: number
  readonly logBytes: number
  readonly stateBytes: number
  readonly historyBytes: number
  readonly ledgerBytes: number
  /** Pages in use: the four parts above, plus the unused space within their pages. */
  readonly usedBytes: number
  readonly fileBytes: number
  /** Pages of the file that wait to be used again. */
  readonly freeBytes: number
  readonly outboxLength: number
}

type Measure = 'ownBytes' | 'heapBytes' | 'logBytes' | 'stateBytes' | 'freeBytes' | 'fileBytes'

export interface Growth {
  readonly atHalfBytes: number
  readonly atEndBytes: number
  readonly isFlat: boolean
}

/** Growth beyond this ratio does not count as flat. */
const toleratedRatio = 1.1
/** Growth within this many bytes is tolerated, so that small parts may double. */
const toleratedBytes = 8 * 2 ** 20

/** The disk counts as idle after this many consecutive polls without a backlog. */
const quietPolls = 10
const quietPollMs = 10

setFlagsFromString('--expose-gc')
const collectGarbage = runInNewContext('gc') as () => void

export class Samples {
  readonly taken: Sample[] = []
  readonly #cluster: SingleNode
  readonly #what: string
  readonly #beganMs = performance.now()

  constructor(cluster: SingleNode, what: string) {
    this.#cluster = cluster
    this.#what = what
  }

  async take(done: number): Promise<void> {
    const seconds = Math.round((performance.now() - this.#beganMs) / 100) / 10
    const [group] = this.#cluster.status().groups
    // Measure before the disk is idle, because rows that wait for a checkpoint are part of the load's memory.
    collectGarbage()
    const memory = {
      rssBytes: process.memoryUsage.rss(),
      ownBytes: ownBytesOf([process.pid]) ?? process.memoryUsage.rss(),
      heapBytes: process.memoryUsage().heapUsed,
    }
    await this.#diskAtRest()
    const parts = await this.#cluster.diskParts()
    const { usedBytes, fileBytes } = this.#cluster.load().disk
    const sample: Sample = {
      done,
      seconds,
      ...memory,
      ...parts,
      usedBytes,
      fileBytes,
      freeBytes: fileBytes - usedBytes,
      outboxLength: group?.outboxLength ?? 0,
    }
    this.taken.push(sample)
    const [own, heap, log, state, history, file] = [
      sample.ownBytes,
      sample.heapBytes,
      sample.logBytes,
      sample.stateBytes,
      sample.historyBytes,
      sample.fileBytes,
    ].map((bytes) => `${Math.round(bytes / 2 ** 20)} MiB`)
    process.stderr.write(
      `${done.toLocaleString('en')} ${this.#what}, ${seconds} s: own ${own}, heap ${heap}, log ${log}, state ${state}, history ${history}, file ${file}\n`,
    )
  }

  /** If the measure is part of a `whole` that grows by design, it may grow in proportion. */
  growthOf(measure: Measure, whole?: Measure): Growth {
    const atHalfBytes = this.#most(measure, 0.25, 0.5)
    const atEndBytes = this.#most(measure, 0.75, 1)
    const grown = whole === undefined ? 1 : this.#most(whole, 0.75, 1) / this.#most(whole, 0.25, 0.5)
    const most = Math.max(atHalfBytes * grown * toleratedRatio, atHalfBytes + toleratedBytes)
    return { atHalfBytes, atEndBytes, isFlat: atEndBytes <= most }
  }

  /** Returns a measure's growth per bid or auction over the second half. */
  perEach(measure: keyof Sample): number {
    const middle = this.taken[Math.floor(this.taken.length / 2)] as Sample
    const last = this.taken.at(-1) as Sample
    return Math.round((10 * (last[measure] - middle[measure])) / (last.done - middle.done)) / 10
  }

  /**
   * Waits until no checkpoint is being written. Reading the disk during one would keep its old pages from
   * being reused.
   */
  async #diskAtRest(): Promise<void> {
    for (let quiet = 0; quiet < quietPolls;) {
      await sleep(quietPollMs)
      quiet = this.#cluster.load().disk.backlog === 0 ? quiet + 1 : 0
    }
  }

  #most(measure: Measure, from: number, to: number): number {
    const last = this.taken.length - 1
    return Math.max(...this.taken.slice(Math.ceil(last * from), last * to + 1).map((one) => one[measure]))
  }
}

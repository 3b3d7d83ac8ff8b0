/**
 * The simulated disk of one state node. It can be slow, full, failing, corrupted, lost, or replaced by an old
 * copy.
 *
 * A completed commit survives a crash unless the disk is damaged (a flipped bit or a torn write), lost or
 * replaced. `isDamaged` reports those cases, and only then may a node refuse its data folder.
 *
 * Source: docs/internals/spec.md STORE1, STORE2, STORE19.
 */
import { sleep } from '../../lib/runtime/clock.ts'
import type { Random } from '../../lib/runtime/random.ts'
import type { DataFolder } from '../../state-cluster/storage/data-folder.ts'
import { isLogKey } from '../../state-cluster/storage/layout.ts'
import { MemoryDisk } from '../../state-cluster/storage/memory-store.ts'
import {
  type Store,
  StoreError,
  type StoreErrorCode,
  type StoreWrite,
  withCommit,
} from '../../state-cluster/storage/store.ts'
import type { Counts } from './counts.ts'
import type { SimOptions } from './options.ts'
import type { Process } from './process.ts'

/** The ways in which a folder's content can differ from what its node wrote. */
export type Damage = 'bitFlip' | 'tornWrite' | 'folderLost' | 'dataLost' | 'oldCopy'

export interface FolderOptions {
  /** Called when a commit fails, after which the process must exit. */
  readonly failed: () => void
  /** Wraps the store before the node gets it. */
  readonly around: (store: Store) => Store
}

export class SimDisk {
  /** Undefined while the disk holds exactly what its node wrote. */
  damage: Damage | undefined
  /** How many times an operator has set the folder aside and started with a new one. */
  asideCount = 0
  /** Extra latency of each commit. */
  stallMs = 0
  #platter = new MemoryDisk()
  /** Models the marker file next to the data, which shows that a commit has completed. */
  #isMade = false
  /** An operator's copy of the folder. */
  #copy: MemoryDisk | undefined
  #isLocked = false
  #isFailing = false
  readonly #options: SimOptions['disk']
  readonly #random: Random
  readonly #counts: Counts
  /** Commits that have not settled, oldest first. */
  readonly #unsettled = new Set<readonly StoreWrite[]>()
  readonly #failures = new Set<StoreErrorCode>()

  constructor(options: SimOptions['disk'], random: Random, counts: Counts) {
    this.#options = options
    this.#random = random
    this.#counts = counts
  }

  get isDamaged(): boolean {
    return this.damage !== undefined
  }

  /**
   * Whether the disk is readable and writes at normal speed. An old copy counts, because it is soon detected
   * or catches up.
   */
  get isWell(): boolean {
    const isReadable = this.damage === undefined || this.damage === 'oldCopy'
    return isReadable && this.stallMs === 0 && !this.#isFailing
  }

  /** The folder as a process sees it; commits take time in that process. */
  folder(process: Process, options: FolderOptions): DataFolder {
    const disk = this
    return {
      async lock() {
        if (disk.#isLocked) throw new StoreError('folder_in_use', `${process.name} finds its folder taken`)
        disk.#isLocked = true
        const release = async (): Promise<void> => {
          if (process.isAlive) disk.#isLocked = false
        }
        return { release, [Symbol.asyncDispose]: release }
      },
      open: async () => options.around(this.#open(process, options)),
      get hasData() {
        return disk.#isMade
      },
      setAside() {
        disk.#platter = new MemoryDisk()
        disk.#isMade = false
        disk.#copy = undefined
        disk.damage = undefined
        disk.asideCount += 1
        return 'aside'
      },
      explained: (error) => error,
    }
  }

  #open(process: Process, { failed }: FolderOptions): Store {
    const { isEmpty } = this.#platter
    if (this.#isMade && isEmpty)
      throw new StoreError('data_lost', 'the data are gone, and the marker beside them is there')
    this.#isMade = !isEmpty
    const { reportMsMax, isSplit } = this.#options
    const random = this.#random
    const store = this.#platter.open(
      (byteCount, done) => {
        // An empty commit needs no sync.
        if (byteCount === 0) done()
        else process.after(this.#latencyMs(byteCount), done)
      },
      (waiting) => (isSplit ? 1 + random.below(waiting) : waiting),
    )
    // Log commits are reported in order, and so are state commits. A mixed commit is ordered with both.
    const reported: Promise<unknown>[] = []
    const commit = (writes: readonly StoreWrite[]): Promise<void> => {
      this.#unsettled.add(writes)
      const ofLog = writes.filter(({ key }) => isLogKey(key)).length
      const kinds = ofLog === writes.length ? [0] : ofLog === 0 ? [1] : [0, 1]
      const before = Promise.all(kinds.map((kind) => reported[kind]))
      const report = store.commit(writes).then(
        async () => {
          this.#unsettled.delete(writes)
          this.#isMade = true
          if (reportMsMax === 0) return
          // Delay the report, keeping the order, while the commit is already durable and readable.
          await before
          if (random.chance(0.5)) await sleep(process.timing.clock, random.unit() * reportMsMax)
        },
        (error: unknown) => {
          this.#unsettled.delete(writes)
          failed()
          throw error
        },
      )
      for (const kind of kinds) reported[kind] = report.catch(() => undefined)
      return report
    }
    return withCommit(store, commit)
  }

  /**
   * Simulates a power cut. The commit in flight may or may not survive, and later ones are lost. With `tear`,
   * it is half written.
   */
  crash(tear: boolean): void {
    const inFlight = [...this.#unsettled][0]
    this.#unsettled.clear()
    this.#isLocked = false
    const survives = (): boolean => tear || this.#random.chance(0.5)
    this.#platter.crash({ log: survives(), state: survives() })
    if (!tear || inFlight === undefined || inFlight.length === 0) return
    const { key, value } = this.#random.pick(inFlight)
    if (value === undefined) return
    for (let bits = 1 + this.#random.below(20); bits > 0; bits--)
      this.#platter.flipBit(key, this.#random.below(8 * Math.max(1, value.length)))
    this.#damaged('tornWrite')
  }

  /** Flips a bit in a random value. Returns false if there was none to flip. */
  rot(): boolean {
    const keys = this.#platter.sortedKeys()
    if (keys.length === 0) return false
    const key = Uint8Array.from(this.#random.pick(keys), (character) => character.charCodeAt(0))
    if (!this.#platter.flipBit(key, this.#random.below(4_000))) return false
    this.#damaged('bitFlip')
    return true
  }

  /** Replaces the disk with an empty one. With `dataLost`, the marker file survives. */
  lose(how: 'folderLost' | 'dataLost'): void {
    this.#platter = new MemoryDisk()
    if (how === 'folderLost') this.#isMade = false
    this.#damaged(how)
  }

  /** Takes a copy of the folder, as an operator might. */
  backUp(): void {
    this.#copy = this.#platter.copy()
  }

  get hasCopy(): boolean {
    return this.#copy !== undefined
  }

  /** Replaces the folder with the copy. */
  goBack(): void {
    if (this.#copy === undefined) return
    this.#platter = this.#copy
    this.#copy = undefined
    this.#damaged('oldCopy')
  }

  /**
   * Makes every commit fail with this code, until called with `undefined`. A failed sync may still have
   * written its data.
   */
  failWith(code: StoreErrorCode | undefined): void {
    this.#isFailing = code !== undefined
    if (code !== undefined) this.#failures.add(code)
    this.#platter.failWith(code, code === 'disk_failed' && this.#random.chance(0.5))
  }

  /** Whether it ever failed with this code. A process that was paused may learn of a failure late. */
  hasFailedWith(code: StoreErrorCode): boolean {
    return this.#failures.has(code)
  }

  #damaged(how: Damage): void {
    this.damage = how
    this.#counts.add(`fault.${how}`)
  }

  #latencyMs(byteCount: number): number {
    const { syncMs, bytesPerMs } = this.#options
    const [least, most] = syncMs
    const seek = least + this.#random.unit() * (most - least)
    return seek + byteCount / bytesPerMs + this.stallMs
  }
}

/**
 * The disk of one state node, with all that disks do.
 *
 * It is slow, full or failing at times, torn, corrupt or lost, or an old copy of itself.
 * Invariant: what a commit promised is there after a crash, unless the disk itself was damaged (a flipped bit, a torn
 * write), lost, or replaced by a copy. Then `isDamaged` says so, and a node may refuse this folder and no other.
 * Source: docs/reference/spec.md STORE1, STORE2, STORE19.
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

/** How the content of a folder came to be another than its node has written. */
export type Damage = 'bitFlip' | 'tornWrite' | 'folderLost' | 'dataLost' | 'oldCopy'

export interface FolderOptions {
  /** A commit has failed: the process must end. */
  readonly failed: () => void
  /** Stands between the disk and the node. */
  readonly around: (store: Store) => Store
}

export class SimDisk {
  /** `undefined`: it has what its node has written. */
  damage: Damage | undefined
  /** Folders that an operator has set aside, for a new one in their place. */
  asideCount = 0
  /** How much longer a commit takes. */
  stallMs = 0
  #platter = new MemoryDisk()
  /** The marker beside the data: some commit was answered. */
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

  /** It takes writes, as fast as ever, and can be read: an old copy is found out soon, or catches up. */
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
        return {
          async release() {
            if (process.isAlive) disk.#isLocked = false
          },
        }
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
        // What writes nothing needs no sync.
        if (byteCount === 0) done()
        else process.after(this.#latencyMs(byteCount), done)
      },
      (waiting) => (isSplit ? 1 + random.below(waiting) : waiting),
    )
    // Those of the log are reported in order, and so are the others; one of both kinds has its place in either.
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
          // It can be read, and is not reported: later than it was durable, and in order.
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

  /** The power fails: a commit in flight is on the disk or not, later ones are not. `tear`: half of one is. */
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

  /** Flips a bit of some value. Returns whether there was one. */
  rot(): boolean {
    const keys = this.#platter.sortedKeys()
    if (keys.length === 0) return false
    const key = Uint8Array.from(this.#random.pick(keys), (character) => character.charCodeAt(0))
    if (!this.#platter.flipBit(key, this.#random.below(4_000))) return false
    this.#damaged('bitFlip')
    return true
  }

  /** The disk is replaced by an empty one; with `dataLost` the marker beside the data is still there. */
  lose(how: 'folderLost' | 'dataLost'): void {
    this.#platter = new MemoryDisk()
    if (how === 'folderLost') this.#isMade = false
    this.#damaged(how)
  }

  /** An operator copies the folder. */
  backUp(): void {
    this.#copy = this.#platter.copy()
  }

  get hasCopy(): boolean {
    return this.#copy !== undefined
  }

  /** The copy takes the place of the folder. */
  goBack(): void {
    if (this.#copy === undefined) return
    this.#platter = this.#copy
    this.#copy = undefined
    this.#damaged('oldCopy')
  }

  /** From now on every commit fails with this code; `undefined` ends it. A sync that failed may have written. */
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

/**
 * Stops short of a full disk.
 *
 * LMDB's own handling of a failed write overruns a buffer, and a store that was never full can be opened again at once when
 * there is space. So some is never used up. Invariant: no transaction begins that may fill the disk; the refusal is a
 * StoreError `disk_full` that leaves the store intact. Source: docs/reference/spec.md STORE4.
 */
import { statfsSync } from 'node:fs'
import { transactionBytesMax } from './commit-queue.ts'
import { StoreError } from './store.ts'

/** Free space that is never used up, or a twentieth of a smaller disk. */
const reserveBytesMax = 16 * 2 ** 20
/** A transaction may write more than its values: pages on the way to them, and lists of free ones. */
const writeAmplification = 4
/** With so much to spare the file system is not asked again for a while: no disk takes this much in that time. */
const ampleBytes = 2 ** 30
const ampleForMs = 10

/** Bytes of a disk: what is left for this user, and all. */
export interface DiskSpace {
  readonly freeBytes: number
  readonly totalBytes: number
}

export type AskDiskSpace = (folder: string) => DiskSpace

export const askDiskSpace: AskDiskSpace = (folder) => {
  const { bavail, blocks, bsize } = statfsSync(folder)
  return { freeBytes: bavail * bsize, totalBytes: blocks * bsize }
}

const reserveOf = ({ totalBytes }: DiskSpace): number => Math.min(reserveBytesMax, totalBytes / 20)

/** Whether there is so much space that a store which stepped aside for lack of it may be opened again. */
export function hasRoom(folder: string, ask: AskDiskSpace = askDiskSpace): boolean {
  const space = ask(folder)
  return space.freeBytes >= 2 * reserveOf(space)
}

export class SpaceWatch {
  readonly #folder: string
  readonly #ask: AskDiskSpace
  /** Until this moment (by performance.now) space is known to be ample. */
  #isAmpleUntilMs = 0

  constructor(folder: string, ask: AskDiskSpace) {
    this.#folder = folder
    this.#ask = ask
  }

  /** Throws StoreError `disk_full` where a transaction of so many bytes must not begin. */
  check(byteCount: number): void {
    const nowMs = performance.now()
    if (nowMs < this.#isAmpleUntilMs && byteCount <= transactionBytesMax) return
    const space = this.#ask(this.#folder)
    if (space.freeBytes >= ampleBytes) this.#isAmpleUntilMs = nowMs + ampleForMs
    if (space.freeBytes >= reserveOf(space) + byteCount * writeAmplification) return
    const left = `${Math.floor(space.freeBytes / 2 ** 20)} MiB`
    const text = `only ${left} are left for ${this.#folder}: free some space and start again`
    throw new StoreError('disk_full', text, { isStoreIntact: true })
  }
}

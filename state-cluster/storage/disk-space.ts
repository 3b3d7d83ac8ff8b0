/**
 * Refuses writes before the disk is completely full.
 *
 * LMDB overruns a buffer when it handles a failed write, so a reserve of free space is always kept. A
 * transaction that might use it fails with StoreError `disk_full`. The store stays intact and can be reopened
 * as soon as there is space.
 *
 * Source: docs/internals/spec.md STORE4.
 */
import { statfsSync } from 'node:fs'
import { transactionBytesMax } from './commit-queue.ts'
import { StoreError } from './store.ts'

/** The reserve of free space. On a small disk it is 5% of the disk instead. */
const reserveBytesMax = 16 * 2 ** 20
/** A transaction also writes branch pages and free lists, so its size is multiplied by this factor. */
const writeAmplification = 4
/** With this much free space, checks are skipped for `ampleForMs`. No disk can write that much so fast. */
const ampleBytes = 2 ** 30
const ampleForMs = 10

/** The bytes available to this user, and the size of the disk. */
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

/** Whether enough space is free to reopen a store that was closed for lack of it. */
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

  /** Throws StoreError `disk_full` if there is too little space for a transaction of this size. */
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

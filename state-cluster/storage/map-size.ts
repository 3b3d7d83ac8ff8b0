/**
 * Sizes LMDB's memory map, which reserves address space but no memory.
 *
 * When a transaction reaches the end of the map, lmdb-js maps the file again at twice the size. It keeps the earlier
 * maps until the store closes, so open readers stay valid. It does not survive a failure to map, so `checkGrowth`
 * refuses such a transaction first.
 *
 * Source: docs/internals/spec.md STORE4; lmdb-js 3.5 mdb.c (mdb_page_alloc, mdb_env_set_mapsize).
 */
import { addressSpaceError } from './store-error.ts'

const mebibyte = 2 ** 20
/** Most stores never outgrow this. */
const mapBytesMinDefault = 1024 * mebibyte
/** A transaction also copies the pages that it touches, and writes branch pages and free lists. */
const writeAmplification = 4
const slackBytes = 32 * mebibyte

/** Leaves the file room to double, but takes at most half of the address space that the file itself leaves. */
export function chooseMapBytes(fileBytes: number, freeBytes: number, bytesMin = mapBytesMinDefault): number {
  const wanted = Math.max(bytesMin, 2 * fileBytes)
  const affordable = fileBytes + Math.max(0, freeBytes - fileBytes) / 2
  return Math.max(1, Math.ceil(Math.min(wanted, affordable) / mebibyte)) * mebibyte
}

interface MapUse {
  readonly mapBytes: number
  /** Up to the last page that is in use. */
  readonly fileBytes: number
  /** The process's unused address space. */
  readonly freeBytes: number
}

/** Throws StoreError `machine_limit` if a transaction of this size may need a new map that does not fit. */
export function checkGrowth(
  folder: string,
  { fileBytes, freeBytes, mapBytes }: MapUse,
  byteCount: number,
): void {
  const grownBytes = fileBytes + byteCount * writeAmplification + slackBytes
  if (grownBytes >= mapBytes && 2 * grownBytes > freeBytes) throw addressSpaceError(folder)
}

/** The one measure of low disk space, for the log, the office and the doctor. */
import { statfsSync } from 'node:fs'

const lowBytes = 2 ** 30

/** Returns the bytes that are free on a folder's disk. Throws if the folder cannot be examined. */
export type ReadFreeBytes = (folder: string) => number

function readSystemFreeBytes(folder: string): number {
  const { bavail, bsize } = statfsSync(folder)
  return bavail * bsize
}

/** Returns `undefined` if the folder is missing or cannot be examined. */
export function measureFreeSpace(
  folder: string,
  readFreeBytes: ReadFreeBytes = readSystemFreeBytes,
): { readonly bytes: number; readonly isLow: boolean } | undefined {
  try {
    const bytes = readFreeBytes(folder)
    return { bytes, isLow: bytes < lowBytes }
  } catch {
    return undefined
  }
}

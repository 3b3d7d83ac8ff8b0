/**
 * Stores pictures as files in one folder.
 *
 * The folder may share a disk with the log, so it has a quota and leaves space free. Servers that share a folder each count
 * what they found at their first upload, plus their own.
 * Invariant: a file appears whole or not at all. Source: docs/internals/spec.md PICTURE3.
 */

import { randomUUID } from 'node:crypto'
import { mkdir, readdir, readFile, rename, rm, stat, statfs, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { syncPath } from '../../../lib/runtime/sync-path.ts'
import { fileNamed, type PictureFile, type PictureStore } from './picture.ts'

const freeBytesMin = 256 * 1024 * 1024
const blockBytes = 4096

/** A tiny file still takes a block. */
export const bytesOnDisk = (byteLength: number): number => Math.ceil(byteLength / blockBytes) * blockBytes

function ifMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error
}

async function readSystemFreeBytes(folder: string): Promise<number> {
  const { bavail, bsize } = await statfs(folder)
  return bavail * bsize
}

export function folderStore(
  folder: string,
  quotaBytes: number,
  readFreeBytes: (folder: string) => number | Promise<number> = readSystemFreeBytes,
): PictureStore {
  let usedBytes: number | undefined
  let last: Promise<unknown> = Promise.resolve()

  /** One write at a time keeps the count exact, and leaves the thread pool to the log. */
  function inTurn<Result>(write: () => Promise<Result>): Promise<Result> {
    const result = last.then(write, write)
    last = result
    return result
  }

  async function put({ name }: PictureFile, bytes: Uint8Array): Promise<'stored' | 'full'> {
    await mkdir(folder, { recursive: true })
    if ((await stat(join(folder, name)).catch(ifMissing)) !== undefined) return 'stored'
    usedBytes ??= (await readdir(folder)).reduce(
      (sum, other) => sum + bytesOnDisk(fileNamed(other)?.byteLength ?? 0),
      0,
    )
    const freeBytes = await readFreeBytes(folder)
    if (usedBytes + bytesOnDisk(bytes.length) > quotaBytes || freeBytes < freeBytesMin) return 'full'
    await writeDurably(folder, name, bytes)
    usedBytes += bytesOnDisk(bytes.length)
    return 'stored'
  }

  return {
    put: (file, bytes) => inTurn(() => put(file, bytes)),
    get: ({ name }) => readFile(join(folder, name)).catch(ifMissing),
    remove: ({ name }) =>
      inTurn(async () => {
        await rm(join(folder, name), { force: true })
        usedBytes = undefined
      }),
  }
}

async function writeDurably(folder: string, name: string, bytes: Uint8Array): Promise<void> {
  const temporary = join(folder, `.${randomUUID()}`)
  try {
    await writeFile(temporary, bytes, { flush: true })
    await rename(temporary, join(folder, name))
  } finally {
    await rm(temporary, { force: true })
  }
  await syncPath(folder)
}

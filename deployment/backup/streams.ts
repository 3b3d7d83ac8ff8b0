/** Small operations on streams of bytes, and durable files made from them. */

import { randomBytes } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { link, mkdir, open, rename, rm } from 'node:fs/promises'
import { dirname } from 'node:path'
import { PassThrough } from 'node:stream'
import { syncPath } from '../../lib/runtime/sync-path.ts'

export type Bytes = AsyncIterable<Uint8Array>

/** Reads at least `length` bytes, or all if there are fewer. `all` is the whole stream, from its start. */
export async function peek(
  source: Bytes,
  length: number,
): Promise<{ readonly head: Buffer; readonly all: Bytes }> {
  const iterator = source[Symbol.asyncIterator]()
  let head = Buffer.alloc(0)
  while (head.length < length) {
    const next = await iterator.next()
    if (next.done === true) break
    head = Buffer.concat([head, next.value])
  }
  async function* all(): Bytes {
    try {
      if (head.length > 0) yield head
      yield* { [Symbol.asyncIterator]: () => iterator }
    } finally {
      await iterator.return?.()
    }
  }
  return { head, all: all() }
}

export const startsWith = (head: Buffer, magic: string): boolean =>
  head.toString('latin1', 0, magic.length) === magic

/** Small chunks keep compression and encryption from holding up the event loop. */
export async function* streamOf(bytes: Uint8Array): Bytes {
  const chunkBytes = 64 * 1024
  for (let at = 0; at < bytes.length; at += chunkBytes) yield bytes.subarray(at, at + chunkBytes)
}

/** Opens the file only when the stream is read, so a failure to open it always has a reader to reach. */
export async function* streamOfFile(path: string, signal?: AbortSignal): Bytes {
  yield* createReadStream(path, { highWaterMark: 2 ** 20, ...(signal && { signal }) })
}

/** Passes a stream on while `check` reads a copy of it. The stream fails instead of ending if the check rejects. */
export async function* inspected(source: Bytes, check: (copy: Bytes) => Promise<void>): Bytes {
  const copy = new PassThrough()
  const checking = check(copy)
  let resume = (): void => undefined
  copy.on('drain', () => resume()).on('close', () => resume())
  checking.catch(() => copy.destroy())
  try {
    for await (const chunk of source) {
      if (copy.destroyed) await checking
      else if (!copy.write(chunk)) await new Promise<void>((resolve) => (resume = resolve))
      yield chunk
    }
    copy.end()
    await checking
  } finally {
    copy.destroy()
  }
}

/**
 * Creates a folder and its parents, for this user alone. Resolves with false if it existed. Unlike a recursive `mkdir`,
 * it makes each new name durable.
 */
export async function createFolder(path: string, createsParents = true): Promise<boolean> {
  try {
    await mkdir(path, { mode: 0o700 })
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (code === 'EEXIST') return false
    if (code !== 'ENOENT' || !createsParents || dirname(path) === path) throw error
    await createFolder(dirname(path))
    return await createFolder(path, false)
  }
  await syncPath(dirname(path))
  return true
}

export interface PublishOptions {
  /** Default: an existing file is an `EEXIST` error. */
  readonly replace?: boolean
  readonly signal?: AbortSignal
  /** Runs each call to the file system. */
  readonly run?: <Result>(call: () => Promise<Result>) => Promise<Result>
}

/** Writes a file that only its owner can read. It gets its name once it is complete and durable. Resolves with its size. */
export async function publishFile(
  path: string,
  source: Bytes,
  options: PublishOptions = {},
): Promise<number> {
  const { replace = false, signal, run = (call) => call() } = options
  const temporary = `${path}.${randomBytes(4).toString('hex')}.part`
  const file = await run(() => open(temporary, 'wx', 0o600))
  let bytes = 0
  try {
    for await (const chunk of source) {
      signal?.throwIfAborted()
      await run(() => file.appendFile(chunk))
      bytes += chunk.length
    }
    await run(() => file.sync())
    await run(() => (replace ? rename(temporary, path) : renameExclusively(temporary, path)))
    await run(() => syncPath(dirname(path)))
    return bytes
  } finally {
    await run(() => file.close().finally(() => rm(temporary, { force: true })))
  }
}

async function renameExclusively(from: string, to: string): Promise<void> {
  try {
    await link(from, to)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') throw error
    // Some file systems, such as exFAT, have no hard links.
    await (await open(to, 'wx', 0o600)).close()
    await rename(from, to)
  }
}

/** For `catch`: a file that does not exist reads as `undefined`. */
export function unlessAbsent(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error
}

/** Passes a stream on, and reports how many bytes have passed so far. */
export async function* counted(source: Bytes, onProgress: (bytes: number) => void): Bytes {
  let bytes = 0
  for await (const chunk of source) {
    bytes += chunk.length
    onProgress(bytes)
    yield chunk
  }
}

/**
 * The container of every backup: a gzipped tar file whose last entry, SHA256SUMS, lists the files before it.
 *
 * Gzip's checksum covers the bytes between the files as well, and its trailer shows that nothing was cut off. The list
 * detects a file that was edited, added or dropped when the archive was packed again.
 *
 * Files that are compressed already go into a gzip member that only stores them. Readers join the members (RFC 1952 §2.2).
 */
import { createHash } from 'node:crypto'
import { PassThrough, Readable, Transform, type Writable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { pipeline } from 'node:stream/promises'
import { constants, createGunzip, createGzip } from 'node:zlib'
import { extract, type Pack, pack } from 'tar-stream'
import { BackupError } from './backup-error.ts'
import { type Bytes, streamOf } from './streams.ts'

export const gzipMagic = '\x1f\x8b'
const checksumsName = 'SHA256SUMS'
/** Entries that are read into memory, such as the list of checksums, may have this size. */
const bufferedBytesMax = 256 * 2 ** 20
/** Each chunk of zlib's output costs a trip to the thread pool. */
const zlibChunkBytes = 64 * 1024

export interface ArchiveEntry {
  readonly name: string
  readonly size: number
  /** Absent for a directory. */
  readonly body?: Bytes
  /** Compressing the body again would only cost time. */
  readonly isCompressed?: boolean
}

export const fileEntry = (name: string, bytes: Uint8Array): ArchiveEntry => ({
  name,
  size: bytes.length,
  body: streamOf(bytes),
})

export const jsonEntry = (name: string, value: unknown): ArchiveEntry =>
  fileEntry(name, Buffer.from(`${JSON.stringify(value, undefined, 2)}\n`))

export async function readEntry({ body, name, size }: ArchiveEntry): Promise<Buffer> {
  if (body === undefined || size > bufferedBytesMax) throw new BackupError(`${name} is not a valid entry`)
  return await buffer(body)
}

/** Entries are read only as fast as the archive is. If the reader stops early, `entries` is closed. */
export async function* writeArchive(entries: AsyncIterable<ArchiveEntry> | Iterable<ArchiveEntry>): Bytes {
  const tar = pack()
  const stopped = new AbortController()
  let level: number = constants.Z_BEST_SPEED
  async function* chooseLevels(): AsyncGenerator<ArchiveEntry> {
    for await (const entry of entries) {
      level = entry.isCompressed ? constants.Z_NO_COMPRESSION : constants.Z_BEST_SPEED
      yield entry
    }
  }

  // Failures reach the reader through `packed`.
  const packed = new PassThrough()
  const packing = pipeline(tar as unknown as Readable, packed).catch(() => undefined)
  const filling = fill(tar, chooseLevels(), stopped.signal).catch((error: Error) => packed.destroy(error))
  try {
    yield* compress(packed, () => level)
  } finally {
    stopped.abort()
    packed.destroy()
    await Promise.all([packing, filling])
  }
}

/** Starts a new gzip member whenever the level has changed. */
async function* compress(source: Bytes, readLevel: () => number): Bytes {
  const chunks = source[Symbol.asyncIterator]()
  let next = await chunks.next()
  async function* takeWhileLevelIs(level: number): Bytes {
    for (; !next.done && readLevel() === level; next = await chunks.next()) yield next.value
  }

  while (!next.done) {
    const level = readLevel()
    const gzip = createGzip({ level, chunkSize: zlibChunkBytes })
    // Failures reach the reader through `gzip`.
    pipeline(takeWhileLevelIs(level), gzip).catch(() => undefined)
    yield* gzip
  }
}

async function fill(tar: Pack, entries: AsyncIterable<ArchiveEntry>, signal: AbortSignal): Promise<void> {
  const checksums: string[] = []
  const add = (name: string, size: number, body: Bytes): Promise<void> =>
    pipeline(body, tar.entry({ name, size, mode: 0o600 }) as unknown as Writable, { signal })
  for await (const { body, name, size } of entries) {
    signal.throwIfAborted()
    if (body === undefined) tar.entry({ name, type: 'directory', mode: 0o700 })
    else await add(name, size, hashed(name, body, checksums))
  }
  const list = Buffer.from(checksums.join(''))
  await add(checksumsName, list.length, streamOf(list))
  tar.finalize()
}

/** Passes the bytes on, then adds their line in the format of `sha256sum`. */
async function* hashed(name: string, body: Bytes, checksums: string[]): Bytes {
  const hash = createHash('sha256')
  for await (const chunk of body) {
    hash.update(chunk)
    yield chunk
  }
  checksums.push(`${hash.digest('hex')}  ${name}\n`)
}

/**
 * Calls `visit` for each entry; it must read a body to its end or leave it unread. Resolves only if the whole archive is
 * intact, so nothing that `visit` saw may be used before then. Names are relative paths without `..`.
 */
export async function readArchive(
  source: Bytes,
  visit: (entry: ArchiveEntry) => Promise<void>,
): Promise<void> {
  const tar = extract()
  const gunzip = createGunzip({ chunkSize: zlibChunkBytes })
  let inputBytes = 0
  const counter = new Transform({
    transform(chunk: Buffer, _, done) {
      inputBytes += chunk.length
      done(null, chunk)
    },
  })
  const unpacking = pipeline(Readable.from(source), counter, gunzip, tar as unknown as Writable)
  unpacking.catch(() => undefined)
  const checksums: string[] = []
  let listed: string | undefined
  try {
    for await (const stream of tar) {
      const { name, size, type } = stream.header
      if (listed !== undefined || !isSafeName(name) || (type !== 'file' && type !== 'directory'))
        throw new BackupError(`it has an unexpected entry, ${JSON.stringify(name)}`)
      const content = stream as Bytes
      if (name === checksumsName) listed = (await readEntry({ name, size, body: content })).toString()
      else if (type === 'directory') {
        await visit({ name, size })
        stream.resume()
      } else {
        const body = hashed(name, content, checksums)
        await visit({ name, size, body })
        for await (const _ of body);
      }
    }
    await unpacking
  } finally {
    gunzip.destroy()
  }
  if (gunzip.bytesWritten !== inputBytes) throw new BackupError('it has extra bytes after its end')
  if (listed === undefined) throw new BackupError(`it has no ${checksumsName}`)
  if (listed !== checksums.join('')) throw new BackupError(`its files do not match ${checksumsName}`)
}

const isSafeName = (name: string): boolean =>
  name
    .replace(/\/$/, '')
    .split('/')
    .every((part) => /^[\w.@+=-]+$/.test(part) && part !== '.' && part !== '..')

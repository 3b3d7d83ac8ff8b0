/**
 * Lines in files that roll, within a bound.
 * The newest file is written, older ones are compressed, and the oldest go.
 * For records that are worth having for a while, and that nothing depends on. Invariant: the files of a folder stay within its
 * bound; a disk that is full, slow or away costs lines and holds nobody up, and once it is back lines are written again.
 * Source: docs/reference/spec.md NOTE27.
 */
import { createReadStream } from 'node:fs'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { createGunzip } from 'node:zlib'
import { createStream, type RotatingFileStream } from 'rotating-file-stream'
import type { CancelTimer, Clock } from './clock.ts'
import { dropLines, type LineFilter } from './drop-lines.ts'

/** The newest file is this part of all at most. */
const newestPart = 1 / 16
/** So many lines are one write. */
const gatherMs = 100
/** Lines that wait for a slow disk, in bytes; beyond, they are lost. */
const waitingMax = 4_194_304
/** Until a disk that failed is tried again. */
const retryMs = 10_000
/** For the last lines, when the process ends. */
const closeMsMax = 1_000

const newest = 'lines.jsonl'
/** Their names are in the order of their ends. */
const nameOf = (time: number | Date | null, index = 1): string =>
  time === null ? newest : `lines-${Number(time)}-${String(index).padStart(3, '0')}.jsonl.gz`

export interface RollingFileOptions {
  /** Made where it is missing; holds nothing else. */
  readonly folder: string
  /** Of all files together. */
  readonly bytesMax: number
  readonly clock: Clock
  /** Lines were lost. */
  readonly onFault: (error: Error) => void
}

export class RollingFile {
  readonly #options: RollingFileOptions
  #stream: RotatingFileStream | undefined
  #retryAtMs = 0
  #gathered: string[] = []
  #cancel: CancelTimer | undefined
  /** The newest file is being rewritten, so new lines wait in memory. */
  #isPaused = false

  constructor(options: RollingFileOptions) {
    this.#options = options
  }

  /** Takes a line, without its end; it is on the disk soon after. */
  write(line: string): void {
    this.#gathered.push(`${line}\n`)
    this.#cancel ??= this.#options.clock.setTimer(gatherMs, () => this.#flush())
  }

  /** Removes the matching lines from all files. Calls must not overlap each other or `close`. */
  async drop(shouldDrop: LineFilter): Promise<void> {
    const { folder } = this.#options
    const closed = this.close()
    this.#isPaused = true
    let paths: string[]
    try {
      await closed
      this.#stream = undefined
      paths = await filesIn(folder)
      await dropLines(paths.pop() as string, shouldDrop)
    } finally {
      this.#isPaused = false
      this.#flush()
    }
    // One damaged file must not protect the lines of the others.
    const errors: unknown[] = []
    for (const path of paths)
      await dropLines(path, shouldDrop).catch((error: NodeJS.ErrnoException) => {
        if (error.code?.startsWith?.('Z_') !== true) throw error
        errors.push(error)
      })
    if (errors.length > 0) throw errors[0]
  }

  /** Resolves when all lines are written, or cannot be. */
  async close(): Promise<void> {
    this.#cancel?.()
    this.#flush()
    const stream = this.#stream
    if (stream === undefined) return
    await new Promise<void>((resolve) => {
      const cancel = this.#options.clock.setTimer(closeMsMax, resolve)
      stream.once('close', () => {
        cancel()
        resolve()
      })
      stream.end()
    })
  }

  #flush(): void {
    this.#cancel = undefined
    if (this.#isPaused) return
    const text = this.#gathered.join('')
    this.#gathered = []
    if (text === '') return
    const stream = this.#open()
    if (stream === undefined) return
    if (stream.writableLength > waitingMax) this.#options.onFault(new Error('the disk is too slow'))
    else stream.write(text)
  }

  #open(): RotatingFileStream | undefined {
    const { bytesMax, clock, folder, onFault } = this.#options
    if (this.#stream !== undefined || clock.monotonicMs() < this.#retryAtMs) return this.#stream
    const size = Math.ceil(bytesMax * newestPart)
    const stream = createStream(nameOf as (time: number | Date, index?: number) => string, {
      path: folder,
      size: `${size}B`,
      maxSize: `${bytesMax - size}B`,
      compress: 'gzip',
      mode: 0o600,
    })
    // It is of no use after that.
    stream.on('error', (error) => {
      this.#stream = undefined
      this.#retryAtMs = clock.monotonicMs() + retryMs
      onFault(error)
    })
    this.#stream = stream
    return stream
  }
}

/** The paths of a folder's files, oldest first. Any of them may be gone when it is opened. */
export async function filesIn(folder: string): Promise<string[]> {
  const names = await readdir(folder).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return []
    throw error
  })
  const older = names.filter((name) => name.endsWith('.jsonl.gz')).sort()
  return [...older, newest].map((name) => join(folder, name))
}

/** The lines of a folder that are still there, the oldest first; none where there is no folder. */
export async function* linesIn(folder: string): AsyncGenerator<string, void> {
  for (const path of await filesIn(folder)) {
    const file = createReadStream(path)
    const input = path.endsWith(newest) ? file : file.pipe(createGunzip())
    try {
      // A pipe does not pass faults on.
      file.on('error', (error) => input.destroy(error))
      yield* createInterface({ input, crlfDelay: Number.POSITIVE_INFINITY })
    } catch (error) {
      // It has gone since, or is not there yet: another process writes here.
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
    } finally {
      file.destroy()
    }
  }
}

/**
 * Writes lines to rotating files with a limit on their total size. Older files are compressed and the oldest
 * are deleted.
 *
 * Use it for records that nothing depends on. A full, slow or missing disk loses lines but never blocks the
 * caller, and writing resumes when the disk recovers.
 *
 * Source: docs/internals/spec.md NOTE27.
 */
import { appendFileSync, createReadStream, mkdirSync } from 'node:fs'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { createGunzip } from 'node:zlib'
import { createStream, type GeneratorArguments, type RotatingFileStream } from 'rotating-file-stream'
import type { CancelTimer, Clock } from './clock.ts'
import { dropLines, type LineFilter } from './drop-lines.ts'

/** The current file is rotated at this fraction of the total size. */
const newestPart = 1 / 16
/** Lines are collected for this long and written together. */
const gatherMs = 100
/** The most bytes that may wait for a slow disk. Further lines are lost. */
const waitingMax = 4_194_304
/** The delay before a failed disk is tried again. */
const retryMs = 10_000
/** How long `close` waits for the last lines to be written. */
const closeMsMax = 1_000

const newest = 'lines.jsonl'
/** Names rotated files so that they sort by rotation time. */
function nameOf(rotation: GeneratorArguments | null): string {
  if (rotation === null) return newest
  return `lines-${rotation.time.getTime()}-${String(rotation.index).padStart(3, '0')}.jsonl.gz`
}

export interface RollingFileOptions {
  /** Created if it does not exist. It must contain nothing else. */
  readonly folder: string
  /** The limit on the total size of all files. */
  readonly bytesMax: number
  readonly clock: Clock
  /** Called when lines are lost. */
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

  /** Queues a line, given without its newline, to be written shortly. */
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
    // One damaged file must not stop lines from being removed from the other files.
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

  /** Writes the queued lines before it returns, for a process that is exiting. Never throws. */
  flushNow(): void {
    const { folder } = this.#options
    const text = this.#gathered.splice(0).join('')
    if (text === '') return
    try {
      mkdirSync(folder, { recursive: true })
      appendFileSync(join(folder, newest), text, { mode: 0o600 })
    } catch {
      // Nobody is left to tell.
    }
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
    const stream = createStream(nameOf, {
      path: folder,
      size: `${size}B`,
      maxSize: `${bytesMax - size}B`,
      compress: 'gzip',
      mode: 0o600,
    })
    // A stream is unusable after an error.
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

/** Yields a folder's lines, oldest first. A missing folder has none. */
export async function* linesIn(folder: string): AsyncGenerator<string, void> {
  for (const path of await filesIn(folder)) {
    const file = createReadStream(path)
    const input = path.endsWith(newest) ? file : file.pipe(createGunzip())
    try {
      // `pipe` does not forward errors.
      file.on('error', (error) => input.destroy(error))
      yield* createInterface({ input, crlfDelay: Number.POSITIVE_INFINITY })
    } catch (error) {
      // The file may be gone or not exist yet, because another process is writing here.
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
    } finally {
      file.destroy()
    }
  }
}

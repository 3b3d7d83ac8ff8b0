/**
 * Holds a server's output while its reader takes none.
 *
 * While the reader keeps up, each write reaches the operating system before it returns, and no timer runs. A full
 * buffer drops its oldest lines, because the newest explain a crash. A notice takes their place in the output.
 * Source: docs/internals/spec.md LOG10.
 */
import type { Clock } from '../clock.ts'

export interface OutputSink {
  /** Takes as many bytes as it can without waiting, and returns their number. Throws if the write fails. */
  write(bytes: Uint8Array): number
  /** Whether bytes that it has taken would be lost if the process exited now. */
  readonly isBusy: boolean
}

interface OutputBufferOptions {
  readonly sink: OutputSink
  readonly clock: Clock
  /** The buffer holds this many characters, and one more write. */
  readonly lengthMax: number
  /** Returns the line that takes the place of lost lines. */
  readonly describeLoss: (lines: number) => string
  /** Called after each loss. It must not write before it returns. */
  readonly onLost: (error: Error) => void
}

/** A write that has begun. It is never dropped to make room, so a slow reader gets only whole lines. */
interface BegunWrite {
  rest: Uint8Array
  /** The lines that are lost if it fails. For a notice, those that it reports. */
  readonly lines: number
}

const retryMsMin = 2
/** A reader that returns after a long pause waits up to this long for the text that it missed. */
const retryMsMax = 1_000
const newline = 0x0a
const overflow = new Error('the reader takes no output, as when a terminal is paused')

export class OutputBuffer {
  readonly #options: OutputBufferOptions
  /** Strings, because each small `Buffer` would keep a whole slab of Node's pool alive. */
  readonly #waiting: string[] = []
  #waitingLength = 0
  #begun: BegunWrite | undefined
  #lostLines = 0
  #isMidLine = false
  #retryMs = retryMsMin
  #hasRetry = false

  constructor(options: OutputBufferOptions) {
    this.#options = options
  }

  /** Never waits, and never throws. */
  write(text: string): void {
    if (text === '') return

    while (this.#waitingLength >= this.#options.lengthMax) this.#dropOldest(overflow)
    this.#waiting.push(text)
    this.#waitingLength += text.length
    this.flush()
  }

  /** Writes what the sink takes now. Returns whether nothing is left to wait for. */
  flush(): boolean {
    try {
      if (this.#writeWaiting()) return !this.#options.sink.isBusy
      this.#retryLater()
      return false
    } catch (error) {
      this.#dropAll(error as Error)
      return true
    }
  }

  /** Returns false if the sink is full. */
  #writeWaiting(): boolean {
    for (;;) {
      this.#begun ??= this.#beginNext()
      if (this.#begun === undefined) return true

      const { rest } = this.#begun
      const written = this.#options.sink.write(rest)
      if (written === 0) return false

      this.#retryMs = retryMsMin
      this.#isMidLine = rest[written - 1] !== newline
      if (written < rest.length) this.#begun.rest = rest.subarray(written)
      else this.#begun = undefined
    }
  }

  #beginNext(): BegunWrite | undefined {
    const lines = this.#lostLines
    if (lines > 0) {
      this.#lostLines = 0
      const notice = `${this.#isMidLine ? '\n' : ''}${this.#options.describeLoss(lines)}\n`
      return { rest: Buffer.from(notice), lines }
    }

    const text = this.#takeOldest()
    return text === '' ? undefined : { rest: Buffer.from(text), lines: countLines(text) }
  }

  #takeOldest(): string {
    const text = this.#waiting.shift() ?? ''
    this.#waitingLength -= text.length
    return text
  }

  #dropOldest(reason: Error): void {
    this.#lostLines += countLines(this.#takeOldest())
    this.#options.onLost(reason)
  }

  /** A closed terminal never recovers, so no timer tries again. The next write does, which suits a full disk. */
  #dropAll(reason: Error): void {
    this.#lostLines += this.#begun?.lines ?? 0
    this.#begun = undefined
    while (this.#waiting.length > 0) this.#lostLines += countLines(this.#takeOldest())
    this.#options.onLost(reason)
  }

  #retryLater(): void {
    if (this.#hasRetry) return

    this.#hasRetry = true
    this.#options.clock.setTimer(this.#retryMs, () => {
      this.#hasRetry = false
      this.flush()
    })
    this.#retryMs = Math.min(2 * this.#retryMs, retryMsMax)
  }
}

/** An unfinished line counts too. */
function countLines(text: string): number {
  let lines = text.endsWith('\n') ? 0 : 1
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) lines += 1
  return lines
}

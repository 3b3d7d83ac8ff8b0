/**
 * Standard output or standard error, for a process that must know whether everything was written.
 *
 * Node queues what a pipe cannot take yet, and `process.exit` discards that queue. For a file, Node ignores a short
 * write, which is how a disk that fills up first shows itself. In a server, the text goes to the buffer instead, which never fails.
 */
import { writeFileSync } from 'node:fs'
import { isFile, isOutputBuffered } from './output/server-output.ts'
import type { StandardStream } from './output/sinks.ts'

export class ProcessOutput {
  readonly #stream: StandardStream
  readonly #isFile: boolean
  readonly #onFailure: (error: NodeJS.ErrnoException) => void
  #hasFailed = false

  /** `onFailure` is called for the first write that fails. Later text is dropped. */
  constructor(stream: StandardStream, onFailure: (error: NodeJS.ErrnoException) => void) {
    this.#stream = stream
    this.#isFile = isFile(stream.fd)
    this.#onFailure = onFailure
    stream.on('error', (error) => this.#fail(error))
  }

  get isTTY(): boolean {
    return this.#stream.isTTY === true
  }

  get columns(): number {
    return this.#stream.columns
  }

  get rows(): number {
    return this.#stream.rows
  }

  write(text: string): void {
    if (this.#hasFailed) return
    try {
      if (this.#isFile && !isOutputBuffered()) writeFileSync(this.#stream.fd, text)
      else this.#stream.write(text)
    } catch (error) {
      this.#fail(error as Error)
    }
    // The stream would emit its error only later, possibly after the process has decided its exit code.
    if (this.#stream.errored) this.#fail(this.#stream.errored)
  }

  /** Resolves when the operating system has taken all text so far, or a write has failed. */
  async flush(): Promise<void> {
    if (this.#hasFailed || this.#stream.writableLength === 0) return
    const error = await new Promise<Error | null | undefined>((resolve) => this.#stream.write('', resolve))
    if (error) this.#fail(error)
  }

  #fail(error: NodeJS.ErrnoException): void {
    if (this.#hasFailed) return
    this.#hasFailed = true
    this.#onFailure(error)
  }
}

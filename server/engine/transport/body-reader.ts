/**
 * Collects a request's body for either transport, and decides when it is too large or too slow.
 *
 * Source: docs/internals/spec.md EDGE5.
 */
import type { CancelTimer, Clock } from '../../../lib/runtime/clock.ts'
import { discardedBytesMax } from '../../../protocol/limits.ts'
import type { BodyRead, HttpRequest } from './socket.ts'

/** uWebSockets.js drops a body that is slower than 16 kB per second after 8 to 12 s, unless its timeout is renewed. */
const renewMs = 3_000

const noBytes = Buffer.alloc(0)

interface BodyReaderOptions {
  readonly request: HttpRequest
  readonly clock: Clock
  /** These three are the arguments of `HttpExchange.readBody`. */
  readonly bytesMax: number
  readonly deadlineMs: number
  readonly grantMs: (() => number) | undefined
  /** Called every few seconds while the body may still arrive. */
  readonly renewTimeout?: () => void
  /** Called once. */
  readonly onDone: (read: BodyRead) => void
}

export class BodyReader {
  readonly #options: BodyReaderOptions
  /** The declared length or the limit, and 0 for a body that is declared too large. */
  readonly #keptBytesMax: number
  /** One buffer, because a list of a slow client's tiny chunks would take far more memory than its budget. */
  #bytes: Buffer = noBytes
  readonly #startedMs: number
  #progressMs: number
  #length = 0
  #cancelCheck: CancelTimer
  #isDone = false

  constructor(options: BodyReaderOptions) {
    const { bytesMax, clock, deadlineMs, request } = options
    const expected = request.has('transfer-encoding') ? bytesMax : Number(request.header('content-length'))
    this.#options = options
    this.#keptBytesMax = expected <= bytesMax ? expected : 0
    this.#startedMs = clock.monotonicMs()
    this.#progressMs = this.#startedMs
    this.#cancelCheck = this.#checkAfter(deadlineMs)
  }

  /** Copies the chunk. */
  add(chunk: Uint8Array): void {
    if (this.#isDone) return
    const at = this.#length
    this.#length += chunk.length
    this.#progressMs = this.#options.clock.monotonicMs()

    if (this.#length <= this.#keptBytesMax) this.#keep(chunk, at)
    else if (this.#length > discardedBytesMax) this.#finish({ ok: false, why: 'too_large' })
  }

  end(): void {
    if (this.#length > this.#keptBytesMax) this.#finish({ ok: false, why: 'too_large' })
    else this.#finish({ ok: true, bytes: this.#bytes.subarray(0, this.#length) })
  }

  abort(): void {
    this.#finish({ ok: false, why: 'aborted' })
  }

  /** The buffer grows with what has arrived, so that declaring a length costs the server nothing. */
  #keep(chunk: Uint8Array, at: number): void {
    if (this.#length > this.#bytes.length) {
      const grown = Buffer.allocUnsafe(Math.min(2 * this.#length, this.#keptBytesMax))
      this.#bytes.copy(grown, 0, 0, at)
      this.#bytes = grown
    }
    this.#bytes.set(chunk, at)
  }

  #checkAfter(ms: number): CancelTimer {
    return this.#options.clock.setTimer(Math.min(ms, renewMs), () => this.#check())
  }

  #check(): void {
    const { clock, deadlineMs, grantMs, renewTimeout } = this.#options
    const stalledAtMs = this.#progressMs + deadlineMs
    const overdueAtMs = this.#startedMs + deadlineMs + (grantMs?.() ?? 0)
    const leftMs = Math.min(stalledAtMs, overdueAtMs) - clock.monotonicMs()
    if (leftMs <= 0) {
      this.#finish({ ok: false, why: 'too_slow' })
      return
    }

    renewTimeout?.()
    this.#cancelCheck = this.#checkAfter(Math.ceil(leftMs))
  }

  #finish(read: BodyRead): void {
    if (this.#isDone) return
    this.#isDone = true
    this.#cancelCheck()
    this.#options.onDone(read)
  }
}

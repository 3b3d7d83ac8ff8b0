/**
 * The deadlines of one message's exchange with the mail server. Source: RFC 5321, section 4.5.3.2.
 *
 *   greeting, login, sender, recipient, DATA ── the last byte is written ──► waiting for the confirmation
 *   a failure here: not sent                                                 a timeout here: perhaps sent
 */
import type { Readable } from 'node:stream'
import { MailError, UnconfirmedMailError } from './mail-error.ts'

const minuteMs = 60_000
/** The RFC allows 5 minutes each for the greeting, MAIL and RCPT, 2 for DATA, and 3 for a block of the message. */
const handOverMs = 20 * minuteMs
/** The RFC allows 10 minutes for the reply to the message, and warns of duplicates if the client waits less. */
const confirmationMs = 10 * minuteMs
/** A connection that ends sooner after the message probably ended with the server's process, so the message is retried. */
const crashMs = 3_000

/** nodemailer's own limits are shorter than the RFC's. Its limit for connecting includes the greeting. */
export const smtpTimeouts = {
  connectionTimeout: 6 * minuteMs,
  greetingTimeout: 5.5 * minuteMs,
  socketTimeout: confirmationMs + minuteMs,
}

interface ComposedMail {
  readonly data: object
  readonly message: { processFunc(process: (message: Readable) => Readable): void }
}

/** A `stream` plugin for nodemailer, which reads a message only once the server has asked for it. */
export function reportHandOver({ data, message }: ComposedMail, done: () => void): void {
  const { onHandOver } = data as Pick<Transmission, 'onHandOver'>
  message.processFunc((stream) => stream.once('end', onHandOver))
  done()
}

export class Transmission {
  readonly #attempt: AbortController
  readonly #hasOwnLimit: boolean
  #timer: NodeJS.Timeout
  #handedOverMs: number | undefined
  #hasEnded = false

  /** Aborts `attempt` at a deadline. `timeoutMs` replaces the RFC's deadlines with one for the whole exchange. */
  constructor(attempt: AbortController, timeoutMs?: number) {
    this.#attempt = attempt
    this.#hasOwnLimit = timeoutMs !== undefined
    this.#timer = this.#abortAfter(timeoutMs ?? handOverMs)
  }

  readonly onHandOver = (): void => {
    this.#handedOverMs = performance.now()
    if (this.#hasOwnLimit || this.#hasEnded) return
    clearTimeout(this.#timer)
    this.#timer = this.#abortAfter(confirmationMs)
  }

  /** Replaces a failure without a reply, if the server has probably kept the message. */
  judge(failure: MailError): MailError {
    const waitedMs = performance.now() - (this.#handedOverMs ?? Number.POSITIVE_INFINITY)
    return failure.status === undefined && waitedMs >= crashMs ? new UnconfirmedMailError() : failure
  }

  end(): void {
    this.#hasEnded = true
    clearTimeout(this.#timer)
  }

  #abortAfter(ms: number): NodeJS.Timeout {
    const silence = `The mail server did not respond within ${ms / 1_000} s. Some hosting companies block outgoing SMTP.`
    const explain = (): MailError =>
      this.#handedOverMs === undefined ? new MailError(silence, true) : new UnconfirmedMailError()
    return setTimeout(() => this.#attempt.abort(explain()), ms)
  }
}

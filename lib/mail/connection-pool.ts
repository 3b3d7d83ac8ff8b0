/**
 * The open connections to one mail server.
 *
 * A connection that has waited in the pool can break without a sign, as after a change of network. It then looks like a slow
 * server. So a message that meets silence there starts again on a new connection, which gets the full deadlines of RFC 5321.
 */
import type { SendMailOptions, Transporter } from 'nodemailer'

/** Until the last byte is written, the server has nothing that it could deliver, so a second try makes no duplicate. */
const silenceMs = 25_000

export interface PooledMessage extends SendMailOptions {
  readonly signal: AbortSignal
  onHandOver(): void
}

export class ConnectionPool {
  readonly #open: () => Transporter
  #transport: Transporter
  /** Whether a message may have left a connection of `#transport` open. */
  #isUsed = false
  #isClosed = false

  constructor(open: () => Transporter) {
    this.#open = open
    this.#transport = open()
  }

  /** Rejects with nodemailer's error. */
  async sendMail(message: PooledMessage): Promise<void> {
    if (!this.#isUsed) return await this.#send(message)

    const transport = this.#transport
    const silence = new AbortController()
    const timer = setTimeout(() => silence.abort(), silenceMs)
    function onHandOver(): void {
      clearTimeout(timer)
      // An abandoned try may still read the message to its end.
      if (!silence.signal.aborted) message.onHandOver()
    }

    try {
      await this.#send({ ...message, signal: AbortSignal.any([message.signal, silence.signal]), onHandOver })
    } catch (error) {
      if (!silence.signal.aborted || message.signal.aborted) throw error
      if (transport === this.#transport) this.#replaceConnections()
      await this.#send(message)
    } finally {
      clearTimeout(timer)
    }
  }

  /** A message that is in flight finishes first. */
  close(): void {
    this.#isClosed = true
    this.#transport.close()
  }

  async #send(message: PooledMessage): Promise<void> {
    const transport = this.#transport
    try {
      await transport.sendMail(message)
    } finally {
      if (transport === this.#transport) this.#isUsed = true
    }
  }

  /** Whatever broke one connection has probably broken the others. */
  #replaceConnections(): void {
    if (this.#isClosed) return
    this.#transport.close()
    this.#transport = this.#open()
    this.#isUsed = false
  }
}

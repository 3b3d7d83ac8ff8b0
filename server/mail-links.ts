/** The links that e-mail notices contain. They never come from a request's Host header, which a client could forge. */
import { createHash, timingSafeEqual } from 'node:crypto'
import { networkInterfaces } from 'node:os'
import type { SubjectId } from '../protocol/ids.ts'
import type { MailNotice } from '../protocol/mail.ts'
import type { ServerConfig } from './config.ts'

export class MailLinks {
  readonly #config: Pick<ServerConfig, 'publicUrl' | 'host'>
  readonly #listeningUrl: () => string
  readonly #sign: (text: string) => string
  #baseUrl: string | undefined

  /** `sign` is a keyed hash that all servers compute alike. */
  constructor(
    config: Pick<ServerConfig, 'publicUrl' | 'host'>,
    listeningUrl: () => string,
    sign: (text: string) => string,
  ) {
    this.#config = config
    this.#listeningUrl = listeningUrl
    this.#sign = sign
  }

  /** The public URL. Default: where this server listens, with the machine's network address if it listens on all. */
  get baseUrl(): string {
    this.#baseUrl ??= this.#config.publicUrl ?? this.#findOwnUrl()
    return this.#baseUrl
  }

  buildFor(buyerId: SubjectId): Pick<MailNotice, 'baseUrl' | 'unsubscribeUrl'> {
    const { baseUrl } = this
    const path = `/mail/unsubscribe/${encodeURIComponent(buyerId)}/${this.#computeKey(buyerId)}`
    return { baseUrl, unsubscribeUrl: baseUrl + path }
  }

  isUnsubscribeKey(buyerId: SubjectId, key: string): boolean {
    const [given, expected] = [Buffer.from(key), Buffer.from(this.#computeKey(buyerId))]
    return given.length === expected.length && timingSafeEqual(given, expected)
  }

  /** The key only allows unsubscribing. The text starts with a slash, so it is never the signer of a webhook. */
  #computeKey(buyerId: SubjectId): string {
    return createHash('sha256')
      .update(this.#sign(`/unsubscribe/${buyerId}`))
      .digest('hex')
      .slice(0, 32)
  }

  #findOwnUrl(): string {
    const url = new URL(this.#listeningUrl())
    if (['0.0.0.0', '::'].includes(this.#config.host)) {
      const all = Object.values(networkInterfaces()).flat()
      url.hostname = all.find((one) => one?.family === 'IPv4' && !one.internal)?.address ?? url.hostname
    }
    return url.origin
  }
}

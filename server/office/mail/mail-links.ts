/** The links that e-mail notices and invoices contain. They never come from a request's Host header, which a client could forge. */

import { createHash, timingSafeEqual } from 'node:crypto'
import { listLanAddresses } from '../../../lib/runtime/lan-addresses.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import type { MailNotice } from '../../../protocol/office/mail.ts'
import { isPractice } from '../../../protocol/sales/practice.ts'
import { bookIdOfAuction } from '../../../state-cluster/index.ts'
import { type Invitation, writeInvitationKey } from '../../engine/auth/invitation-key.ts'
import type { ServerConfig } from '../../engine/config.ts'

/** What a link to unsubscribe stops, and the purpose for which its key is made. */
const unsubscribePurposes = { all: '/unsubscribe', interests: '/unsubscribe-interests' } as const
type Subscription = keyof typeof unsubscribePurposes

export class MailLinks {
  readonly #config: Pick<ServerConfig, 'publicUrl' | 'host' | 'stripeKey'>
  readonly #listeningUrl: () => string
  readonly #sign: (text: string) => string
  readonly #hashWithKey: (text: string) => string
  #baseUrl: string | undefined

  /** `sign` is a keyed hash that is the same on all servers. Sign-in links use `hashWithKey`, which has the token key. */
  constructor(
    config: Pick<ServerConfig, 'publicUrl' | 'host' | 'stripeKey'>,
    listeningUrl: () => string,
    sign: (text: string) => string,
    hashWithKey = sign,
  ) {
    this.#hashWithKey = hashWithKey
    this.#config = config
    this.#listeningUrl = listeningUrl
    this.#sign = sign
  }

  /** The public URL. Default: where this server listens, with the machine's network address if it listens on all. */
  get baseUrl(): string {
    this.#baseUrl ??= this.#config.publicUrl ?? this.#findOwnUrl()
    return this.#baseUrl
  }

  buildFor(buyerId: SubjectId, stops: Subscription = 'all'): Pick<MailNotice, 'baseUrl' | 'unsubscribeUrl'> {
    const { baseUrl } = this
    const key = this.computeKey(`${unsubscribePurposes[stops]}/${buyerId}`)
    const path = `/mail/unsubscribe/${encodeURIComponent(buyerId)}/${key}`
    return { baseUrl, unsubscribeUrl: baseUrl + path }
  }

  signInvitation(invitation: Invitation): string {
    return writeInvitationKey({ hashWithKey: this.#hashWithKey }, invitation)
  }

  /** Returns what the link stops, or `undefined` if its key is not valid. */
  readUnsubscribeKey(buyerId: SubjectId, key: string): Subscription | undefined {
    const subscriptions = Object.keys(unsubscribePurposes) as Subscription[]
    return subscriptions.find((one) => this.#isKey(`${unsubscribePurposes[one]}/${buyerId}`, key))
  }

  /** For a sale or an invoice. False without a Stripe key, and in a practice sale. */
  takesCards(id: string): boolean {
    return this.#config.stripeKey !== undefined && !isPractice(id)
  }

  readonly buildPayUrl = (invoiceId: string): string | undefined =>
    this.takesCards(invoiceId) ? this.baseUrl + this.buildPayPath(invoiceId) : undefined

  buildPayPath(invoiceId: string): string {
    return `/pay/${encodeURIComponent(invoiceId)}.${this.computeKey(`/pay/${invoiceId}`)}`
  }

  /** Returns the id of the invoice, or `undefined` if the token is not valid. */
  readPayToken(token: string): string | undefined {
    const dot = token.lastIndexOf('.')
    const invoiceId = token.slice(0, dot)
    return this.#isKey(`/pay/${invoiceId}`, token.slice(dot + 1)) ? invoiceId : undefined
  }

  /** The page that pays a guest's current total. `about` is a sale, a lot or a single item. The link signs nobody in. */
  buildBillUrl(about: string, guestId: SubjectId): string | undefined {
    return this.takesCards(about)
      ? this.baseUrl + this.buildBillPath(bookIdOfAuction(about), guestId)
      : undefined
  }

  /** No id contains a tilde, or a character that a path must escape. */
  buildBillPath(bookId: string, guestId: SubjectId): string {
    const name = `${bookId}~${guestId}`
    return `/pay/${name}.${this.computeKey(`/bill/${name}`)}`
  }

  /** Returns `undefined` if the token is not valid, or is an invoice's. */
  readBillToken(token: string): { readonly bookId: string; readonly guestId: SubjectId } | undefined {
    const dot = token.lastIndexOf('.')
    const name = token.slice(0, dot)
    const [bookId = '', guestId = ''] = name.split('~')
    return this.#isKey(`/bill/${name}`, token.slice(dot + 1)) ? { bookId, guestId } : undefined
  }

  /** Tells this deployment from others, and reveals nothing about it. */
  get deploymentMark(): string {
    return this.computeKey('/deployment')
  }

  /** A key serves only its `purpose`, which starts with a slash, so that it is never the signer of a webhook. */
  computeKey(purpose: `/${string}`): string {
    return createHash('sha256').update(this.#sign(purpose)).digest('hex').slice(0, 32)
  }

  #isKey(purpose: `/${string}`, key: string): boolean {
    const given = Buffer.from(key)
    const expected = Buffer.from(this.computeKey(purpose))
    return given.length === expected.length && timingSafeEqual(given, expected)
  }

  #findOwnUrl(): string {
    const url = new URL(this.#listeningUrl())
    if (['0.0.0.0', '::'].includes(this.#config.host)) url.hostname = listLanAddresses()[0] ?? url.hostname
    return url.origin
  }
}

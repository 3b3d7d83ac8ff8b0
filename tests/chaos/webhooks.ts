/**
 * The buyers' side of notifications: one receiver for all webhooks of a drill. Invariant: a webhook counts as signed
 * only when the public Standard Webhooks library says so with the buyer's own secret; of repeats under one id the
 * first is kept and the others are counted.
 */
import { Webhook } from 'standardwebhooks'
import type { NotificationEvent } from '../../protocol/notifications.ts'
import { loadWebhookKey, webhookSecretOf } from '../../services/notifier/secret.ts'
import {
  type Answer,
  ok,
  type Received,
  type Receiver,
  repeat,
  startReceiver,
} from '../support/webhook-receiver.ts'
import type { Post } from './record.ts'

export class WebhookReceiver {
  readonly posts: Post[] = []
  repeats = 0
  readonly #ids = new Set<string>()
  readonly #secrets = new Map<string, Webhook>()
  readonly #keyFile: string
  #server: Receiver | undefined
  #hear: (body: string) => void = () => undefined
  url = ''

  private constructor(keyFile: string) {
    this.#keyFile = keyFile
  }

  static async open(keyFile: string, address = '127.0.0.1'): Promise<WebhookReceiver> {
    const receiver = new WebhookReceiver(keyFile)
    const noting =
      (answer: Answer): Answer =>
      (post, ...rest) => {
        receiver.#note(post)
        answer(post, ...rest)
      }
    receiver.#server = await startReceiver(noting(ok), noting(repeat), { host: address })
    receiver.url = receiver.#server.endpoint('')
    return receiver
  }

  /** Calls with the text of every post from now on. */
  onBody(hear: (body: string) => void): void {
    this.#hear = hear
  }

  #note(post: Received): void {
    this.#hear(post.body)
    const { id, data, subject } = JSON.parse(post.body) as NotificationEvent
    if (id.startsWith('challenge-')) return
    if (this.#ids.has(id)) {
      this.repeats += 1
      return
    }
    this.#ids.add(id)
    const { recipient, kind, seq } = data
    const isSigned = post.id === id && this.#isSigned(recipient, post)
    this.posts.push({ id, recipient, kind, auctionId: subject, seq, isSigned })
  }

  #isSigned(recipient: string, { body, headers }: Received): boolean {
    let webhook = this.#secrets.get(recipient)
    if (webhook === undefined) {
      webhook = new Webhook(webhookSecretOf(loadWebhookKey(this.#keyFile), recipient))
      this.#secrets.set(recipient, webhook)
    }
    try {
      webhook.verify(body, headers)
      return true
    } catch {
      return false
    }
  }

  async close(): Promise<void> {
    await this.#server?.stop()
  }
}

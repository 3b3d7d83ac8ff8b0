/**
 * One receiver for all buyers' webhooks in a chaos test.
 *
 * Signatures are verified by the Standard Webhooks library, with the buyer's own secret. The first post with
 * each id is kept, and duplicates are counted.
 */
import { Webhook } from 'standardwebhooks'
import type { NotificationEvent } from '../../protocol/auctions/notifications.ts'
import { loadWebhookKey, webhookSecretOf } from '../../services/notifier/secret.ts'
import { type Answer, ok, type Received, repeat, startReceiver } from '../support/webhook-receiver.ts'
import type { Post } from './record.ts'

interface Listener {
  readonly url: string
  stop(): Promise<void>
}

/** Starts a server that accepts every post, and passes it to `onPost`. */
export type ListenForWebhooks = (onPost: (post: Received) => void) => Promise<Listener>

const listenOnLoopback: ListenForWebhooks = async (onPost) => {
  const noting =
    (answer: Answer): Answer =>
    (post, ...rest) => {
      onPost(post)
      answer(post, ...rest)
    }
  const { endpoint, stop } = await startReceiver(noting(ok), noting(repeat))
  return { url: endpoint(''), stop }
}

export class WebhookReceiver {
  readonly posts: Post[] = []
  repeats = 0
  readonly #ids = new Set<string>()
  readonly #secrets = new Map<string, Webhook>()
  readonly #keyFile: string
  #server: Listener | undefined
  #hear: (body: string) => void = () => undefined
  url = ''

  private constructor(keyFile: string) {
    this.#keyFile = keyFile
  }

  static async open(keyFile: string, listen = listenOnLoopback): Promise<WebhookReceiver> {
    const receiver = new WebhookReceiver(keyFile)
    receiver.#server = await listen((post) => receiver.#note(post))
    receiver.url = receiver.#server.url
    return receiver
  }

  /** Sets a callback that receives the body of every post. */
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
    const webhook = this.#secrets.getOrInsertComputed(
      recipient,
      () => new Webhook(webhookSecretOf(loadWebhookKey(this.#keyFile), recipient)),
    )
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

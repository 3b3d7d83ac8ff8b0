/**
 * Webhook receivers with different behaviours. Some accept notifications, slowly or oddly, and others fail
 * until `mend` is called.
 *
 * A post is recorded only if its receiver responded with 2xx. `isSigned` comes from the Standard Webhooks
 * library, with the buyer's own secret.
 */
import type { ServerResponse } from 'node:http'
import { Webhook } from 'standardwebhooks'
import type { NotificationEvent } from '../../protocol/auctions/notifications.ts'
import { freePort } from '../support/processes.ts'
import { type Answer, type Receiver, repeat, startReceiver } from '../support/webhook-receiver.ts'
import type { Post } from './record.ts'

/** Receivers that eventually accept every notification. */
export const takingSorts = ['fast', 'slow', 'flaky', 'endless'] as const
/** Receivers that accept nothing until they are fixed. */
export const failingSorts = ['refusing', 'hanging', 'closed', 'gone', 'redirecting'] as const
const sorts = [...takingSorts, ...failingSorts]
export type Sort = (typeof sorts)[number]

const slowMsMax = 1_500
/** The failure rate of a flaky receiver. Eight attempts in a row then fail about once in 400,000 times. */
const flakyShare = 0.2
const piece = Buffer.alloc(65_536)

/** How each kind responds. Returns true if it accepted the post. */
const answers: Readonly<Record<Exclude<Sort, 'closed'>, (response: ServerResponse) => boolean>> = {
  fast: (response) => {
    response.writeHead(204).end()
    return true
  },
  slow: (response) => {
    setTimeout(() => response.writeHead(204).end(), Math.random() * slowMsMax)
    return true
  },
  flaky: (response) => {
    const isWell = Math.random() > flakyShare
    response.writeHead(isWell ? 204 : 503).end()
    return isWell
  },
  endless: (response) => {
    response.writeHead(200)
    const more = (): void => {
      while (!response.destroyed && response.write(piece)) {}
    }
    response.on('drain', more)
    more()
    return true
  },
  refusing: (response) => {
    response.writeHead(500).end()
    return false
  },
  hanging: () => false,
  gone: (response) => {
    response.writeHead(410).end()
    return false
  },
  redirecting: (response) => {
    response.writeHead(302, { location: 'http://127.0.0.1:9/' }).end()
    return false
  },
}

export class Receivers {
  readonly posts: Post[] = []
  /** The number of duplicate posts. */
  repeats = 0
  readonly #ids = new Set<string>()
  readonly #secrets = new Map<string, Webhook>()
  readonly #servers = new Map<Sort, Receiver>()
  readonly #ports = new Map<Sort, number>()
  #isMended = false

  static async open(): Promise<Receivers> {
    const receivers = new Receivers()
    for (const sort of sorts) {
      receivers.#ports.set(sort, await freePort())
      if (sort !== 'closed') await receivers.#listen(sort)
    }
    return receivers
  }

  endpoint(sort: Sort, buyer: string): string {
    return `http://127.0.0.1:${this.#ports.get(sort)}/${buyer}`
  }

  register(recipient: string, secret: string): void {
    this.#secrets.set(recipient, new Webhook(secret))
  }

  /** Makes all receivers accept posts from now on. */
  async mend(): Promise<void> {
    this.#isMended = true
    await this.#listen('closed')
  }

  close(): void {
    for (const server of this.#servers.values()) void server.stop()
  }

  async #listen(sort: Sort): Promise<void> {
    const answer = (): ((response: ServerResponse) => boolean) =>
      answers[this.#isMended || sort === 'closed' ? 'fast' : sort]
    const onPost: Answer = ({ body, headers }, response) => {
      if (answer()(response)) this.#take(JSON.parse(body) as NotificationEvent, body, headers)
    }
    const onChallenge: Answer = (post, response, request) => {
      if (this.#isMended || (takingSorts as readonly Sort[]).includes(sort)) repeat(post, response, request)
      else answer()(response)
    }
    this.#servers.set(sort, await startReceiver(onPost, onChallenge, { port: this.#ports.get(sort) ?? 0 }))
  }

  #take({ data, id, subject }: NotificationEvent, body: string, headers: object): void {
    if (this.#ids.has(id)) {
      this.repeats += 1
      return
    }
    this.#ids.add(id)
    const { kind, recipient, seq } = data
    let isSigned = true
    try {
      this.#secrets.get(recipient)?.verify(body, headers as Record<string, string>)
    } catch {
      isSigned = false
    }
    this.posts.push({ recipient, id, kind, auctionId: subject, seq, isSigned })
  }
}

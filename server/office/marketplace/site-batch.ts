/**
 * Posts a batch of events to one webhook: those of one sale one after another, and those of different sales concurrently.
 *
 * Source: docs/internals/spec.md SELLER4.
 */
import type { SiteEvent } from '../../../protocol/office/billing/marketplace.ts'
import { bookIdOfAuction } from '../../../state-cluster/index.ts'
import type { SitePage } from './site-events.ts'

export interface PostOptions {
  /** The most posts in flight. */
  readonly concurrency: number
  /** Asked after each post, before the next one starts. */
  readonly hasTime: () => boolean
  /** Resolves with the reason for a failure, or with `undefined`. */
  readonly post: (event: SiteEvent) => Promise<string | undefined>
}

/** An auction outside a sale counts as a sale of its own. */
const findSaleId = (event: SiteEvent): string =>
  'bookId' in event ? event.bookId : bookIdOfAuction(event.auctionId)

export class SiteBatch {
  /** The ids of this batch's events that the receiver has taken. */
  readonly deliveredIds: Set<string>
  readonly #pages: readonly SitePage[]
  readonly #events: readonly SiteEvent[]

  /** `pages` has one page for each group. The events with `deliveredIds` are not posted again. */
  constructor(pages: readonly SitePage[], deliveredIds: ReadonlySet<string>) {
    this.#pages = pages
    this.#events = pages.flatMap(({ events }) => events.map(({ event }) => event))
    this.deliveredIds = new Set(this.#events.map(({ id }) => id).filter((id) => deliveredIds.has(id)))
  }

  get isDone(): boolean {
    return this.#events.every(({ id }) => this.deliveredIds.has(id))
  }

  /** For each group, the position up to which every event is delivered. */
  get positions(): number[] {
    return this.#pages.map(({ events, next }) => {
      const waiting = events.find(({ event }) => !this.deliveredIds.has(event.id))
      return waiting === undefined ? next : waiting.position - 1
    })
  }

  /** Posts until the batch is done, the time is up, or a post fails. Resolves with the reason for the first failure. */
  async post({ concurrency, hasTime, post }: PostOptions): Promise<string | undefined> {
    const waiting = this.#events
      .filter(({ id }) => !this.deliveredIds.has(id))
      .map((event) => ({ event, saleId: findSaleId(event) }))
    const busySaleIds = new Set<string>()
    let firstError: string | undefined

    const work = async (): Promise<void> => {
      do {
        const next = waiting.find(({ saleId }) => !busySaleIds.has(saleId))
        if (next === undefined) return
        waiting.splice(waiting.indexOf(next), 1)

        busySaleIds.add(next.saleId)
        const error = await post(next.event)
        busySaleIds.delete(next.saleId)
        if (error === undefined) this.deliveredIds.add(next.event.id)
        firstError ??= error
      } while (firstError === undefined && hasTime())
    }
    await Promise.all(Array.from({ length: concurrency }, work))
    return firstError
  }
}

/**
 * The undelivered events of a site's webhook, in one lane for each sale, and the positions that the webhook stores for them.
 *
 * The webhook has one position in each group, up to which it has read. Each lane has a position of its own, so the webhook's
 * moves on without it. A lane that is behind the webhook's position reads its own pages, and a lane ends when it has caught up.
 *
 * Only the first `storedMax` lanes are stored. Further lanes hold the webhook's stored position back, and stop its reading.
 * Source: docs/internals/spec.md SELLER4.
 */
import type { SiteEvent } from '../../../protocol/office/billing/marketplace.ts'
import { bookIdOfAuction } from '../../../state-cluster/index.ts'
import type { LateSale } from './site-backlog.ts'
import type { SitePage, SiteWebhook } from './site-events.ts'

/** A lane with this many events takes no further page, and reads it again later. A higher value saves reads and costs memory. */
const laneEventsMax = 200

export interface Lane {
  readonly saleId: string
  readonly group: number
  /** The sale's undelivered events up to `readTo`, in order. */
  readonly events: SitePage['events'][number][]
  readTo: number
  /** The time of its oldest waiting event, or an earlier one. */
  atMs: number
  stuck: LateSale['stuck']
}

/** Delivered events that the stored positions do not cover yet, by id. A server keeps them so as not to post them again. */
export type Delivered = Map<string, Pick<LateSale, 'saleId' | 'group' | 'position'>>

export interface LanePositions {
  readonly positions: number[]
  readonly lateSales: LateSale[]
  /** The time of the oldest event in a lane that is not stored. */
  readonly waitingAtMs: number | undefined
}

/** An auction outside a sale counts as a sale of its own. */
const findSaleId = (event: SiteEvent): string =>
  'bookId' in event ? event.bookId : bookIdOfAuction(event.auctionId)

function describeLane({ atMs, events: [next], group, readTo, saleId, stuck }: Lane): LateSale {
  const position = next === undefined ? readTo : next.position - 1
  return { saleId, group, position, atMs, ...(stuck && { stuck }) }
}

export class SiteLanes {
  /** For each group, the position up to which the webhook has read. */
  readonly #readTo: number[]
  /** In the order in which they began. */
  readonly #lanes = new Map<string, Lane>()
  readonly #storedMax: number
  readonly #delivered: Delivered

  constructor(webhook: SiteWebhook, groupCount: number, storedMax: number, delivered: Delivered) {
    this.#readTo = Array.from({ length: groupCount }, (_, group) => webhook.positions[group] ?? 0)
    this.#storedMax = storedMax
    this.#delivered = delivered
    for (const { atMs, group, position, saleId, stuck } of webhook.backlog?.lateSales ?? [])
      this.#lanes.set(saleId, { saleId, group, events: [], readTo: position, atMs, stuck })
  }

  get readTo(): readonly number[] {
    return this.#readTo
  }

  get mayRead(): boolean {
    return this.#lanes.size <= this.#storedMax
  }

  list(): { readonly stored: Lane[]; readonly unstored: Lane[] } {
    const lanes = [...this.#lanes.values()]
    return { stored: lanes.slice(0, this.#storedMax), unstored: lanes.slice(this.#storedMax) }
  }

  isBehind({ group, readTo }: Lane): boolean {
    return readTo < (this.#readTo[group] as number)
  }

  /** Takes the page that follows the webhook's position in a group. */
  addPage(group: number, page: SitePage): void {
    const after = this.#readTo[group] as number
    for (const { event } of page.events) {
      const saleId = findSaleId(event)
      if (!this.#lanes.has(saleId))
        this.#lanes.set(saleId, {
          saleId,
          group,
          events: [],
          readTo: after,
          atMs: event.at,
          stuck: undefined,
        })
    }

    this.#readTo[group] = Math.max(after, page.next)
    this.fill(group, after, page)
  }

  /** Gives a page to every lane that continues within it. */
  fill(group: number, after: number, page: SitePage): void {
    const end = Math.min(page.next, this.#readTo[group] as number)
    const undelivered = page.events.filter(({ event }) => !this.#delivered.has(event.id))
    const eventsBySale = Map.groupBy(undelivered, ({ event }) => findSaleId(event))

    for (const lane of this.#lanes.values()) {
      if (lane.group !== group) continue
      const { events, readTo, saleId } = lane
      if (after <= readTo && readTo < end && events.length < laneEventsMax) {
        const own = eventsBySale.get(saleId) ?? []
        events.push(...own.filter(({ position }) => readTo < position && position <= end))
        lane.readTo = end
        // The stuck event is gone if the webhook no longer asks for its kind.
        if (lane.stuck?.eventId !== events[0]?.event.id) lane.stuck = undefined
      }
      this.#settle(lane)
    }
  }

  /** Call when the receiver has taken the lane's first event. */
  advance(lane: Lane): void {
    const { events, group, saleId } = lane
    const { event, position } = events.shift() as Lane['events'][number]
    this.#delivered.set(event.id, { saleId, group, position })
    lane.stuck = undefined
    this.#settle(lane)
  }

  describe(): LanePositions {
    const { stored, unstored } = this.list()
    const waiting = unstored.map(describeLane)
    const positions = this.#readTo.map((readTo, group) =>
      Math.min(readTo, ...waiting.filter((one) => one.group === group).map(({ position }) => position)),
    )
    const waitingAtMs = waiting.length === 0 ? undefined : Math.min(...waiting.map(({ atMs }) => atMs))
    return { positions, lateSales: stored.map(describeLane), waitingAtMs }
  }

  /** Forgets the delivered events that a stored webhook will not read again. */
  forgetDelivered({ backlog, positions }: SiteWebhook): void {
    const ownPositions = new Map(backlog?.lateSales.map(({ position, saleId }) => [saleId, position]))
    for (const [id, { group, position, saleId }] of this.#delivered) {
      const storedPosition = Math.min(ownPositions.get(saleId) ?? position, positions[group] ?? 0)
      if (position <= storedPosition) this.#delivered.delete(id)
    }
  }

  #settle(lane: Lane): void {
    const [next] = lane.events
    if (next !== undefined) lane.atMs = next.event.at
    else if (lane.stuck === undefined && lane.readTo === this.#readTo[lane.group])
      this.#lanes.delete(lane.saleId)
  }
}

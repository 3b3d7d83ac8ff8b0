/**
 * Reports the ids of the people, invoices and sales whose records have changed.
 *
 * Billing events are not in the feed, so each server reads them twice a second for all its sockets, while anyone listens.
 */
import { type Clock, sleep } from '../../../lib/runtime/clock.ts'
import type { GroupId, SaleId } from '../../../protocol/ids.ts'
import { type Cluster, type FeedBatch, reads } from '../../../state-cluster/index.ts'
import { anyAccount, anyListing, bidsKey, paddlesKey } from './sources.ts'

const pauseMs = 500
/** The `holdings` topic ignores these events. Otherwise every guest's page would reload its data during checkout. */
const checkoutEvents: ReadonlySet<string> = new Set([
  'invoice_issued',
  'payment_recorded',
  'provider_payment_recorded',
])

function changesListing(event: FeedBatch['events'][number]): boolean {
  if (event.type === 'act_done') return /sale|auction|job/i.test(event.act)
  return /^(auction_(opened|ended|sold|passed|cancelled)|lot_changed|sale_edited)$/.test(event.type)
}

interface RecordChangesContext {
  readonly cluster: Cluster
  readonly clock: Clock
  readonly changed: (id: string, isCheckout?: boolean) => void
  readonly failed: (error: unknown) => void
}

export class RecordChanges {
  readonly #context: RecordChangesContext
  #running: AbortController | undefined

  constructor(context: RecordChangesContext) {
    this.#context = context
  }

  start(): void {
    if (this.#running !== undefined) return
    this.#running = new AbortController()
    for (const groupId of this.#context.cluster.groups) void this.#follow(groupId, this.#running.signal)
  }

  stop(): void {
    this.#running?.abort()
    this.#running = undefined
  }

  deliver({ events }: FeedBatch): void {
    if (this.#running === undefined) return
    for (const event of events) {
      if (changesListing(event)) this.#context.changed(anyListing)
      // The billing event of a void does not name the buyer.
      if (event.type === 'sale_undone') this.#report(event)
      else if (event.type === 'leading') this.#context.changed(bidsKey(event.bidderId))
      else if (event.type === 'bid_placed') this.#context.changed(bidsKey(event.secret.bidderId))
      else if (event.type === 'act_done') this.#reportAct(event.object ?? '')
    }
  }

  /** An audit event names a paddle as `SALE/NUMBER`, and not the people who hold it. */
  #reportAct(object: string): void {
    const { changed, cluster, failed } = this.#context
    changed(object.split(/[:/]/)[0] ?? '')
    const [, saleId, number] = /^([^:/]+)\/([1-9]\d{0,8})$/.exec(object) ?? []
    if (saleId === undefined) return
    cluster
      .read(reads.paddles, { saleId: saleId as SaleId, after: Number(number) - 1, limit: 1 })
      .then((holders = []) => {
        for (const { bidderId } of holders) changed(paddlesKey(bidderId))
      }, failed)
  }

  #report(event: { readonly type: string }): void {
    for (const [name, value] of Object.entries(event))
      if (typeof value === 'string' && (name.endsWith('Id') || name === 'by'))
        this.#context.changed(value, checkoutEvents.has(event.type))
  }

  async #follow(groupId: GroupId, signal: AbortSignal): Promise<void> {
    const { changed, clock, cluster, failed } = this.#context
    let after: number | undefined
    while (!signal.aborted) {
      let isEnd = true
      try {
        after ??= (await cluster.read(reads.stream, { groupId, kind: 'house', key: '', limit: 1 }))?.end ?? 0
        const page = await cluster.read(reads.billingFeed, { groupId, after: after as number, limit: 256 })
        for (const { event } of page.events) this.#report(event)
        for (const { event } of page.events)
          if (event.type === 'bill_shared')
            for (const id of [event.bidderId, event.payerId]) changed(paddlesKey(id))
        if (page.events.some(({ event }) => event.type === 'offer_ended' && event.status === 'withdrawn'))
          changed(anyAccount)
        for (const id of page.sharers ?? []) changed(id)
        after = page.next
        isEnd = page.isEnd
      } catch (error) {
        failed(error)
      }
      await sleep(clock, isEnd ? pauseMs : 1, signal)
    }
  }
}

/**
 * Turns the events of all books into the stream that a site reads, or gets by webhook. They hold ids and amounts only.
 *
 * Source: docs/internals/spec.md SELLER3.
 */

import type { GroupId, SubjectId } from '../../../protocol/ids.ts'
import type { MoneyEvent } from '../../../protocol/office/billing/marketplace.ts'
import { isPractice } from '../../../protocol/sales/practice.ts'
import type { Place } from '../../../protocol/socket/streams.ts'
import { decodeUserId } from '../../../protocol/user-ids.ts'
import { type BillingBookView, type BookEvent, type Cluster, reads } from '../../../state-cluster/index.ts'
import { type Issuer, issueIfStandalone } from '../billing/issue-invoices.ts'

const types = [
  'purchase_recorded',
  'purchase_voided',
  'invoice_issued',
  'credit_note_issued',
  'payment_recorded',
  'payment_undone',
  'payout_recorded',
  'payout_undone',
]
/** The events of books that one page looks at in a group. */
const scanned = 200

type Details = Omit<MoneyEvent, 'id' | 'at' | 'bookId' | 'sellerId' | 'currency'>

async function describe(cluster: Cluster, event: BookEvent): Promise<Details | undefined> {
  switch (event.type) {
    case 'purchase_recorded':
    case 'purchase_voided': {
      const purchase =
        event.type === 'purchase_recorded'
          ? event
          : await cluster.read(reads.purchase, { purchaseId: event.purchaseId })
      if (purchase === undefined) return undefined
      const { auctionId, commission, id: purchaseId, payerId, total: amount } = purchase
      return { kind: event.type, amount, auctionId, purchaseId, payerId, commission }
    }
    case 'invoice_issued':
    case 'credit_note_issued': {
      const { invoiceId, payerId, total: amount, type } = event
      return { kind: type === 'invoice_issued' ? type : 'invoice_credited', amount, invoiceId, payerId }
    }
    case 'payment_recorded': {
      const { amount, id: paymentId, invoiceId, kind, method, payerId, undoes } = event
      return {
        kind: undoes ? 'refund_undone' : `${kind}_recorded`,
        amount,
        invoiceId,
        payerId,
        paymentId,
        method,
      }
    }
    case 'payment_undone': {
      const { amount, invoiceId, kind, method, payerId, paymentId } = event
      return { kind: `${kind}_undone`, amount, invoiceId, payerId, paymentId, method }
    }
    case 'payout_recorded':
    case 'payout_undone': {
      const { amount, consignorId, id: payoutId, kind, method, type } = event
      return {
        kind: type === 'payout_undone' ? `${kind}_undone` : `${kind}_recorded`,
        amount,
        consignorId,
        payoutId,
        method,
      }
    }
    default:
      return undefined
  }
}

/** After a restore, another event can have the same position, but not the same time. */
export const nameEvent = (groupId: GroupId, position: number, atMs: number): string =>
  `${groupId}-${position}-${atMs}`

interface MoneyPage {
  readonly events: readonly { readonly position: number; readonly event: MoneyEvent }[]
  readonly place: Place
  readonly isEnd: boolean
}

/** One group's events after a position: of one seller, or of all. Rejects with `ClusterError`. */
export async function readMoneyPage(
  issuer: Issuer,
  groupId: GroupId,
  after: number,
  only?: SubjectId,
): Promise<MoneyPage> {
  const { cluster } = issuer
  const page = await cluster.read(reads.billingFeed, { groupId, after, types, limit: scanned })
  const books = new Map<string, BillingBookView | undefined>()
  const events: MoneyPage['events'][number][] = []
  let { isEnd } = page
  for (const { event, position } of page.events) {
    const { atMs: at, bookId } = event
    if (isPractice(bookId)) continue
    if (!books.has(bookId)) books.set(bookId, (await cluster.read(reads.billingBook, { bookId })).book)
    const book = books.get(bookId)
    if (book === undefined || (only ?? book.sellerId) !== book.sellerId) continue
    const details = await describe(cluster, event)
    const { currency, sellerId } = book
    if (details)
      events.push({
        position,
        event: restoreUserIds({
          id: nameEvent(groupId, position, at),
          at,
          bookId,
          sellerId,
          currency,
          ...details,
        }),
      })
    if (event.type !== 'purchase_recorded' || book.kind !== 'auction') continue
    // A standalone auction is invoiced when somebody asks, and a listener must not have to.
    await issueIfStandalone(issuer, book)
    isEnd = false
  }
  return { events, place: { timeline: page.timeline, position: Math.max(after, page.next) }, isEnd }
}

const personFields = new Set(['bidderId', 'consignorId', 'payerId', 'sellerId'])

/** Names the people in an event as the site named them when it asked for their tokens. */
export function restoreUserIds<Event extends object>(event: Event): Event {
  const fields = Object.entries(event).map(([name, value]) => [
    name,
    personFields.has(name) && typeof value === 'string' ? decodeUserId(value) : value,
  ])
  return Object.fromEntries(fields) as Event
}

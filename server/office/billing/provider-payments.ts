/**
 * Tells the books what payment providers are asked and what they answer. Servers and the after-sale services share it.
 *
 * One charge for each debt:
 *
 * 1. Call `beginCharge`. Ask the provider only after `begun` or `resumed`, and only with the attempt's amount, key and metadata.
 * 2. After `resumed`, first look for a payment with the attempt's metadata, because a provider may have forgotten the key.
 * 3. Report money with `recordProviderPayment`, and any other definite outcome with `recordAttempt`. After a timeout or a server
 *    error, report nothing: the attempt then blocks every other one until somebody resumes it or finds its outcome.
 *    lib/stripe/recovery.ts has the rules for Stripe.
 *
 * Refunds work in the same way, from `beginRefund`. Every function can be called again with the same arguments. Each rejects with
 * `ClusterError` if the cluster cannot decide now.
 * Source: docs/internals/spec.md CARD1 to CARD9.
 */

import { iteratePages } from '../../../lib/runtime/read-pages.ts'
import { type AuctionId, isId, type SubjectId } from '../../../protocol/ids.ts'
import type { Amount } from '../../../protocol/money.ts'
import { type PaymentProvider, providerReasonLengthMax } from '../../../protocol/office/billing/card-terms.ts'
import type { PaymentMethod } from '../../../protocol/office/billing/invoice-terms.ts'
import {
  type AttemptView,
  bookIdOfRecord,
  type Cluster,
  ClusterError,
  type Command,
  compact,
  type ProviderPaymentView,
  packedLotsLength,
  packLots,
  type Reply,
  type ReturnView,
  reads,
  type SavedCardView,
} from '../../../state-cluster/index.ts'
import type { ResolvedPerson } from '../directory/resolved-person.ts'
import { hasUnagreedDebt } from './unagreed-debts.ts'

export type BillingCluster = Pick<Cluster, 'groupOf' | 'groups' | 'propose' | 'read'>
type Metadata = Readonly<Record<string, string>>

/** An attempt or a refund, with what to send to the provider. Both stay the same for as long as the record exists. */
type Keyed<View> = View & { readonly key: string; readonly metadata: Metadata }
export type ChargeAttempt = Keyed<AttemptView>
export type ProviderRefund = Keyed<ReturnView>

/** Stripe allows 500 characters in a value. */
const charactersPerValue = 500
const nameLotsKey = (part: number): string => (part === 0 ? 'lots' : `lots_${part + 1}`)

/** The time keeps the keys of two deployments apart if they share an account and a sale's id. */
const makeKey = ({ atMs, id }: AttemptView | ReturnView): string => `martillo-${id}-${atMs}`

function keyAttempt(attempt: AttemptView): ChargeAttempt {
  const { bookId, id, invoiceId, lots, payerId, purchaseId } = attempt
  const metadata: Record<string, string> = {
    ...compact({ book_id: bookId, buyer_id: payerId, attempt_id: id }),
    ...compact({ invoice_id: invoiceId, purchase_id: purchaseId }),
  }
  for (let part = 0; part * charactersPerValue < lots.length; part++)
    metadata[nameLotsKey(part)] = lots.slice(part * charactersPerValue, (part + 1) * charactersPerValue)
  return { ...attempt, key: makeKey(attempt), metadata }
}

const keyRefund = (refund: ReturnView): ProviderRefund => ({
  ...refund,
  key: makeKey(refund),
  metadata: { book_id: refund.bookId, refund_id: refund.id },
})

/** What a payment was for. */
export interface Purpose {
  readonly bookId: string
  readonly payerId: SubjectId
  readonly attemptId?: string | undefined
  readonly invoiceId?: string | undefined
  readonly purchaseId?: string | undefined
  /** Always give these if you know them: after a restore, they are all that the book recognises. A text is from `readPurpose`. */
  readonly lots?: readonly AuctionId[] | string | undefined
}

/** Reads back the metadata of an attempt. Returns `undefined` for a payment that no attempt made. */
export function readPurpose(metadata: Metadata): Purpose | undefined {
  const { attempt_id, book_id: bookId, buyer_id: payerId, invoice_id, purchase_id } = metadata
  if (!isId(bookId) || !isId(payerId)) return undefined
  const own = (id: string | undefined) => (id !== undefined && bookIdOfRecord(id) === bookId ? id : undefined)
  let lots = ''
  for (let part = 0; metadata[nameLotsKey(part)] !== undefined; part++) lots += metadata[nameLotsKey(part)]
  return {
    bookId,
    payerId: payerId as SubjectId,
    lots: lots.slice(0, packedLotsLength),
    attemptId: own(attempt_id),
    invoiceId: own(invoice_id),
    purchaseId: own(purchase_id),
  }
}

async function send<Type extends Extract<Reply, { ok: true }>['type']>(
  cluster: BillingCluster,
  command: Command & { readonly bookId: string },
  type: Type,
): Promise<Extract<Reply, { readonly type: Type }>> {
  const groupId = cluster.groupOf(command.bookId as AuctionId)
  const reply = await cluster.propose(groupId, command)
  if (reply.ok && reply.type === type) return reply as Extract<Reply, { readonly type: Type }>
  throw new ClusterError('unavailable', `${command.type} got the reply ${reply.ok ? reply.type : reply.code}`)
}

const shorten = (reason: string | undefined): string | undefined =>
  reason?.slice(0, providerReasonLengthMax).replace(/\p{Surrogate}/gu, '')

export interface NewCharge {
  /** Give one of these two. */
  readonly invoiceId?: string | undefined
  readonly purchaseId?: string | undefined
  readonly provider: Exclude<PaymentProvider, 'staff'>
  /** Default: `charge`. A `checkout` is a page on which the buyer pays, so it needs neither consent nor a saved card. */
  readonly kind?: AttemptView['kind'] | undefined
  /** After a restore, the first call returns `look_first`. Record the payments that the provider lists, then retry with `true`. */
  readonly hasLooked?: boolean | undefined
  /** Asks for all of the payer's open invoices in the book. */
  readonly isWholeBill?: true | undefined
  /** Asks for no more than this. */
  readonly part?: number | undefined
  readonly by?: SubjectId | undefined
}

export type ChargeDecision =
  /** Ask the provider. `resumed` is an earlier attempt for the same debt, provider and kind, which may have been sent. */
  | { readonly outcome: 'begun' | 'resumed'; readonly attempt: ChargeAttempt }
  /**
   * Another attempt is undecided: an open page, a pending payment, or a charge for an amount that is no longer owed. Do not send
   * it. Find its outcome (or expire its page), report that, and call again. Without `attempt`, a refund is undecided.
   */
  | { readonly outcome: 'in_progress'; readonly attempt?: ChargeAttempt }
  /**
   * - `parked`: one of the lots has an unmatched payment, and waits for a person.
   * - `no_consent`, `no_card`: the invoice now shows this. Only a Stripe charge of an invoice needs a saved card.
   * - `taken_back`: a payment for this was refunded or disputed while it was owed. Only the buyer can pay it again.
   * - `look_first`: the state was restored from a backup. Report the provider's payments for this book, then set `hasLooked`.
   */
  | {
      readonly outcome:
        | 'paid'
        | 'void'
        | 'parked'
        | 'no_consent'
        | 'no_card'
        | 'taken_back'
        | 'look_first'
        | 'not_found'
      readonly attempt?: undefined
    }

export async function beginCharge(cluster: BillingCluster, charge: NewCharge): Promise<ChargeDecision> {
  const {
    by,
    hasLooked = false,
    invoiceId,
    isWholeBill,
    kind = 'charge',
    part,
    provider,
    purchaseId,
  } = charge
  const bookId = bookIdOfRecord(purchaseId ?? invoiceId ?? '')
  if (bookId === undefined) return { outcome: 'not_found' }
  if (kind === 'charge' && (await hasUnagreedDebt(cluster, bookId, purchaseId ?? invoiceId ?? '')))
    return { outcome: 'no_consent' }

  const fields = compact({ bookId, invoiceId, purchaseId, provider, kind, hasLooked, by, isWholeBill, part })
  const { attempt, outcome } = await send(cluster, { type: 'begin_charge', ...fields }, 'charge_decided')
  return { outcome, ...(attempt && { attempt: keyAttempt(attempt) }) } as ChargeDecision
}

export interface AttemptReport {
  readonly attemptId: string
  /**
   * `open` (a page, even after a card was declined on it) and `pending` keep other attempts out. The rest are final, so report
   * them only when this attempt can no longer take money. `cancelled` is an expired page, or a request that was never accepted.
   */
  readonly status: 'open' | 'pending' | 'declined' | 'needs_buyer' | 'no_card' | 'cancelled'
  /** The provider's id of the payment. */
  readonly reference?: string | undefined
  readonly pageId?: string | undefined
  readonly reason?: string | undefined
  /** Default for a card problem: a week after the first one. */
  readonly payByMs?: number | undefined
}

/** A report that is late, or about an attempt that a restore has forgotten, changes nothing. */
export async function recordAttempt(cluster: BillingCluster, report: AttemptReport): Promise<void> {
  const bookId = bookIdOfRecord(report.attemptId)
  if (bookId === undefined) return
  const fields = compact({ ...report, bookId, reason: shorten(report.reason) })
  await send(cluster, { type: 'record_attempt', ...fields }, 'done')
}

export interface PaymentReport extends Purpose {
  readonly provider: PaymentProvider
  /** The provider's id of the payment. It counts once in a book. */
  readonly reference: string
  readonly amount: Amount
  readonly currency: string
  /** Default: `card`, or `transfer` for the provider `staff`. */
  readonly method?: PaymentMethod | undefined
  /** Only for Stripe. False for a test payment. */
  readonly livemode?: boolean | undefined
  readonly by?: SubjectId | undefined
}

/** Always records the money, even if the book has no such invoice, purchase or sale. It needs no attempt. */
export async function recordProviderPayment(
  cluster: BillingCluster,
  report: PaymentReport,
): Promise<{ readonly isNew: boolean; readonly payment: ProviderPaymentView }> {
  const { bookId, lots = '', provider, method = provider === 'staff' ? 'transfer' : 'card' } = report
  const fields = compact({
    ...report,
    method,
    lots: typeof lots === 'string' ? lots : packLots(bookId, lots),
  })
  const command = { ...fields, type: 'record_provider_payment' } as const
  const { isNew, payment } = await send(cluster, command, 'provider_payment_kept')
  return { isNew, payment }
}

interface OnPayment {
  readonly bookId: string
  /** The provider's id of the payment, or its id in the book or on an invoice. */
  readonly payment: string
  readonly reason?: string | undefined
}

export interface NewRefund extends OnPayment {
  /** Identifies the request within the payment. A repeat gets the same refund, in its present status. */
  readonly request: string
  /** Default: the part that no live purchase needs, so a lot that was sold again to the same buyer keeps its money. */
  readonly amount?: Amount | undefined
  /** The invoice's balance as the cashier saw it. */
  readonly balance?: number | undefined
  /** The invoice that the cashier has open. */
  readonly invoiceId?: string | undefined
  readonly by?: SubjectId | undefined
}

export type RefundDecision =
  /** Ask the provider while the status is `requested`. After `repeated`, first look for a refund with the same metadata. */
  | { readonly outcome: 'recorded' | 'repeated'; readonly refund: ProviderRefund }
  | {
      readonly outcome: 'not_found' | 'too_much' | 'nothing' | 'balance_changed'
      readonly refund?: undefined
    }

/** The refund counts from now on, until it is reported as failed. */
export async function beginRefund(cluster: BillingCluster, refund: NewRefund): Promise<RefundDecision> {
  const fields = compact({ ...refund, reason: shorten(refund.reason) })
  const { outcome, record } = await send(cluster, { type: 'begin_refund', ...fields }, 'return_decided')
  return { outcome, ...(record && { refund: keyRefund(record) }) } as RefundDecision
}

export interface RefundReport extends OnPayment {
  /** From `beginRefund`, or the metadata's `refund_id`. A refund from the provider's dashboard has none. */
  readonly refundId?: string | undefined
  /** The provider's id of the refund. Leave it out only with `refundId`, if the provider gave none. */
  readonly reference?: string | undefined
  readonly amount: Amount
  readonly status: 'pending' | 'succeeded' | 'failed'
}

export interface DisputeReport extends OnPayment {
  readonly reference: string
  readonly amount: Amount
  readonly status: 'open' | 'won' | 'lost'
  readonly dueAtMs?: number | undefined
}

async function recordReturn(cluster: BillingCluster, report: RefundReport | DisputeReport): Promise<boolean> {
  const fields = compact({ ...report, reason: shorten(report.reason) })
  const command = { ...fields, type: 'record_return' } as Command & { readonly bookId: string }
  return (await send(cluster, command, 'return_decided')).outcome !== 'not_found'
}

/** Resolves to false if the book does not have the payment: report the payment first. */
export const recordProviderRefund: (cluster: BillingCluster, report: RefundReport) => Promise<boolean> =
  recordReturn

/** A lost dispute counts like a refund. Resolves to false if the book does not have the payment. */
export const recordDispute: (cluster: BillingCluster, report: DisputeReport) => Promise<boolean> =
  recordReturn

export interface Undecided {
  readonly attempts: ChargeAttempt[]
  /** With the status `requested` (send it, after looking for it) or `pending`. */
  readonly refunds: ProviderRefund[]
}

/** The attempts and refunds that wait for a provider's answer: of all groups, or of one book. */
export async function readUndecided(cluster: BillingCluster, bookId?: string): Promise<Undecided> {
  const undecided: Undecided = { attempts: [], refunds: [] }
  for (const groupId of bookId === undefined ? cluster.groups : [cluster.groupOf(bookId as AuctionId)]) {
    const pages = iteratePages((after: string = '') =>
      cluster.read(reads.undecidedPayments, { groupId, after, ...(bookId !== undefined && { bookId }) }),
    )
    for await (const page of pages) {
      undecided.attempts.push(...page.attempts.map(keyAttempt))
      undecided.refunds.push(...page.refunds.map(keyRefund))
    }
  }
  return undecided
}

/**
 * Saves a paddle's card, or forgets it. In a sale that requires a card, this approves a paddle that waits only for that. Resolves
 * to false if the sale or the paddle is gone.
 */
export async function saveCard(
  cluster: BillingCluster,
  bookId: string,
  payerId: SubjectId,
  card: SavedCardView | undefined,
): Promise<boolean> {
  const command = {
    type: 'save_card',
    bookId,
    payerId,
    ...(card && { card }),
  } as const
  await send(cluster, command, 'done')
  return card === undefined || (await readSavedCards(cluster, bookId, [payerId])).has(payerId)
}

/** Forgets a card that cannot be charged. A paddle that was approved for its card waits for another. */
export async function revokeCard(cluster: BillingCluster, bookId: string, payerId: SubjectId): Promise<void> {
  await send(cluster, { type: 'save_card', bookId, payerId, asksAgain: true }, 'done')
}

/** What a bidder and staff see of a saved card. */
export const describeCard = ({ brand, last4, livemode }: SavedCardView) =>
  compact({ brand, last4, test: livemode === false || undefined })

/** A person's saved cards, each with the id of its sale. */
export async function readCardsOf(
  cluster: BillingCluster,
  person: ResolvedPerson,
): Promise<(readonly [string, SavedCardView])[]> {
  const all = person.ids.flatMap((personId) =>
    cluster.groups.map((groupId) => cluster.read(reads.cardsOfPerson, { groupId, personId })),
  )
  return (await Promise.all(all)).flat()
}

/** Takes up to 1,000 payers. */
export async function readSavedCards(
  cluster: Pick<BillingCluster, 'read'>,
  bookId: string,
  payerIds: readonly SubjectId[],
): Promise<Map<SubjectId, SavedCardView>> {
  return new Map(await cluster.read(reads.savedCards, { bookId, payerIds }))
}

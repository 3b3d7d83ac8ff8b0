/** Saves a bidder's card for one sale. Stripe keeps the card under a customer that serves only this bidder in this sale. */
import { randomUUID } from 'node:crypto'
import { StripeCallError } from '../../../../lib/stripe/errors.ts'
import type { CheckoutPage } from '../../../../lib/stripe/objects.ts'
import { isId, type SubjectId } from '../../../../protocol/ids.ts'
import { reads, type SavedCardView } from '../../../../state-cluster/index.ts'
import { readSavedCards, saveCard } from '../provider-payments.ts'
import { mark } from './outcomes.ts'
import { ignoreMissing, type StripeLink } from './stripe-link.ts'

export interface Holder {
  readonly bookId: string
  readonly payerId: SubjectId
}

const keySuffixes = ['', '-2', '-3']

export async function readCard(
  { cluster }: StripeLink,
  { bookId, payerId }: Holder,
): Promise<SavedCardView | undefined> {
  return (await readSavedCards(cluster, bookId, [payerId])).get(payerId)
}

export function withCardLock(
  link: StripeLink,
  { bookId, payerId }: Holder,
  work: () => Promise<void>,
): Promise<void> {
  return link.exclusively(`card ${bookId} ${payerId}`, work)
}

/**
 * Finds or creates the Stripe customer. Until a card is saved, the idempotency key returns the same customer;
 * Stripe keeps that key for as long as a page stays open.
 *
 * Stripe also replays an error for that long, so the keys that end with `suffixes` are tried in order. A spare customer does no harm.
 */
async function findCustomer(link: StripeLink, holder: Holder, suffixes = keySuffixes): Promise<string> {
  const card = await readCard(link, holder)
  if (card !== undefined) return card.customerId
  const metadata = mark(link, { book_id: holder.bookId, payer_id: holder.payerId })
  const key = `martillo-customer-${link.parts.mailLinks.computeKey(`/customer/${holder.bookId}/${holder.payerId}`)}`
  const [suffix, ...others] = suffixes
  try {
    return await (await link.connect()).createCustomer({ key: key + suffix, metadata })
  } catch (error) {
    if (!(error instanceof StripeCallError && error.isKeySpent) || others.length === 0) throw error
    return await findCustomer(link, holder, others)
  }
}

const hasRecord = async ({ cluster }: StripeLink, buyerId: SubjectId): Promise<boolean> =>
  (await cluster.read(reads.person, { buyerId })) !== undefined

/** Returns the address of a page on which the bidder enters a card. */
export async function openSetup(
  link: StripeLink,
  holder: Holder,
  currency: string,
  backUrl: string,
): Promise<string> {
  const { bookId, payerId } = holder
  const isRegistered = String(await hasRecord(link, payerId))
  const stripe = await link.connect()
  const open = async (): Promise<CheckoutPage> =>
    stripe.openSetupPage({
      key: `martillo-setup-${randomUUID()}`,
      metadata: mark(link, { book_id: bookId, payer_id: payerId, is_registered: isRegistered }),
      // A card under a customer with a random key is found through its page's event.
      customerId: await findCustomer(link, holder, [...keySuffixes, `-${randomUUID()}`]),
      currency,
      successUrl: backUrl,
      cancelUrl: backUrl,
    })
  const page = await open().catch(ignoreMissing)
  // The customer of the saved card is gone, and the card with it.
  if (page === undefined) await saveCard(link.cluster, bookId, payerId, undefined)
  return (page ?? (await open())).url as string
}

/** Saves the card that the bidder entered last, so the order of webhooks does not matter. */
export function checkCard(link: StripeLink, holder: Holder, pageCustomerId?: string): Promise<void> {
  return withCardLock(link, holder, async () => {
    const customerId = pageCustomerId ?? (await findCustomer(link, holder))
    const saved = await readCard(link, holder)
    // An earlier page, whose customer was replaced.
    if (saved !== undefined && saved.customerId !== customerId) return
    const latest = await (await link.connect()).readLatestCard(customerId).catch(ignoreMissing)
    if (latest === undefined || latest.id === saved?.cardId) return
    const { id: cardId, ...details } = latest
    const card = { customerId, cardId, ...details }
    await saveCard(link.cluster, holder.bookId, holder.payerId, card)
  })
}

export async function recordSetupPage(
  link: StripeLink,
  { customerId, metadata, status }: CheckoutPage,
): Promise<void> {
  const { book_id: bookId, deployment, is_registered, payer_id } = metadata
  const isOurs = deployment === link.parts.mailLinks.deploymentMark && isId(bookId) && isId(payer_id)
  if (!isOurs || status !== 'complete' || customerId === undefined) return
  const payerId = payer_id as SubjectId
  // An old event must not bring back the card of a person who was erased.
  if (is_registered === 'true' && !(await hasRecord(link, payerId))) return
  await checkCard(link, { bookId, payerId }, customerId)
}

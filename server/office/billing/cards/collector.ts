/**
 * Collects the balance of an invoice: on a Checkout page, or from a saved card.
 *
 * Stripe is asked for money only for an attempt that the book has recorded, and the book allows one undecided attempt for a debt
 * (provider-payments.ts). After a crash or a timeout, `follow` finds the outcome of that attempt, or finishes it.
 */
import { createHash } from 'node:crypto'
import { findChargeFault } from '../../../../lib/stripe/amounts.ts'
import { StripeCallError } from '../../../../lib/stripe/errors.ts'
import type { CardPayment } from '../../../../lib/stripe/objects.ts'
import { findCharge, isInDoubt, isLost, planRetry, sendCharge } from '../../../../lib/stripe/recovery.ts'
import { RestoreSearch } from '../../../../lib/stripe/restore-search.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { ChargeOutcome } from '../../../../protocol/office/billing/cards.ts'
import type { InvoiceBody } from '../../../../protocol/office/billing/invoices.ts'
import { toPayerView } from '../../../../protocol/office/billing/payer-view.ts'
import { reads, type SavedCardView } from '../../../../state-cluster/index.ts'
import { firstGroup } from '../../../engine/access/revoked.ts'
import {
  beginCharge,
  type ChargeAttempt,
  type ChargeDecision,
  type NewCharge,
  readUndecided,
  recordAttempt,
  revokeCard,
} from '../provider-payments.ts'
import { findPurpose, mark, readInvoice, recordPage, recordPayment } from './outcomes.ts'
import { readCard } from './saved-cards.ts'
import { CardRefusal, ignoreMissing, type StripeLink } from './stripe-link.ts'

type Debt = Pick<InvoiceBody, 'id' | 'bookId' | 'bidderId' | 'lines'>

/** How many conflicting, undecided payment attempts one request may resolve before it gives up. */
const rivalsPerRequest = 3

const stillPending = (): CardRefusal =>
  new CardRefusal('pending', 'another card payment or refund for this invoice is not decided yet')

export class Collector {
  readonly #link: StripeLink
  /** The ids of attempts that this server has begun and not sent yet. */
  readonly #unsent = new Set<string>()
  #search: { readonly timeline: number; readonly search: RestoreSearch } | undefined

  constructor(link: StripeLink) {
    this.#link = link
  }

  /** Returns the address of the one page on which the balance can be paid. `backUrl` is where the buyer goes afterwards. */
  openCheckout(
    invoice: InvoiceBody,
    backUrl: string,
    { by, isWholeBill, part }: Pick<NewCharge, 'by' | 'isWholeBill' | 'part'>,
  ): Promise<string> {
    const link = this.#link
    const { toAsk } = toPayerView(invoice.position)
    const asked = part ?? (isWholeBill ? 0 : toAsk)
    const fault = asked > 0 ? findChargeFault(asked, invoice.currency) : undefined
    if (fault !== undefined) throw new CardRefusal('amount', fault)
    return link.exclusively(invoice.id, async () => {
      for (let round = 0; round <= rivalsPerRequest; round++) {
        const { attempt, outcome } = await this.#begin(invoice, { kind: 'checkout', by, isWholeBill, part })
        if (outcome === 'begun' || outcome === 'resumed')
          return await this.#openPage(invoice, attempt, backUrl)
        if (outcome === 'paid' || outcome === 'void')
          throw new CardRefusal('nothing_owed', 'nothing is owed on this invoice')
        if (outcome !== 'in_progress')
          throw new CardRefusal(
            'other',
            'a lot on this invoice may be paid already, or was refunded, so staff must check it first',
          )
        if (attempt === undefined) break

        // Nobody is sent to another person's page, because the page decides whom the receipt names.
        const isSameAmount = part === undefined ? !attempt.isPart : attempt.amount === part
        const isSame = isSameAmount && attempt.isWholeBill === isWholeBill && attempt.paidBy === by
        const url = isSame ? await this.#reusePage(attempt, backUrl) : undefined
        if (url !== undefined) return url
        if (attempt.kind === 'charge' && round > 0) break
        await this.#follow(attempt, { closesPage: true })
      }
      throw stillPending()
    })
  }

  async #openPage(invoice: InvoiceBody, attempt: ChargeAttempt, backUrl: string): Promise<string> {
    const link = this.#link
    const { amount, currency, id: attemptId } = attempt
    const metadata = mark(link, { ...attempt.metadata, via: 'checkout' })
    const request = {
      amount,
      currency,
      metadata,
      methods: link.parts.config.stripeMethods,
      description: invoice.number,
      successUrl: backUrl,
      cancelUrl: backUrl,
    }
    // A page whose address nobody was given cannot be paid, so a resumed attempt may open another.
    const key = `martillo-page-${createHash('sha256').update(attempt.key).update(backUrl).digest('hex')}`
    try {
      const page = await (await link.connect()).openPaymentPage({ ...request, key })
      await recordAttempt(link.cluster, { attemptId, status: 'open', pageId: page.id })
      return page.url as string
    } catch (error) {
      // Stripe would repeat its error for this key, so the next try needs a new attempt.
      if (!(error instanceof StripeCallError)) throw error
      await recordAttempt(link.cluster, {
        attemptId,
        status: 'cancelled',
        reason: error.message,
      })
      throw error.reason.code.startsWith('amount_too_') ? new CardRefusal('amount', error.message) : error
    }
  }

  async #reusePage(attempt: ChargeAttempt, backUrl: string): Promise<string | undefined> {
    if (attempt.status !== 'open' || attempt.pageId === undefined || (await this.#isOutdated(attempt)))
      return undefined
    const page = await (await this.#link.connect()).readPage(attempt.pageId).catch(ignoreMissing)
    const isUsable =
      page?.status === 'open' && new URL(page.successUrl ?? backUrl).origin === new URL(backUrl).origin
    return isUsable ? page.url : undefined
  }

  /**
   * Charges the payer's saved card. When this resolves, the attempt is in the book, so it will be finished even if this server dies.
   * `outcome` waits for Stripe.
   */
  async charge(invoice: Debt, by: SubjectId): Promise<{ readonly outcome: Promise<ChargeOutcome> }> {
    const link = this.#link
    link.polls.noteActivity()
    const first = await beginCharge(link.cluster, { invoiceId: invoice.id, provider: 'stripe', by })
    if (first.outcome === 'begun') this.#unsent.add(first.attempt.id)
    const finish = () => link.exclusively(invoice.id, () => this.#finishCharge(invoice, by, first))
    const needsStripe = first.attempt !== undefined || first.outcome === 'look_first'
    const outcome = needsStripe ? link.inBackground(finish) : this.#finishCharge(invoice, by, first)
    outcome.catch(link.report)
    return { outcome }
  }

  async #finishCharge(invoice: Debt, by: SubjectId, first: ChargeDecision): Promise<ChargeOutcome> {
    const { bidderId: payerId, bookId, id: invoiceId } = invoice
    let decision = first.outcome === 'look_first' ? await this.#begin(invoice, { by }) : first
    if (decision.outcome === 'in_progress' && decision.attempt !== undefined) {
      const { attempt } = decision
      // A buyer without a saved card keeps the page on which they are paying.
      if (attempt.kind === 'checkout' && (await readCard(this.#link, { bookId, payerId })) === undefined)
        return attempt.status === 'pending' ? 'pending' : 'no_card'
      await this.#follow(attempt, { closesPage: true })
      decision = await this.#begin(invoice, { by })
    }
    const { attempt, outcome } = decision
    if (outcome === 'begun' || outcome === 'resumed') {
      if (outcome === 'begun' && decision !== first) this.#unsent.add(attempt.id)
      await this.#follow(attempt)
      const {
        balance = 0,
        card,
        payments = [],
      } = (await readInvoice(this.#link, { bookId, invoiceId })) ?? {}
      const wasCharged = payments.some(
        (one) => one.provider === 'stripe' && one.kind === 'payment' && one.at >= attempt.atMs,
      )
      return wasCharged ? 'charged' : balance <= 0 ? 'nothing_owed' : (card?.status ?? 'balance_changed')
    }
    if (outcome === 'in_progress' || outcome === 'look_first') return 'pending'
    return outcome === 'paid' || outcome === 'void' || outcome === 'not_found' ? 'nothing_owed' : outcome
  }

  /** Asks Stripe about the undecided attempts of an invoice's payer. */
  async check({ bidderId, bookId }: Pick<Debt, 'bidderId' | 'bookId'>): Promise<void> {
    const { attempts } = await readUndecided(this.#link.cluster, bookId)
    for (const attempt of attempts) if (attempt.payerId === bidderId) await this.follow(attempt)
  }

  /** Finds the outcome of an undecided attempt, sends a charge that never reached Stripe, and closes a page that is outdated. */
  follow(attempt: ChargeAttempt): Promise<void> {
    return this.#link.exclusively(attempt.invoiceId ?? attempt.id, () => this.#follow(attempt))
  }

  async closeIfOutdated(attempt: ChargeAttempt): Promise<void> {
    if (attempt.status === 'open' && (await this.#isOutdated(attempt))) await this.follow(attempt)
  }

  async #isOutdated(attempt: ChargeAttempt): Promise<boolean> {
    const owed = await this.#readOwed(attempt)
    return attempt.isPart ? owed < attempt.amount : owed !== attempt.amount
  }

  async #readOwed(attempt: ChargeAttempt): Promise<number> {
    const { bookId, isWholeBill, payerId } = attempt
    if (isWholeBill) return await this.#link.cluster.read(reads.openInvoicesTotal, { bookId, payerId })

    const position = (await readInvoice(this.#link, attempt))?.position
    if (position === undefined) return 0
    return toPayerView(position).toAsk
  }

  async #follow(attempt: ChargeAttempt, { closesPage = false } = {}): Promise<void> {
    const link = this.#link
    const { id: attemptId, kind, pageId, provider, purchaseId, reference } = attempt
    if (provider !== 'stripe') return
    const stripe = await link.connect()
    if (pageId !== undefined) {
      const mustClose = attempt.status === 'open' && (closesPage || (await this.#isOutdated(attempt)))
      const page = await (mustClose ? stripe.expirePage(pageId) : stripe.readPage(pageId)).catch(
        ignoreMissing,
      )
      await (page ? recordPage(link, page) : recordAttempt(link.cluster, { attemptId, status: 'cancelled' }))
    } else if (reference !== undefined) await recordPayment(link, await stripe.readPayment(reference))
    else if (kind === 'checkout') {
      if (closesPage || isLost(attempt, link.parts.nowMs()))
        await recordAttempt(link.cluster, { attemptId, status: 'cancelled' })
      // The payments service finishes its own charges, which are for purchases.
    } else if (purchaseId === undefined) await this.#finishAttempt(attempt)
  }

  /** Finds or sends the charge of an attempt that has no payment yet. */
  async #finishAttempt(attempt: ChargeAttempt): Promise<void> {
    const link = this.#link
    const { amount, id: attemptId, invoiceId } = attempt
    const cancel = () => recordAttempt(link.cluster, { attemptId, status: 'cancelled' })
    const isFirst = this.#unsent.delete(attemptId)
    const card = await readCard(link, attempt)
    const nowMs = link.parts.nowMs()
    const earlier = isFirst ? undefined : await this.#findPayment(attempt, card?.customerId)
    if (earlier !== undefined) return void (await recordPayment(link, earlier))

    // The attempt may have waited, and a cashier may have taken cash meanwhile.
    const invoice = await readInvoice(link, attempt)
    const isWanted =
      card !== undefined && invoice?.card?.status === 'pending' && invoice.position.toAsk === amount
    const now = isWanted
      ? await beginCharge(link.cluster, { invoiceId, provider: 'stripe', hasLooked: true })
      : undefined
    if (
      !isWanted ||
      now?.attempt?.id !== attemptId ||
      (now.outcome !== 'resumed' && !isInDoubt(now.attempt))
    ) {
      if (isFirst || isLost(attempt, nowMs)) await cancel()
      return
    }
    const plan = planRetry(now.attempt, nowMs)
    if (plan === 'wait') return
    if (plan === 'replace') {
      await cancel()
      const next = await this.#begin({ ...invoice, bookId: attempt.bookId }, {})
      if (next.outcome === 'begun') await this.#send(next.attempt, card, invoice.number)
      return
    }
    try {
      await this.#send(now.attempt, card, invoice.number)
    } catch (error) {
      // Otherwise the card would be charged without warning when somebody corrects the key.
      if (
        isFirst &&
        (error instanceof CardRefusal || (error instanceof StripeCallError && error.isKeyRefused))
      )
        await cancel()
      throw error
    }
  }

  async #send(attempt: ChargeAttempt, card: SavedCardView, description: string): Promise<void> {
    const link = this.#link
    const { amount, bookId, currency, id: attemptId, key, payerId } = attempt
    const { cardId, customerId } = card
    const stripe = await link.connect()
    if (card.livemode === true && !stripe.isLive)
      throw new CardRefusal('other', 'this is a real card, but MARTILLO_STRIPE_KEY is a test key')
    const metadata = mark(link, attempt.metadata)
    const result = await sendCharge(stripe, {
      amount,
      currency,
      cardId,
      customerId,
      key,
      description,
      metadata,
    })
    if (result.status === 'created') return void (await recordPayment(link, result.payment))
    const { reason } = result
    if (result.status === 'in_doubt') link.warn('stripe_failed', 'charge_in_doubt', reason)
    // The wait for a new key counts from the first error.
    if (result.status === 'in_doubt' && isInDoubt(attempt)) return
    // A test key cannot tell whether a card of an unknown mode is gone or real.
    if (result.status === 'card_gone' && (stripe.isLive || card.livemode === false))
      await revokeCard(link.cluster, bookId, payerId)
    const status = ({ refused: 'declined', card_gone: 'no_card', in_doubt: 'pending' } as const)[
      result.status
    ]
    await recordAttempt(link.cluster, { attemptId, status, reason })
  }

  async #findPayment(
    attempt: ChargeAttempt,
    customerId: string | undefined,
  ): Promise<CardPayment | undefined> {
    const stripe = await this.#link.connect()
    const isWanted = async ({ metadata }: CardPayment): Promise<boolean> =>
      metadata['attempt_id'] === attempt.id && (await findPurpose(this.#link, metadata)) !== undefined
    return await findCharge(stripe, attempt, isWanted, customerId).catch((error: unknown) => {
      // A customer who is gone may have paid first.
      ignoreMissing(error)
      return findCharge(stripe, attempt, isWanted)
    })
  }

  async #begin(
    invoice: Debt,
    how: Pick<NewCharge, 'by' | 'kind' | 'isWholeBill' | 'part'>,
  ): Promise<ChargeDecision> {
    const { cluster, report } = this.#link
    const { bidderId: payerId, bookId, id: invoiceId, lines } = invoice
    const charge = { ...how, invoiceId, provider: 'stripe' } as const
    const decision = await beginCharge(cluster, charge)
    if (decision.outcome !== 'look_first') return decision
    const search = await this.#openSearch()
    const lots = lines.flatMap(({ auctionId, lot }) => (auctionId === bookId ? '=' : (lot ?? [])))
    const isClear = await search.clear({ bookId, payerId, lots })
    search.recordRest().catch(report)
    return isClear ? await beginCharge(cluster, { ...charge, hasLooked: true }) : { outcome: 'in_progress' }
  }

  /** A server can outlive a restore of its cluster, so each timeline gets a new search. */
  async #openSearch(): Promise<RestoreSearch> {
    const link = this.#link
    const groupId = firstGroup(link.cluster)
    const { timeline = 0 } =
      (await link.cluster.read(reads.stream, { groupId, kind: 'sales', key: '', limit: 1 })) ?? {}
    const stripe = await link.connect()
    const recorder = {
      recordPayment: async (payment: CardPayment) => (await recordPayment(link, payment)).isNew,
      recordReturns: async (payment: CardPayment) => void (await recordPayment(link, payment, true)),
    }
    if (this.#search?.timeline !== timeline)
      this.#search = { timeline, search: new RestoreSearch(stripe, recorder, link.parts.nowMs()) }
    return this.#search.search
  }
}

/**
 * The points at which invoices, resale and consignors take part in a purchase.
 *
 * What is called from here runs at every hammer, so it must not refuse or throw. It must not import purchases.ts either.
 */
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { Amount } from '../../../../protocol/money.ts'
import type { ApplyContext, DomainState } from '../../core/domain.ts'
import type { Book, Purchase } from './book.ts'
import { isPaid } from './cards/cover.ts'
import { forgetCards } from './cards/saved-cards.ts'
import { commissionOn } from './consignors/commission.ts'
import type { PurchaseFacts } from './events.ts'
import { creditVoided, findInvoicing, hasOpenInvoice, keepDeposits } from './invoices/follow.ts'

export interface Commission {
  readonly consignorId?: SubjectId
  readonly commission: Amount
}

/** Where a purchase stands at checkout. */
export interface Invoicing {
  readonly invoiceId?: string
  readonly collectedAtMs?: number
  readonly collectedBy?: SubjectId
}

interface Hooks {
  /** The consignor and the commission of a purchase that is about to be recorded. */
  commissionOn?(
    context: ApplyContext,
    book: Book,
    purchase: Pick<PurchaseFacts, 'auctionId' | 'price' | 'replaces'>,
  ): Commission | undefined
  /** Whether the purchase is on an invoice that has no balance to pay, or a provider has paid it. */
  isPaid?(book: Book, purchase: Purchase): boolean
  invoicingOf?(book: Book, purchase: Purchase): Invoicing | undefined
  /** Whether an invoice of this person has a balance, or extra lines wait for one. Uninvoiced purchases are counted elsewhere. */
  hasOpenInvoice?(state: DomainState, book: Book, payerId: SubjectId): boolean
  readonly afterPurchase: readonly ((context: ApplyContext, book: Book, purchase: Purchase) => void)[]
  /** `purchase.voided` says who voided it, and why. */
  readonly afterVoid: readonly ((context: ApplyContext, book: Book, purchase: Purchase) => void)[]
  /** Runs while the sale's paddles and deposits still exist. */
  readonly beforeSaleRemoval: readonly ((context: ApplyContext, book: Book) => void)[]
}

export const hooks: Hooks = {
  commissionOn,

  afterPurchase: [],

  invoicingOf: findInvoicing,
  hasOpenInvoice,
  isPaid,
  afterVoid: [creditVoided],

  beforeSaleRemoval: [keepDeposits, forgetCards],
}

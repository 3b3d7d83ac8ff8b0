/**
 * Turns the events of a book into double entries, from the point of view of whoever holds the sale.
 *
 * Every amount is copied from an event, and an entry never changes: a correction is a later entry. So the entries of all
 * months add up to those of the sale. A buyer's receivable equals the balance of their invoices, and a
 * consignor's account equals the balance of their statement.
 * Source: docs/reference/billing.md, "Accounts".
 */

import type { SubjectId } from '../../../../protocol/ids.ts'
import type { TableRecord } from '../../../../protocol/operating/export-tables.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import {
  type BookEvent,
  countShownTax,
  formatNumber,
  reopenedReason,
} from '../../../../state-cluster/index.ts'
import { type Taxed, TaxKeeper } from './tax-keeper.ts'

/** The chart of accounts. A person's id, or a method of payment, is appended where the comment says so. */
export const accounts = {
  /** One sub-account for each payment method. */
  money: 'assets:money',
  /** Credit on its way from one invoice to another. Its balance is always zero. */
  transit: 'assets:transit',
  /** Set-offs on their way from one sale to another. Over all sales, its balance returns to zero. */
  clearing: 'assets:clearing',
  /** Payments that a simulated provider reported. No real money moved. */
  simulated: 'assets:simulated',
  /** Payments in Stripe's test mode. No real money moved. */
  test: 'assets:test-payments',
  /** Money that providers have collected but no invoice counts yet: prepayments and unmatched payments. */
  prepayments: 'liabilities:prepayments',
  /** One sub-account for each buyer. */
  uninvoiced: 'assets:uninvoiced',
  receivable: 'assets:receivable',
  deposits: 'liabilities:deposits',
  /** One sub-account for each consignor. */
  consignors: 'liabilities:consignors',
  /** One sub-account for each winner of a reverse auction. */
  uninvoicedSupplies: 'liabilities:uninvoiced',
  suppliers: 'liabilities:suppliers',
  tax: 'liabilities:tax',
  /** On commission and expenses. */
  consignorTax: 'liabilities:tax:consignors',
  marginTax: 'liabilities:tax:margin-scheme',
  /** The tax that the premium and commission of margin-scheme lots include. */
  taxInMargins: 'income:tax-in-margins',
  /** One sub-account for each name of a levy. */
  levies: 'liabilities:levies',
  /** The hammer prices of lots without a consignor. */
  sales: 'income:sales',
  commission: 'income:commission',
  premium: 'income:premium',
  fees: 'income:fees',
  shipping: 'income:shipping',
  donation: 'income:donations',
  item: 'income:items',
  other: 'income:other',
  discount: 'income:discounts',
  recharged: 'income:recharged-expenses',
  forfeits: 'income:forfeited-deposits',
  /** Written-off debts. The tax on them stays due. */
  badDebts: 'expenses:bad-debts',
  consignorBadDebts: 'expenses:bad-debts:consignors',
  supplies: 'expenses:supplies',
  supplierDiscount: 'expenses:supplier-discounts',
} as const

interface Posting {
  /** One of `accounts`. */
  readonly kind: string
  readonly account: string
  readonly owner?: string | undefined
  /** Minor units. A debit is positive. */
  readonly amount: number
}

export interface Entry {
  /** The same in every export. */
  readonly id: string
  readonly bookId: string
  readonly atMs: number
  readonly currency: string
  readonly description: string
  readonly personId: SubjectId
  readonly reference?: string | undefined
  /** The postings add up to zero, and no single posting is zero. */
  readonly postings: readonly Posting[]
}

type EventOf<Type> = Extract<BookEvent, { readonly type: Type }>
type Draft = Pick<Entry, 'description' | 'personId' | 'postings' | 'reference'> &
  Partial<Pick<Entry, 'atMs' | 'currency'>>
export type KeptPurchase = EventOf<'purchase_recorded'>
type Line = EventOf<'invoice_line_added'>

interface KeptInvoice {
  readonly issued: EventOf<'invoice_issued'>
  readonly number: string
}

/** A colon in an id would start a sub-account. */
const post = (kind: string, amount: number, owner?: string): Posting => ({
  kind,
  owner,
  account: owner === undefined ? kind : `${kind}:${owner.replaceAll(':', '/')}`,
  amount,
})

/** Two spaces would end an account's name in a journal, and other punctuation has a meaning there. */
export const toAccountName = (text: string): string => text.replace(/[^\p{L}\p{M}\p{N}'’.&-]+/gu, ' ').trim()

const postMoney = (amount: number, method: string): Posting =>
  method === 'set_off' ? post(accounts.clearing, amount) : post(accounts.money, amount, method)

const reverse = (postings: readonly Posting[]): Posting[] =>
  postings.map((one) => ({ ...one, amount: -one.amount }))

function postProceeds({ commission, commissionTax, consignorId, price }: KeptPurchase): Posting[] {
  if (consignorId === undefined) return [post(accounts.sales, -price)]
  const tax = countShownTax(commissionTax)
  return [
    post(accounts.consignors, commission + tax - price, consignorId),
    post(accounts.consignorTax, -tax),
    post(accounts.commission, -commission),
  ]
}

function postPurchase(purchase: KeptPurchase): Posting[] {
  const { bidderId, fee, payeeId, payerId, premium, tax, total } = purchase
  if (payerId !== bidderId)
    return [post(accounts.supplies, total), post(accounts.uninvoicedSupplies, -total, payeeId)]
  const { amount: levy = 0, name = '' } = purchase.chargeClass?.levy ?? {}
  return [
    post(accounts.uninvoiced, total, payerId),
    ...postProceeds(purchase),
    ...[post(accounts.premium, -premium), post(accounts.fees, levy - fee), post(accounts.tax, -tax)],
    post(accounts.levies, -levy, toAccountName(name) || undefined),
  ]
}

const postLine = ({ kind, payerId, price, tax, total }: Line): Posting[] => [
  post(accounts.uninvoiced, total, payerId),
  post(accounts[kind], -price),
  post(accounts.tax, -tax),
]

/** The invoice of a reverse auction is a debt to the supplier, so its postings have the opposite sign. */
function findSides({ payeeId, payerId }: KeptInvoice['issued']) {
  const personId = payeeId ?? payerId
  const sign = payeeId === undefined ? 1 : -1
  const [waiting, owed] =
    payeeId === undefined
      ? [accounts.uninvoiced, accounts.receivable]
      : [accounts.uninvoicedSupplies, accounts.suppliers]
  return {
    personId,
    sign,
    postWaiting: (amount: number) => post(waiting, sign * amount, personId),
    postOwed: (amount: number) => post(owed, sign * amount, personId),
  }
}

/** `place` counts the deposit records of the sale from 1. */
export function enterDeposit(bookId: string, place: number, deposit: TableRecord<'deposits'>): Entry {
  const { amount, bidder, currency, reference, time: atMs, what } = deposit
  const held = what === 'received' ? amount : -amount
  // A deposit does not record how it was paid.
  const other = what === 'forfeited' ? post(accounts.forfeits, held) : post(accounts.money, held, 'deposits')
  return {
    id: `${bookId}/d${place}`,
    bookId,
    atMs,
    currency,
    reference,
    personId: bidder as SubjectId,
    description: `Deposit ${what}`,
    postings: [other, post(accounts.deposits, -held, bidder)],
  }
}

/** Pairs of entry descriptions: the first for money that was paid back, the second for the reversal of that. */
const returnNames = { refund: ['Refund', 'Failed refund'], dispute: ['Lost dispute', 'Won dispute'] } as const

const undoNames = { mistake: 'Undone', bounced: 'Bounced', moved: 'Moved' } as const

const nameWriteOff = (amount: number): string => (amount > 0 ? 'Written off' : 'Write-off taken back')

/** A consignor's expenses, payouts and write-offs. */
function draftStatementEntry(event: BookEvent): Draft | undefined {
  switch (event.type) {
    case 'expense_added':
    case 'expense_removed': {
      const amount = event.type === 'expense_added' ? event.amount : -event.amount
      const tax = Math.sign(amount) * countShownTax(event.tax)
      return {
        description: event.type === 'expense_added' ? `Expense: ${event.description}` : 'Expense removed',
        personId: event.consignorId,
        postings: [
          post(accounts.consignors, amount + tax, event.consignorId),
          post(accounts.recharged, -amount),
          post(accounts.consignorTax, -tax),
        ],
      }
    }
    case 'statement_written_off': {
      const { amount, consignorId: personId, reason: reference } = event
      const postings = [
        post(accounts.consignorBadDebts, amount),
        post(accounts.consignors, -amount, personId),
      ]
      return { description: nameWriteOff(amount), personId, reference, postings }
    }
    case 'payout_undone':
    case 'payout_recorded': {
      const { consignorId: personId, kind, method, reference } = event
      const amount = kind === 'payout' ? event.amount : -event.amount
      const postings = [post(accounts.consignors, amount, personId), postMoney(-amount, method)]
      const description = method === 'set_off' ? 'Set-off' : kind === 'payout' ? 'Payout' : 'Repayment'
      if (event.type === 'payout_recorded')
        return {
          description,
          personId,
          reference,
          postings,
          atMs: Math.min(event.atMs, (event.received ?? event).atMs),
        }
      return {
        description: `Undone: ${description}`,
        personId,
        reference: event.reason,
        postings: reverse(postings),
      }
    }
    default:
      return undefined
  }
}

/** Receives what one event changes in the taxable amounts. */
export type TaxListener = (
  taxed: readonly Taxed[],
  about: Pick<Entry, 'atMs' | 'bookId' | 'currency'>,
) => void

export class Bookkeeper {
  /** The purchases that are not void, by id, with their present commission. */
  readonly live = new Map<string, KeptPurchase>()
  readonly invoices = new Map<string, KeptInvoice>()
  /** The extra lines that were neither removed nor credited, by id. A pledge has what credits have left of it. */
  readonly lines = new Map<string, Line>()
  /** The latest purchase of everybody who has won a lot. */
  readonly bidders = new Map<SubjectId, KeptPurchase>()
  readonly consignors = new Set<SubjectId>()
  /** The lots that were listed again. Their copies count in their place. */
  readonly relisted = new Set<string>()
  /** Money that providers have collected but no invoice counts yet, by currency. */
  readonly prepaid = new Map<string, number>()
  /** The ids of purchases from reverse auctions. */
  readonly #supplies = new Set<string>()
  /** The amounts that credits and discounts have taken off each pledge. */
  readonly #reduced = new Map<string, Pick<Line, 'price' | 'tax'>>()
  readonly #bookId: string
  readonly #taxes = new TaxKeeper()
  readonly #onTaxed: TaxListener | undefined
  #currency = ''
  #events = 0

  constructor(bookId: string, onTaxed?: TaxListener) {
    this.#onTaxed = onTaxed
    this.#bookId = bookId
  }

  /** Takes every event of the book, in order. Returns `undefined` for one that moves no money. */
  enter(event: BookEvent): Entry | undefined {
    this.#events++
    if (event.type === 'lot_relisted') this.relisted.add(event.auctionId)
    if ('consignorId' in event && event.consignorId !== undefined) this.consignors.add(event.consignorId)
    const isReported = event.type === 'provider_payment_recorded' || event.type === 'return_recorded'
    // A provider may report a payment in another currency than the book's.
    if ('currency' in event && !('provider' in event)) this.#currency = event.currency
    const draft = isReported ? this.#draftReported(event) : this.#draft(event)
    const taxed = this.#taxes.enter(event)
    this.#onTaxed?.(taxed, {
      atMs: draft?.atMs ?? event.atMs,
      bookId: this.#bookId,
      currency: this.#currency,
    })
    const inMargins = taxed.reduce((sum, { kind, tax }) => (kind === 'margin' ? sum + tax : sum), 0)
    const postings = [
      ...(draft?.postings ?? []),
      post(accounts.taxInMargins, inMargins),
      post(accounts.marginTax, -inMargins),
    ].filter(({ amount }) => amount !== 0)
    if (draft === undefined || postings.length === 0) return undefined
    const bookId = this.#bookId
    return {
      id: `${bookId}/${this.#events}`,
      bookId,
      currency: this.#currency,
      atMs: event.atMs,
      ...draft,
      postings,
    }
  }

  #draft(event: BookEvent): Draft | undefined {
    switch (event.type) {
      case 'purchase_recorded':
        this.live.set(event.id, event)
        this.bidders.set(event.bidderId, event)
        if (event.payerId !== event.bidderId) this.#supplies.add(event.id)
        return { ...this.#describe(event, 'Sold'), atMs: event.soldAtMs, postings: postPurchase(event) }
      case 'purchase_voided': {
        const purchase = this.live.get(event.purchaseId)
        if (purchase === undefined) return undefined
        this.live.delete(purchase.id)
        // A sale that an earlier release undid is entered long afterwards, so it is taken out of the month of the sale.
        const atMs =
          purchase.via === 'derived' && event.by === undefined && event.reason === reopenedReason
            ? purchase.soldAtMs
            : event.atMs
        return {
          ...this.#describe(purchase, 'Voided'),
          atMs,
          reference: event.reason,
          postings: reverse(postPurchase(purchase)),
        }
      }
      case 'commission_set': {
        const before = this.live.get(event.purchaseId)
        if (before === undefined) return undefined
        const after = {
          ...before,
          commission: event.commission,
          commissionTax: event.commissionTax,
          consignorId: event.consignorId,
        } as KeptPurchase
        this.live.set(after.id, after)
        return {
          ...this.#describe(after, 'Consignor changed'),
          postings: [...reverse(postProceeds(before)), ...postProceeds(after)],
        }
      }
      case 'invoice_line_added':
        this.lines.set(event.id, event)
        return {
          description: `Added: ${event.description}`,
          personId: event.payerId,
          postings: postLine(event),
        }
      case 'invoice_line_removed':
        return {
          description: `Removed: ${this.lines.get(event.id)?.description}`,
          personId: event.payerId,
          postings: this.#cancelLine(event.id),
        }
      case 'invoice_issued': {
        const { personId, postOwed, postWaiting } = findSides(event)
        const number = formatNumber(event)
        this.invoices.set(event.invoiceId, { issued: event, number })
        return {
          description: `Invoice ${number}`,
          personId,
          postings: [postOwed(event.total), postWaiting(-event.total)],
        }
      }
      case 'payment_recorded': {
        // A moved payment has no request of its own, and is entered together with its reversal.
        const { atMs } = (event.request && event.received) || event
        return { ...this.#draftPayment(event), atMs: Math.min(atMs, event.atMs) }
      }
      case 'payment_undone': {
        const draft = this.#draftPayment({ ...event, amount: -event.amount, reference: event.reason })
        return { ...draft, description: `${undoNames[event.cause]}: ${draft.description}` }
      }
      case 'invoice_written_off': {
        const { amount, invoiceId, payerId: personId, reason: reference } = event
        const { number } = this.invoices.get(invoiceId) as KeptInvoice
        const postings = [post(accounts.badDebts, amount), post(accounts.receivable, -amount, personId)]
        return { description: `${nameWriteOff(amount)} on ${number}`, personId, reference, postings }
      }
      case 'line_reduced':
        return this.#draftReduction(event)
      case 'credit_note_issued':
        return this.#draftCreditNote(event)
      default:
        return draftStatementEntry(event)
    }
  }

  #describe(
    { auctionId, bidderId, hasUnknownCharges, title }: KeptPurchase,
    what: string,
  ): Omit<Draft, 'postings'> {
    const lot = auctionId === this.#bookId ? '' : `lot ${lotOfId(auctionId)?.number} `
    return {
      description: `${what}: ${lot}${title}${hasUnknownCharges ? ' (charges unknown)' : ''}`,
      personId: bidderId,
    }
  }

  #cancelLine(id: string | undefined): Posting[] {
    const line = id === undefined ? undefined : this.lines.get(id)
    if (line === undefined) return []
    this.lines.delete(line.id)
    const { price = 0, tax = 0 } = this.#reduced.get(line.id) ?? {}
    return reverse(
      [line, { ...line, kind: 'discount' as const, price, tax, total: price + tax }].flatMap(postLine),
    )
  }

  /** Credits and discounts are entered as discounts. The part that falls on a pledge lowers the money raised instead. */
  #draftReduction({ lineId, price, tax }: EventOf<'line_reduced'>): Draft | undefined {
    const purchase = this.live.get(lineId)
    if (purchase !== undefined) return { ...this.#describe(purchase, 'Margin changed'), postings: [] }
    const line = this.lines.get(lineId)
    if (line?.kind !== 'donation' && line?.kind !== 'item') return undefined
    const before = this.#reduced.get(lineId) ?? { price: 0, tax: 0 }
    this.#reduced.set(lineId, { price: before.price + price, tax: before.tax + tax })
    this.lines.set(lineId, {
      ...line,
      price: line.price - price,
      tax: line.tax - tax,
      total: line.total - price - tax,
    })
    return {
      description: `Reduced: ${line.description}`,
      personId: line.payerId,
      postings: [post(accounts[line.kind], price), post(accounts.discount, -price)],
    }
  }

  #draftPayment(
    payment: Omit<EventOf<'payment_recorded'>, 'type' | 'id'> & { readonly isSimulated?: true },
  ): Draft {
    const { amount, invoiceId, kind, method, payerId, reference } = payment
    const invoice = this.invoices.get(invoiceId) as KeptInvoice
    const { personId, postOwed, sign } = findSides(invoice.issued)
    const paid = kind === 'payment' ? amount : -amount
    if (payment.source !== undefined) this.#addPrepaid(payment.currency, -paid)
    if (payment.source !== undefined)
      return {
        description: `${kind === 'payment' ? 'Counted on' : 'Taken off'} ${invoice.number}`,
        personId,
        reference,
        postings: [post(accounts.prepayments, sign * paid), postOwed(-paid)],
      }
    const sources = {
      deposit: post(accounts.deposits, paid, payerId),
      credit: post(accounts.transit, sign * paid),
    }
    const money = payment.isSimulated ? post(accounts.simulated, sign * paid) : postMoney(sign * paid, method)
    const source = method === 'deposit' || method === 'credit' ? sources[method] : money
    return {
      description:
        method === 'set_off'
          ? `Set-off on ${invoice.number}`
          : `${kind === 'payment' ? 'Payment' : 'Refund'} (${method}) on ${invoice.number}`,
      personId,
      reference,
      postings: [source, postOwed(-paid)],
    }
  }

  /** Money that a provider moved. It reaches an invoice with an entry of its own, perhaps in a later month. */
  #draftReported(event: EventOf<'provider_payment_recorded' | 'return_recorded'>): Draft | undefined {
    if ('adopts' in event) return undefined
    const isReturn = event.type === 'return_recorded'
    const paid = isReturn ? -event.moved : event.amount
    const what = isReturn ? returnNames[event.kind][paid < 0 ? 0 : 1] : 'Payment'
    const { invoiceId = '', method, payerId: personId, provider, purchaseId = '', reference } = event
    const isToSupplier =
      this.#supplies.has(purchaseId) || this.invoices.get(invoiceId)?.issued.payeeId !== undefined
    const amount = isToSupplier ? -paid : paid
    const isTest = event.livemode === false
    const money =
      provider === 'simulated'
        ? post(accounts.simulated, amount)
        : isTest
          ? post(accounts.test, amount)
          : post(accounts.money, amount, provider === 'stripe' ? provider : method)
    const description = `${what} (${provider === 'staff' || provider === 'http' ? method : provider}${isTest ? ', test' : ''})`
    const { currency } = event
    this.#addPrepaid(currency, paid)
    return {
      description,
      personId,
      reference,
      currency,
      postings: [money, post(accounts.prepayments, -amount)],
    }
  }

  #addPrepaid(currency: string, amount: number): void {
    this.prepaid.set(currency, (this.prepaid.get(currency) ?? 0) + amount)
  }

  /** A credit note takes its lines off the invoice. A lot's own entry is reversed by the void that comes with it. */
  #draftCreditNote(note: EventOf<'credit_note_issued'>): Draft {
    const invoice = this.invoices.get(note.invoiceId) as KeptInvoice
    const { lineIds, purchaseCount } = invoice.issued
    const { personId, postOwed, postWaiting, sign } = findSides(invoice.issued)
    const { price = 0, tax = 0 } = note.adjustment ?? {}
    return {
      description: `Credit note ${formatNumber(note)} on ${invoice.number}`,
      personId,
      reference: note.reason,
      postings: [
        ...[postOwed(-note.total), postWaiting(note.total - price - tax)],
        ...note.positions.flatMap((position) => this.#cancelLine(lineIds[position - purchaseCount])),
        ...[
          post(sign > 0 ? accounts.discount : accounts.supplierDiscount, sign * price),
          post(accounts.tax, sign * tax),
        ],
      ],
    }
  }
}

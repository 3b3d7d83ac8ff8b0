/**
 * A book's invoices, and what each payer has that is not invoiced yet. All of it is folded from the book's events.
 *
 * Invariant: a purchase is on at most one invoice that still counts it, and 0 <= credited <= total. Refunds exceed
 * payments only through a provider, an undone payment, or a refund that staff recorded as too large.
 * Source: docs/internals/spec.md INVOICE1 to INVOICE9.
 */

import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { Amount } from '../../../../../protocol/money.ts'
import type { InvoiceStatus } from '../../../../../protocol/office/billing/invoice-terms.ts'
import { fail } from '../../../core/assert.ts'
import type { BookEvent } from '../../../core/domain.ts'
import type { Book, BookPart } from '../book.ts'
import { Lineages } from '../handovers/lineages.ts'
import { Setbacks } from '../handovers/setbacks.ts'
import { StaffHolds } from '../handovers/staff-holds.ts'
import type {
  CollectionRecorded,
  DepositKept,
  InvoiceAct,
  InvoiceIssued,
  InvoiceLineAdded,
  LineReduced,
  PaymentRecorded,
  PaymentUndone,
} from './events.ts'
import { addShares, noShare, type Share, sumNet, toShare } from './shares.ts'

/** A lot's line is its purchase, and has the purchase's id. */
export type LotLine = Extract<BookEvent, { type: 'purchase_recorded' }>
export type Line = LotLine | InvoiceLineAdded

/** When a lot was collected or delivered. */
type HandOver = Pick<CollectionRecorded, 'atMs' | 'by'>

export const isDiscount = (line: Line): line is InvoiceLineAdded & { readonly kind: 'discount' } =>
  line.type === 'invoice_line_added' && line.kind === 'discount'

/** The state of an invoice after some of its payments, credit notes and collections. */
export class Standing {
  readonly total: Amount
  credited: Amount = 0
  paid: Amount = 0
  refunded: Amount = 0
  writtenOff: Amount = 0
  /** The positions of the lines that credit notes have cancelled. */
  readonly cancelled = new Set<number>()
  /** By position. */
  readonly collected = new Map<number, CollectionRecorded>()
  /** By the id of the payment or refund. */
  readonly undone = new Map<string, PaymentUndone>()
  readonly acts: InvoiceAct[] = []

  /** Discounts took off all that its lines cost. */
  private readonly isWaived: boolean

  constructor(total: Amount, lines: readonly Line[]) {
    this.total = total
    this.isWaived = total === 0 && lines.some(isDiscount)
  }

  /** Negative if a refund is due. */
  get balance(): number {
    return this.total - this.credited - this.held - this.writtenOff
  }

  /** The money that was paid and not given back. */
  get held(): Amount {
    return this.paid - this.refunded
  }

  get status(): InvoiceStatus {
    const { balance, held } = this
    if (balance < 0) return 'refund_due'
    if (balance > 0) return held > 0 ? 'part_paid' : 'open'
    if (this.writtenOff > 0) return 'written_off'
    return this.isVoid || this.isWaived ? 'credited' : 'paid'
  }

  /** Credit notes have taken back all of it, and no money is left to settle. */
  get isVoid(): boolean {
    const { balance, cancelled, credited, total, writtenOff } = this
    return balance === 0 && writtenOff === 0 && credited === total && (credited > 0 || cancelled.size > 0)
  }

  apply(act: InvoiceAct): void {
    this.acts.push(act)
    if (act.type === 'payment_recorded' && act.undoes) this.refunded -= act.amount
    else if (act.type === 'payment_recorded') this[act.kind === 'payment' ? 'paid' : 'refunded'] += act.amount
    else if (act.type === 'payment_undone') {
      this[act.kind === 'payment' ? 'paid' : 'refunded'] -= act.amount
      this.undone.set(act.paymentId, act)
    } else if (act.type === 'credit_note_issued') {
      this.credited += act.total
      for (const position of act.positions) this.cancelled.add(position)
    } else if (act.type === 'invoice_written_off') this.writtenOff += act.amount
    else
      for (const position of act.positions)
        if (act.isCollected) this.collected.set(position, act)
        else this.collected.delete(position)
  }
}

export class Invoice extends Standing {
  readonly id: string
  readonly issued: InvoiceIssued
  /** 1, 2, 3 … in the book. */
  readonly place: number
  /** Its purchases, and then its extra lines. */
  readonly lines: readonly Line[]
  /** The tax that no credit note has cancelled. */
  tax: number
  readonly reductions: LineReduced[] = []
  replacedBy: Invoice | undefined = undefined
  /** The write-off of cancelled lines that no later invoice has inherited yet. */
  passedOn: Amount = 0
  /** By position, for the lots that the payer had collected under an earlier invoice. */
  earlierHandOvers: Map<number, HandOver> | undefined = undefined
  /** By position, for the lines that have reductions. */
  private left: Map<number, Share> | undefined = undefined

  constructor(issued: InvoiceIssued, place: number, lines: readonly Line[]) {
    super(issued.total, lines)
    this.id = issued.invoiceId
    this.issued = issued
    this.place = place
    this.lines = lines
    this.tax = issued.tax
  }

  override apply(act: InvoiceAct): void {
    super.apply(act)
    if (act.type === 'credit_note_issued') this.tax -= act.tax
  }

  /** The record of when a lot was really handed over. A mark that was written with the invoice only repeats an earlier one. */
  findHandOver(position: number, { collected }: Standing = this): HandOver | undefined {
    const mark = collected.get(position)
    return mark?.atMs === this.issued.atMs ? (this.earlierHandOvers?.get(position) ?? mark) : mark
  }

  /** What credits and discounts have left of a line. For a discount, it is the part that belongs to no line. */
  leftOf(position: number): Share {
    return this.left?.get(position) ?? toShare(this.lines[position] as Line)
  }

  /** `discountAt` is the position of the reduction's source, if that is a discount. */
  reduce(reduction: LineReduced, discountAt: number | undefined): void {
    const { position, tax } = reduction
    this.reductions.push(reduction)
    this.left ??= new Map()
    this.left.set(position, addShares(this.leftOf(position), reduction, -1))
    if (discountAt !== undefined)
      this.left.set(
        discountAt,
        addShares(this.leftOf(discountAt), { ...noShare, price: sumNet(reduction), tax }),
      )
  }

  /** The positions of the lots that no credit note has cancelled. */
  listLiveLots(): number[] {
    return Array.from({ length: this.issued.purchaseCount }, (_, at) => at).filter(
      (at) => !this.cancelled.has(at),
    )
  }

  /** This invoice, or the last one that was issued in its place. */
  findLatest(): Invoice {
    let latest: Invoice = this
    while (latest.replacedBy !== undefined) latest = latest.replacedBy
    return latest
  }
}

/** One payer in one book. */
export class Account {
  readonly payerId: SubjectId
  /** 1, 2, 3 … in order of first appearance in the book. */
  readonly place: number
  /** Live purchases with known charges that are on no invoice: by supplier (`undefined` unless reverse), then by id. */
  readonly purchases = new Map<SubjectId | undefined, Map<string, LotLine>>()
  /** Extra lines that are on no invoice. */
  readonly lines = new Map<string, InvoiceLineAdded>()
  readonly invoices: Invoice[] = []
  /** How much of the deposit has gone to invoices. */
  depositUsed: Amount = 0
  /** The deposit, once the sale has been removed. */
  keptDeposit: DepositKept | undefined = undefined
  /** The version of the recipient that staff gave when they last reissued an invoice. */
  billTo: number | undefined = undefined
  /** This account and those that were merged with it. */
  family: readonly Account[] = [this]

  constructor(payerId: SubjectId, place: number) {
    this.payerId = payerId
    this.place = place
  }

  get hasUninvoiced(): boolean {
    return this.purchases.size > 0 || this.lines.size > 0
  }

  /** The uninvoiced discounts that name this purchase. */
  listDiscounts(purchaseId: string): InvoiceLineAdded[] {
    return [...this.lines.values()].filter(({ appliesTo }) => appliesTo?.lineId === purchaseId)
  }

  /** Uninvoiced purchases and lines. */
  waiting(): Line[] {
    return [...[...this.purchases.values()].flatMap((lots) => [...lots.values()]), ...this.lines.values()]
  }
}

export class Invoices {
  readonly accounts: Account[] = []
  /** In order of issue. */
  readonly all: Invoice[] = []
  /** Payments and refunds, in order. */
  readonly payments: PaymentRecorded[] = []
  readonly byId = new Map<string, Invoice>()
  readonly byPayer = new Map<SubjectId, Account>()
  readonly byReference = new Map<string, PaymentRecorded>()
  /** The payments of each sum that a cashier took or gave back, by the id of the first. */
  readonly tenders = new Map<string, PaymentRecorded[]>()
  /** For credit that moved between invoices: the payment, by the id of the refund that it came from. */
  readonly creditTaken = new Map<string, PaymentRecorded>()
  /** The uninvoiced discounts that a purchase had when it was voided. */
  readonly lostDiscounts = new Map<string, readonly InvoiceLineAdded[]>()
  /** The purchases whose lots were lost or broken. */
  readonly lost = new Set<string>()
  /** The invoices that have ever been written off. */
  readonly writtenOff = new Set<Invoice>()
  /** Every purchase and extra line that the book has ever had. */
  readonly lines = new Map<string, Line>()
  /** Where each invoiced purchase and extra line is. */
  readonly placements = new Map<string, { readonly invoice: Invoice; readonly position: number }>()
  readonly lineages: Lineages = new Lineages((id) => this.lines.get(id) as LotLine)
  readonly staffHolds: StaffHolds = new StaffHolds(
    this.lineages,
    (id) => (this.lines.get(id) as LotLine).auctionId,
  )
  readonly setbacks: Setbacks = new Setbacks(this.lineages, (id) => this.known(id).balance)

  fold(event: BookEvent): void {
    this.lineages.fold(event)
    this.staffHolds.fold(event)
    switch (event.type) {
      case 'purchase_recorded':
        this.addPurchase(event)
        break
      case 'purchase_voided': {
        const purchase = this.lines.get(event.purchaseId) as LotLine
        this.lostDiscounts.set(purchase.id, this.open(purchase.payerId).listDiscounts(purchase.id))
        this.dropPurchase(purchase)
        break
      }
      case 'invoice_line_added':
        this.lines.set(event.id, event)
        this.open(event.payerId).lines.set(event.id, event)
        break
      case 'invoice_line_removed':
        this.open(event.payerId).lines.delete(event.id)
        break
      case 'invoice_issued':
        this.addInvoice(event)
        break
      case 'deposit_kept':
        this.open(event.payerId).keptDeposit = event
        break
      case 'accounts_merged': {
        const family = [...this.open(event.payerId).family, ...this.open(event.intoId).family]
        for (const account of family) account.family = family
        break
      }
      case 'payment_recorded':
        this.addPayment(event)
        break
      case 'line_reduced':
        this.known(event.invoiceId).reduce(event, this.placements.get(event.sourceId)?.position)
        break
      case 'invoice_written_off':
        this.known(event.invoiceId).apply(event)
        this.writtenOff.add(this.known(event.invoiceId))
        if (event.isPassedOn) this.known(event.invoiceId).passedOn -= event.amount
        if (event.from !== undefined) this.known(event.from).passedOn -= event.amount
        break
      case 'lot_lost':
        this.lost.add(event.purchaseId)
        break
      case 'payment_undone':
      case 'credit_note_issued':
      case 'collection_recorded':
        this.known(event.invoiceId).apply(event)
        break
      default:
    }
    this.setbacks.fold(event)
  }

  /** Present if the payer already has the lot: by delivery, or under the purchase `from` or one that it corrects. */
  findEarlierHandOver({ id: purchaseId, payerId, replaces }: LotLine, from = replaces): HandOver | undefined {
    const delivery = this.lineages.findDelivery(purchaseId)
    if (delivery !== undefined) return delivery

    const family = this.byPayer.get(payerId)?.family ?? []
    for (let id = from; id !== undefined;) {
      const earlier = this.lines.get(id) as LotLine | undefined
      if (earlier === undefined || !family.some((one) => one.payerId === earlier.payerId)) return undefined
      const placed = this.placements.get(id)
      if (placed !== undefined) return placed.invoice.findHandOver(placed.position)
      id = earlier.replaces
    }
    return undefined
  }

  /** Whether the buyer has the lot. Until a replacement is invoiced, the mark is on an earlier invoice, which may be a partner's. */
  isHandedOver(purchaseId: string): boolean {
    if (this.lineages.findDelivery(purchaseId) !== undefined) return true
    const invoicedId = this.lineages.get(purchaseId).purchaseIds.findLast((id) => this.placements.has(id))
    const placed = this.placements.get(invoicedId ?? '')
    return placed?.invoice.collected.has(placed.position) === true
  }

  private open(payerId: SubjectId): Account {
    const known = this.byPayer.get(payerId)
    if (known !== undefined) return known
    const account = new Account(payerId, this.accounts.length + 1)
    this.byPayer.set(payerId, account)
    this.accounts.push(account)
    return account
  }

  private addPurchase(purchase: LotLine): void {
    this.lines.set(purchase.id, purchase)
    const { purchases } = this.open(purchase.payerId)
    if (purchase.hasUnknownCharges) return
    const supplier = supplierOf(purchase)
    purchases.getOrInsertComputed(supplier, () => new Map()).set(purchase.id, purchase)
  }

  private dropPurchase(purchase: LotLine): void {
    const { purchases } = this.open(purchase.payerId)
    const lots = purchases.get(supplierOf(purchase))
    if (lots?.delete(purchase.id) && lots.size === 0) purchases.delete(supplierOf(purchase))
  }

  private addInvoice(issued: InvoiceIssued): void {
    const account = this.open(issued.payerId)
    const old = this.byId.get(issued.replaces ?? '')
    const lines = old === undefined ? [] : listLastCredited(old).slice(0, issued.purchaseCount)
    for (const purchase of account.purchases.get(issued.payeeId)?.values() ?? []) {
      if (lines.length === issued.purchaseCount) break
      lines.push(purchase)
      this.dropPurchase(purchase)
    }
    for (const id of issued.lineIds) {
      lines.push(this.lines.get(id) as Line)
      account.lines.delete(id)
    }
    const invoice = new Invoice(issued, this.all.length + 1, lines)
    for (const [position, line] of lines.entries()) {
      // After a reissue, the purchase itself is still placed on the old invoice.
      const earlier =
        line.type === 'purchase_recorded' ? this.findEarlierHandOver(line, old && line.id) : undefined
      if (earlier) invoice.earlierHandOvers = (invoice.earlierHandOvers ?? new Map()).set(position, earlier)
      this.placements.set(line.id, { invoice, position })
    }
    this.all.push(invoice)
    this.byId.set(invoice.id, invoice)
    account.invoices.push(invoice)
    if (old === undefined) return
    old.replacedBy = invoice
    account.billTo = issued.recipient
  }

  private addPayment(payment: PaymentRecorded): void {
    const { amount, invoiceId, method, payerId, reference } = payment
    this.known(invoiceId).apply(payment)
    // The two halves of moved credit are written one after the other.
    if (method === 'credit' && payment.kind === 'payment')
      this.creditTaken.set(this.payments.at(-1)?.id ?? '', payment)
    this.payments.push(payment)
    if (payment.partOf !== undefined) this.tenders.get(payment.partOf)?.push(payment)
    else if (method !== 'credit' && method !== 'deposit' && payment.source === undefined)
      this.tenders.set(payment.id, [payment])
    if (method === 'deposit') this.open(payerId).depositUsed += amount
    else if (method !== 'credit' && reference !== undefined) this.byReference.set(reference, payment)
  }

  private known(id: string): Invoice {
    return this.byId.get(id) ?? fail('a book has the invoices that its events name', { id })
  }
}

function listLastCredited({ acts, lines }: Invoice): Line[] {
  const note = acts.findLast((act) => act.type === 'credit_note_issued')
  return note?.positions.map((position) => lines[position] as Line) ?? []
}

const supplierOf = ({ bidderId, payerId }: LotLine): SubjectId | undefined =>
  bidderId === payerId ? undefined : bidderId

const part: BookPart<Invoices> = {
  create: () => new Invoices(),
  fold: (invoices, event) => invoices.fold(event),
}

/** A book's invoices. Call it again after `book.write`, because only this call folds the new events in. */
export const invoicesOf = (book: Book): Invoices => book.part(part)

/** The invoices of a payer and of the accounts that were merged with theirs, in order of issue. */
export function listPooledInvoices(book: Book, payerId: SubjectId): Invoice[] {
  const family = invoicesOf(book).byPayer.get(payerId)?.family ?? []
  return family.flatMap(({ invoices }) => invoices).sort((one, other) => one.place - other.place)
}

/** The part of a payer's deposit that no invoice has used. */
export function freeDepositOf(book: Book, payerId: SubjectId): Amount {
  const account = invoicesOf(book).byPayer.get(payerId)
  const deposit = book.paddleOf(payerId)?.deposit ?? account?.keptDeposit?.amount ?? 0
  return Math.max(0, deposit - (account?.depositUsed ?? 0))
}

/** The payer's payments and refunds that have this reference and still count. */
export function listByReference(book: Book, payerId: SubjectId, reference: string): PaymentRecorded[] {
  return (invoicesOf(book).byPayer.get(payerId)?.invoices ?? []).flatMap(({ acts, undone }) =>
    acts
      .filter((act) => act.type === 'payment_recorded')
      .filter((one) => one.reference === reference && one.method !== 'credit' && !undone.has(one.id)),
  )
}

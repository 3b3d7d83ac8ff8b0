/**
 * A sale's appeals, fixed-price items and pledges, folded from its book.
 *
 * A pledge is an extra line of the kind `donation` or `item`, so a donation that a cashier adds at checkout is one too. It
 * counts until its line is removed or a credit note cancels it. Source: docs/internals/spec.md GIVE1 to GIVE5.
 */
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { amountMax } from '../../../../../protocol/money.ts'
import type { BookEvent } from '../../../core/domain.ts'
import type { Book, BookPart } from '../book.ts'
import type { InvoiceIssued, InvoiceLineAdded, LineReduced } from '../invoices/events.ts'
import type { AppealSet, SaleItemSet } from './events.ts'

export interface Pledge {
  /** With the amounts that credits and discounts have left. */
  line: InvoiceLineAdded
  /** A replaced pledge has moved to another paddle or tax rate. */
  status: 'live' | 'cancelled' | 'replaced'
}

/** A donation that was credited in full is no donation. An item that has become free is still sold. */
export const isSpent = ({ kind, price }: InvoiceLineAdded): boolean => kind === 'donation' && price === 0

/** The sum of live pledges. Cashiers' lines have no common limit, so the sum is kept exactly and capped when it is read. */
class Tally {
  /** Donations, or units of items. */
  count = 0
  private sum = 0n

  get amount(): number {
    return Math.min(amountMax, Number(this.sum))
  }

  add({ price, quantity = 1 }: InvoiceLineAdded, sign: 1 | -1): void {
    this.count += sign * quantity
    this.sum += BigInt(sign * price)
  }
}

const nothing: Pick<Tally, 'amount' | 'count'> = { amount: 0, count: 0 }

export class Giving {
  /** `undefined` until staff decide. Donations are then accepted, but only a silent auction asks for them. */
  donations: boolean | undefined = undefined
  goal = 0
  readonly appeals = new Map<string, AppealSet>()
  readonly items = new Map<string, SaleItemSet>()
  /** In order of entry. */
  readonly pledges: Pledge[] = []
  readonly byId = new Map<string, Pledge>()
  readonly byPayer = new Map<SubjectId, Pledge[]>()
  readonly totals = { donation: new Tally(), item: new Tally() }
  /** The number of live donations of each donor. */
  readonly donors = new Map<SubjectId, number>()
  private readonly tallies = new Map<string, Tally>()
  private readonly invoices = new Map<string, InvoiceIssued>()

  /** The live pledges for one appeal or item. */
  tallyOf(offeringId: string): Pick<Tally, 'amount' | 'count'> {
    return this.tallies.get(offeringId) ?? nothing
  }

  fold(event: BookEvent): void {
    switch (event.type) {
      case 'giving_set':
        this.donations = event.donations ?? this.donations
        this.goal = event.goal ?? this.goal
        break
      case 'appeal_set':
        this.appeals.set(event.id, event)
        break
      case 'sale_item_set':
        this.items.set(event.id, event)
        break
      case 'offering_removed':
        this.appeals.delete(event.id)
        this.items.delete(event.id)
        break
      case 'giving_cleared':
        this.donations = undefined
        this.goal = 0
        this.appeals.clear()
        this.items.clear()
        break
      case 'invoice_line_added':
        if (event.kind === 'donation' || event.kind === 'item') this.add(event)
        break
      case 'invoice_line_removed':
        this.cancel(event.id)
        break
      case 'line_reduced':
        this.reduce(event)
        break
      case 'invoice_issued':
        if (event.lineIds.length > 0) this.invoices.set(event.invoiceId, event)
        break
      case 'credit_note_issued': {
        const { lineIds = [], purchaseCount = 0 } = this.invoices.get(event.invoiceId) ?? {}
        for (const position of event.positions) this.cancel(lineIds[position - purchaseCount])
        break
      }
      default:
    }
  }

  private add(line: InvoiceLineAdded): void {
    const pledge: Pledge = { line, status: 'live' }
    const replaced = this.byId.get(line.replaces ?? '')
    // Its credit note may come later in the same correction.
    this.cancel(line.replaces)
    if (replaced !== undefined) replaced.status = 'replaced'
    this.pledges.push(pledge)
    this.byId.set(line.id, pledge)
    if (this.byPayer.get(line.payerId)?.push(pledge) === undefined) this.byPayer.set(line.payerId, [pledge])
    this.count(line, 1)
  }

  private reduce({ lineId, price, tax }: LineReduced): void {
    const pledge = this.byId.get(lineId)
    if (pledge?.status !== 'live') return
    const { line } = pledge
    this.count(line, -1)
    pledge.line = { ...line, price: line.price - price, tax: line.tax - tax, total: line.total - price - tax }
    this.count(pledge.line, 1)
  }

  private cancel(id = ''): void {
    const pledge = this.byId.get(id)
    if (pledge?.status !== 'live') return
    pledge.status = 'cancelled'
    this.count(pledge.line, -1)
  }

  private count(line: InvoiceLineAdded, sign: 1 | -1): void {
    const { kind, offeringId, payerId } = line
    if (isSpent(line)) return
    this.totals[kind === 'item' ? 'item' : 'donation'].add(line, sign)
    if (offeringId !== undefined) {
      const tally = this.tallies.getOrInsertComputed(offeringId, () => new Tally())
      tally.add(line, sign)
    }
    if (kind === 'item') return
    const donations = (this.donors.get(payerId) ?? 0) + sign
    if (donations === 0) this.donors.delete(payerId)
    else this.donors.set(payerId, donations)
  }
}

const part: BookPart<Giving> = { create: () => new Giving(), fold: (giving, event) => giving.fold(event) }

/** Call it again after `book.write`, because only this call folds the new events in. */
export const givingOf = (book: Book): Giving => book.part(part)

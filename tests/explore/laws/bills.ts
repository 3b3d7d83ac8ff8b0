/** The observer's own arithmetic for what one payer owes in one sale. It adds up lines and payments, and reads no balance. */
import { isEqual, sumBy, uniq } from 'es-toolkit'
import type { Json } from '../steps.ts'
import type { SaleView, View } from '../stories/view.ts'
import { type Episode, listPayments, sumNet } from './episode.ts'

export interface Bill {
  readonly saleId: string
  readonly payerId: string
  readonly invoices: readonly Json[]
  /** All charges, invoiced or not, less all money. It includes what is written off. Negative if the payer is in credit. */
  readonly net: number
  readonly writtenOff: number
  /** The part of the deposit that no invoice has used. */
  readonly deposit: number
}

/** Both ends are included. */
export interface Range {
  readonly min: number
  readonly max: number
}

export const isWithin = (amount: number, { max, min }: Range): boolean => min <= amount && amount <= max
export const formatRange = ({ max, min }: Range): string => (min === max ? `${min}` : `${min} to ${max}`)

export const sumTotals = (lines: readonly Json[]): number => sumBy(lines, ({ total }) => total)

/** What is left to pay on one invoice, including what is written off. */
export const sumInvoice = (invoice: Json): number =>
  sumTotals(invoice.lines) - sumTotals(invoice.creditNotes) - sumNet(listPayments([invoice]))

/** What the payer has overpaid on some invoices, whatever the others ask for. */
export const sumCredit = ({ invoices }: Bill): number =>
  sumBy(invoices, (one) => Math.max(0, -sumInvoice(one)))

function addUp({ buyers, id: saleId, invoices: all }: SaleView, payerId: string): Bill {
  const invoices = all.filter(({ bidderId }) => bidderId === payerId)
  const { deposit = 0, prepaid = 0, uninvoiced } = buyers.find(({ bidderId }) => bidderId === payerId) ?? {}
  const coming = uninvoiced === undefined ? 0 : sumTotals([...uninvoiced.purchases, ...uninvoiced.lines])
  return {
    saleId,
    payerId,
    invoices,
    net: sumBy(invoices, sumInvoice) + coming - prepaid,
    writtenOff: sumBy(invoices, ({ writtenOff = 0 }) => writtenOff),
    deposit,
  }
}

export const listBills = ({ realSales }: View): Bill[] =>
  realSales.flatMap((sale) =>
    uniq([...sale.buyers, ...sale.invoices].map(({ bidderId }) => bidderId)).map((id) => addUp(sale, id)),
  )

export function findBill(
  view: View,
  { payerId, saleId }: Pick<Bill, 'payerId' | 'saleId'>,
): Bill | undefined {
  const sale = view.findSale(saleId)
  return sale && addUp(sale, payerId)
}

export const listChangedBills = ({ after, before }: Episode): Bill[] =>
  listBills(after).filter((bill) => !isEqual(bill, findBill(before, bill)))

/**
 * Money that left at Stripe without a reason in the books, by sale. It certainly waits for staff until somebody touches
 * that bill or decides a problem. Afterwards any part of it may still wait, on whichever bill has taken over the lines.
 */
export class Unexplained {
  readonly #certainByBill: ReadonlyMap<string, number>
  readonly #possibleBySale: ReadonlyMap<string, number>

  constructor(certainByBill = new Map<string, number>(), possibleBySale = new Map<string, number>()) {
    this.#certainByBill = certainByBill
    this.#possibleBySale = possibleBySale
  }

  after(episode: Episode): Unexplained {
    const isDecision = episode.acts.some(({ path }) => path.startsWith('/payment-problems/'))
    const certain = new Map(isDecision ? [] : this.#certainByBill)
    const possible = new Map(this.#possibleBySale)
    const cause = episode.acts.find(({ name }) => name === 'refundAtStripe' || name === 'loseDispute')
    for (const bill of listChangedBills(episode)) {
      const key = `${bill.saleId} ${bill.payerId}`
      const earlier = findBill(episode.before, bill)
      const risen = bill.net - (earlier?.net ?? 0)
      if (cause === undefined || earlier === undefined || risen <= 0) {
        certain.delete(key)
        continue
      }
      possible.set(bill.saleId, (possible.get(bill.saleId) ?? 0) + risen)
      // Credit on an invoice is a reason for a refund. A lost dispute has the bank's decision as its reason.
      if (cause.name === 'refundAtStripe')
        certain.set(key, (certain.get(key) ?? 0) + Math.max(0, risen - sumCredit(earlier)))
    }
    return new Unexplained(certain, possible)
  }

  findWaiting({ payerId, saleId }: Bill): Range {
    return {
      min: this.#certainByBill.get(`${saleId} ${payerId}`) ?? 0,
      max: this.#possibleBySale.get(saleId) ?? 0,
    }
  }

  /**
   * The amounts that the payer may be asked for. A negative one is a refund. It is a single amount unless the bill has a
   * write-off, an unused deposit or unexplained money.
   */
  findDue(bill: Bill): Range {
    const waiting = this.findWaiting(bill)
    const expected = bill.net - bill.writtenOff
    return {
      min: Math.min(expected, Math.max(0, expected - waiting.max - bill.deposit)),
      max: Math.min(bill.net, Math.max(0, bill.net - waiting.min)),
    }
  }
}

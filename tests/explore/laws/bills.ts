/** The observer's own arithmetic for what one payer owes in one sale. It adds up lines and payments, and reads no balance. */

import { isEqual, sumBy, uniqBy } from 'es-toolkit'
import type { Json } from '../steps.ts'
import type { View } from '../stories/view.ts'
import { type Episode, listPayments, sumNet } from './episode.ts'
import { check, exempt, type Verdict } from './verdicts.ts'

export interface Bill {
  readonly saleId: string
  /** One of the family, which names the bill. */
  readonly payerId: string
  /** The merged records that share their money. */
  readonly family: readonly string[]
  readonly invoices: readonly Json[]
  /** All charges, invoiced or not, less all money. It includes what is written off. Negative if the payer is in credit. */
  readonly net: number
  readonly writtenOff: number
  /** The lots and lines of cancelled invoices that wait for the next one. */
  readonly corrected: number
  /** The part of the deposit that no invoice has used. */
  readonly deposit: number
  /** The payments about which a bank has yet to decide. So much of any credit is held back. */
  readonly disputed: number
}

/** Both ends are included. */
export interface Range {
  readonly min: number
  readonly max: number
}

export const isWithin = (amount: number, { max, min }: Range): boolean => min <= amount && amount <= max
export const formatRange = ({ max, min }: Range): string => (min === max ? `${min}` : `${min} to ${max}`)

/** A range is a weaker check than one amount, so it is also counted as an exemption. */
export function* checkWithin(rule: string, amount: number, range: Range, detail: string): Generator<Verdict> {
  yield check(rule, isWithin(amount, range), detail)
  if (range.min < range.max) yield exempt(rule, 'any amount in a range passes')
}

export const sumTotals = (lines: readonly Json[]): number => sumBy(lines, ({ total }) => total)

export const nameBill = ({ payerId, saleId }: Bill): string => `${payerId} in ${saleId}`

/** A discount that exceeds the other lines waits for a later purchase. */
function sumNextInvoice({ lines, purchases }: Json): number {
  let total = sumTotals([...purchases, ...lines].filter((line) => line.total > 0))
  for (const line of lines) if (line.total < 0 && total + line.total >= 0) total += line.total
  return total
}

/** What is left to pay on one invoice, including what is written off. */
export const sumInvoice = (invoice: Json): number =>
  sumTotals(invoice.lines) - sumTotals(invoice.creditNotes) - sumNet(listPayments([invoice]))

/** What the payer has overpaid on some invoices, whatever the others ask for. */
export const sumCredit = ({ invoices }: Bill): number =>
  sumBy(invoices, (one) => Math.max(0, -sumInvoice(one)))

/** Law 1 compares this with the disputes at Stripe. */
export function sumDisputed(invoices: readonly Json[]): number {
  const open = invoices.flatMap(({ disputes = [] }) => disputes).filter(({ status }) => status === 'open')
  return sumBy(
    uniqBy(open, ({ id }) => id),
    ({ amount }) => amount,
  )
}

export function findBill(
  view: View,
  { payerId, saleId }: Pick<Bill, 'payerId' | 'saleId'>,
): Bill | undefined {
  const sale = view.findSale(saleId)
  if (sale === undefined) return undefined
  const family = view.listFamily(saleId, payerId)
  const isOwn = ({ bidderId }: Json): boolean => family.includes(bidderId)
  const invoices = sale.invoices.filter(isOwn)
  const buyers = sale.buyers.filter(isOwn)
  const cancelled = sale.invoices.flatMap(({ lines }) => lines).filter(({ credited }) => credited)
  const isCorrected = ({ auctionId, kind, total }: Json): boolean =>
    total > 0 && cancelled.some((line) => line.kind === kind && line.auctionId === auctionId)
  const coming = sumBy(
    buyers,
    ({ prepaid = 0, unapplied = 0, uninvoiced }) => sumNextInvoice(uninvoiced) - prepaid - unapplied,
  )
  return {
    saleId,
    payerId: family[0] ?? payerId,
    family,
    invoices,
    net: sumBy(invoices, sumInvoice) + coming,
    writtenOff: sumBy(invoices, ({ writtenOff = 0 }) => writtenOff),
    corrected: sumTotals(
      buyers.flatMap(({ uninvoiced }) => [...uninvoiced.purchases, ...uninvoiced.lines]).filter(isCorrected),
    ),
    deposit: sumBy(buyers, ({ deposit }) => deposit),
    disputed: sumDisputed(invoices),
  }
}

/** The part of a bill that is not on the page of `holderId`. The checkout list, whose sum is checked, says how it divides. */
export function sumElsewhere(
  view: View,
  { family, invoices, saleId }: Bill,
  holderId: string,
): { readonly balance: number; readonly writtenOff: number } {
  const isElsewhere = ({ bidderId }: Json): boolean =>
    family.includes(bidderId) && view.findBillHolder(saleId, bidderId) !== holderId
  const rows = view.findSale(saleId)?.buyers.filter(isElsewhere) ?? []
  return {
    balance: sumBy(rows, ({ balance }) => balance),
    writtenOff: sumBy(invoices.filter(isElsewhere), ({ writtenOff = 0 }) => writtenOff),
  }
}

/** Credit pays no written-off debt, so the page of `holderId` asks for at least that, whatever it is due back. */
export function addWrittenOffFloor(view: View, bill: Bill, holderId: string, shown: Range): Range {
  const writtenOff = bill.writtenOff - sumElsewhere(view, bill, holderId).writtenOff
  if (writtenOff === 0) return shown
  return { min: Math.max(shown.min, writtenOff), max: Math.max(shown.max, writtenOff) }
}

export function listBills(view: View): Bill[] {
  const bills = view.realSales.flatMap(({ buyers, id: saleId, invoices }) =>
    [...buyers, ...invoices].flatMap(({ bidderId }) => findBill(view, { saleId, payerId: bidderId }) ?? []),
  )
  return uniqBy(bills, nameBill)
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

  /** The sales that have had a write-off. A corrected line may inherit it before it is on an invoice again. */
  readonly #writtenOffIn: ReadonlySet<string>

  constructor(
    certainByBill = new Map<string, number>(),
    possibleBySale = new Map<string, number>(),
    writtenOffIn = new Set<string>(),
  ) {
    this.#writtenOffIn = writtenOffIn
    this.#certainByBill = certainByBill
    this.#possibleBySale = possibleBySale
  }

  after(episode: Episode): Unexplained {
    const isDecision = episode.acts.some(({ path }) => path.startsWith('/payment-problems/'))
    const certain = new Map(isDecision ? [] : this.#certainByBill)
    const possible = new Map(this.#possibleBySale)
    const cause = episode.acts.find(({ name }) => name === 'refundAtStripe' || name === 'loseDispute')
    for (const bill of listChangedBills(episode)) {
      const key = nameBill(bill)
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
    const writtenOff = episode.after.invoices.filter((one) => one.writtenOff > 0).map(({ saleId }) => saleId)
    return new Unexplained(certain, possible, new Set([...this.#writtenOffIn, ...writtenOff]))
  }

  findWaiting(bill: Bill): Range {
    return {
      min: this.#certainByBill.get(nameBill(bill)) ?? 0,
      max: this.#possibleBySale.get(bill.saleId) ?? 0,
    }
  }

  /**
   * The amounts that the payer may be asked for. A negative one is a refund. It is a single amount unless the bill has a
   * write-off, an unused deposit or unexplained money.
   */
  findDue(bill: Bill): Range {
    const waiting = this.findWaiting(bill)
    const expected = bill.net - bill.writtenOff - (this.#writtenOffIn.has(bill.saleId) ? bill.corrected : 0)
    const withhold = (due: number): number => (due < 0 ? Math.min(0, due + bill.disputed) : due)
    return {
      min: withhold(Math.min(expected, Math.max(0, expected - waiting.max - bill.deposit))),
      max: withhold(Math.min(bill.net, Math.max(0, bill.net - waiting.min))),
    }
  }
}

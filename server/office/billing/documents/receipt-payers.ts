/** Says on a receipt or a letter whose money it is, if anybody but the billed person has paid. Source: docs/internals/spec.md COUPLE8. */
import type { Sheet, Total } from '../../../../lib/pdf/index.ts'
import type { FundBody } from '../../../../protocol/office/billing/invoices.ts'
import type { PayerInvoice } from '../../../../protocol/office/billing/payer-view.ts'
import type { Stationery } from './stationery.ts'
import type { Words } from './words.ts'

type Billed = Pick<PayerInvoice, 'bidderId'> & { readonly name?: string | undefined }
type Money = Pick<FundBody, 'amount' | 'paidBy' | 'paidByName'>

const namePayer = (
  words: Words,
  { bidderId, name }: Billed,
  { paidBy, paidByName }: Partial<Money>,
): string => (paidBy === undefined ? name : paidByName) || words.account(paidBy ?? bidderId)

/** It goes by name, because a guest who registered twice has two ids. */
export function sumByPayer(words: Words, billed: Billed, funds: readonly Money[]): Map<string, number> {
  const shares = new Map<string, number>()
  for (const money of funds) {
    const name = namePayer(words, billed, money)
    shares.set(name, (shares.get(name) ?? 0) + money.amount)
  }
  return shares
}

export class ReceiptPayers {
  readonly #paper: Stationery
  readonly #invoice: PayerInvoice
  /** What the invoice holds of each payer's money. */
  readonly #shares: ReadonlyMap<string, number>

  constructor(paper: Stationery, invoice: PayerInvoice) {
    this.#paper = paper
    this.#invoice = invoice

    const { funds = [], payments, undonePayments = [] } = invoice
    // Money that has moved on, or was undone, leaves no fund.
    const gone = (payments.length > 0 ? payments : undonePayments).map((one) => ({ ...one, amount: 0 }))
    this.#shares = sumByPayer(paper.words, invoice, funds.length > 0 ? funds : gone)
  }

  get areSeveral(): boolean {
    return this.#shares.size > 1
  }

  /** Every payer gets this document, so it has their names and nobody's contact details. */
  address(head: Omit<Sheet, 'blocks'>): Omit<Sheet, 'blocks'> {
    if ([...this.#shares.keys()].every((name) => name === this.#name({}))) return head

    const { language, words } = this.#paper
    const name = new Intl.ListFormat(language).format(this.#shares.keys())
    return {
      ...head,
      recipient: { label: words.receivedFrom, name, details: [] },
      facts: [...head.facts, [words.billedTo, this.#name({})]],
    }
  }

  /** The small print of one payment or refund. A refund without `paidBy` may be of several people's money. */
  describe(
    money: Pick<FundBody, 'paidBy' | 'paidByName'> & { readonly kind?: string },
    detail: string,
  ): string {
    const isNamed = this.areSeveral && (money.kind !== 'refund' || money.paidBy !== undefined)
    return [isNamed && this.#name(money), detail].filter(Boolean).join(' · ')
  }

  listTotals(): Total[] {
    const paper = this.#paper
    const shares = this.areSeveral ? [...this.#shares] : []
    return shares.map(([name, amount]) => paper.subtotal(`${paper.words.receivedFrom} ${name}`, amount))
  }

  #name(money: Partial<Money>): string {
    return namePayer(this.#paper.words, this.#invoice, money)
  }
}

/**
 * Checks every customer's balance across sales against expected.ts. Like auditor.ts, it imports nothing from the product.
 *
 * It knows nothing of set-offs, or of how a payment is divided, because neither may change a balance.
 */
import { deepStrictEqual } from 'node:assert'
import { execFileSync } from 'node:child_process'
import { parse } from 'csv-parse/sync'
import type { Json, Read } from './auditor.ts'
import { type ExpectedBook, type Money, sum } from './expected.ts'

export class CustomerAuditor {
  readonly books: ExpectedBook[] = []
  /** Payments on accounts that still count, by transfer id. */
  readonly payments = new Map<string, Money & { readonly currency: string }>()
  readonly #read: Read

  constructor(read: Read) {
    this.#read = read
  }

  #computeBalance(personId: string, currency: string): number {
    const own = (all: readonly Money[]): number =>
      sum(all, (one) => (one.personId === personId ? one.amount : 0))
    const inBook = (book: ExpectedBook): number =>
      sum(
        book.listPurchases(),
        (one) =>
          (one.payerId === personId ? one.total : 0) -
          (one.consignorId === personId ? one.price - one.commission : 0),
      ) +
      own(book.expenses) +
      own(book.payouts) -
      own(book.takings)
    const isInCurrency = (one: { readonly currency: string }): boolean => one.currency === currency
    return (
      sum(this.books.filter(isInCurrency), inBook) - own([...this.payments.values()].filter(isInCurrency))
    )
  }

  #listCurrencies(): Set<string> {
    return new Set(this.books.map(({ currency }) => currency))
  }

  /** The account, the end of its history and the list of debtors must all show the expected balance. */
  async audit(personIds: readonly string[]): Promise<void> {
    const { debtors, inCredit } = await this.#read('/debtors')
    for (const personId of personIds) {
      const { balances } = await this.#read(`/people/${personId}/account`)
      const { entries } = await this.#read(`/people/${personId}/account/history`)
      const listed = [...debtors, ...inCredit].filter((one) => one.personId === personId)
      for (const currency of this.#listCurrencies()) {
        const shown = [balances, entries, listed].map(
          (rows: Json[]) => rows.findLast((one) => one.currency === currency)?.balance ?? 0,
        )
        deepStrictEqual(shown, Array(3).fill(this.#computeBalance(personId, currency)))
      }
    }
  }

  /** Has hledger add up the journals of all sales. */
  async auditJournals(personIds: readonly string[]): Promise<void> {
    let input = ''
    for (const { path } of this.books) input += `${await this.#read(`${path}/accounts?format=journal`)}\n`
    const args = ['-f', '-', 'balance', '--strict', '--flat', '--no-total', '--layout=bare', '-O', 'csv']
    const rows = parse(execFileSync('hledger', args, { input, env: { ...process.env, LC_ALL: 'C.UTF-8' } }))
    for (const currency of this.#listCurrencies()) {
      const addUp = (name: string): number =>
        sum(rows, ([account, unit, amount = '']) =>
          unit === currency && account?.includes(name) ? Number(amount.replace('.', '')) : 0,
        )
      deepStrictEqual(addUp('assets:clearing'), 0)
      deepStrictEqual(
        personIds.map(addUp),
        personIds.map((personId) => this.#computeBalance(personId, currency)),
      )
    }
  }
}

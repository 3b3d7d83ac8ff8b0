/** Checks to the cent that a book's purchases, invoices, payments, statements and reports agree with expected.ts. */
import { deepStrictEqual, ok } from 'node:assert'
import { parse } from 'csv-parse/sync'
import { type ExpectedBook, type Money, sum } from './expected.ts'

// biome-ignore lint/suspicious/noExplicitAny: the product's types would be shared code
export type Json = any

/** Reads a path as staff. Resolves with parsed JSON, or with the text of any other response. */
export type Read = (path: string) => Promise<Json>

const same = (what: string, actual: unknown, expected: unknown): void =>
  deepStrictEqual(actual, expected, `${what}: ${JSON.stringify(actual)} is not ${JSON.stringify(expected)}`)

const describe = (rows: readonly Json[], fields: readonly string[]): string[] =>
  rows.map((row) => fields.map((field) => row[field] ?? 0).join(' ')).sort()

const amountOf = (all: readonly Money[], personId?: string): number =>
  sum(all, (one) => (personId === undefined || one.personId === personId ? one.amount : 0))
const signed = ({ amount, kind }: Json): number => (kind === 'refund' ? -amount : amount)
const total = (rows: readonly Json[]): number => sum(rows, (row) => row.total)

export class Auditor {
  readonly #read: Read
  /** What each invoice and credit note said when it was first seen, by number. */
  readonly #documents = new Map<string, string>()

  constructor(read: Read) {
    this.#read = read
  }

  /** With `isInvoiced`, all invoices have just been issued. */
  async audit(book: ExpectedBook, isInvoiced: boolean): Promise<void> {
    const purchases: Json[] = (await this.#read(`${book.path}/purchases?limit=500`)).purchases
    const rows = purchases.map((one) => ({ ...one, price: one.price ?? one.hammerPrice }))
    const fields = 'auctionId payerId consignorId price premium tax fee total commission'.split(' ')
    same('purchases', describe(rows, fields), describe(book.listPurchases(), fields))

    const invoices: Json[] = (await this.#read(`${book.path}/invoices?limit=500`)).invoices
    for (const invoice of invoices) this.#checkInvoice(book, invoice)
    const billed = invoices.flatMap(({ bidderId, lines }) =>
      lines.filter(({ credited }: Json) => !credited).map((line: Json) => ({ ...line, payerId: bidderId })),
    )
    const wanted = purchases
      .filter(({ id }) => isInvoiced || billed.some(({ purchaseId }) => purchaseId === id))
      .map((one) => ({ ...one, purchaseId: one.id }))
    const columns = 'purchaseId payerId premium tax fee total'.split(' ')
    const lotLines = billed.filter(({ kind }) => kind === 'lot')
    same('invoiced lots', describe(lotLines, columns), describe(wanted, columns))
    // A discount that a correction has carried over is on no list. It must fit its lot, which #checkInvoice checks.
    for (const line of billed.filter(({ appliesTo, kind }) => kind !== 'lot' && appliesTo === undefined))
      same('extra line', { personId: line.payerId, total: line.total }, book.extras.get(line.id))

    checkPayments(book, invoices)
    if (book.terms === undefined) return
    await this.#checkStatements(book)
    await this.#checkTotals(book, invoices)
    await this.#checkAccounts(book)
    await this.#checkGiving(book, isInvoiced ? billed : undefined)
  }

  /** `billed` has the lines of all invoices, if everything is invoiced. */
  async #checkGiving(book: ExpectedBook, billed: readonly Json[] | undefined): Promise<void> {
    const { donations, items, units } = book.sumPledges()
    for (const name of ['totals', 'progress']) {
      const read = await this.#read(`${book.path}/${name}`)
      same(`donations and items in ${name}`, [read.donations, read.items ?? 0], [donations, items])
    }
    same('units sold', (await this.#read(`${book.path}/giving`)).items[0].sold, units)
    ok(units <= book.item.stock, 'an item is oversold')
    for (const id of book.pledges.keys())
      if (billed !== undefined && book.extras.has(id))
        same('invoices of a pledge', billed.filter((line) => line.id === id).length, 1)
  }

  #checkInvoice(book: ExpectedBook, invoice: Json): void {
    const { bidderId, creditNotes, id, lines, number, payments } = invoice
    this.#remember(number, [id, bidderId, invoice.total, describe(lines, ['id', 'price', 'tax', 'total'])])
    same('invoice total', invoice.total, total(lines))
    for (const { fee, premium, price, tax, total } of lines) same('line', total, price + premium + fee + tax)
    let left = invoice.total
    for (const note of creditNotes) {
      this.#remember(note.number, [note.id, note.total])
      const cancelled = lines.filter((line: Json) => note.lines.some(({ id }: Json) => id === line.id))
      const worth = total(
        cancelled.filter(({ kind }: Json) => kind !== 'discount').map((line: Json) => line.remaining ?? line),
      )
      same('credit note', note.total, Math.min(left, book.goodwill.get(note.id) ?? worth))
      same('lines of a credit note', total(note.lines), note.total)
      left -= note.total
    }
    checkReductions(book, invoice)
    same('credited', invoice.credited, invoice.total - left)
    same('paid less refunded', invoice.paid - invoice.refunded, sum(payments, signed))
    same('balance', invoice.balance, left - sum(payments, signed))
    ok(
      invoice.refunded <= invoice.paid || book.hadUndoing.has(bidderId),
      `${number} refunds more than was paid`,
    )
    same('is open', ['open', 'part_paid'].includes(invoice.status), invoice.balance > 0)
  }

  #remember(number: string, content: unknown): void {
    const text = JSON.stringify(content)
    same(`document ${number}`, text, this.#documents.get(number) ?? text)
    this.#documents.set(number, text)
  }

  async #checkStatements(book: ExpectedBook): Promise<void> {
    const { statements } = await this.#read(`${book.path}/statements`)
    for (const id of new Set(book.lots.flatMap(({ consignor }) => consignor?.id ?? []))) {
      const own = book.listPurchases().filter(({ consignorId }) => consignorId === id)
      const sold = sum(own, ({ price }) => price)
      const commission = sum(own, (one) => one.commission)
      const due = sold - commission - amountOf(book.expenses, id)
      const expected = { sold, commission, due, balance: due - amountOf(book.payouts, id) }
      const statement = statements.find(({ consignorId }: Json) => consignorId === id) ?? {}
      for (const [name, value] of Object.entries(expected))
        same(`statement's ${name}`, statement[name], value)
    }
  }

  async #checkTotals(book: ExpectedBook, invoices: readonly Json[]): Promise<void> {
    const purchases = book.listPurchases()
    const totals = await this.#read(`${book.path}/totals`)
    for (const name of ['premium', 'fee', 'commission'] as const)
      same(
        `total ${name}`,
        totals[name],
        sum(purchases, (one) => one[name]),
      )
    same(
      'total hammer',
      totals.hammer,
      sum(purchases, ({ price }) => price),
    )
    const onInvoices = sum(invoices, (one) => one.total - one.credited)
    same('total less uninvoiced', totals.total - totals.uninvoiced, onInvoices)
    same(
      'outstanding',
      totals.outstanding - totals.uninvoiced,
      sum(invoices, (one) => one.balance),
    )

    // The till is read by day, and a test may run across midnight.
    const times = invoices.flatMap(({ payments }) => payments.map(({ at }: Json) => at))
    const days = new Set(times.map((at) => new Date(at).toISOString().slice(0, 10)))
    const tills = await Promise.all([...days].map((day) => this.#read(`${book.path}/till?day=${day}`)))
    for (const { by, method } of book.takings) {
      const cashiers = tills.flatMap((till) => till.cashiers.filter((one: Json) => one.by === by))
      const counted = cashiers.flatMap(({ methods }) => methods.filter((one: Json) => one.method === method))
      const taken = book.takings.filter((one) => one.by === by && one.method === method)
      same(
        `till of ${by} in ${method}`,
        sum(counted, ({ net }) => net),
        amountOf(taken),
      )
    }
  }

  async #checkAccounts(book: ExpectedBook): Promise<void> {
    const rows: Json[] = parse(await this.#read(`${book.path}/accounts?format=csv`), {
      bom: true,
      columns: true,
    })
    const minor = (text: string): number => Number(text.replace('.', ''))
    const balance = (account: RegExp): number =>
      sum(rows, (row) => (account.test(row.account) ? minor(row.debit) - minor(row.credit) : 0))
    same('debits less credits', balance(/./), 0)
    const inHand = amountOf(book.takings) + amountOf(book.deposits) - amountOf(book.payouts)
    same('money in hand', balance(/^assets:money/), inHand)
    const purchases = book.listPurchases()
    const consigned = purchases.filter(({ consignorId }) => consignorId !== undefined)
    const owed = sum(consigned, ({ commission, price }) => price - commission)
    same(
      'owed to consignors',
      0 - balance(/^liabilities:consignors/),
      owed - amountOf(book.expenses) - amountOf(book.payouts),
    )
  }

  /** Checks what spans all books: numbers without gaps, and the table behind the reports. Call it after auditing every book. */
  async auditAll(books: readonly ExpectedBook[]): Promise<void> {
    for (const number of this.#documents.keys()) {
      const [, series, digits = ''] = /^(.*\D)(\d+)$/.exec(number) ?? []
      const previous = series + String(Number(digits) - 1).padStart(digits.length, '0')
      ok(Number(digits) === 1 || this.#documents.has(previous), `${previous} is missing`)
    }
    const live = new Map<string, Json>()
    for (let after = ''; ;) {
      const { columns, next, rows } = await this.#read(`/exports/bills?from=0&to=${2 ** 42}${after}`)
      for (const cells of rows) {
        const row = Object.fromEntries(columns.map((name: string, at: number) => [name, cells[at]]))
        if (!live.delete(row['purchase'])) live.set(row['purchase'], row)
      }
      if (next === undefined || next === null) break
      after = `&after=${encodeURIComponent(next)}`
    }
    const expected = books.flatMap((book) => book.listPurchases())
    same(
      'bills',
      describe([...live.values()], 'auction payer hammerPrice premium tax fee commission'.split(' ')),
      describe(expected, 'auctionId payerId price premium tax fee commission'.split(' ')),
    )
  }
}

/** Lines lose no more than credits and discounts gave, and credit notes return no more tax than was charged. */
function checkReductions(book: ExpectedBook, { creditNotes, lines, number }: Json): void {
  const lost = sum<Json>(lines, (line) => line.total - (line.remaining ?? line).total)
  const credits = sum<Json>(creditNotes, ({ id }) => book.goodwill.get(id) ?? 0)
  const discounts = 0 - total(lines.filter(({ kind }: Json) => kind === 'discount'))
  ok(lost >= credits && lost <= credits + discounts, `${number} has a credit that belongs to no line`)
  const tax = (rows: readonly Json[]): number => sum(rows, (row) => row.tax)
  ok(
    tax(creditNotes.flatMap((note: Json) => note.lines)) <= Math.max(0, tax(lines)),
    `${number} returns too much tax`,
  )
  book.noteReductions(lines)
}

function checkPayments(book: ExpectedBook, invoices: readonly Json[]): void {
  const people = [
    ...invoices.map(({ bidderId }) => bidderId),
    ...book.takings.map(({ personId }) => personId),
  ]
  for (const personId of new Set(people)) {
    const own = invoices.filter(({ bidderId }) => bidderId === personId)
    const net = (method: string): number =>
      sum(
        own.flatMap(({ payments }) => payments),
        (one) => (one.method === method ? signed(one) : 0),
      )
    for (const method of ['cash', 'cheque', 'transfer', 'card']) {
      const taken = book.takings.filter((one) => one.method === method)
      same(`${personId}'s payments by ${method}`, net(method), amountOf(taken, personId))
    }
    same(`${personId}'s moved credit`, net('credit'), 0)
    const freeDeposit = amountOf(book.deposits, personId) - net('deposit')
    ok(freeDeposit >= 0, `${personId}'s deposit counts twice`)
  }
}

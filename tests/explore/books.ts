/** Checks that a sale's books agree with themselves. tests/sim/billing compares them with a reference model instead. */
import { parse } from 'csv-parse/sync'
import type { Deployment } from './deployment.ts'
import { Finding, type Json } from './steps.ts'

/** Sums of the largest amounts are exact only as big integers. */
const sum = (amounts: readonly (number | string)[]): bigint =>
  amounts.reduce<bigint>((all, one) => all + BigInt(one), 0n)

/** Reads every page of a list. A response that is not a list is one page. */
export async function readPages(deployment: Deployment, path: string): Promise<Json[]> {
  const pages: Json[] = []
  const cursors = new Set<unknown>()
  for (let after = ''; ;) {
    const { body } = await deployment.read(path + after)
    pages.push(body)
    const { next } = body
    if (!['string', 'number'].includes(typeof next) || cursors.has(next)) return pages
    cursors.add(next)
    after = `${path.includes('?') ? '&' : '?'}after=${encodeURIComponent(next)}`
  }
}

const compareIn =
  (salePath: string) =>
  (what: string, left: readonly (number | string)[], right: readonly (number | string)[]): void => {
    if (sum(left) !== sum(right))
      throw new Finding(`unbalanced books (${what})`, `${sum(left)} is not ${sum(right)} in ${salePath}`)
  }

export async function auditBooks(deployment: Deployment, salePath: string): Promise<void> {
  const same = compareIn(salePath)
  const list = async (name: string): Promise<Json[]> =>
    (await readPages(deployment, `${salePath}/${name}?limit=7`)).flatMap((page) => page[name] ?? [])

  const invoices = await list('invoices')
  for (const { balance, credited, creditNotes, lines, paid, refunded, total, writtenOff = 0 } of invoices) {
    for (const line of lines) same('line', [line.total], [line.price, line.premium, line.fee, line.tax])
    same(
      'invoice total',
      [total],
      lines.map((line: Json) => line.total),
    )
    same(
      'credit notes',
      [credited],
      creditNotes.map((note: Json) => note.total),
    )
    same('invoice balance', [balance], [total, -credited, -paid, refunded, -writtenOff])
  }

  const { body: totals, status } = await deployment.read(`${salePath}/totals`)
  // A sum that passes the largest amount is shown as that amount.
  if (status !== 200 || Object.values(totals).includes(Number.MAX_SAFE_INTEGER)) return
  const purchases = await list('purchases')
  for (const name of ['premium', 'fee', 'commission'])
    same(
      name,
      [totals[name]],
      purchases.map((one) => one[name] ?? 0),
    )
  same(
    'invoiced',
    [totals.total, -totals.uninvoiced],
    invoices.flatMap((one) => [one.total, -one.credited]),
  )
  same(
    'outstanding',
    [totals.outstanding, -totals.uninvoiced],
    [totals.testPayments ?? 0, ...invoices.map((one) => one.balance)],
  )
}

export async function auditAccounts(deployment: Deployment, salePath: string): Promise<void> {
  const accounts = await deployment.read(`${salePath}/accounts?format=csv`)
  if (accounts.status !== 200) return
  const postings: Json[] = parse(accounts.body, { bom: true, columns: true })
  const column = (name: string): string[] => postings.map((row) => row[name].replace('.', ''))
  compareIn(salePath)('debits and credits', column('debit'), column('credit'))
}

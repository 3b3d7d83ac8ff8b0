/**
 * Writes entries as a plain-text journal, as CSV or as a workbook.
 *
 * Each writer is a generator that does a little work for each piece that it yields, so the caller can let bids go first.
 * Source: https://hledger.org/hledger.html, "Journal"; docs/reference/billing.md, "Accounts".
 */
import { amountText } from '../../../../clients/core/amounts.ts'
import { type OutputCell, writeCsvRow } from '../../../../clients/spreadsheets/tables/write.ts'
import { packWorkbookInSteps } from '../../../../clients/spreadsheets/tables/write-workbook.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { digitsOf } from '../../../../protocol/money.ts'
import type { AccountsFormat } from '../../../../protocol/office/billing/accounts.ts'
import { formatLocalDate } from '../../../../protocol/values/calendar.ts'
import { accounts as chart, type Entry, toAccountName } from './entries.ts'

interface Accounts {
  readonly title: string
  readonly timeZone: string
  /** In order of time. */
  readonly entries: readonly Entry[]
  /** The names that the reader may see. */
  readonly names: ReadonlyMap<SubjectId, string>
  readonly accountNames?: 'ids' | 'readable'
}

type Posting = Entry['postings'][number]

/** The person whose account a posting is in. */
export const findHolder = ({ kind, owner }: Posting): SubjectId | undefined =>
  kind === chart.money || kind === chart.levies ? undefined : (owner as SubjectId | undefined)

/** The end of the id keeps namesakes apart, and is the same in every export. */
function nameAccount({ accountNames, names }: Accounts, posting: Posting): string {
  const id = accountNames === 'readable' ? findHolder(posting) : undefined
  const name = id && toAccountName(names.get(id) ?? '')
  return name ? `${posting.kind}:${name} (${toAccountName(id.slice(-6))})` : posting.account
}

export type Pieces = Iterable<string | Uint8Array>

const formatDecimal = (amount: number, currency: string): string =>
  `${amount < 0 ? '-' : ''}${amountText(Math.abs(amount), currency)}`

export const toDecimalCell = (amount: number, currency: string): OutputCell => ({
  decimal: formatDecimal(amount, currency),
})

/** A line break would start a posting or a directive, `;` a comment with tags, and `|` the note. */
const toJournalText = (text: string): string =>
  text
    .replace(/[\p{Cc}\s]+/gu, ' ')
    .replaceAll(';', ',')
    .replaceAll('|', '/')
    .trim()

function* writeJournal(all: Accounts): Pieces {
  const { entries, names, timeZone, title } = all
  const accounts = new Set<string>()
  const currencies = new Set<string>()
  for (const { currency, postings } of entries) {
    currencies.add(currency)
    for (const posting of postings) accounts.add(nameAccount(all, posting))
    yield ''
  }
  yield `; ${toJournalText(title)}\n; Dates are in the time zone ${timeZone}.\n\ndecimal-mark .\n\n`
  for (const currency of [...currencies].sort())
    yield `commodity 1000.${'0'.repeat(digitsOf(currency))} ${currency}\n`
  yield '\n'
  for (const account of [...accounts].sort()) yield `account ${account}\n`
  for (const { atMs, bookId, currency, description, id, personId, postings, reference } of entries) {
    const text = [description, names.get(personId), reference].filter(Boolean).join(', ')
    const lines = postings.map(
      (posting) =>
        `    ${nameAccount(all, posting).padEnd(52)}  ${formatDecimal(posting.amount, currency).padStart(12)} ${currency}\n`,
    )
    yield `\n${formatLocalDate(atMs, timeZone)} (${id}) ${toJournalText(text)}  ; sale:${bookId}\n${lines.join('')}`
  }
}

const headings = [
  'date',
  'entry',
  'account',
  'debit',
  'credit',
  'currency',
  'description',
  'name',
  'reference',
  'sale',
]

function* listRows(all: Accounts): Iterable<readonly OutputCell[]> {
  const { entries, names, timeZone } = all
  for (const { atMs, bookId, currency, description, id, personId, postings, reference } of entries) {
    const date = formatLocalDate(atMs, timeZone)
    for (const posting of postings) {
      const account = nameAccount(all, posting)
      const { amount } = posting
      const cell = toDecimalCell(Math.abs(amount), currency)
      const sides = amount < 0 ? [undefined, cell] : [cell, undefined]
      yield [date, id, account, ...sides, currency, description, names.get(personId), reference, bookId]
    }
  }
}

function* writeCsv(accounts: Accounts): Pieces {
  // Without the byte-order mark, Excel garbles accents.
  yield `\uFEFF${writeCsvRow(headings)}\r\n`
  for (const row of listRows(accounts)) yield `${writeCsvRow(row)}\r\n`
}

export const accountsWriters: Readonly<Record<AccountsFormat, (accounts: Accounts) => Pieces>> = {
  csv: writeCsv,
  journal: writeJournal,
  xlsx: (accounts) => packWorkbookInSteps([{ name: 'Accounts', headings, rows: listRows(accounts) }]),
}

/** The content of a consignor's statement. It names no buyer. */
import type { Block, Row, Sheet } from '../../../../lib/pdf/index.ts'
import type { StatementBody } from '../../../../protocol/office/billing/consignors.ts'
import { describeUnits, formatDay, tabulateEntries } from './invoice-sheets.ts'
import { sumByRate } from './rate-words.ts'
import type { Stationery } from './stationery.ts'

export function composeStatement(paper: Stationery, statement: StatementBody): Sheet {
  const { words, formatAmount, formatDate } = paper
  const { balance, code, number, revision, settledAt } = statement
  const lots = statement.lots.map(
    ({
      commission,
      isMarginScheme,
      isPaid,
      isPending,
      lot = '',
      outcome,
      payment = isPaid ? 'paid' : 'unpaid',
      price,
      quantity = 1,
      status,
      title,
    }): Row => {
      if (isPending) return { cells: [lot, title, words.stillForSale] }
      if (status === 'unsold')
        return { cells: [lot, title, outcome ? words.outcomes[outcome] : words.unsold] }
      const amounts = [price, commission, price - commission].map(formatAmount)
      const details = [
        describeUnits(paper, { lot, price, quantity }),
        isMarginScheme && words.marginScheme,
        payment !== 'paid' && words.buyerStates[payment],
      ]
      return { cells: [lot, title, ...amounts], detail: details.filter(Boolean).join(' · ') }
    },
  )
  const expenses = statement.expenses.map(({ amount, at, description }) => ({
    cells: [formatDate(at), description, formatAmount(amount)],
  }))
  const payouts = statement.payouts.map(({ amount, at, kind, method, paidOn, reference }): Row => {
    const isRepayment = kind === 'repayment'
    const label = isRepayment ? `${words.repayment}: ${words.methods[method]}` : words.methods[method]
    return {
      cells: [formatDay(paper, paidOn, at), label, formatAmount(isRepayment ? -amount : amount)],
      detail: reference,
    }
  })
  const amountHeadings = [words.hammerPrice, words.commission, words.net]
  return {
    title: words.statement,
    reference: [words.statement, code ?? statement.name, statement.saleTitle].filter(Boolean).join(' · '),
    issuer: paper.letterhead,
    recipient: paper.address(words.consignor, statement.consignorId, statement),
    facts: [
      ...(number === undefined ? [] : [[words.number, number] as const]),
      ...(revision === undefined ? [] : [[words.version, String(revision.version)] as const]),
      [words.sale, statement.saleTitle],
      [words.date, formatDate(paper.nowMs)],
      ...(settledAt === undefined ? [] : [[words.settled, formatDate(settledAt)] as const]),
      ...(code === undefined ? [] : [[words.code, code] as const]),
      [words.currency, statement.currency],
    ],
    blocks: [
      {
        columns: [
          { heading: words.lot, kind: 'label' },
          { heading: words.description, kind: 'text' },
          ...amountHeadings.map((heading) => ({ heading, kind: 'amount' as const })),
        ],
        rows: lots,
      },
      ...(expenses.length === 0 ? [] : [tabulateEntries(paper, words.expenses, expenses)]),
      ...(payouts.length === 0 ? [] : [tabulateEntries(paper, words.payouts, payouts)]),
      {
        totals: [
          paper.subtotal(words.hammerPrice, statement.sold),
          paper.subtotal(words.commission, -statement.commission),
          paper.subtotal(words.expenses, -statement.expenseTotal),
          ...sumByRate(paper, listTaxed(statement), -1),
          paper.total(words.netProceeds, statement.due),
          paper.subtotal(words.paidOut, -statement.paidOut),
          ...(statement.writtenOff ? [paper.subtotal(words.writtenOff, statement.writtenOff)] : []),
          paper.total(balance < 0 ? words.dueFromYou : words.dueToYou, Math.abs(balance)),
        ],
      },
      ...tabulateChanges(paper, statement),
      {
        text:
          settledAt === undefined ? words.provisional : statement.isChanged ? words.changed : words.recorded,
      },
    ],
  }
}

function listTaxed({ expenses, lots }: StatementBody): Parameters<typeof sumByRate>[1] {
  return [...lots.map(({ commission: amount, tax }) => ({ amount, tax })), ...expenses].flatMap(
    ({ amount: taxable, tax }) => (tax ? { basisPoints: tax.basisPoints, taxable, tax: tax.amount } : []),
  )
}

function tabulateChanges(
  { formatAmount, formatDate, words }: Stationery,
  { due, lots, revision }: StatementBody,
): Block[] {
  if (revision === undefined) return []
  const compare = (before: number, after: number): string[] =>
    [before, after, BigInt(after) - BigInt(before)].map(formatAmount)
  const sold = new Set(lots.filter(({ status }) => status === 'sold').map(({ lot }) => lot))
  const rows = revision.changes.map(
    ({ after, before, description, kind, lot }): Row => ({
      cells: [lot ?? '', description, ...compare(before, after)],
      detail: kind === 'expense' ? words.expenses : sold.has(lot) ? '' : words.noLongerSold,
    }),
  )
  return [
    {
      heading: words.changesSince(formatDate(revision.previousAt)),
      columns: [
        { heading: words.lot, kind: 'label' },
        { heading: words.description, kind: 'text' },
        ...[words.before, words.now, words.difference].map((heading) => ({
          heading,
          kind: 'amount' as const,
        })),
      ],
      rows: [...rows, { kind: 'sum', cells: ['', words.netProceeds, ...compare(revision.previousDue, due)] }],
    },
  ]
}

/**
 * Writes the catalogue of a sale as CSV.
 *
 * Invariant: a written catalogue reads back as the same lots, except for reserves, which no view has.
 * Source: docs/reference/protocol.md, "Sales"; spec CLI41.
 */
import type { AuctionView } from '../../protocol/auction-view.ts'
import { lotOfId } from '../../protocol/lots.ts'
import type { PurchaseBody } from '../../protocol/sale-answers.ts'
import { buyerColumns } from '../core/catalogue/columns.ts'
import { cellsOf } from '../core/catalogue/lot-cells.ts'
import { resultColumns, termColumns } from '../core/catalogue/read.ts'
import { amountText } from '../core/index.ts'
import { csvField } from '../reports/index.ts'

/** The lots of a sale as CSV, with their results so far. `winners` has the purchases by lot number. */
export function catalogueText(
  lots: readonly AuctionView[],
  winners: ReadonlyMap<string, PurchaseBody> = new Map(),
): string {
  const cells = lots.map(cellsOf)
  const names = [...new Set(cells.flatMap((one) => Object.keys(one)))].filter(
    (name) => !termColumns.includes(name),
  )
  const hasFees = lots.some(({ lotFee }) => lotFee !== undefined)
  const rows = lots.map((lot, at) => {
    const units = (amount: number | null | undefined): string =>
      amount === null || amount === undefined ? '' : amountText(amount, lot.currency)
    const number = lotOfId(lot.id)?.number ?? lot.id
    const { name: buyerName = '', paddle = '' } = winners.get(number) ?? {}
    return [
      number,
      lot.title,
      units(lot.openingBid),
      units(lot.buyNow),
      ...(hasFees ? [units(lot.lotFee)] : []),
      lot.tags.join(';'),
      ...names.map((name) => cells[at]?.[name] ?? ''),
      lot.status,
      units(lot.hammerPrice),
      lot.winner ?? '',
      String(paddle),
      buyerName,
    ]
  })
  const heading = [
    'lot',
    'title',
    'opening',
    'buynow',
    ...(hasFees ? ['fee'] : []),
    'tags',
    ...names,
    ...resultColumns,
    ...buyerColumns,
  ]
  return [heading, ...rows].map((row) => row.map(csvField).join(',')).join('\n')
}

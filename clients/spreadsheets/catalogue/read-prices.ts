/** Reads a row's amounts, checks them against each other, and suggests a missing opening bid. */

import { parseFairValue } from '../../../protocol/auctions/lot-value.ts'
import { type Amount, defaultIncrements, digitsOf, nextRung, rungAtOrBelow } from '../../../protocol/money.ts'
import { incrementsForMode } from '../../../protocol/sales/sale-modes.ts'
import { formatAmount } from '../../core/amounts.ts'
import { cellAt, quote } from '../tables/table.ts'
import { meansNone } from './cell-values.ts'
import { isObject } from './lots.ts'
import type { MappedColumn } from './mapping.ts'
import type { Draft, RowCursor } from './row-cursor.ts'

/** Returns `null` for an empty cell, and `undefined` after an error. */
export function readAmount(cursor: RowCursor, column: MappedColumn): Amount | null | undefined {
  const cell = cellAt(cursor.row, column)
  if (cell.text === '') return null
  if (meansNone(cell.text)) {
    cursor.notices.push(cursor.describeProblem('read_as_empty', column, 'was read as an empty cell'))
    return null
  }
  const { currency } = cursor.mapping
  const read = cursor.amounts.read({ ...cell, text: cell.shown ?? cell.text })
  if ('code' in read) return cursor.fail(read.code, column, read.cause, currency)
  if (read.isRounded || cell.shown !== undefined)
    cursor.notices.push(
      cursor.describeProblem(
        'amount_rounded',
        column,
        `was rounded to ${formatAmount(read.amount, currency)}`,
      ),
    )
  return read.amount
}

export function readEstimate(cursor: RowCursor, draft: Draft): void {
  const lowColumn = cursor.byField.get('low')
  const highColumn = cursor.byField.get('high')
  const column = cursor.byField.get('estimate')
  if ((lowColumn ?? highColumn ?? column) === undefined) return

  const words = new Set<string>()
  function readBound(bound: MappedColumn): Amount | null | undefined {
    const { text } = cellAt(cursor.row, bound)
    if (/\d|^$/.test(text) || meansNone(text)) return readAmount(cursor, bound)
    // "Priceless", "On request".
    words.add(text)
    return null
  }
  const low = lowColumn && readBound(lowColumn)
  const high = highColumn && readBound(highColumn)

  const cell = column && cellAt(cursor.row, column)
  const text = cell?.unit === undefined ? cursor.readText('estimate') : cursor.amounts.show(cell)
  const written = text === '' ? undefined : (cursor.amounts.readRange(text) ?? text)
  const least = low ?? high ?? undefined
  if (least === undefined) {
    draft.estimate = words.size === 0 ? (written ?? null) : [...words.add(text)].filter(Boolean).join(' – ')
    return
  }
  draft.estimate = { low: least, high: high ?? least }
  if (words.size > 0)
    cursor.fail(
      'amount_invalid',
      typeof low === 'number' ? highColumn : lowColumn,
      'is not an amount, but the other estimate is',
      cursor.mapping.currency,
    )
  else if (draft.estimate.high < least) failBelow(cursor, highColumn, lowColumn)
  else if (written !== undefined && JSON.stringify(written) !== JSON.stringify(draft.estimate))
    cursor.fail('cells_conflict', column, 'differs from the low and high estimates')
}

function failBelow(
  cursor: RowCursor,
  column: MappedColumn | undefined,
  other: MappedColumn | undefined,
): void {
  const cause = other && `is below ${quote(other.heading)}, which is ${quote(cellAt(cursor.row, other).text)}`
  cursor.fail('amount_too_low', column, cause ?? 'is too low', other?.heading)
}

export function checkPrices(cursor: RowCursor, draft: Draft): void {
  const { buyNow, estimate, openingBid, reserve } = draft
  const column = cursor.byField.get('opening')
  if (openingBid === undefined) {
    const single = typeof estimate === 'string' ? cursor.amounts.read({ text: estimate }) : undefined
    const low = isObject(estimate) ? estimate.low : single && 'amount' in single ? single.amount : undefined
    // An estimate and a value are for the whole lot, and the opening bid is for one unit.
    const units = draft.multiplier ?? 1
    const suggested =
      low === undefined ? startFromValue(cursor, draft, units) : suggestOpening(cursor, low, units)
    if (suggested !== undefined) draft.suggestedOpening = suggested
    else if (column !== undefined || !cursor.mapping.isUpdate) {
      const empty =
        column ?? cursor.byField.get('low') ?? cursor.byField.get('estimate') ?? cursor.byField.get('value')
      if (empty && cellAt(cursor.row, empty).text !== '')
        cursor.fail(
          'amount_invalid',
          empty,
          'is not an amount: every lot needs an opening bid',
          cursor.mapping.currency,
        )
      else cursor.fail('cell_empty', empty, 'is empty: every lot needs an opening bid')
    }
  }
  if (typeof buyNow !== 'number') return
  if (buyNow < (openingBid ?? 0)) failBelow(cursor, cursor.byField.get('buynow'), column)
  else if (buyNow < (reserve ?? 0))
    failBelow(cursor, cursor.byField.get('buynow'), cursor.byField.get('reserve'))
}

const labelUnit = (units: number): string => (units === 1 ? '' : ` each, for ${units} units`)

/** Rounds to the nearest bid on the lot's increments. */
function startFromValue(cursor: RowCursor, { facts, increment }: Draft, units: number): Amount | undefined {
  const { currency, sale: { increments, mode } = {}, valuePercent } = cursor.mapping
  if (valuePercent === undefined) return undefined
  const value = Math.ceil((parseFairValue(String(facts['value']), currency) ?? 0) / units)
  if (!value) return undefined
  const table = increment
    ? [{ from: 0, step: increment }]
    : (increments ?? (mode ? incrementsForMode(mode, currency) : defaultIncrements(currency)))
  const exact = Math.round((value * valuePercent) / 100)
  const below = rungAtOrBelow(table, exact)
  const above = nextRung(table, exact)
  const amount = below > 0 && exact - below < above - exact ? below : Math.min(above, value)
  const cause = `a new lot opens at ${valuePercent}% of its value, rounded to an increment: ${formatAmount(amount, currency)}${labelUnit(units)}`
  cursor.notices.push(cursor.describeProblem('opening_from_value', undefined, cause))
  return amount
}

function suggestOpening(cursor: RowCursor, low: Amount, units: number): Amount {
  const { currency, openingPercent = 50 } = cursor.mapping
  const unit = 10 ** digitsOf(currency)
  const amount = Math.ceil(((low / units) * openingPercent) / 100 / unit) * unit
  const cause = `has no opening bid, so a new lot opens at ${openingPercent}% of its low estimate: ${formatAmount(amount, currency)}${labelUnit(units)}`
  cursor.notices.push({
    ...cursor.describeProblem('opening_from_estimate', undefined, cause),
    message: `row ${cursor.row.number} ${cause}`,
  })
  return amount
}

/** Converts a table of increments to the text of its rows, and back. */
import { type IncrementBand, type IncrementTable, incrementBandsMax } from '../../../../protocol/money.ts'
import { t } from '../../base/text.ts'
import { FieldError } from '../../base/ui/form.tsx'
import { formatAmountField, readAmountField, readPercent } from '../../staff/typed-values.ts'
import type { Pair } from './lot-values.ts'

/** A step is an amount, a percentage, or a percentage with its smallest amount in brackets: `5% (10.00)`. */
export function formatIncrements(table: IncrementTable, currency: string): readonly Pair[] {
  return table.map(({ from, step, stepBasisPoints }) => {
    const amount = formatAmountField(step, currency)
    const share = stepBasisPoints && `${stepBasisPoints / 100}%${step > 1 ? ` (${amount})` : ''}`
    return [formatAmountField(from, currency), share || amount]
  })
}

/**
 * Skips empty rows and sorts the others by price. Returns null if there are none. Throws a `FieldError` for the first
 * wrong field.
 */
export function readIncrements(rows: readonly Pair[], currency: string): IncrementTable | null {
  const bands: (readonly [field: string, band: IncrementBand])[] = []
  for (const [at, [price, step]] of rows.entries()) {
    if (price.trim() === '' && step.trim() === '') continue
    const field = `increments-${at}`
    if (bands.length === incrementBandsMax)
      throw new FieldError(field, t`Use up to ${incrementBandsMax} rows.`)
    const from = readAmountField(field, price, currency)
    if (from === null) throw new FieldError(field, t`Enter an amount.`)
    if (bands.some(([, band]) => band.from === from))
      throw new FieldError(field, t`Another row starts at this price.`)
    bands.push([field, { from, ...readStep(`${field}-text`, step, currency) }])
  }
  const [first] = bands.sort(([, one], [, other]) => one.from - other.from)
  if (first === undefined) return null
  if (first[1].from !== 0) throw new FieldError(first[0], t`The lowest row must start at 0.`)
  return bands.map(([, band]) => band)
}

function readStep(field: string, text: string, currency: string): Omit<IncrementBand, 'from'> {
  const [, percent, least = ''] = /^([^%]+)%\s*(?:\((.+)\))?$/.exec(text.trim()) ?? []
  const step =
    percent === undefined
      ? readAmountField(field, text, currency)
      : (readAmountField(field, least, currency) ?? 1)
  const stepBasisPoints = percent === undefined ? undefined : readPercent(field, percent)
  if (!step || stepBasisPoints === 0) throw new FieldError(field, t`Enter an increment above zero.`)
  return { step, ...(stepBasisPoints !== undefined && { stepBasisPoints }) }
}

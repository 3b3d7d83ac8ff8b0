/**
 * Daily exchange rates, as `{"base":"EUR","rates":{"2026-11-20":{"USD":1.08}}}`.
 *
 * A rate is the price of one unit of the base in the row's currency.
 * A row gets the rate for its day in the report's time zone. If there is none, it gets the latest rate from
 * the previous seven days, and never a later one.
 */
import { z } from 'zod'
import { readJson } from '../../../protocol/socket/json.ts'
import { currency } from '../../../protocol/values/fields.ts'
import { columnsOf } from '../report.ts'
import { checked, decodeDocument, type Source } from '../source.ts'

const dayMs = 86_400_000
const daysBackMax = 7
const series = z.object({
  base: currency,
  rates: z.record(z.iso.date(), z.record(z.string(), z.number().positive())),
})

export const rates: Source = {
  name: 'rates',
  description: 'daily exchange rates (JSON)',
  keys: [['time'], ['currency']],
  columns: columnsOf({ rate_base: 'text', rate: 'text' }),
  refreshMs: 6 * 3_600_000,
  parse(bytes) {
    const json = readJson(decodeDocument(bytes))
    if (!json.ok) throw new Error(`the document: ${json.message}`)
    const { base, rates: byDate } = checked(series, json.value, 'the document')
    const dates = new Map(Object.keys(byDate).map((date) => [Date.parse(date) / dayMs, date]))
    return ([time, code]) => {
      if (code === base) return { cells: [base, '1'], place: '/base' }
      for (let back = 0; back <= daysBackMax; back++) {
        const date = dates.get(Math.floor(Number(time) / dayMs) - back) ?? ''
        const rate = byDate[date]?.[String(code)]
        if (typeof rate === 'number') return { cells: [base, String(rate)], place: `/rates/${date}/${code}` }
      }
      return undefined
    }
  },
}

/** Chooses among the phone numbers in one row of a guest list. */
import { minBy, uniqBy } from 'es-toolkit'
import { foldWords } from '../../../protocol/office/same-guest.ts'
import { normalisePhone } from '../../../protocol/values/contact.ts'
import {
  type LabelledPhone,
  listPhones,
  preferMobile,
  readPhoneLabel,
} from '../../../protocol/values/phones.ts'
import { type Column, cellAt, type Row } from './table.ts'

interface ListedPhone extends LabelledPhone {
  readonly column: Column
  /** Continues a sentence that begins with the value. */
  readonly fault: string | undefined
}

export function findPhoneFault(number: string): string | undefined {
  if (/^\d([.,]\d+)?E\+\d+$/i.test(number))
    return 'lost digits when the spreadsheet saved it: import the .xlsx file, or format the column as text'
  const checked = normalisePhone(number)
  return checked.ok ? undefined : checked.fault
}

/** `Phone 2 - Label` belongs to `Phone 2 - Value`. Without numbers in the headings, a label belongs to its neighbour. */
function findLabel(row: Row, column: Column, labels: readonly Column[]): string {
  const readNumber = ({ heading }: Column): string => heading.replace(/\D/g, '')
  const measure = ({ index }: Column): number => Math.abs(index - column.index)
  const label = minBy(
    labels.filter((one) => readNumber(one) === readNumber(column) && measure(one) <= 2),
    measure,
  )
  return label === undefined ? '' : cellAt(row, label).text
}

/** The different numbers in these columns, mobile ones first. A label in the cell counts before the heading, and that before a column of labels. */
export function listRowPhones(
  row: Row,
  columns: readonly Column[],
  labels: readonly Column[],
): ListedPhone[] {
  const phones = columns.flatMap((column) => {
    const around = [
      foldWords(column.heading.replace(/([a-z])([A-Z\d])/g, '$1 $2')),
      findLabel(row, column, labels),
    ].map(readPhoneLabel)
    return listPhones(cellAt(row, column).text).map((phone): ListedPhone => {
      const number = phone.number.replace(/^(\d+)\.0$/, '$1')
      const kind = [phone.kind, ...around].find((one) => one !== undefined && one !== 'unknown') ?? 'unknown'
      return { number, kind, column, fault: findPhoneFault(number) }
    })
  })
  return uniqBy(phones.sort(preferMobile), ({ number }) => number)
}

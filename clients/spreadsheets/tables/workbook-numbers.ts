/** Turns a workbook's numbers into cells. Only its number format tells a date, a percentage or `007` from a plain number. */
import { format, getFormatDateInfo, getFormatFromId, getFormatInfo, isValidFormat, parseDate } from 'numfmt'
import type { Cell } from './table.ts'
import type { WorkbookParts } from './workbook-parts.ts'

export type NumberReader = (value: number) => Cell

/** Days between the two epochs that workbooks use. */
const daysFrom1900To1904 = 1462

/** Spreadsheets keep 15 digits, so 0.1 + 0.2 is 0.3. Never uses an exponent for an ordinary value. */
function plain(value: number): string {
  const rounded = Number.isInteger(value) ? value : Number(value.toPrecision(15))
  const text = String(rounded)
  return text.includes('e')
    ? rounded.toLocaleString('en-US', { useGrouping: false, maximumFractionDigits: 20 })
    : text
}

export const readPlainNumber: NumberReader = (value) => ({ text: plain(value), kind: 'number' })

/** Reads a date that the workbook stores as ISO 8601 text. `read` is the reader of the cell's style. */
export function readIsoDate(iso: string, read: NumberReader | undefined, is1904: boolean): Cell {
  const text = iso.replace(/T00:00:00(\.0+)?Z?$|(\.\d+)?Z?$/, '').replace('T', ' ')
  const serial = parseDate(text)?.value
  const cell = typeof serial === 'number' ? read?.(is1904 ? serial - daysFrom1900To1904 : serial) : undefined
  return {
    text,
    kind: 'date',
    ...(cell?.kind === 'date' && cell.shown !== undefined && { shown: cell.shown }),
  }
}

/** The reader for each cell style, by its index. */
export function readNumberStyles(
  parts: WorkbookParts,
  path: string,
  is1904: boolean,
): readonly NumberReader[] {
  const patterns = new Map<number, string>()
  const ids: number[] = []
  let section = ''
  parts.visit(path, {
    open(name, attribute) {
      if (name === 'numFmts' || name === 'cellXfs') section = name
      else if (name === 'numFmt' && section === 'numFmts')
        patterns.set(Number(attribute('numFmtId')), attribute('formatCode') ?? '')
      else if (name === 'xf' && section === 'cellXfs') ids.push(Number(attribute('numFmtId') ?? 0))
    },
    close(name) {
      if (name === section) section = ''
    },
  })
  const readers = new Map(
    [...new Set(ids)].map((id) => {
      const read = readerFor(patterns.get(id) ?? builtIn(id), is1904)
      // A built-in format names no currency: it shows that of the computer that opens the file.
      const unit = findUnit(patterns.get(id) ?? '')
      return [id, unit === '' ? read : (value: number) => ({ ...read(value), unit })]
    }),
  )
  return ids.map((id) => readers.get(id) ?? readPlainNumber)
}

function findUnit(pattern: string): string {
  if (pattern.length > 255 || !isValidFormat(pattern)) return ''
  const { isDate, isPercent } = getFormatInfo(pattern)
  if (isDate || isPercent) return ''
  const shown = format(pattern, 1, { nbsp: false }).normalize('NFKC')
  return shown.replace(/\d(E[+-]\d)?|[^\p{L}\p{Sc}/]/gu, ' ').trim()
}

function builtIn(id: number): string {
  const isEastAsianDate = (id >= 27 && id <= 36) || (id >= 50 && id <= 58)
  return isEastAsianDate ? 'yyyy-mm-dd' : getFormatFromId(id) || 'General'
}

function readerFor(pattern: string, is1904: boolean): NumberReader {
  if (pattern.length > 255 || !isValidFormat(pattern)) return readPlainNumber
  const { isDate, isPercent } = getFormatInfo(pattern)
  if (isDate) return dateReader(pattern, is1904)
  if (isPercent) return (value) => ({ text: `${plain(value * 100)}%`, kind: 'number' })
  // Lot numbers, postal codes and phone numbers: the zeros and signs that the user sees exist only in the format.
  const bare = pattern.replace(/\[[<>=][^\]]*\]|["\\]/g, '')
  if (!/^[0#()+\-/ ;]+$/.test(bare) || !/00|\+|[0#]\)?[- ]+[0#]{2}/.test(bare)) return roundingReader(pattern)
  return (value) =>
    Number.isSafeInteger(value) && value >= 0
      ? { text: format(pattern, value, { nbsp: false }).trim(), kind: 'number' }
      : readPlainNumber(value)
}

function roundingReader(pattern: string): NumberReader {
  const { maxDecimals, scale, type } = getFormatInfo(pattern)
  if (scale !== 1 || !['currency', 'grouped', 'number'].includes(type) || /general/i.test(pattern))
    return readPlainNumber
  const digits = maxDecimals === 0 ? '0' : `0.${'0'.repeat(maxDecimals)}`
  return (value) => {
    const cell = readPlainNumber(value)
    if ((cell.text.split('.')[1]?.length ?? 0) <= maxDecimals) return cell
    return { ...cell, shown: format(digits, value) }
  }
}

function dateReader(pattern: string, is1904: boolean): NumberReader {
  const { year, month, day, hours } = getFormatDateInfo(pattern)
  const hasDay = year || month || day
  const isWhole = year && month && day
  return (value) => {
    if (value < 0) return readPlainNumber(value)
    if (!hasDay) return { text: format('[hh]:mm:ss', value), kind: 'date' }
    const iso = hours || !Number.isInteger(value) ? 'yyyy-mm-dd hh:mm:ss' : 'yyyy-mm-dd'
    const write = (as: string): string =>
      format(as, is1904 ? value + daysFrom1900To1904 : value, { nbsp: false })
    // A spreadsheet invents the day of "June 2027" and the year of "6 June".
    return { text: write(iso), kind: 'date', ...(!isWhole && { shown: write(pattern).trim() }) }
  }
}

/** Reads amounts, lot numbers and lists as people type them in a spreadsheet. */

import { type Amount, digitsOf } from '../../../protocol/money.ts'
import { isLotNumber } from '../../../protocol/sales/lots.ts'
import { listSigns } from '../../../protocol/values/currency-signs.ts'
import { withoutLayout } from '../../../protocol/values/visible-text.ts'
import { amountText, parseAmount } from '../../core/amounts.ts'
import { type Cell, type Column, cellAt, type Row } from '../tables/table.ts'

export type DecimalMark = '.' | ','

type AmountCell =
  | { readonly amount: Amount; readonly isRounded?: true }
  | {
      readonly code: 'amount_invalid' | 'amount_ambiguous' | 'amount_currency' | 'amount_decimals'
      readonly cause: string
    }

/** Currencies of countries where a comma never stands before the decimals, so that `1,200` has one reading. */
const pointCurrencies = 'USD GBP AUD NZD CAD MXN INR CNY HKD SGD PHP ILS MYR THB'.split(' ')

const currencyNames = new Intl.DisplayNames('en', { type: 'currency', fallback: 'none' })

/** Looks for a name, because iOS cannot list the currencies before 15.4. */
const isCurrencyCode = (word: string): boolean =>
  /^[A-Z]{3}$/.test(word) && currencyNames.of(word) !== undefined

let allSigns: ReadonlySet<string> | undefined

/** Also recognises signs that are only letters, such as `kr` and `zł`. */
function isCurrencySign(text: string): boolean {
  allSigns ??= new Set(Intl.supportedValuesOf('currency').flatMap(listSigns))
  return allSigns.has(text)
}

/** The decimal marks that these amounts show beyond doubt, as in `12,50` or `1,200,000`. */
export function findDecimalMarks(texts: Iterable<string>): DecimalMark[] {
  const marks = new Set<DecimalMark>()
  for (const text of texts) {
    if (/\d\.\d\d?(?![\d.,])|\d,\d{3},\d{3}/.test(text)) marks.add('.')
    if (/\d,\d\d?(?![\d.,])|\d\.\d{3}\.\d{3}/.test(text)) marks.add(',')
  }
  return [...marks]
}

export class AmountReader {
  readonly #currency: string
  readonly #digits: number
  readonly #signs: RegExp
  readonly #marks: readonly DecimalMark[]

  /** `marks` are the decimal marks that the file is known to use. */
  constructor(currency: string, marks: readonly DecimalMark[] = []) {
    this.#currency = currency
    this.#digits = digitsOf(currency)
    this.#marks = marks
    const signs = listSigns(currency).map((sign) => sign.replace(/[$.]/g, '\\$&'))
    this.#signs = new RegExp(`(^|\\P{L})(?:(?:${signs.join('|')})(?!\\p{L}))+`, 'giu')
  }

  /** The mark that separates thousands, if the file's amounts or the currency settle it. */
  get groupMark(): DecimalMark | undefined {
    return this.#digits === 0 && this.#marks.length === 0 ? undefined : this.#findGroupMark('')
  }

  /** Whether a heading or a value has the sign or the code of another currency. */
  namesOtherCurrency(text: string): boolean {
    const rest = this.#removeSigns(text)
    return /\p{Sc}/u.test(rest) || rest.split(/\P{L}+/u).some(isCurrencyCode)
  }

  /** Finds a column such as `Currency` in which this row names another currency. It counts even if it is not imported. */
  findOtherCurrency<C extends Column>(columns: readonly C[], row: Row): C | undefined {
    return columns.find(
      (column) =>
        /\b(currency|ccy|moneda|divisa)\b/i.test(column.heading.replace(/([a-z])([A-Z])|_/g, '$1 $2')) &&
        this.namesOtherCurrency(cellAt(row, column).text.toUpperCase()),
    )
  }

  /** The cell's text, with the sign of another currency if a workbook's number format shows one. */
  show({ text, unit }: Cell): string {
    if (unit === undefined) return text
    const rest = this.#removeSigns(unit).trim()
    const isOther = rest !== '' && (this.namesOtherCurrency(unit) || isCurrencySign(rest))
    return isOther ? `${unit} ${text}` : text
  }

  read(cell: Cell): AmountCell {
    const { kind, text } = cell
    const currency = this.#currency
    const otherCurrency = {
      code: 'amount_currency',
      cause: `is not in ${currency}, the currency of the sale`,
    } as const
    if (this.show(cell) !== text) return otherCurrency
    if (/^\d{1,11}$/.test(text)) return { amount: Number(text) * 10 ** this.#digits }
    const bare = this.#removeSigns(text)
      .trim()
      .replace(/[.,][-–]$/, '')
    // Scientific notation is read only if it shows every whole digit, because spreadsheets round the others away.
    const [, decimals = '', exponent] = /^\d(?:\.(\d+))?E(\+?0?\d|-0?[12])$/i.exec(bare) ?? []
    if (Number(exponent) <= decimals.length) return this.#readFraction(String(Number(bare)))
    // More than three decimals come from a formula or from floating point, and cannot be a group of thousands.
    if (/^\d{1,11}[.,]\d{4,}$/.test(bare) || (kind === 'number' && /^\d{1,11}\.\d+$/.test(bare)))
      return this.#readFraction(bare)
    if (/\d/.test(bare) && this.namesOtherCurrency(text)) return otherCurrency
    const group = this.#findGroupMark(text)
    const notation = {
      decimal: group === '.' ? ',' : '.',
      ...(group && { group }),
      hasGroupsOfTwo: currency === 'INR',
    }
    const read = parseAmount(bare, currency, notation)
    if (read.ok && (group !== undefined || !/^[1-9]\d{0,2},\d{3}$/.test(bare))) return read
    const [large, small] = (read.ok ? undefined : read.readings) ?? []
    if (large === undefined)
      return {
        code: 'amount_invalid',
        cause: `is not an amount: write it as ${amountText(1_250 * 10 ** this.#digits, currency)}`,
      }
    return {
      code: 'amount_ambiguous',
      cause: `can mean ${large} or ${small} ${currency}: write it without a thousands separator, and with at most ${this.#digits} decimals`,
    }
  }

  /** Reads `100-200`, `$1,000 to $1,500` and the like. */
  readRange(text: string): { readonly low: Amount; readonly high: Amount } | undefined {
    const [low, high, ...rest] = text
      .split(/[-–—]|\s(?:to|a)\s/)
      .map((part) => this.read({ text: part.trim() }))
    if (low === undefined || high === undefined || rest.length > 0) return undefined
    return 'amount' in low && 'amount' in high && low.amount <= high.amount
      ? { low: low.amount, high: high.amount }
      : undefined
  }

  /** Puts a space in place of each sign of the sale's currency that is not part of a word. */
  #removeSigns(text: string): string {
    return text.replace(this.#signs, '$1 ')
  }

  #readFraction(text: string): AmountCell {
    const exact = Number(text.replace(',', '.')) * 10 ** this.#digits
    const amount = Math.round(exact)
    if (Math.abs(exact - amount) < 1e-3) return { amount }
    if (/[.,]\d{5}/.test(text)) return { amount, isRounded: true }
    return { code: 'amount_decimals', cause: `has more decimals than ${this.#currency} has` }
  }

  /** The mark that separates thousands, or `undefined` if nothing in the file or the value settles it. */
  #findGroupMark(text: string): DecimalMark | undefined {
    if (this.#marks.length > 1) return undefined
    if (this.#marks.length === 1) return this.#marks[0] === '.' ? ',' : '.'
    if (this.#digits === 0) return text.includes('.') ? '.' : ','
    if (pointCurrencies.includes(this.#currency)) return ','
    if (this.#digits > 2 || !/[\p{Sc}\p{L}]/u.test(text)) return undefined
    // A spreadsheet's currency format never shows three decimals.
    return text.includes('.') ? '.' : ','
  }
}

/** What people type to say that a lot has no such amount. */
export const meansNone = (text: string): boolean =>
  /^(n\/?a|n\.a\.?|none|no|nil|n\/?r|no reserve|sin reserva|no aplica|ningun[ao]|\p{Sc}? *[-–—]+ *\p{Sc}?)$/iu.test(
    text,
  )

/** A status that keeps a lot out of the sale. */
export const meansWithdrawn = (text: string): boolean =>
  /^(withdr[ae]wn?|cancell?ed|declined|rejected|removed|deleted|pulled|void|inactive|hidden|draft|(on )?hold|unavailable|not (received|available|donating|for sale)|do not (use|list|sell|publish)|(retirad|cancelad|anulad|rechazad|eliminad|inactiv)[oa]|borrador)\b/i.test(
    text,
  )

/** Reads `001`, `12a`, `#12`, `Lot 12-A`, `12.0`, `a 101` and `L-007`. */
export function readLotNumber(text: string): string | undefined {
  const [, prefix = '', digits = '', letter = ''] =
    /^(?:(?:lote?|item)(?![a-z])\s*)?(?:#|no(?![a-z])\.?|n\.?[º°]|№)?\s*([a-z]{1,6}(?: ?- ?)?|[a-z]{1,2} )?0*(\d{1,3},\d{3}|\d+)(?:[.,]00?|\.)?(?:[ -]?([a-z]))?$/i.exec(
      withoutLayout(text)
        .replace(/[！-～]/g, (wide) => wide.normalize('NFKC'))
        .replace(/^'/, '')
        .replace(/\s+/g, ' ')
        .replace(/\p{Pd}/gu, '-'),
    ) ?? []
  // A spreadsheet turns 1-12 into the date Jan-12.
  if (/^(Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)-$/.test(prefix)) return undefined
  const number = (prefix + digits + letter).replace(/[ ,]/g, '').toUpperCase()
  return isLotNumber(number) ? number : undefined
}

export const splitList = (text: string, separators: RegExp): string[] =>
  text
    .split(separators)
    .map((part) => part.trim())
    .filter((part) => part !== '')

/** A comma separates two addresses only if a new address or a space follows it. File names may contain spaces. */
export function splitPictures(text: string): string[] {
  const lines = text
    .replace(/\S+/g, (word) => (word.includes('/') ? word.replace(/[,;]+$/, '\n') : word))
    .replace(/[\s,;]+(?=https?:\/\/|\/pictures\/)/gi, '\n')
    .replace(/(\.(?:jpe?g|png|webp|gif|avif|heic|svg))(?:[,;]*\s+|[,;]+(?![^\s,;]*\/))/gi, '$1\n')
  return splitList(lines, /[\n|]/)
}

/** In the form in which the server stores them. */
export const splitTags = (text: string): string[] =>
  splitList(withoutLayout(text).normalize('NFC').toLowerCase().replaceAll('\t', ' '), /[;|,\n\r]/)

export const isFileName = (url: string): boolean => !/^(\w{2,}:|\/pictures\/|\/\/|www\.)/i.test(url)

/** Browsers show addresses with spaces and accents, and people copy them that way. */
export const encodeAddress = (url: string): string =>
  /^https:\/\/[^/]+\//i.test(url)
    ? url.replace(/[^!-~]+|'/g, (part) => (part === "'" ? '%27' : encodeURIComponent(part)))
    : url

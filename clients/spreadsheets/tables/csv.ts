/** Splits CSV text into records, each with the line on which it begins. Quoted fields follow RFC 4180. */

export interface CsvRecord {
  /** Counted from 1. */
  readonly line: number
  readonly fields: readonly string[]
}

/** A line that cannot be parsed as a record. */
export interface CsvFault {
  readonly line: number
  readonly fault: string
}

/** In characters. A longer record is a fault, so that one line cannot use up the memory. */
const recordLengthMax = 1024 * 1024
const tooLong = `the line is longer than ${recordLengthMax} characters`

/**
 * Reads every record, empty lines included, and continues with the next line after a fault. It accepts what people type by
 * hand: a quote inside an unquoted field (`12" vase`), and spaces around a quoted field.
 */
export function* readRecords(text: string, separator: string): Generator<CsvRecord | CsvFault> {
  let at = 0
  let line = 1
  while (at < text.length) {
    const read = recordAt(text, at, line, separator)
    if ('fault' in read) {
      yield read
      const end = text.indexOf('\n', at)
      at = end === -1 ? text.length : end + 1
      line += 1
      continue
    }
    yield { line, fields: read.fields }
    at = read.nextAt
    line = read.nextLine
  }
}

interface ReadRecord {
  readonly fields: readonly string[]
  readonly nextAt: number
  readonly nextLine: number
}

/**
 * Errors are reported at the line where the record starts, because an unclosed quote can make it end much
 * later.
 */
function recordAt(text: string, from: number, line: number, separator: string): ReadRecord | CsvFault {
  const fields: string[] = []
  let at = from
  let nextLine = line + 1
  const limit = from + recordLengthMax
  for (;;) {
    while (text[at] === ' ') at += 1
    if (text[at] === '"') {
      const end = quotedEnd(text, at)
      if (end === undefined) return { line, fault: 'a quoted field is not closed' }
      if (end > limit) return { line, fault: tooLong }
      const field = text.slice(at + 1, end).replaceAll('""', '"')
      fields.push(field)
      nextLine += field.split('\n').length - 1
      at = end + 1
      while (text[at] === ' ') at += 1
    } else {
      let end = at
      while (end < text.length && end <= limit && text[end] !== separator && text[end] !== '\n') end += 1
      if (end > limit) return { line, fault: tooLong }
      const field = text.slice(at, end).replace(/\r$/, '')
      fields.push(field)
      at = end
    }
    if (text[at] === '\r' && text[at + 1] === '\n') at += 1
    if (text[at] === '\n' || at >= text.length) return { fields, nextAt: at + 1, nextLine }
    if (text[at] !== separator) return { line, fault: 'text after the closing quote of a field' }
    at += 1
  }
}

/** Finds the closing quote of the field that opens at `from`. Returns `undefined` if there is none. */
function quotedEnd(text: string, from: number): number | undefined {
  let at = from + 1
  for (;;) {
    at = text.indexOf('"', at)
    if (at === -1) return undefined
    if (text[at + 1] !== '"') return at
    at += 2
  }
}

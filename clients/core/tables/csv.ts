/**
 * Text with separated values to records with the lines that they began on. Invariant: quoted fields keep separators,
 * doubled quotes and line ends; LF and CRLF end a record; an empty line is none. The separator is the one of comma,
 * semicolon and tab that the first line has most of, or what a first line `sep=;` names. Source: RFC 4180.
 */

export interface CsvRecord {
  /** Counted from 1. */
  readonly line: number
  readonly fields: readonly string[]
}

/** A line that is no record. */
export interface CsvFault {
  readonly line: number
  readonly fault: string
}

/** In characters. A longer record is a fault, so that one line cannot use up the memory. */
const recordLengthMax = 1024 * 1024
const tooLong = `the line is longer than ${recordLengthMax} characters`

/** Reads records one by one. After a fault it continues with the next line. */
export function* csvLines(text: string): Generator<CsvRecord | CsvFault> {
  const { separator, start } = separatorOf(text)
  for (const read of readRecords(text, start, { separator, allowsBareQuotes: false }))
    if ('fault' in read || read.fields.length > 1 || read.fields[0] !== '') yield read
}

interface Dialect {
  readonly separator: string
  /** Accepts what people type by hand: a quote inside an unquoted field (`12" vase`), and spaces around a quoted field. */
  readonly allowsBareQuotes: boolean
}

/** Reads every record from offset `start`, empty lines included. A `start` above 0 skips exactly one line. */
export function* readRecords(text: string, start: number, dialect: Dialect): Generator<CsvRecord | CsvFault> {
  let at = start
  let line = start === 0 ? 1 : 2
  while (at < text.length) {
    const read = recordAt(text, at, line, dialect)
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

/** A fault is named by the line on which the record began: a quote that was never closed makes it end far below. */
function recordAt(text: string, from: number, line: number, dialect: Dialect): ReadRecord | CsvFault {
  const { separator, allowsBareQuotes } = dialect
  const fields: string[] = []
  let at = from
  let nextLine = line + 1
  const limit = from + recordLengthMax
  for (;;) {
    while (allowsBareQuotes && text[at] === ' ') at += 1
    if (text[at] === '"') {
      const end = quotedEnd(text, at)
      if (end === undefined) return { line, fault: 'a quoted field is not closed' }
      if (end > limit) return { line, fault: tooLong }
      const field = text.slice(at + 1, end).replaceAll('""', '"')
      fields.push(field)
      nextLine += field.split('\n').length - 1
      at = end + 1
      while (allowsBareQuotes && text[at] === ' ') at += 1
    } else {
      let end = at
      while (end < text.length && end <= limit && text[end] !== separator && text[end] !== '\n') end += 1
      if (end > limit) return { line, fault: tooLong }
      const field = text.slice(at, end).replace(/\r$/, '')
      if (!allowsBareQuotes && field.includes('"'))
        return { line, fault: 'a quote in a field that is not quoted' }
      fields.push(field)
      at = end
    }
    if (text[at] === '\r' && text[at + 1] === '\n') at += 1
    if (text[at] === '\n' || at >= text.length) return { fields, nextAt: at + 1, nextLine }
    if (text[at] !== separator) return { line, fault: 'text after the closing quote of a field' }
    at += 1
  }
}

/** `start` is where the records begin. */
function separatorOf(text: string): { readonly separator: string; readonly start: number } {
  const named = /^sep=([,;\t])\r?\n/i.exec(text)
  if (named !== null) return { separator: named[1] as string, start: named[0].length }
  const firstLine = /^[^\n]*/.exec(text.slice(0, recordLengthMax))?.[0].replace(/"[^"]*"/g, '') ?? ''
  const count = (separator: string): number => firstLine.split(separator).length
  const separator = [',', ';', '\t'].reduce((most, one) => (count(one) > count(most) ? one : most))
  return { separator, start: 0 }
}

/** Where the quote is that closes the field that opens at `from`; `undefined`: nowhere. */
function quotedEnd(text: string, from: number): number | undefined {
  let at = from + 1
  for (;;) {
    at = text.indexOf('"', at)
    if (at === -1) return undefined
    if (text[at + 1] !== '"') return at
    at += 2
  }
}

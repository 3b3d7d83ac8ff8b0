/**
 * Turns the bytes of a text file into text: by its byte-order mark, by a named encoding, or by the detector's guess.
 *
 * A guess can be wrong, so the result comes with accented words for the user to check.
 */
import { getBOMEncoding, normalizeEncoding, TextDecoder } from '@exodus/bytes/encoding-browser.js'
import { characterSets } from './character-sets.ts'
import { type Notice, quote, TableError } from './table.ts'

export interface DecodedText {
  readonly text: string
  readonly accented: readonly string[]
  readonly guessedEncoding?: string
  readonly notices: readonly Notice[]
}

const saveAsUtf8 = 'name its character set, or save the file as "CSV UTF-8" or as .xlsx'
const accentedMin = 5
const accentedMax = 12

/** Text in another character set can be valid UTF-8 by chance, but it then hardly ever reads like one of these. */
const signsOfUtf8 = [
  /[À-à]|[A-Za-z][á-ÿ©®»ºª\u00A0]|[á-ÿ¡¿«][A-Za-z]|[a-z][Ā-ž]|[Ā-ž][a-z]/,
  /[\u2010-\u2122\u{1F300}-\u{1FAFF}]|£ ?\d|\d ?[£°²¼½¾]/u,
  /[а-я]{3}|[α-ω]{3}|[א-ת]{3}|[ا-ي]{3}|[\u3040-\u9FFF\uAC00-\uD7A3]{2}/,
]

async function detectEncoding(bytes: Uint8Array): Promise<string> {
  // The detector's models are large, so they load only for a file that needs them.
  const { chardet } = await import('jschardet')
  const { encoding } = chardet.detect(bytes, {
    includeEncodings: ['ascii', ...Object.values(characterSets)],
    compatNames: false,
    maxBytes: bytes.length + 1,
  })
  // ASCII is a part of UTF-8.
  return Object.entries(characterSets).find(([, name]) => name === encoding)?.[0] ?? 'utf-8'
}

/** The field around an offset, short enough to be quoted whole. */
function readAround(text: string, at: number): string {
  const before = /[^\r\n,;\t"]*$/.exec(text.slice(Math.max(0, at - 30), at))?.[0] ?? ''
  const after = /^[^\r\n,;\t"]*/.exec(text.slice(at, at + 30))?.[0] ?? ''
  return before + after
}

/** Prefers fields with a character that no earlier one shows, because a wrong guess may garble only one letter. */
function pickAccented(text: string): string[] {
  const fields = new Set<string>()
  while (fields.size < accentedMax) {
    const shown = [...fields].join('').replace(/[^\u0080-\uFFFF]/g, '')
    const at = text.search(new RegExp(`[^\\0-\\x7F${shown}]`))
    if (at === -1) break
    fields.add(readAround(text, at))
  }

  for (const { index } of text.slice(0, 100_000).matchAll(/[\u0080-\uFFFF]+/g))
    if (fields.size < accentedMin) fields.add(readAround(text, index))
  return [...fields]
}

const findLine = (text: string, at: number): number => text.slice(0, at).split(/\r\n?|\n/).length

/** The detector chooses one character set for the whole file, which would garble any cells that are in UTF-8. */
function checkUnmixed(bytes: Uint8Array): void {
  const text: string = new TextDecoder('utf-8').decode(bytes)
  const other = text.indexOf('\uFFFD')
  if (other === -1) return

  for (const { 0: value, index } of text.matchAll(/[^\r\n,;\t]+/g)) {
    if (value.includes('\uFFFD') || !signsOfUtf8.some((sign) => sign.test(value))) continue
    const row = findLine(text, index)
    const cause = `looks like UTF-8, but line ${findLine(text, other)} has text in another character set`
    const advice = 'save all rows in one character set, or name the set if the file has only one'
    throw new TableError('encoding', `line ${row}: ${quote(value)} ${cause}: ${advice}`, { row, value })
  }
}

function checkText(text: string, encoding: string): void {
  if (text.includes('\0'))
    throw new TableError('unsupported_format', 'the file is not a table: save it as .xlsx or CSV')

  const lost = text.indexOf('\uFFFD')
  if (lost === -1) return
  const row = findLine(text, lost)
  const value = readAround(text, lost)
  const cause = `is not ${encoding} text, or lost a character in an earlier conversion`
  throw new TableError('encoding', `line ${row}: ${quote(value)} ${cause}: ${saveAsUtf8}`, { row, value })
}

/** `named` is a WHATWG label. Rejects with `TableError`. */
export async function decodeTable(bytes: Uint8Array, named?: string): Promise<DecodedText> {
  const known = getBOMEncoding(bytes) ?? named
  const label = known ?? (await detectEncoding(bytes))
  const encoding = normalizeEncoding(label)
  if (encoding === null || encoding === 'replacement')
    throw new TableError('encoding', `${quote(label)} is not an encoding, such as utf-8 or windows-1252`)

  const text: string = new TextDecoder(encoding).decode(bytes)
  if (named === undefined && !encoding.startsWith('utf-')) checkUnmixed(bytes)
  checkText(text, encoding)

  const accented = pickAccented(text)
  if (encoding.startsWith('utf-') || accented.length === 0) return { text, accented, notices: [] }
  const message = `the file was read as ${encoding}: ${accented.map(quote).join(', ')}. If that is wrong, ${saveAsUtf8}`
  const notices: Notice[] = [{ code: 'encoding_guessed', message }]
  return { text, accented, notices, ...(known === undefined && { guessedEncoding: encoding }) }
}

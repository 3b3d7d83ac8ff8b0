/**
 * Turns the bytes of a text file into text: by its byte-order mark, by a named encoding, or by detection.
 *
 * Detection knows UTF-8, UTF-16 and windows-1252. Bytes that look like any other encoding are refused rather than misread.
 */
import { type Notice, quote, TableError } from './table.ts'

interface Decoder {
  readonly encoding: string
  decode(bytes?: Uint8Array, options?: { stream: boolean }): string
}
declare const TextDecoder: new (label: string, options: { fatal: boolean }) => Decoder

/** Bytes 0x80 to 0x9F of windows-1252. Node 20 decodes that label as Latin-1, in which they are control characters. */
const windows1252 = '€\u0081‚ƒ„…†‡ˆ‰Š‹Œ\u008DŽ\u008F\u0090‘’“”•–—˜™š›œ\u009DžŸ'

/** Takes a WHATWG label, and throws a `RangeError` for any other. `decode` throws on invalid bytes. */
export function createDecoder(label: string): Decoder {
  const decoder = new TextDecoder(label, { fatal: true })
  if (decoder.encoding !== 'windows-1252') return decoder
  return {
    encoding: decoder.encoding,
    decode: (bytes) =>
      decoder
        .decode(bytes)
        .replace(/[\u0080-\u009F]/g, (one) => windows1252.charAt(one.charCodeAt(0) - 0x80)),
  }
}

export function markedEncoding([first, second, third]: Uint8Array): string | undefined {
  if (first === 0xef && second === 0xbb && third === 0xbf) return 'utf-8'
  if (first === 0xff && second === 0xfe) return 'utf-16le'
  return first === 0xfe && second === 0xff ? 'utf-16be' : undefined
}

/** UTF-16 without a mark shows in the zero bytes of its ASCII characters, which are all on one side. */
function unmarkedUtf16(bytes: Uint8Array): string | undefined {
  const start = bytes.subarray(0, 1024)
  const countZeros = (side: number): number =>
    start.filter((byte, at) => byte === 0 && at % 2 === side).length
  const even = countZeros(0)
  const odd = countZeros(1)
  if (Math.max(even, odd) < Math.max(1, start.length / 16)) return undefined
  if (odd > 8 * even) return 'utf-16le'
  return even > 8 * odd ? 'utf-16be' : undefined
}

/** What other encodings look like when they are read as windows-1252. */
const notWestern = new RegExp(
  [
    // Bytes that windows-1252 does not use.
    /[\u0080-\u009F]/,
    // Cyrillic, Greek, Hebrew and East Asian text has no ASCII letters.
    /[\u00A1-\uFFFF]{4}/,
    // The accented letters of Mac, DOS and Central European code pages.
    /[a-z][ŽŸŒŠ‡ˆ‰ƒ‚¤]|[A-Za-z][‡ˆ‰ƒ‚„†‹›˜¡¢£¤¥¦§¨¬¯±³¶¸¹¼¾¿][a-z]/,
    // UTF-8 in a file that also has other bytes.
    /[ÂÃ][\u00A0-\u00BF]|â€/,
  ]
    .map(({ source }) => source)
    .join('|'),
)

const saveAsUtf8 = 'save the file as "CSV UTF-8" or as .xlsx, or name its encoding'

function tryDecode(bytes: Uint8Array, label: string): string | undefined {
  try {
    return createDecoder(label).decode(bytes)
  } catch (error) {
    if (error instanceof RangeError)
      throw new TableError('encoding', `${quote(label)} is not an encoding, such as utf-8 or windows-1252`)
    return undefined
  }
}

/** The line of an offset, and the field around it. */
function locate(text: string, at: number): { row: number; value: string } {
  const before = /[^\r\n,;\t"]*$/.exec(text.slice(Math.max(0, at - 30), at))?.[0] ?? ''
  const after = /^[^\r\n,;\t"]*/.exec(text.slice(at, at + 30))?.[0] ?? ''
  return { row: text.slice(0, at).split(/\r\n?|\n/).length, value: before + after }
}

export function decodeTable(bytes: Uint8Array, named?: string): { text: string; notices: readonly Notice[] } {
  const label = markedEncoding(bytes) ?? named ?? unmarkedUtf16(bytes)
  const exact = tryDecode(bytes, label ?? 'utf-8')
  if (exact === undefined && label !== undefined)
    throw new TableError('encoding', `the file is not valid ${label} text: ${saveAsUtf8}`)
  const text = exact ?? createDecoder('windows-1252').decode(bytes)
  if (text.includes('\0'))
    throw new TableError('unsupported_format', 'the file is not a table: save it as .xlsx or CSV')
  const lost = text.indexOf('\uFFFD')
  if (lost !== -1) {
    const place = locate(text, lost)
    const message = `line ${place.row}: ${quote(place.value)} lost a character in an earlier conversion: correct it, or export the original again`
    throw new TableError('encoding', message, place)
  }
  if (exact !== undefined) return { text, notices: [] }
  const odd = text.search(notWestern)
  const place = locate(text, odd === -1 ? text.search(/[\u0080-\uFFFF]/) : odd)
  const example = `line ${place.row} reads ${quote(place.value)}`
  if (odd !== -1)
    throw new TableError(
      'encoding',
      `the encoding is not UTF-8 or windows-1252 (${example}): ${saveAsUtf8}`,
      place,
    )
  const message = `the file was read as windows-1252, so ${example}. If that is wrong, ${saveAsUtf8}`
  return { text, notices: [{ code: 'encoding_guessed', message, ...place }] }
}

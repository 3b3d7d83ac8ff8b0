/**
 * Reads text files, and rejects any that cannot be decoded exactly.
 *
 * The encoding comes from a byte-order mark, then from the caller, and defaults to UTF-8. Invalid bytes are
 * never replaced: they give exit code 2, with the file and line. Source: WHATWG Encoding; spec CLI14.
 */
import { FileTooLargeError, readBoundedFile, smallFileBytesMax } from '../../lib/runtime/bounded-file.ts'
import { createDecoder, markedEncoding } from '../spreadsheets/tables/decode.ts'
import { usageFailure } from './failure.ts'

const lineEnd = 0x0a

/** Reads a short file, such as a batch of orders, without its byte-order mark. `encoding` is a label such as `windows-1252`. */
export function readSmallTextFile(file: string, encoding?: string): string {
  return decodeText(readBytes(file, smallFileBytesMax), file, encoding)
}

export function readBytes(file: string, bytesMax: number): Uint8Array {
  try {
    return readBoundedFile(file, bytesMax)
  } catch (error) {
    if (error instanceof FileTooLargeError) throw usageFailure(`${file}: ${error.message}`)
    throw usageFailure(`cannot read ${file}: ${error instanceof Error ? error.message : String(error)}`)
  }
}

export function decodeText(bytes: Uint8Array, file: string, encoding: string | undefined): string {
  const label = markedEncoding(bytes) ?? encoding
  const decoder = decoderOf(label ?? 'utf-8')
  let text: string
  try {
    text = decoder.decode(bytes)
  } catch {
    if (label !== undefined) throw usageFailure(`${file}: not valid ${label} text`)
    throw usageFailure(
      `${file}:${firstBadLine(bytes)}: not UTF-8 (save it as UTF-8, or specify its encoding, e.g. --encoding windows-1252)`,
    )
  }
  const damaged = /[\uFFFD\0]/.exec(text)
  if (damaged !== null) {
    const line = text.slice(0, damaged.index).split('\n').length
    const what = damaged[0] === '\0' ? 'is not text' : 'lost characters in an earlier conversion'
    throw usageFailure(
      `${file}:${line}: ${what} (save the original as UTF-8, or specify its encoding: --encoding NAME)`,
    )
  }
  return text
}

function decoderOf(label: string): ReturnType<typeof createDecoder> {
  try {
    return createDecoder(label)
  } catch {
    throw usageFailure(`not an encoding: ${label} (e.g. utf-8, utf-16le, windows-1252, iso-8859-15)`)
  }
}

/** Finds the first line with invalid UTF-8, counting from 1. Splitting at newline bytes is safe in UTF-8. */
function firstBadLine(bytes: Uint8Array): number {
  const decoder = decoderOf('utf-8')
  let line = 1
  for (let from = 0; from < bytes.length; line += 1) {
    const end = bytes.indexOf(lineEnd, from)
    const next = end === -1 ? bytes.length : end + 1
    try {
      decoder.decode(bytes.subarray(from, next))
    } catch {
      return line
    }
    from = next
  }
  return line
}

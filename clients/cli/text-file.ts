/**
 * Reads text files, and rejects any that cannot be decoded exactly.
 *
 * The encoding comes from a byte-order mark, and defaults to UTF-8. Invalid bytes are
 * never replaced: they give exit code 2, with the file and line. Source: WHATWG Encoding; spec CLI14.
 */
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js'
import { FileTooLargeError, readBoundedFile, smallFileBytesMax } from '../../lib/runtime/bounded-file.ts'
import { usageFailure } from './failure.ts'

/** Reads a short file, such as a batch of orders, without its byte-order mark. */
export function readSmallTextFile(file: string): string {
  const bytes = readBytes(file, smallFileBytesMax)
  const text = new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8').decode(bytes)
  const damaged = /[\uFFFD\0]/.exec(text)
  if (damaged === null) return text

  const line = text.slice(0, damaged.index).split('\n').length
  const cause = damaged[0] === '\0' ? 'is not text' : 'not UTF-8, or lost characters in an earlier conversion'
  throw usageFailure(`${file}:${line}: ${cause} (save the original as UTF-8)`)
}

export function readBytes(file: string, bytesMax: number): Uint8Array {
  try {
    return readBoundedFile(file, bytesMax)
  } catch (error) {
    if (error instanceof FileTooLargeError) throw usageFailure(`${file}: ${error.message}`)
    throw usageFailure(`cannot read ${file}: ${error instanceof Error ? error.message : String(error)}`)
  }
}

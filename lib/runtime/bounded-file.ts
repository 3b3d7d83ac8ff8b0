/**
 * Reads files that a user names, without letting their size decide how much memory the process needs.
 *
 * The limits also hold for pipes and devices, whose size is not known in advance.
 */
import { closeSync, createReadStream, fstatSync, openSync, readSync } from 'node:fs'

/** Enough for any file of keys, certificates, secrets or settings. */
export const smallFileBytesMax = 4 * 1024 * 1024

const chunkBytes = 64 * 1024

/** A file, or one of its lines, is over the limit. The message does not name the file. */
export class FileTooLargeError extends Error {
  override readonly name = 'FileTooLargeError'
  readonly code = 'file_too_large'
  readonly retryable = false
}

/** Reads a whole file. Throws `FileTooLargeError` if it has more than `bytesMax` bytes, or an error of `node:fs`. */
export function readBoundedFile(path: string, bytesMax: number): Buffer {
  const file = openSync(path, 'r')
  try {
    const { size } = fstatSync(file)
    const chunks: Buffer[] = []
    let total = 0
    while (Math.max(size, total) <= bytesMax) {
      const chunk = Buffer.allocUnsafe(Math.max(size - total, chunkBytes))
      const count = readSync(file, chunk)
      if (count === 0) return chunks.length === 1 ? (chunks[0] as Buffer) : Buffer.concat(chunks)
      chunks.push(chunk.subarray(0, count))
      total += count
    }
    throw new FileTooLargeError(`larger than ${bytesMax} bytes`)
  } finally {
    closeSync(file)
  }
}

/** Reads a file of keys, certificates, secrets or settings as UTF-8. Throws as `readBoundedFile` does. */
export const readSmallFile = (path: string): string =>
  readBoundedFile(path, smallFileBytesMax).toString('utf8')

/**
 * Reads a UTF-8 file line by line, without its byte-order mark and line endings (LF or CRLF).
 * Throws `FileTooLargeError` as soon as a line has more than `lengthMax` characters.
 */
export async function* readBoundedLines(path: string, lengthMax: number): AsyncGenerator<string> {
  const decoder = new TextDecoder()
  let pending = ''
  let number = 1
  for await (const chunk of createReadStream(path)) {
    const parts = decoder.decode(chunk, { stream: true }).split('\n')
    for (const [at, part] of parts.entries()) {
      pending += part
      if (pending.length > lengthMax)
        throw new FileTooLargeError(`line ${number}: longer than ${lengthMax} characters`)
      if (at === parts.length - 1) break
      yield pending.endsWith('\r') ? pending.slice(0, -1) : pending
      pending = ''
      number += 1
    }
  }
  pending += decoder.decode()
  if (pending !== '') yield pending
}

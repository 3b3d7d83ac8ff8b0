/**
 * Reads a stream from another system. It stops at the size limit, whatever length the sender declared.
 */

/** Rejects if there are more than `bytesMax` bytes. */
export async function boundedBytes(
  chunks: AsyncIterable<Uint8Array> | null,
  bytesMax: number,
): Promise<Buffer> {
  const all: Uint8Array[] = []
  let bytes = 0
  for await (const chunk of chunks ?? []) {
    bytes += chunk.length
    if (bytes > bytesMax) throw new RangeError(`larger than ${bytesMax} bytes`)
    all.push(chunk)
  }
  return Buffer.concat(all)
}

/** Rejects if there are more than `bytesMax` bytes, or if they are not UTF-8. */
export async function boundedText(
  chunks: AsyncIterable<Uint8Array> | null,
  bytesMax: number,
): Promise<string> {
  return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(
    await boundedBytes(chunks, bytesMax),
  )
}

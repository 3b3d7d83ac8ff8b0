/**
 * Reads a stream from another system as text. It stops at the size limit, whatever length the sender
 * declared.
 */

/** Rejects if there are more than `bytesMax` bytes, or if they are not UTF-8. */
export async function boundedText(
  chunks: AsyncIterable<Uint8Array> | null,
  bytesMax: number,
): Promise<string> {
  const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })
  let text = ''
  let bytes = 0
  for await (const chunk of chunks ?? []) {
    bytes += chunk.length
    if (bytes > bytesMax) throw new RangeError(`larger than ${bytesMax} bytes`)
    text += decoder.decode(chunk, { stream: true })
  }
  return text + decoder.decode()
}

/** Splits a long list into batches that each fit into one request or frame. */

import { bodyBytesMax } from '../../protocol/limits.ts'
import { utf8Length } from '../../protocol/socket/utf8.ts'
import { lastOf } from '../../protocol/values/built-ins.ts'

/** Space for the request's other fields, such as a reason. */
const envelopeBytes = 4_096

/** Keeps the order. Entries are measured as JSON. */
export function splitBatches<Entry>(
  entries: readonly Entry[],
  countMax: number,
  bytesMax = bodyBytesMax,
): Entry[][] {
  const batches: Entry[][] = []
  let bytes = Number.POSITIVE_INFINITY
  for (const entry of entries) {
    const length = utf8Length(JSON.stringify(entry)) + 1
    if (bytes + length > bytesMax - envelopeBytes || lastOf(batches)?.length === countMax) {
      batches.push([])
      bytes = 0
    }
    lastOf(batches)?.push(entry)
    bytes += length
  }
  return batches
}

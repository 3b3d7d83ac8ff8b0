/**
 * A register of provenance: JSON Lines of `{auction, status, reference, owners}`.
 *
 * A lot that the register does not list gets no status. It must never be reported as clear.
 */
import { z } from 'zod'
import { readJson } from '../../../protocol/socket/json.ts'
import { auctionId } from '../../../protocol/values/fields.ts'
import { columnsOf } from '../report.ts'
import { checked, decodeDocument, type Found, type Source, sourceText } from '../source.ts'

const entry = z.object({
  auction: auctionId,
  status: z.enum(['clear', 'disputed', 'stolen']),
  reference: sourceText,
  owners: z.array(z.string()).default([]),
})

export const provenance: Source = {
  name: 'provenance',
  description: 'status and former owners of each lot in a register (JSON Lines)',
  keys: [['auction']],
  columns: columnsOf({ register_status: 'text', register_reference: 'text', owners: 'text' }),
  refreshMs: 24 * 3_600_000,
  parse(bytes) {
    const index = new Map<unknown, Found>()
    for (const [at, line] of decodeDocument(bytes).split('\n').entries()) {
      if (line.trim() === '') continue
      const place = `line=${at + 1}`
      const json = readJson(line)
      if (!json.ok) throw new Error(`${place}: ${json.message}`)
      const { auction, owners, reference, status } = checked(entry, json.value, place)
      index.set(auction, { cells: [status, reference, checked(sourceText, owners.join('; '), place)], place })
    }
    return ([auction]) => index.get(auction)
  },
}

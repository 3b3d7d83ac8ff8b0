/** Reads a catalogue as an import would, without a server. */
import { readCatalogueFile } from '../catalogue-file.ts'
import { compareLots } from '../compare-lots.ts'
import type { SaleLot } from '../lots.ts'
import { proposeMapping } from '../mapping.ts'
import type { Photo } from '../photos.ts'
import { readLots } from '../read-lots.ts'

interface Options {
  readonly currency?: string
  /** What the user answers about each unknown column. Default: `public`. */
  readonly unknown?: 'private' | 'public'
  readonly existing?: readonly SaleLot[]
  readonly joinsRows?: boolean
  readonly photos?: readonly Photo[]
}

export async function readText(content: string | Uint8Array, options: Options = {}) {
  const { currency = 'USD', existing = [], photos, unknown = 'public' } = options
  const file = await readCatalogueFile(typeof content === 'string' ? Buffer.from(content) : content, {
    currency,
  })
  const proposal = proposeMapping(file, { currency, existing })
  const columns = proposal.columns.map(({ reason, ...column }) =>
    reason === 'unknown' && unknown === 'public'
      ? { ...column, target: unknown }
      : { ...column, ...(reason && { reason }) },
  )
  const mapping = { ...proposal, columns }
  const read = readLots(file, { ...mapping, joinsRows: options.joinsRows === true })
  const compared = await compareLots(read.lots, { currency, existing, photos })
  return {
    columns: mapping.columns,
    planned: compared.lots,
    lots: compared.lots.map(({ terms }) => terms),
    errors: [...read.errors, ...compared.errors],
    notices: [...read.notices, ...compared.notices],
  }
}

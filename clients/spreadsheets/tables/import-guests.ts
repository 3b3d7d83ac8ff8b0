/** Sends a guest list to the server in batches. It is safe to repeat after an interruption. */

import type { SaleId } from '../../../protocol/ids.ts'
import { bodyBytesMax } from '../../../protocol/limits.ts'
import { type GuestResult, guestsPerImportMax } from '../../../protocol/office/guests.ts'
import { orderedNameKey } from '../../../protocol/office/same-guest.ts'
import { utf8Length } from '../../../protocol/socket/utf8.ts'
import type { Api } from '../../core/api/index.ts'
import type { GuestRow } from './guest-list.ts'

export type ImportedGuest = GuestRow & GuestResult

interface ImportOptions {
  readonly saleId?: SaleId | undefined
  readonly dryRun?: boolean
  /** Adds and corrects the details of known guests. */
  readonly update?: boolean | undefined
  readonly onProgress?: (done: number, total: number) => void
}

/** Leaves room for the other fields of a request. */
const batchBytes = bodyBytesMax - 1_024

/** Returns one result for each guest, in the order of the rows. */
export async function importGuests(
  api: Pick<Api, 'importPeople'>,
  guests: readonly GuestRow[],
  { dryRun = false, onProgress, saleId, update }: ImportOptions = {},
): Promise<readonly ImportedGuest[]> {
  // Printed numbers go first, so that no automatic number takes one of them.
  const ordered = guests.toSorted(
    (a, b) => Number(a.guest.paddle === undefined) - Number(b.guest.paddle === undefined),
  )
  const imported: ImportedGuest[] = []
  for (const batch of splitIntoBatches(countNamesakes(ordered))) {
    const people = batch.map(({ guest }) => guest)
    const { results } = await api.importPeople({
      body: {
        people,
        dryRun,
        ...(update && { update }),
        ...(saleId !== undefined && { saleId }),
      },
    })
    imported.push(...batch.map((row, at) => ({ ...row, ...(results[at] as GuestResult) })))
    onProgress?.(imported.length, guests.length)
  }
  return imported.sort((a, b) => a.row - b.row)
}

/** The server sees one batch at a time, and would take a namesake for the guest whom an earlier batch added. */
function countNamesakes(rows: readonly GuestRow[]): GuestRow[] {
  const counts = new Map<string, number>()
  return rows.map((row) => {
    const key = orderedNameKey(row.guest.name)
    const namesake = counts.get(key) ?? 0
    counts.set(key, namesake + 1)
    return namesake === 0 ? row : { ...row, guest: { ...row.guest, namesake } }
  })
}

function* splitIntoBatches(guests: readonly GuestRow[]): Generator<readonly GuestRow[]> {
  let batch: GuestRow[] = []
  let bytes = 0
  for (const row of guests) {
    const size = utf8Length(JSON.stringify(row.guest)) + 1
    if (batch.length === guestsPerImportMax || bytes + size > batchBytes) {
      yield batch
      batch = []
      bytes = 0
    }
    batch.push(row)
    bytes += size
  }
  if (batch.length > 0) yield batch
}

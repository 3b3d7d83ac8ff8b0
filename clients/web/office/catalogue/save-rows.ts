/** Saves the edited rows of the table of lots through the batch route. */

import type { SaleId } from '../../../../protocol/ids.ts'
import type { CatalogueEntry } from '../../../../protocol/sales/catalogue-answers.ts'
import { lotsPerBatchMax } from '../../../../protocol/sales/lots.ts'
import { apiOf } from '../../../core/api/index.ts'
import { splitBatches } from '../../../core/batches.ts'
import type { App } from '../../base/app.ts'
import { t } from '../../base/text.ts'
import { FieldError } from '../../base/ui/form.tsx'
import { loadTerms } from '../../staff/catalogue.ts'
import { describeConflict, readReason } from './form-parts.tsx'
import { confirmEdits } from './hidden-bids.ts'
import { type LotValues, listChangedFields, needsReason, readLotChanges } from './lot-values.ts'

export interface EditedRow {
  /** The lot as the user saw it when they began to edit it. */
  readonly seen: CatalogueEntry
  readonly changes: Partial<LotValues>
  /** Why the row was not saved. `field` is absent if no single cell is at fault. */
  readonly error?: { readonly field?: string; readonly message: string }
}

/**
 * Calls `settle` for each row: without a row when it was saved, and with its error when it was not. A row that is refused
 * does not stop the others. Throws before sending anything if a reason is needed and missing.
 */
export async function saveRows(
  app: App,
  saleId: SaleId,
  rows: readonly EditedRow[],
  reason: string,
  settle: (sent: EditedRow, refused?: EditedRow) => void,
): Promise<void> {
  // The version does not cover private fields or the first bid, so the lots are read again.
  const stored = new Map(
    (await loadTerms(app.http, saleId)).flatMap(({ lots }) => lots).map((one) => [one.lot, one]),
  )
  const ready = rows.flatMap((row) => {
    const current = stored.get(row.seen.lot)
    const fields = current && listChangedFields(row.seen, current)
    try {
      if (current === undefined) settle(row, { ...row, error: { message: t`This lot no longer exists.` } })
      else if (fields || current.version !== row.seen.version)
        settle(row, { ...row, seen: current, error: { message: describeConflict(fields ?? '') } })
      else return [{ row, current, patch: readLotChanges(current, row.changes) }]
    } catch (error) {
      if (!(error instanceof FieldError)) throw error
      settle(row, { ...row, error: { field: error.fieldName, message: error.message } })
    }
    return []
  })
  const why = readReason(
    reason,
    ready.some(({ current, patch }) => needsReason(current, patch)),
  )
  const edits = ready.map(({ current, patch }) => ({ lot: current.lot, terms: current, patch }))
  const booked = await confirmEdits(app, await app.http.sale(saleId), edits)
  if (booked === undefined) return

  const entries = edits.map(({ lot, patch, terms: { version } }) => ({
    ...patch,
    lot,
    version,
    ...(booked.includes(lot) && { voidWrittenBids: true }),
  }))
  for (const lots of splitBatches(entries, lotsPerBatchMax)) {
    const outcomes = (
      await apiOf(app.http).batchLots({ id: saleId, body: { lots, skipRefused: true, ...why } })
    ).lots
    for (const [at, { row }] of ready.splice(0, lots.length).entries()) {
      const { outcome, code, detail } = outcomes[at] ?? { outcome: 'refused' }
      settle(
        row,
        outcome === 'refused'
          ? { ...row, error: { message: t`The request failed: ${detail ?? code ?? ''}.` } }
          : undefined,
      )
    }
  }
}

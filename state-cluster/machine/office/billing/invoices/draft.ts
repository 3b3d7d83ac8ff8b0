/** Chooses the lines of a payer's next invoice. Source: docs/internals/spec.md INVOICE1 to INVOICE3. */
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { amountMax } from '../../../../../protocol/money.ts'
import { invoiceLinesMax, waitingLinesMax } from '../../../../../protocol/office/billing/invoice-terms.ts'
import type { InvoiceLineAdded } from './events.ts'
import type { Account, Invoice, LotLine } from './invoice.ts'

export interface Draft {
  readonly payeeId: SubjectId | undefined
  readonly purchases: readonly LotLine[]
  readonly extras: readonly InvoiceLineAdded[]
  /** The invoice that is reissued. */
  readonly replaces?: Invoice
}

/**
 * The payer's next invoice, if there is one. What would take the sum past the largest amount is left for a further
 * invoice. A discount that exceeds the rest waits for a later purchase.
 */
export function draftOf({ lines, purchases: bySupplier }: Account): Draft | undefined {
  const [payeeId, lots] = bySupplier.entries().next().value ?? []
  const purchases: LotLine[] = []
  let total = 0
  for (const purchase of lots?.values() ?? []) {
    if (purchases.length === invoiceLinesMax || purchase.total > amountMax - total) break
    purchases.push(purchase)
    total += purchase.total
  }
  const waiting = payeeId === undefined ? [...lines.values()] : []
  const extras: InvoiceLineAdded[] = []
  for (const line of [...waiting.filter((one) => one.total > 0), ...waiting.filter((one) => one.total < 0)]) {
    // Corrections and merges add lines without a check of their number.
    if (extras.length === 2 * waitingLinesMax) break
    if (line.total > amountMax - total || -line.total > total) continue
    extras.push(line)
    total += line.total
  }
  return purchases.length + extras.length === 0 ? undefined : { payeeId, purchases, extras }
}

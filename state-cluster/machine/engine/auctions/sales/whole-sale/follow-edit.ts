/**
 * Carries an edit of a published sale over to its lots, waiting paddles and purchases.
 *
 * Source: docs/internals/spec.md SCHEDULE4, DATE3, RATES1 to RATES3.
 */

import type { ApplyContext, DomainState } from '../../../../core/domain.ts'
import type { Auction } from '../../auction.ts'
import { isPastClose } from '../../lifecycle.ts'
import type { SaleTerms } from '../commands.ts'
import type { Sale } from '../sales.ts'
import { followsSchedule, restartArrangement } from '../schedule.ts'
import { termsOfSection } from '../sections/terms.ts'
import { postponeLot } from './change-lots.ts'
import { compareCloses, notePostponement } from './move-back.ts'
import { reportNewFacts, tellOfNewTimes } from './new-times.ts'
import { findUnsettled, settlePostponed } from './postponed-lots.ts'
import { startTask } from './run-task.ts'
import type { SaleTask } from './task.ts'

/** Whether this field, by its name in the protocol, can change without harm to the bids so far. */
export function isCorrectable({ group }: DomainState, field: string): boolean {
  if (!group.has('corrections')) return false
  return field === 'charges'
    ? group.has('invoices')
    : ['needsApproval', 'limit', 'requiresCard'].includes(field)
}

interface Edit {
  readonly before: SaleTerms
  readonly fields: readonly string[]
  readonly lots: readonly Auction[]
  readonly sender: SaleTask['sender']
  /** Set if the lots move with the sale's date. */
  readonly moving: (Pick<SaleTask, 'sinceMs'> & Required<Pick<SaleTask, 'move'>>) | undefined
}

function replacesAutomaticClose(sale: Sale, before: SaleTerms, moving: Edit['moving']): boolean {
  const postponed = findUnsettled(sale)
  if (postponed === undefined) return false
  if (moving !== undefined && moving.move.shifts.length > 0) return true
  return compareCloses(before, sale.terms).some(
    ({ fromMs, section, toMs }) => toMs !== fromMs && postponed.sections.includes(section),
  )
}

/** Call once the sale has its new terms and versions. */
export function followEdit(
  context: ApplyContext,
  sale: Sale,
  { before, fields, lots, moving, sender }: Edit,
): void {
  const { atMs, state } = context
  if (!state.group.has('corrections')) return

  const undoesInterruption = replacesAutomaticClose(sale, before, moving)
  if (undoesInterruption) {
    notePostponement(context, sale, before)
    settlePostponed(context, sale)
  } else tellOfNewTimes(context, sale, before)
  reportNewFacts(context, sale, before)

  if (moving === undefined && (fields.includes('closesAt') || fields.includes('sections')))
    for (const lot of lots) {
      const [fromMs, toMs] = [before, sale.terms].map(
        (one) => termsOfSection(one, lot.terms.section).closesAtMs,
      )
      if (fromMs === undefined) continue
      const wasExtended = lot.extensions > lot.softExtensions && lot.closesAtMs > fromMs
      if (wasExtended && !followsSchedule(lot) && !isPastClose(lot, atMs))
        postponeLot(context, lot, lot.closesAtMs + (toMs ?? fromMs) - fromMs)
    }
  const reprices = state.office.followSaleEdit(context, sale, { before, fields, by: sender.subject })
  if (moving !== undefined) {
    restartArrangement(context, sale)
    const move = {
      ...moving.move,
      ...(reprices && { reprices }),
      ...(undoesInterruption && { undoesInterruption }),
    }
    startTask(context, sale, 'move', sender, { spanMs: 0, sinceMs: moving.sinceMs, move })
  } else if (reprices) startTask(context, sale, 'reprice', sender)
}

/** Records that a published sale's times have moved, and tells its guests. Source: docs/internals/spec.md NOTICE4, DATE4. */
import type { AuctionId } from '../../../../../../protocol/ids.ts'
import { announcedMoveMs } from '../../../../../../protocol/sales/sale-modes.ts'
import type { ApplyContext } from '../../../../core/domain.ts'
import type { Sale } from '../sales.ts'
import { termsOfSection } from '../sections/terms.ts'
import { notePostponement } from './move-back.ts'
import { aboutWholeSale, queueSaleEdited } from './sale-edited.ts'
import type { ToldTime } from './task.ts'

declare module '../../../../core/domain.ts' {
  interface OutboxKinds {
    readonly SALE_RESCHEDULED: true
    readonly SALE_EDITED: true
  }
}

type SaleTerms = Sale['terms']

/** The times that differ from what the guests last heard. Several small moves add up. */
function listMoves(
  { terms, toldTimes = [] }: Pick<Sale, 'terms'> & Partial<Pick<Sale, 'toldTimes'>>,
  before: SaleTerms,
): { told: ToldTime; byMs: number }[] {
  const sections = [undefined, ...(terms.sections ?? []).map(({ id }) => id)]
  return sections.flatMap((section) =>
    (['opensAtMs', 'closesAtMs'] as const).flatMap((name) => {
      const known = toldTimes.find((one) => one.section === section && one.name === name)
      const fromMs = known?.atMs ?? termsOfSection(before, section)[name]
      const toMs = termsOfSection(terms, section)[name]
      if (fromMs === undefined || toMs === undefined || fromMs === toMs) return []
      return [
        { told: { ...(section !== undefined && { section }), name, atMs: fromMs }, byMs: toMs - fromMs },
      ]
    }),
  )
}

/** Call once the sale has its new terms. */
export function tellOfNewTimes(context: ApplyContext, sale: Sale, before: SaleTerms): void {
  const { state } = context
  notePostponement(context, sale, before)
  // The message about the interruption will state these times.
  if (sale.postponed?.stage === 'untold') return

  const moves = listMoves(sale, before)
  if (state.group.has('one_answer')) {
    sale.toldTimes = moves.length === 0 ? undefined : moves.map(({ told }) => told)
    state.changes.touch(sale)
  }
  if (moves.some(({ byMs }) => Math.abs(byMs) >= announcedMoveMs)) queueNewTimes(context, sale)
  // A reader of the sale's notice may have been told a later time than the guests, and would come too late.
  else if (listMoves({ terms: sale.terms }, before).some(({ byMs }) => byMs < 0))
    queueSaleEdited(context, sale)
}

/** Reports a new place, or a time that was added or removed, which is no move. Call once the sale has its new terms. */
export function reportNewFacts(context: ApplyContext, sale: Sale, before: SaleTerms): void {
  const { terms } = sale
  const countTimes = (one: SaleTerms): number =>
    [one, ...(one.sections ?? [])].flatMap((part) => [part.opensAtMs ?? [], part.closesAtMs ?? []].flat())
      .length
  if (terms.place !== before.place || countTimes(terms) !== countTimes(before)) queueSaleEdited(context, sale)
}

/** The publisher finds the recipients. */
export function queueNewTimes(context: ApplyContext, sale: Sale): void {
  const { atMs, state } = context
  const owner = state.group.has('own_records') ? state.servers.leastLoaded()?.id : undefined
  if (owner === undefined) return
  sale.toldTimes = undefined
  state.changes.touch(sale)

  const auctionId = sale.id as string as AuctionId
  context.queue({ owner, kind: 'SALE_RESCHEDULED', atMs, auctionId, ...aboutWholeSale })
}

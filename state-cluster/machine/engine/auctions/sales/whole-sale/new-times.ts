/** Records that a published sale's times have moved, and tells its guests. Source: docs/internals/spec.md NOTICE4, DATE4. */
import type { AuctionId } from '../../../../../../protocol/ids.ts'
import type { ApplyContext } from '../../../../core/domain.ts'
import type { Sale } from '../sales.ts'
import { termsOfSection } from '../sections/terms.ts'
import { notePostponement } from './move-back.ts'
import type { ToldTime } from './task.ts'

declare module '../../../../core/domain.ts' {
  interface OutboxKinds {
    readonly SALE_RESCHEDULED: true
  }
}

type SaleTerms = Sale['terms']

/** A smaller change is part of running the evening, and the pages show it. */
const mailedFromMs = 3_600_000

/** The times that differ from what the guests last heard. Several small moves add up. */
function listMoves({ terms, toldTimes = [] }: Sale, before: SaleTerms): { told: ToldTime; byMs: number }[] {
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
  if (moves.some(({ byMs }) => Math.abs(byMs) >= mailedFromMs)) queueNewTimes(context, sale)
}

/** The publisher finds the recipients. */
export function queueNewTimes(context: ApplyContext, sale: Sale): void {
  const { atMs, state } = context
  const owner = state.group.has('own_records') ? state.servers.leastLoaded()?.id : undefined
  if (owner === undefined) return
  sale.toldTimes = undefined
  state.changes.touch(sale)

  const auctionId = sale.id as string as AuctionId
  const none = { seq: undefined, recipient: undefined, price: undefined }
  context.queue({ owner, kind: 'SALE_RESCHEDULED', atMs, auctionId, ...none })
}

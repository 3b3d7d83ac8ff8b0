/** Records that a published sale's times have moved, and tells its guests. Source: docs/reference/spec.md NOTICE4, DATE4. */
import type { AuctionId } from '../../../../../../protocol/ids.ts'
import type { ApplyContext } from '../../../../core/domain.ts'
import type { Sale } from '../sales.ts'
import { termsOfSection } from '../sections/terms.ts'
import { notePostponement } from './move-back.ts'

declare module '../../../../core/domain.ts' {
  interface OutboxKinds {
    readonly SALE_RESCHEDULED: true
  }
}

type SaleTerms = Sale['terms']

/** A smaller change is part of running the evening, and the pages show it. */
const mailedFromMs = 3_600_000

function hasMoved(before: SaleTerms, after: SaleTerms, sectionId: string | undefined): boolean {
  return (['opensAtMs', 'closesAtMs'] as const).some((name) => {
    const [fromMs, toMs] = [before, after].map((terms) => termsOfSection(terms, sectionId)[name])
    return fromMs !== undefined && toMs !== undefined && Math.abs(toMs - fromMs) >= mailedFromMs
  })
}

/** Call once the sale has its new terms. The publisher finds the recipients. */
export function tellOfNewTimes(context: ApplyContext, sale: Sale, before: SaleTerms): void {
  const { atMs, state } = context
  const { id, terms } = sale
  notePostponement(context, sale, before)
  const owner = state.group.has('own_records') ? state.servers.leastLoaded()?.id : undefined
  const parts = [undefined, ...(terms.sections ?? []).map((section) => section.id)]
  if (owner === undefined || !parts.some((part) => hasMoved(before, terms, part))) return
  const auctionId = id as string as AuctionId
  const none = { seq: undefined, recipient: undefined, price: undefined }
  context.queue({ owner, kind: 'SALE_RESCHEDULED', atMs, auctionId, ...none })
}

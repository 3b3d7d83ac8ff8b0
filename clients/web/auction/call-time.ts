/** When the auctioneer starts to call the lots of a sale. Pure. Source: docs/internals/spec.md LIVE16. */
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { momentInWords } from '../base/words.ts'

/** The announced start of a section, or else of its sale, in the sale's time zone. `undefined` once it has passed. */
export function describeCallTime(
  sale: SaleBody | null | undefined,
  sectionId: string | undefined,
  nowMs: number,
): string | undefined {
  const startMs = sale?.sections?.find(({ id }) => id === sectionId)?.opensAt ?? sale?.opensAt ?? 0
  return startMs > nowMs ? momentInWords(startMs, sale?.timeZone) : undefined
}

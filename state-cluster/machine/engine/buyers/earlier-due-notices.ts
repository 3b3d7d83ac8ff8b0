/** When a notice from before the feature `delivered_notices` is due. Old logs replay by this rule, so do not change it. */
import type { SaleId } from '../../../../protocol/ids.ts'
import { type DueNotice, itemsPaceMs, settleMs } from './notice-channels.ts'

interface EarlierNotices {
  readonly sales: readonly { readonly saleId: SaleId; readonly matchedAtMs?: number }[]
  readonly itemsSinceMs?: number
  readonly itemsNotice?: { readonly queuedAtMs: number; readonly mailedAtMs?: number }
}

export function findNextForBoth({ itemsNotice, itemsSinceMs, sales }: EarlierNotices): DueNotice | undefined {
  const waiting: DueNotice[] = sales.flatMap(({ matchedAtMs, saleId }) =>
    matchedAtMs === undefined ? [] : { saleId, dueMs: matchedAtMs + settleMs },
  )

  if (itemsSinceMs !== undefined) {
    const { mailedAtMs = 0, queuedAtMs = 0 } = itemsNotice ?? {}
    const allowedMs = itemsNotice === undefined ? 0 : Math.max(queuedAtMs, mailedAtMs) + itemsPaceMs
    waiting.push({ dueMs: Math.max(itemsSinceMs + settleMs, allowedMs) })
  }
  return waiting.sort((one, other) => one.dueMs - other.dueMs)[0]
}

/** Tells the people on a paddle that somebody has joined or left it, or that it was swapped. Source: docs/internals/spec.md RECORD3, GUEST9. */
import type { ApplyContext } from '../../core/domain.ts'
import type { Paddle } from '../../engine/auctions/sales/sales.ts'
import { queueMailEntry } from '../../engine/buyers/mail.ts'

declare module '../../core/domain.ts' {
  interface OutboxKinds {
    readonly PADDLE_SHARED: true
    readonly PADDLE_UNSHARED: true
    readonly PADDLE_SWAPPED: true
  }
}

const always = { isReplaceable: false, isDroppable: false }

export const linkOutboxKinds = {
  PADDLE_SHARED: { code: 544, ...always },
  PADDLE_UNSHARED: { code: 545, ...always },
  PADDLE_SWAPPED: { code: 546, ...always },
}

export function tellParty(
  context: ApplyContext,
  kind: keyof typeof linkOutboxKinds,
  members: readonly Paddle[],
): void {
  const { group, servers } = context.state
  const through = servers.leastLoaded()?.id
  if (through === undefined || !group.has('own_records')) return
  for (const { bidderId: recipient, sale } of members)
    if (sale.stage !== 'draft') queueMailEntry(context, { kind, recipient, about: sale.id, through })
}

/**
 * Gives closing times to the new lots of a batch, in a sale that has no schedule of its own.
 *
 * Source: docs/internals/spec.md BATCH4.
 */
import { placeOfLot } from '../../../../protocol/sales/lots.ts'
import type { LotClose } from '../../../../state-cluster/index.ts'

export interface NewLot {
  readonly lot: string
  readonly opensAtMs: number
}

export interface Spacing {
  /** The duration of a lot that cannot be scheduled after another one. */
  readonly durationMs: number
  readonly everyMs: number
  /**
   * Whether the sale guarantees the interval between closes, so that later lots are delayed to make space.
   */
  readonly isPromised: boolean
}

export interface Layout {
  /** The close of each new lot, by number. */
  readonly closes: ReadonlyMap<string, number>
  /** The existing lots that must close later, in catalogue order. */
  readonly delays: readonly (LotClose & { readonly byMs: number })[]
}

/**
 * A slot after another lot is used only if it leaves this much time for bids, or the whole duration if that
 * is less.
 */
const biddingMs = 60_000

const byPlace = (one: { readonly lot: string }, other: { readonly lot: string }): number =>
  placeOfLot(one.lot) < placeOfLot(other.lot) ? -1 : 1

/** `existing` are the unfinished lots in catalogue order. */
export function layOut(added: readonly NewLot[], existing: readonly LotClose[], spacing: Spacing): Layout {
  const closes = new Map<string, number>()
  const delays: Layout['delays'][number][] = []
  let previousMs: number | undefined
  let isPushing = false
  let passed = 0
  for (const lot of [...added, ...existing].sort(byPlace)) {
    if ('opensAtMs' in lot) {
      previousMs = findClose(lot, previousMs, existing[passed]?.closesAtMs, spacing)
      closes.set(lot.lot, previousMs)
      isPushing = spacing.isPromised
      continue
    }
    const byMs = (previousMs ?? 0) + spacing.everyMs - lot.closesAtMs
    isPushing &&= byMs > 0
    if (isPushing) delays.push({ ...lot, byMs })
    previousMs = lot.closesAtMs + (isPushing ? byMs : 0)
    passed++
  }
  return { closes, delays }
}

function findClose(
  { opensAtMs }: NewLot,
  previousMs: number | undefined,
  nextMs: number | undefined,
  { durationMs, everyMs, isPromised }: Spacing,
): number {
  const ownMs = opensAtMs + durationMs
  const earliestMs = opensAtMs + Math.min(durationMs, biddingMs)
  const afterMs = previousMs === undefined ? undefined : previousMs + everyMs
  if (isPromised) {
    const placeMs = afterMs ?? nextMs ?? ownMs
    // A lot that opens after the others have closed belongs to a later session.
    return placeMs <= opensAtMs ? ownMs : Math.max(placeMs, earliestMs)
  }
  const wantedMs = Math.max(ownMs, afterMs ?? 0)
  if (nextMs === undefined || wantedMs < nextMs) return wantedMs
  const betweenMs =
    previousMs === undefined ? nextMs - everyMs : Math.min(previousMs + everyMs, (previousMs + nextMs) / 2)
  return betweenMs >= Math.max(earliestMs, previousMs ?? 0) ? Math.floor(betweenMs) : wantedMs
}

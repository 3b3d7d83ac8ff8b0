/** Works out the terms of a copied sale and of its lots. Every term that is not named here is copied as it is. */

import { omit } from 'es-toolkit'
import { digitsOf } from '../../../../protocol/money.ts'
import type { LotChanges } from '../../../../protocol/office/copies.ts'
import { shiftLocalTime } from '../../../../protocol/values/local-time.ts'
import {
  bySchedule,
  patchSale,
  type SalePatch,
  type SaleView,
  type StaffTerms,
  termsFault,
} from '../../../../state-cluster/index.ts'

type SaleTerms = SaleView['terms']
type LotTerms = StaffTerms['terms']

interface Times {
  readonly opensAtMs?: number
  readonly closesAtMs?: number
}

type Shift = (atMs: number) => number

export interface CopyWishes {
  readonly title: string
  readonly practice: boolean
  readonly opensAt?: number
  readonly closesAt?: number
  readonly replace?: SalePatch
}

/** A rehearsal's first close is this far ahead, unless the request names one. */
const rehearsalMs = 3_600_000

/** Times keep their distances from each other on the clocks of `zone`. Those that would lie in the past are left for the organiser to enter. */
export function copySaleTerms(from: SaleTerms, wishes: CopyWishes, nowMs: number, zone: string): SaleTerms {
  const { closesAt, opensAt, practice, title } = wishes
  // The place and hours of collection name the old sale's dates, which the next winners must not be told.
  const undated = practice ? from : omit(from, ['collection'])
  const { requiresCard, sections, ...same } = patchSale(undated, wishes.replace ?? {})
  const measureShift = (name: keyof Times, toMs: number | undefined): Shift | undefined => {
    const times = [from, ...(sections ?? [])].flatMap((part) => part[name] ?? [])
    if (toMs === undefined || times.length === 0) return undefined
    return (atMs) => shiftLocalTime(atMs, { fromMs: Math.min(...times), toMs }, zone)
  }
  const shiftClose = measureShift(
    'closesAtMs',
    closesAt ?? (practice ? (opensAt ?? nowMs) + rehearsalMs : undefined),
  )
  const shiftOpening = measureShift('opensAtMs', opensAt)
  const opensNow = practice && opensAt === undefined
  function shift<Part extends Times>({ closesAtMs, opensAtMs, ...rest }: Part): Part {
    const opens =
      opensAtMs === undefined || opensNow ? 0 : ((shiftOpening ?? shiftClose)?.(opensAtMs) ?? opensAtMs)
    const closes = closesAtMs === undefined ? 0 : ((shiftClose ?? shiftOpening)?.(closesAtMs) ?? closesAtMs)
    return {
      ...rest,
      ...(opens > nowMs && { opensAtMs: opens }),
      ...(closes > nowMs && { closesAtMs: closes }),
    } as Part
  }
  return {
    ...shift(same),
    title,
    ...(sections && { sections: sections.map(shift) }),
    ...(opensAt !== undefined && shiftOpening === undefined && { opensAtMs: opensAt }),
    ...(closesAt !== undefined && shiftClose === undefined && { closesAtMs: closesAt }),
    ...(requiresCard && !practice && { requiresCard }),
  }
}

/** Drops what the lot had from its old sale, so that it follows the new one. */
export function copyLotTerms(lot: LotTerms, from: SaleTerms, to: SaleTerms, changes: LotChanges): LotTerms {
  const { bidsOnLadder, isLive, opensAtMs: _, section: sectionId, softClose, ...same } = lot
  const section = to.sections?.find(({ id }) => id === sectionId)
  const hasSchedule = (section?.closesAtMs ?? to.closesAtMs) !== undefined && lot.format === 'english'
  const hasOwnSoftClose = JSON.stringify(softClose) !== JSON.stringify(from.softClose)
  const terms = {
    ...same,
    ...(section && { section: section.id }),
    ...(hasSchedule && { durationMs: bySchedule }),
    ...(softClose && hasOwnSoftClose && { softClose }),
    ...(bidsOnLadder && !(isLive && lot.usesHouseIncrements) && { bidsOnLadder }),
  }
  return changes.lowerByPercent ? lowerPrices(terms, changes) : terms
}

function lowerPrices(terms: LotTerms, { lowerByPercent = 0, lowerReserves }: LotChanges): LotTerms {
  const { currency, item, openingBid, reserve } = terms
  const major = 10 ** digitsOf(currency)
  const lower = (amount: number): number => {
    const unit = amount % major === 0 ? major : 1
    return Math.min(amount, unit * Math.max(1, Math.round(((amount / unit) * (100 - lowerByPercent)) / 100)))
  }
  const described = { ...terms, ...(item !== undefined && { item: lowerEstimate(item, lower) }) }
  const lowered = {
    ...described,
    openingBid: lower(openingBid),
    ...(lowerReserves && reserve !== undefined && { reserve: Math.max(lower(reserve), lower(openingBid)) }),
  }
  // A format may tie the opening bid to other terms, as a Dutch lot does to its floor.
  return termsFault(lowered) === undefined ? lowered : described
}

/** An estimate in words stays as it is. */
function lowerEstimate(item: string, lower: (amount: number) => number): string {
  const details = Object(JSON.parse(item))
  const { high, low } = Object(details.estimate)
  if (!Number.isSafeInteger(low) || !Number.isSafeInteger(high)) return item
  return JSON.stringify({
    ...details,
    estimate: { low: lower(low), high: Math.max(lower(low), lower(high)) },
  })
}

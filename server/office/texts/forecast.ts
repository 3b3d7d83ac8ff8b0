/** Estimates the texts of a sale ahead of time, as if every guest agreed to them. Source: docs/internals/spec.md SMS11. */
import { maxBy, sumBy } from 'es-toolkit'
import { findDailyLimitFor } from '../../../lib/texts/send.ts'
import { type TextAccount, textDefaults } from '../../../lib/texts/settings.ts'
import type { TextForecast } from '../../../protocol/office/texts.ts'
import { isPractice } from '../../../protocol/sales/practice.ts'
import type { Cluster, SaleView } from '../../../state-cluster/index.ts'
import { readAllSales } from '../directory/all-sales.ts'

type Limits = Pick<TextAccount, 'perDay' | 'perSecond'> & Partial<Pick<TextAccount, 'countries'>>

const dayMs = 86_400_000
const outbidTextsPerGuest = 4
/** The share of the guests who are outbid in the busiest minute. */
const outbidAtPeak = 1 / 3
const secondsToTellWinners = 300
/** The segments per day that T-Mobile takes from a small registered sender in the United States. */
const carrierCap = 2_000

export function estimateTexts(
  guests: number,
  lots: number,
  limits: Limits = textDefaults,
): Omit<TextForecast, 'saleTitle'> {
  const invitations = { texts: guests, segmentsEach: 2 }
  const codes = { texts: guests, segmentsEach: 1 }
  const outbid = { texts: guests * outbidTextsPerGuest, segmentsEach: 1 }
  const wins = { texts: Math.min(guests, lots), segmentsEach: 2 }
  const all = [invitations, codes, outbid, wins]

  // Outbid texts stop first, and all other alerts count towards their limit.
  const perDayNeeded = findDailyLimitFor('outbid', invitations.texts + outbid.texts + wins.texts)
  const perSecondNeeded = Math.ceil(
    Math.max((guests * outbidAtPeak) / 60, (wins.texts * wins.segmentsEach) / secondsToTellWinners),
  )
  const segments = sumBy(all, ({ segmentsEach, texts }) => texts * segmentsEach)
  const mayReachCap = segments > carrierCap && (limits.countries?.includes('US') ?? true)
  return {
    guests,
    texts: sumBy(all, ({ texts }) => texts),
    segments,
    ...(perDayNeeded > limits.perDay && { perDayNeeded }),
    ...(perSecondNeeded > limits.perSecond && { perSecondNeeded }),
    ...(mayReachCap && { carrierCap }),
  }
}

/** A live sale has no closing time, so it counts for a day from its opening, or else for a month from its creation. */
function findEndMs({ effectiveClosesAtMs, madeMs, terms: { closesAtMs, opensAtMs } }: SaleView): number {
  return (
    effectiveClosesAtMs ?? closesAtMs ?? (opensAtMs === undefined ? madeMs + 30 * dayMs : opensAtMs + dayMs)
  )
}

/** For the coming sale with the most guests, if there is one. Rejects with `ClusterError`. */
export async function forecastTexts(
  cluster: Cluster,
  nowMs: number,
  limits: Limits | undefined,
): Promise<TextForecast | undefined> {
  const coming = (await readAllSales(cluster)).filter(
    (one) => one.paddles > 0 && !isPractice(one.id) && findEndMs(one) > nowMs,
  )
  const sale = maxBy(coming, ({ paddles }) => paddles)
  return sale && { saleTitle: sale.terms.title, ...estimateTexts(sale.paddles, sale.lots, limits) }
}

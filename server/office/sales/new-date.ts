/**
 * Works out a sale's new date in its time zone, so that the state machine receives only numbers.
 *
 * Source: docs/internals/spec.md DATE1, DATE5, DATE6.
 */

import { readPages } from '../../../lib/runtime/read-pages.ts'
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import { findTraits, hasAuctioneer } from '../../../protocol/sales/sale-kinds.ts'
import { addLocalTime, shiftLocalTime } from '../../../protocol/values/local-time.ts'
import { type Cluster, type Command, reads, type SaleView } from '../../../state-cluster/index.ts'
import { readIssuer } from '../billing/invoice-reader.ts'
import { lotsPerPage } from './routes.ts'

export type DateMove = NonNullable<Extract<Command, { type: 'edit_sale' }>['move']>

const dayMs = 86_400_000
/** The day on which the clocks go forward. */
const shortestDayMs = 23 * 3_600_000

export const findZone = async (cluster: Cluster, { terms }: SaleView): Promise<string> =>
  terms.timeZone ?? (await readIssuer(cluster)).timeZone

const listAnnounced = (terms: SaleView['terms']): number[] =>
  [terms, ...(terms.sections ?? [])]
    .flatMap(({ closesAtMs, opensAtMs }) => [opensAtMs, closesAtMs])
    .filter((atMs) => atMs !== undefined)

async function listTimes(cluster: Cluster, { id: saleId, stage, terms }: SaleView): Promise<number[]> {
  const pages = await readPages(async (after?: string) => {
    const page = { saleId, limit: lotsPerPage, ...(after !== undefined && { after }) }
    return (await cluster.read(stage === 'draft' ? reads.previews : reads.lots, page)) ?? { lots: [] }
  })
  const times = [
    ...listAnnounced(terms),
    ...pages.flatMap(({ lots }) => lots.flatMap((lot) => (lot.live ? [] : [lot.opensAt, lot.closesAt]))),
  ]
  return [...new Set(times)].sort((a, b) => a - b)
}

/** Has one step for each run of the sale's times that move equally far. */
async function tabulate(
  cluster: Cluster,
  sale: SaleView,
  shift: (atMs: number) => number,
  { namesDate = false } = {},
): Promise<DateMove> {
  const shifts = (await listTimes(cluster, sale))
    .map((fromMs) => ({ fromMs, byMs: shift(fromMs) - fromMs }))
    .filter(({ byMs }, at, all) => byMs !== all[at - 1]?.byMs)
  return { shifts, seenVersion: sale.version ?? 1, ...(!namesDate && { keepsDelays: true }) }
}

/** Whether the sale's terms state this time. A form's field has no seconds. */
const isAnnounced = ({ terms }: SaleView, atMs: number): boolean =>
  listAnnounced(terms).some((ms) => ms === atMs || ms - (ms % 60_000) === atMs)

/** The move in which `fromMs` becomes `toMs`. */
export async function planMove(
  cluster: Cluster,
  sale: SaleView,
  fromMs: number,
  toMs: number,
): Promise<DateMove> {
  const zone = await findZone(cluster, sale)
  return tabulate(cluster, sale, (atMs) => shiftLocalTime(atMs, { fromMs, toMs }, zone), {
    namesDate: isAnnounced(sale, fromMs),
  })
}

/** The move that an edit asks for by changing the sale's close, or the start of a live sale. */
export async function planEditedDate(
  cluster: Cluster,
  sale: SaleView,
  { closesAt, moveAll, opensAt, sections }: HttpBodyOf<'editSale'>,
): Promise<DateMove | undefined> {
  const { terms } = sale
  const [fromMs, toMs] =
    findTraits(terms).mainTime === 'opensAt' ? [terms.opensAtMs, opensAt] : [terms.closesAtMs, closesAt]
  if (fromMs === undefined || typeof toMs !== 'number' || toMs === fromMs) return undefined
  const leavesSections = terms.sections !== undefined && sections === undefined
  const movesAll = moveAll ?? (leavesSections && Math.abs(toMs - fromMs) >= shortestDayMs)
  return movesAll ? planMove(cluster, sale, fromMs, toMs) : undefined
}

/** Extending an event by a day or more puts it off. Whole days are calendar days. */
export async function planExtension(
  cluster: Cluster,
  sale: SaleView,
  byMs: number,
): Promise<DateMove | undefined> {
  const { stage, terms } = sale
  const isEvent = stage === undefined && (terms.sections !== undefined || hasAuctioneer(terms))
  if (!isEvent || byMs < shortestDayMs) return undefined
  const zone = await findZone(cluster, sale)
  return tabulate(cluster, sale, (atMs) =>
    byMs % dayMs === 0 ? addLocalTime(atMs, byMs, zone) : atMs + byMs,
  )
}

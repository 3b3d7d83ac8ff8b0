/** Prepares sales with bids for the jobs, through the HTTP API. */
import pLimit from 'p-limit'
import type { Random } from '../../lib/runtime/random.ts'
import type { Api } from '../old-house/api.ts'

const lotsPerRequest = 100
const bidsInFlight = 64
/** The opening bid and the increment of every lot. */
export const step = 100

export interface SeededSale {
  readonly id: string
  readonly lotIds: readonly string[]
}

/** Resolves with the bidders' tokens. */
export const registerBidders = (api: Api, count = 200): Promise<string[]> =>
  Promise.all(
    Array.from({ length: count }, (_, at) => api.issueToken(`bidder-${at}`, 'bidder', `Bidder ${at}`)),
  )

export const issueAuditorToken = async (api: Api): Promise<string> =>
  (await api.send<{ token: string }>('/tokens', { subject: 'auditor', roles: ['auditor'] })).token

/** Every bidder gets a paddle. `details` are further fields of the sale. */
export async function createSale(
  api: Api,
  lotCount: number,
  tokens: readonly string[],
  details: { readonly mode?: 'live'; readonly showsAdvanceBids?: true; readonly draft?: true } = {},
): Promise<SeededSale> {
  const { id } = await api.send('/sales', { title: 'Spring sale', ...details })
  const timing = details.mode === 'live' ? {} : { durationMs: 86_400_000 }
  const terms = { openingBid: step, increments: [{ from: 0, step }], ...timing }
  const lots = Array.from({ length: lotCount }, (_, at) => ({
    lot: String(at + 1),
    title: `Lamp ${at + 1}`,
    ...terms,
  }))
  for (let at = 0; at < lotCount; at += lotsPerRequest)
    await api.send(`/sales/${id}/lots/batch`, { lots: lots.slice(at, at + lotsPerRequest) })
  await Promise.all(tokens.map((token) => api.send(`/sales/${id}/paddle`, {}, token)))
  return { id, lotIds: lots.map(({ lot }) => `${id}:${lot}`) }
}

interface Bidding {
  readonly count: number
  /** A lot that has not been called takes only a maximum. */
  readonly kind?: 'exact' | 'max'
  readonly lotIds: readonly string[]
  readonly random: Random
  readonly tokens: readonly string[]
}

/** Each bid outbids another bidder. The lots take turns in a random order, so their events are mixed as in a timed sale. */
export async function placeBids(
  api: Api,
  { count, kind = 'exact', lotIds, random, tokens }: Bidding,
): Promise<void> {
  const lots = lotIds.map((auctionId) => ({ auctionId, bidderAt: 0, place: 0 }))
  for (let round = 0; round * lots.length < count; round++) {
    for (const lot of lots) {
      lot.bidderAt = (lot.bidderAt + 1 + random.below(tokens.length - 1)) % tokens.length
      lot.place = random.unit()
    }
    const turns = lots.toSorted((a, b) => a.place - b.place).slice(0, count - round * lots.length)
    await pLimit(bidsInFlight).map(turns, ({ auctionId, bidderAt }) =>
      api.send('/bids', { auctionId, amount: (round + 1) * step, kind }, tokens[bidderAt]),
    )
  }
}

/** Creates a sale with one bid on each lot, and a bidder for every three lots. */
export async function createSaleWithBids(api: Api, lotCount: number, random: Random): Promise<SeededSale> {
  const tokens = await registerBidders(api, Math.ceil(lotCount / 3))
  const sale = await createSale(api, lotCount, tokens)
  await placeBids(api, { count: lotCount, lotIds: sale.lotIds, random, tokens })
  return sale
}

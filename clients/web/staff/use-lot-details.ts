/** Reads what the public view of a lot lacks: the reserve, who is bidding, and the latest bids. */
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { SaleId } from '../../../protocol/ids.ts'
import type { DeskBody } from '../../../protocol/sales/live-sales.ts'
import type { PaddlesBody } from '../../../protocol/sales/sale-answers.ts'
import { callRoute } from '../../core/api/call.ts'
import { ProblemError } from '../../core/index.ts'
import { type HistoryLine, listHistory, nameLeadingLine } from '../../core/lots/bid-history.ts'
import { numberOf } from '../auction/sale-lots.ts'
import { allPages } from '../base/all-pages.ts'
import type { App } from '../base/app.ts'
import { useLive } from '../base/ui/use-live.ts'
import type { Holder } from './desk-words.ts'

const eventsShown = 20

export interface LotDetails {
  readonly id: AuctionView['id']
  readonly desk?: DeskBody | undefined
  readonly error?: string | undefined
  /** Newest first. */
  readonly history: readonly HistoryLine[]
  /** By public name. */
  readonly holders: ReadonlyMap<string, Holder>
}

type LotPaddle = PaddlesBody['paddles'][number]

/** The paddles that have bid on a lot. After a change of numbers, two of them can have the same public name. */
export async function readLotPaddles(
  http: App['http'],
  saleId: SaleId,
  lot: AuctionView,
): Promise<LotPaddle[]> {
  const pages = await allPages<number, PaddlesBody>((query) =>
    callRoute(http, 'GET /sales/:id/paddles', { id: saleId, query: { ...query, lot: numberOf(lot) } }),
  )
  return pages.flatMap(({ paddles }) => paddles)
}

/** Asks the desk if the leader's public name belongs to several of the lot's `paddles`. */
export async function findLeader(
  http: App['http'],
  lot: AuctionView,
  paddles: readonly LotPaddle[],
): Promise<Holder | undefined> {
  const named = paddles.filter(({ bidder }) => bidder === lot.highBidder)
  return named.length > 1
    ? (await callRoute(http, 'GET /auctions/:id/desk', { id: lot.id })).current
    : named[0]
}

/** Leaves out a public name that two people have used. */
function indexHolders(paddles: readonly LotPaddle[]): Map<string, LotPaddle> {
  const holders = new Map(paddles.map((one) => [one.bidder ?? '', one]))
  const shared = paddles.filter((one) => holders.get(one.bidder ?? '') !== one)
  for (const { bidder = '' } of shared) holders.delete(bidder)
  return holders
}

export const readHolders = (
  http: App['http'],
  saleId: SaleId,
  lot: AuctionView,
): Promise<Map<string, LotPaddle>> => readLotPaddles(http, saleId, lot).then(indexHolders)

/** The window of events moves in steps, so that most bids arrive through a read that is already live. */
const findWindowStart = ({ seq }: AuctionView): number => Math.max(0, seq - (seq % eventsShown) - eventsShown)

async function readDetails(http: App['http'], saleId: SaleId, lot: AuctionView): Promise<LotDetails> {
  const hasBids = lot.price !== null
  const [desk, page, found] = await Promise.all([
    // The desk also works for staff who may not read these details.
    callRoute(http, 'GET /auctions/:id/desk', { id: lot.id }).catch((error: unknown) => {
      if (error instanceof ProblemError && error.problem.status < 500) return undefined
      throw error
    }),
    hasBids ? http.bids(lot.id, { after: findWindowStart(lot), limit: 2 * eventsShown }) : undefined,
    hasBids ? readHolders(http, saleId, lot) : undefined,
  ])
  const holders = new Map<string, Holder>(found)
  if (desk?.current && desk.auction.highBidder !== null) holders.set(desk.auction.highBidder, desk.current)
  const history = nameLeadingLine(listHistory(page?.bids ?? []), desk?.auction ?? lot).reverse()
  return { id: lot.id, desk, history, holders }
}

/** The result may be a moment older than `lot`, but never belongs to another lot. */
export function useLotDetails(saleId: SaleId, lot: AuctionView): LotDetails {
  const { data, error } = useLive(
    (http) => readDetails(http, saleId, lot),
    [lot.id, lot.price === null, findWindowStart(lot)],
  )
  return data?.id === lot.id ? { ...data, error } : { id: lot.id, error, history: [], holders: new Map() }
}

/** Reads what the public view of a lot lacks: the reserve, who is bidding, and the latest bids. */
import { useLayoutEffect, useMemo, useState } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { SaleId } from '../../../protocol/ids.ts'
import type { DeskBody } from '../../../protocol/sales/live-sales.ts'
import type { PaddlesBody } from '../../../protocol/sales/sale-answers.ts'
import { type HistoryLine, listHistory } from '../../core/bid-history.ts'
import { ProblemError } from '../../core/index.ts'
import { readDesk } from '../../core/live-sales.ts'
import { numberOf } from '../auction/sale-lots.ts'
import { allPages } from '../base/all-pages.ts'
import { type App, sentenceFor } from '../base/app.ts'
import { useApp } from '../base/ui/app-context.ts'
import type { Holder } from './desk-words.ts'

const eventsShown = 20
/** The pause between two reads, so that a flood of bids is not a flood of requests. */
const pauseMs = 150
const retryMs = 2_000

export interface LotDetails {
  readonly id: AuctionView['id']
  readonly desk?: DeskBody | undefined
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
    http.paddles(saleId, { ...query, lot: numberOf(lot) }),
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
  return named.length > 1 ? (await readDesk(http, lot.id)).current : named[0]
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

async function readDetails(http: App['http'], saleId: SaleId, lot: AuctionView): Promise<LotDetails> {
  const hasBids = lot.price !== null
  const [desk, page, found] = await Promise.all([
    // A deployment that is still being upgraded has no such read, and the desk works without it.
    readDesk(http, lot.id).catch((error: unknown) => {
      if (error instanceof ProblemError && error.problem.status < 500) return undefined
      throw error
    }),
    hasBids
      ? http.bids(lot.id, { after: Math.max(0, lot.seq - eventsShown), limit: eventsShown })
      : undefined,
    hasBids ? readHolders(http, saleId, lot) : undefined,
  ])
  const holders = new Map<string, Holder>(found)
  if (desk?.current && desk.auction.highBidder !== null) holders.set(desk.auction.highBidder, desk.current)
  return { id: lot.id, desk, history: listHistory(page?.bids ?? []).reverse(), holders }
}

/** The result may be a moment older than `lot`, but never belongs to another lot. */
export function useLotDetails(saleId: SaleId, lot: AuctionView): LotDetails {
  const { http } = useApp()
  const [details, setDetails] = useState<LotDetails>()
  const reader = useMemo(() => ({ wanted: undefined as AuctionView | undefined, isBusy: false }), [])
  async function readWhileWanted(): Promise<void> {
    reader.isBusy = true
    for (let wanted = reader.wanted; wanted !== undefined; wanted = reader.wanted) {
      let waitMs = pauseMs
      try {
        setDetails(await readDetails(http, saleId, wanted))
      } catch (error) {
        // The masthead shows a lost connection. `sentenceFor` rethrows programming errors.
        sentenceFor(error)
        if (!(error instanceof ProblemError) || error.problem.status >= 500) waitMs = retryMs
      }
      if (reader.wanted === wanted && waitMs === pauseMs) reader.wanted = undefined
      await new Promise((resolve) => setTimeout(resolve, waitMs))
    }
    reader.isBusy = false
  }
  useLayoutEffect(() => {
    reader.wanted = lot
    if (!reader.isBusy) void readWhileWanted()
    return () => {
      reader.wanted = undefined
    }
  }, [lot.id, lot.seq, lot.status])
  return details?.id === lot.id ? details : { id: lot.id, history: [], holders: new Map() }
}

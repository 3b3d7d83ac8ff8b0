/**
 * Replays a recorded sale on a server and compares the outcomes.
 *
 * Each auction is created, receives its recorded bids, and is closed. Auctions run concurrently, but within
 * an auction each bid waits for the response to the previous one. Refused bids are counted and not retried.
 */

import { randomUUID } from 'node:crypto'
import { sleep, systemClock } from '../../../lib/runtime/clock.ts'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { areBidsSealed } from '../../../protocol/auctions/formats.ts'
import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import { durationMsMax, pageLimitMax, titleLengthMax } from '../../../protocol/limits.ts'
import type { Amount, IncrementTable } from '../../../protocol/money.ts'
import type { BidKind } from '../../../protocol/values/fields.ts'
import { type BidOutcome, type HouseHttp, isEnded, type Session } from '../../core/index.ts'
import type { Target } from '../target.ts'
import { clip, plain } from '../text.ts'
import { Bidders } from './bidders.ts'
import { type RecordedAuction, type RecordedBid, showsMaxima } from './recorded-sale.ts'
import type { Rules } from './rules.ts'

/**
 * Why an outcome differs from the recorded one.
 * - `hidden_reserve`: the recorded price is the winner's maximum, so a reserve probably raised it.
 * - `plain_bids`: likewise, but the whole sale appears to use exact bids rather than hidden maximums.
 * - `differs`: there is no known explanation.
 */
export type Difference = 'hidden_reserve' | 'plain_bids' | 'differs'

/** A sale needs this many auctions with several bids before it can be judged to use exact bids. */
const plainAuctionsMin = 3

export interface AuctionResult {
  readonly recorded: RecordedAuction
  readonly auctionId: AuctionId
  /** Absent if the auction did not sell. */
  readonly price?: Amount
  readonly winner?: string
  /** Absent if the winner and the price match the recording. */
  readonly difference?: Difference
  readonly bidsAccepted: number
  readonly extensions: number
  /** The number of rejected bids for each rejection code. */
  readonly bidsRefused: Readonly<Record<string, number>>
}

export interface RehearsalOptions {
  readonly target: Target
  readonly operatorToken: string
  readonly currency: string
  /** Whether recorded bids are placed as hidden maximums or as exact bids. */
  readonly kind: BidKind
  /** Default: the server's increments. */
  readonly increments?: IncrementTable
  readonly rules: Rules
  /** How many auctions run at the same time. */
  readonly concurrency: number
  readonly signal: AbortSignal
  readonly onBid: () => void
  readonly onAuction: (result: AuctionResult) => void
}

/** Enough retries to outlast a restart. The backoff grows from 250 ms to 15 s. */
const unreachableRepeatsMax = 10
const sellerTtlSeconds = 7 * 24 * 60 * 60

/** The results of placing one auction's bids. */
interface Placed {
  /** The recorded bidder's name for each accepted bid, by the event's `seq`. */
  readonly bidderOfSeq: ReadonlyMap<number, string>
  /** Each bidder's highest accepted amount. */
  readonly maximumOf: ReadonlyMap<string, Amount>
  readonly refused: Readonly<Record<string, number>>
}

/** Resolves when all auctions have run, or early when the signal says stop. Returns how many bidders took part. */
export async function rehearse(sale: readonly RecordedAuction[], options: RehearsalOptions): Promise<number> {
  const bidders = new Bidders(options.target, options.operatorToken, unreachableRepeatsMax)
  // Fail immediately if the server is unreachable now. Later requests retry through a restart.
  await options.target.http(options.operatorToken).auctions({ limit: 1 })
  const waiting = sale.values()
  const atMaximum = isPlain(sale) ? 'plain_bids' : 'hidden_reserve'
  const runSome = async (): Promise<void> => {
    const http = await sellerOf(options)
    for (const recorded of waiting) {
      if (options.signal.aborted) return
      const { placed, ...result } = await rehearseOne(recorded, http, bidders, options)
      const difference = differenceOf(result, placed, atMaximum)
      options.onAuction(difference === undefined ? result : { ...result, difference })
    }
  }
  try {
    await Promise.all(Array.from({ length: Math.min(options.concurrency, sale.length) }, runSome))
  } finally {
    bidders.close()
  }
  return bidders.size
}

/**
 * Whether a sale appears to use exact bids: it has enough contested auctions, and none shows hidden maximums.
 */
function isPlain(sale: readonly RecordedAuction[]): boolean {
  return sale.filter(({ bids }) => bids.length > 1).length >= plainAuctionsMin && !sale.some(showsMaxima)
}

/**
 * Creates a seller for one concurrent worker. The server remembers a limited number of request ids per
 * subject, so with a shared seller, other workers could push a request out before its retry arrives.
 */
async function sellerOf({ target, operatorToken }: RehearsalOptions): Promise<HouseHttp> {
  const operator = target.http(operatorToken, { unreachableRepeatsMax })
  const subject = `rehearsal-${randomUUID()}` as SubjectId
  const { token } = await operator.issueToken({ subject, roles: ['seller'], ttlSeconds: sellerTtlSeconds })
  return target.http(token, { unreachableRepeatsMax })
}

async function rehearseOne(
  recorded: RecordedAuction,
  http: HouseHttp,
  bidders: Bidders,
  { currency, increments, kind, onBid, rules, signal }: RehearsalOptions,
): Promise<AuctionResult & { readonly placed: Placed }> {
  const { dayTakesMs } = rules
  // In a timed replay, register and connect the bidders first, so that this does not delay their bids.
  if (dayTakesMs !== undefined)
    for (const { bidder } of recorded.bids) await bidders.with(bidder, (session) => session.opened())
  const { id: auctionId } = await http.createAuction({
    title: clip(plain(`${recorded.item} (${recorded.id})`).trim(), titleLengthMax),
    tags: ['rehearsal'],
    currency,
    openingBid: recorded.openingBid,
    durationMs: durationMsMax,
    ...(increments === undefined ? {} : { increments }),
    ...rules.termsOf(recorded),
  })
  // The clock starts when the response arrives, so no bid is placed earlier than recorded.
  const openedMs = systemClock.monotonicMs()
  const placed = await placeAll(recorded.bids, bidders, async (session, { amount, time }) => {
    if (dayTakesMs !== undefined) await untilMoment(openedMs + time * dayTakesMs, signal)
    onBid()
    return await session.placeBid({ auctionId, amount, kind })
  })
  const view =
    dayTakesMs === undefined ? await http.manage(auctionId, 'close') : await endOf(auctionId, http, signal)
  const findWinner = () =>
    areBidsSealed(view) ? sealedWinnerOf(auctionId, bidders, placed) : winnerOf(view, http, placed)
  const winner = typeof view.winner === 'string' ? await findWinner() : undefined
  return {
    recorded,
    auctionId,
    placed,
    ...(typeof view.hammerPrice === 'number' ? { price: view.hammerPrice } : {}),
    ...(winner === undefined ? {} : { winner }),
    bidsAccepted: Object.values(placed.refused).reduce((rest, count) => rest - count, recorded.bids.length),
    extensions: view.extensions,
    bidsRefused: placed.refused,
  }
}

const pollMs = 250

/** Sleeps in short steps, because a single timer cannot wait for weeks. */
async function untilMoment(monotonicMs: number, signal: AbortSignal): Promise<void> {
  const leftMs = (): number => monotonicMs - systemClock.monotonicMs()
  while (leftMs() > 0 && !signal.aborted) await sleep(systemClock, Math.min(pollMs, leftMs()), signal)
}

/** Waits until the auction ends. After Ctrl-C, closes it immediately. */
async function endOf(auctionId: AuctionId, http: HouseHttp, signal: AbortSignal): Promise<AuctionView> {
  for (;;) {
    const view = await http.auction(auctionId)
    if (isEnded(view)) return view
    if (signal.aborted) return await http.manage(auctionId, 'close')
    await sleep(systemClock, pollMs, signal)
  }
}

/** Sealed bids have no public history, so this checks each bidder's own standing, highest bid first. */
async function sealedWinnerOf(
  auctionId: AuctionId,
  bidders: Bidders,
  { maximumOf }: Placed,
): Promise<string | undefined> {
  for (const [name] of [...maximumOf].sort(([, a], [, b]) => b - a))
    if ((await (await bidders.httpOf(name)).auction(auctionId)).you?.status === 'won') return name
  return undefined
}

async function placeAll(
  bids: readonly RecordedBid[],
  bidders: Bidders,
  place: (session: Session, bid: RecordedBid) => Promise<BidOutcome>,
): Promise<Placed> {
  const bidderOfSeq = new Map<number, string>()
  const maximumOf = new Map<string, Amount>()
  const refused: Record<string, number> = {}
  for (const bid of bids) {
    const { amount, bidder } = bid
    const outcome = await bidders.with(bidder, (session) => place(session, bid))
    if (outcome.type === 'bid_rejected') refused[outcome.code] = (refused[outcome.code] ?? 0) + 1
    else {
      bidderOfSeq.set(outcome.seq, bidder)
      maximumOf.set(bidder, Math.max(amount, maximumOf.get(bidder) ?? 0))
    }
  }
  return { bidderOfSeq, maximumOf, refused }
}

/** Finds the winner's recorded name, by looking up the winner's alias in the public bid history. */
async function winnerOf(view: AuctionView, http: HouseHttp, placed: Placed): Promise<string | undefined> {
  let after: number | undefined = 0
  while (after !== undefined) {
    const page: Awaited<ReturnType<HouseHttp['bids']>> = await http.bids(view.id, {
      after,
      limit: pageLimitMax,
    })
    const bid = page.bids.find((entry) => entry.bidder === view.winner)
    if (bid !== undefined) return placed.bidderOfSeq.get(bid.seq)
    after = page.next
  }
  return undefined
}

/**
 * Classifies a difference from the recording. A reserve can only raise the price, up to the winner's maximum.
 * `atMaximum` is the explanation to give when the recorded price equals that maximum.
 */
function differenceOf(
  { recorded, price, winner }: Pick<AuctionResult, 'recorded' | 'price' | 'winner'>,
  { maximumOf }: Placed,
  atMaximum: Difference,
): Difference | undefined {
  if (winner === undefined || price === undefined || winner !== recorded.winner) return 'differs'
  if (price === recorded.price) return undefined
  return price < recorded.price && maximumOf.get(winner) === recorded.price ? atMaximum : 'differs'
}

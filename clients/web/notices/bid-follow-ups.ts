/** The work after a bid that lost its response or came too late. No bid needs this code in order to be sent. */
import type { AuctionView, Standing } from '../../../protocol/auctions/auction-view.ts'
import { type BidOutcome, ClientError, isEnded, ProblemError, type Session } from '../../core/index.ts'
import { readOwnLots } from '../../core/lots/read-own-lots.ts'
import { platformClock } from '../../core/platform.ts'
import { bidAgainWords, hasTimeAgain } from '../auction/bid-words.ts'
import { type App, sentenceFor, watchForStaleReads } from '../base/app.ts'
import { bidMoney } from '../base/bid-money.ts'
import { type MoneyText, t } from '../base/text.ts'
import type { BidResult, SentBid, SentBidNotices } from './sent-bid-types.ts'

const retryMs = 3_000
/** A bid from an abandoned socket can arrive until the server has dropped that socket. */
const inTransitMs = 60_000
/** The server remembers a request for ten minutes. The margin is for the device's clock. */
const rememberedMs = 540_000

type Client = Pick<App, 'http' | 'session'>

/** Repeats an attempt until it has a result. Resolves with `undefined` if the session closes first. */
async function keepTrying<Result>(
  session: Session,
  attempt: () => Promise<Result | undefined>,
): Promise<Result | undefined> {
  while (session.state.name !== 'closed') {
    const result = await attempt()
    if (result !== undefined) return result
    await new Promise<void>((resolve) => platformClock.setTimer(retryMs, resolve))
  }
  return undefined
}

/** Resolves with the server's response to the bid, or else with what the lack of one proves. `lastSentMs` is monotonic. */
export async function findOutcome(
  client: Client,
  bid: SentBid,
  lastSentMs: number,
): Promise<BidOutcome | BidResult | undefined> {
  const { session } = client
  if (bid.frame?.type === 'reveal_bid')
    return await keepTrying(session, () => checkReveal(client, bid, lastSentMs))

  const record = await keepTrying(session, createLookUp(session, bid, lastSentMs))
  if (record === 'never_arrived') return { status: 'not_placed' }
  if (record !== 'forgotten') return record

  const lot = await keepTrying(session, () => readLot(client, bid))
  if (lot === undefined) return undefined
  return { status: 'unknown', reason: typeof lot === 'string' ? lot : describeStanding(lot) }
}

const isInTransit = (lastSentMs: number): boolean => platformClock.monotonicMs() - lastSentMs <= inTransitMs

/** Pages repeat a reveal, and every copy has the same effect. So the standing decides, and not the fate of one request. */
async function checkReveal(client: Client, bid: SentBid, lastSentMs: number): Promise<BidResult | undefined> {
  const mayStillArrive = isInTransit(lastSentMs)
  const lot = await readLot(client, bid)
  if (lot === undefined) return undefined
  if (typeof lot === 'string') return { status: 'unknown', reason: lot }

  const { commitment, maxBid } = lot.you ?? {}
  if (commitment === undefined && maxBid !== undefined) return { status: 'accepted' }
  if (isEnded(lot)) return { status: 'not_placed' }
  if (mayStillArrive) return undefined
  return { status: 'not_placed', reason: t`Reveal it before the deadline, or it does not count.` }
}

/** A reveal can be refused although another copy, perhaps from another tab, has counted. Resolves with a result only then. */
export async function findOtherReveal(client: Client, bid: SentBid): Promise<BidResult | undefined> {
  const result = await keepTrying(client.session, () => checkReveal(client, bid, Number.NEGATIVE_INFINITY))
  return result?.status === 'accepted' ? result : undefined
}

function createLookUp(
  session: Session,
  { frame, sentAtMs = 0 }: SentBid,
  lastSentMs: number,
): () => Promise<BidOutcome | 'never_arrived' | 'forgotten' | undefined> {
  return async () => {
    if (frame === undefined) return 'forgotten'
    const mayStillArrive = isInTransit(lastSentMs)
    try {
      const outcome = await session.lookUpBid(frame)
      if (outcome !== undefined || mayStillArrive) return outcome
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      return error.code === 'frame_refused' ? 'forgotten' : undefined
    }

    const ageMs = platformClock.nowMs() - sentAtMs
    return ageMs >= 0 && ageMs < rememberedMs ? 'never_arrived' : 'forgotten'
  }
}

/** Resolves with the lot, with the reason why the bidder cannot see it, or with `undefined` if there is no current response. */
async function readLot({ http }: Client, { auctionId }: SentBid): Promise<AuctionView | string | undefined> {
  const mayBeStale = watchForStaleReads()
  try {
    // Only the bidder's own list has a written bid that waits for the call.
    const { auctions } = await readOwnLots(http)
    const auction = auctions.find(({ id }) => id === auctionId) ?? (await http.auction(auctionId))
    return mayBeStale() ? undefined : auction
  } catch (error) {
    const reason = sentenceFor(error)
    return error instanceof ProblemError && [403, 404].includes(error.problem.status) ? reason : undefined
  }
}

/** In the past tense, because the notice stays while the bidding goes on. */
function describeStanding(auction: AuctionView): string {
  const { commitment, maxBid, status, writtenBid } = auction.you ?? {}
  if (status === 'won') return t`You won this lot.`
  if (status === 'lost') return t`Bidding has ended, and you did not win.`
  if (commitment !== undefined) return t`When we checked, you had a hidden bid on this lot.`

  const sentences = [
    maxBid !== undefined && describeBid(bidMoney(maxBid, auction), status),
    writtenBid !== undefined &&
      t`When we checked, you had a bid of ${bidMoney(writtenBid, auction)} left with our staff.`,
  ]
  return sentences.filter(Boolean).join(' ') || t`When we checked, you had no bid on this lot.`
}

function describeBid(amount: MoneyText, status: Standing['status'] | undefined): string {
  if (status === 'winning') return t`When we checked, you were in the lead with your bid of ${amount}.`
  return status === 'outbid'
    ? t`When we checked, your bid of ${amount} had been outbid.`
    : t`When we checked, your bid was ${amount}.`
}

/** A failure can extend a lot just after it has refused a bid. Source: docs/internals/spec.md TAP7. */
export function watchForExtension(
  session: Session,
  bids: SentBidNotices,
  bid: SentBid,
  missedClose = 0,
): void {
  if (!bids.isLatest(bid)) return
  const lot = session.lot(bid.auctionId)
  let isInvited = false
  let unsubscribe: (() => void) | undefined

  function look(): void {
    const { auction } = lot.getSnapshot()
    if (auction === undefined) return
    if (!bids.isLatest(bid) || isEnded(auction)) {
      if (isInvited) bids.dismiss(bid)
      unsubscribe?.()
    } else if (!isInvited && auction.closesAt > missedClose && hasTimeAgain(auction, session.serverNowMs())) {
      isInvited = true
      bids.show(bid, { status: 'not_placed', reason: bidAgainWords })
    }
  }

  unsubscribe = lot.subscribe(look)
  look()
}

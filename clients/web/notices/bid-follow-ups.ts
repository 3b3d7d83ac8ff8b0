/** The work after a bid that lost its response or came too late. No bid needs this code in order to be sent. */
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { type BidOutcome, ClientError, isEnded, ProblemError, type Session } from '../../core/index.ts'
import { platformClock } from '../../core/platform.ts'
import { bidAgainWords, hasTimeAgain } from '../auction/bid-words.ts'
import { type App, sentenceFor, watchForStaleReads } from '../base/app.ts'
import { bidMoney } from '../base/bid-money.ts'
import { t } from '../base/text.ts'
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
  const record = await keepTrying(session, createLookUp(session, bid, lastSentMs))
  if (record === 'never_arrived') return { status: 'not_placed' }
  if (record !== 'forgotten') return record

  const reason = await keepTrying(session, () => readStanding(client, bid))
  return reason === undefined ? undefined : { status: 'unknown', reason }
}

function createLookUp(
  session: Session,
  { frame, sentAtMs = 0 }: SentBid,
  lastSentMs: number,
): () => Promise<BidOutcome | 'never_arrived' | 'forgotten' | undefined> {
  return async () => {
    if (frame === undefined) return 'forgotten'
    const mayStillArrive = platformClock.monotonicMs() - lastSentMs <= inTransitMs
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

/** Resolves with `undefined` if the server has given no current response. */
async function readStanding({ http }: Client, { auctionId }: SentBid): Promise<string | undefined> {
  const mayBeStale = watchForStaleReads()
  try {
    const auction = await http.auction(auctionId)
    return mayBeStale() ? undefined : describeStanding(auction)
  } catch (error) {
    const reason = sentenceFor(error)
    return error instanceof ProblemError && [403, 404].includes(error.problem.status) ? reason : undefined
  }
}

/** In the past tense, because the notice stays while the bidding goes on. */
function describeStanding(auction: AuctionView): string {
  const { commitment, maxBid, status } = auction.you ?? {}
  if (status === 'won') return t`You won this lot.`
  if (status === 'lost') return t`Bidding has ended, and you did not win.`
  if (commitment !== undefined) return t`When we checked, you had a hidden bid on this lot.`
  if (maxBid === undefined) return t`When we checked, you had no bid on this lot.`

  const amount = bidMoney(maxBid, auction)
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

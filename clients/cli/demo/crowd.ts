/**
 * The bidders of `martillo cluster --demo`: ordinary WebSocket clients that write down every response.
 *
 * A few auctions are always open, and each that ends is replaced. `audit` compares the bidders' records with the
 * history that the servers return, and trusts nothing else.
 */
import { randomUUID } from 'node:crypto'
import { sample } from 'es-toolkit'
import { sleep, systemClock } from '../../../lib/runtime/clock.ts'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId, RequestId } from '../../../protocol/ids.ts'
import { ClientError, type HouseHttp, isEnded, ProblemError, type Session } from '../../core/index.ts'
import type { Target } from '../target.ts'
import { type Audit, type BidRecord, compareWithHistory } from './bid-records.ts'
import { type Fairness, FairnessRecord, inTimeMs } from './fairness.ts'
import { things } from './things.ts'

export type { Audit }

const names = ['Ana', 'Ben', 'Carla', 'Dmitri', 'Elif', 'Farid']
/** The duration of the auctions in each slot. They differ, so that closes fall at any moment of a failure. */
const durationsMs = [17_000, 23_000, 31_000]
/** The duration of an auction that is opened for a failure to strike. */
const shortDurationMs = 6_000
const pauseMsMax = 500
const retryMs = 500
const patienceMs = 60_000
/** Older auctions get a last audit and are forgotten, so that a demo can run for days. */
const auditedLotsMax = 60

export interface Crowd {
  /** The longest that any bid has waited for its response since the last call, bids still waiting included. */
  takeLongestWaitMs(): number
  /** Resolves once each bid now in flight has its response, and a new one has been acknowledged. */
  untilBidsFlow(signal: AbortSignal): Promise<void>
  /** Opens a short auction, and resolves a few seconds before its close. Every bidder then bids once more, just in time. */
  untilLastSeconds(signal: AbortSignal): Promise<void>
  readFairness(): Fairness
  /** Totals since the start. Rejects if the history stays unreadable. */
  audit(): Promise<Audit>
  /** Ends the bidding, and waits for the last responses. */
  stop(): Promise<void>
}

interface Bidder {
  readonly http: HouseHttp
  readonly session: Session
  /** The open auctions, as this bidder's own socket shows them. */
  readonly views: Map<AuctionId, AuctionView>
  /** For each auction, the asking bid after its own last bid. While that is current, it leads. */
  readonly leadsAt: Map<AuctionId, number>
  /** When its bid in flight was sent, in monotonic ms. */
  waitingSinceMs: number | undefined
}

/** `onOpened` receives each new auction. */
export async function startCrowd(target: Target, onOpened: (auction: AuctionView) => void): Promise<Crowd> {
  const bidders: Bidder[] = []
  for (const name of names) {
    const key = randomUUID() as RequestId
    const { token } = await persist(() => target.http().registerBuyer({ name }, key))
    const unlimited = Number.POSITIVE_INFINITY
    const limits = { attemptsMax: unlimited, firstAttemptsMax: unlimited, bidPatienceMs: patienceMs }
    const session = target.session(token, limits)
    const http = target.http(token)
    bidders.push({ http, session, views: new Map(), leadsAt: new Map(), waitingSinceMs: undefined })
  }
  return new RecordingCrowd(target.http(await target.requireManagingToken()), bidders, onOpened)
}

/** Whether an error is the server's or the network's, and not a bug. */
export const isOperational = (error: unknown): boolean =>
  error instanceof ClientError || error instanceof ProblemError

/** Retries an idempotent request while servers or leaders are being replaced. */
export async function persist<Result>(request: () => Promise<Result>): Promise<Result> {
  for (const untilMs = systemClock.monotonicMs() + patienceMs; ; await sleep(systemClock, retryMs)) {
    try {
      return await request()
    } catch (error) {
      const isFinal = error instanceof ProblemError && error.problem.status < 500
      if (!isOperational(error) || isFinal || systemClock.monotonicMs() > untilMs) throw error
    }
  }
}

class RecordingCrowd implements Crowd {
  readonly #seller: HouseHttp
  readonly #bidders: readonly Bidder[]
  readonly #onOpened: (auction: AuctionView) => void
  readonly #stopping = new AbortController()
  readonly #bidding: Promise<unknown>
  readonly #fairness = new FairnessRecord(systemClock)
  /** The bids that were sent just in time for the latest short auction. */
  #lastBids: Promise<unknown> = Promise.resolve()
  /** For each auction, oldest first, each bidder's records. */
  readonly #records = new Map<AuctionId, Map<Bidder, BidRecord[]>>()
  readonly #forgotten: Audit = { acknowledged: 0, lost: 0, wrong: 0, unanswered: 0 }
  #audits: Promise<unknown> = Promise.resolve()
  #longestWaitMs = 0
  /** When the most recent of the acknowledged bids was sent. */
  #acknowledgedSentMs = 0
  #opened = 0

  constructor(seller: HouseHttp, bidders: readonly Bidder[], onOpened: (auction: AuctionView) => void) {
    this.#seller = seller
    this.#bidders = bidders
    this.#onOpened = onOpened
    this.#bidding = Promise.all(bidders.map((bidder) => this.#keepBidding(bidder)))
    for (const durationMs of durationsMs) void this.#keepSelling(durationMs)
  }

  takeLongestWaitMs(): number {
    const nowMs = systemClock.monotonicMs()
    const waits = this.#bidders.map(({ waitingSinceMs = nowMs }) => nowMs - waitingSinceMs)
    const longestMs = Math.max(this.#longestWaitMs, ...waits)
    this.#longestWaitMs = 0
    return Math.round(longestMs)
  }

  async untilBidsFlow(signal: AbortSignal): Promise<void> {
    const sinceMs = systemClock.monotonicMs()
    const isWaiting = ({ waitingSinceMs = sinceMs }: Bidder): boolean => waitingSinceMs < sinceMs
    const either = AbortSignal.any([signal, this.#stopping.signal])
    while (!either.aborted && (this.#acknowledgedSentMs < sinceMs || this.#bidders.some(isWaiting)))
      await sleep(systemClock, 50, either)
  }

  async untilLastSeconds(signal: AbortSignal): Promise<void> {
    const { closesAt, id } = await this.#open(shortDurationMs)
    void this.#follow(id, shortDurationMs)
    const sleepUntil = ({ session }: Bidder, leadMs: number): Promise<void> =>
      sleep(systemClock, Math.max(0, closesAt - leadMs - session.serverNowMs()), signal)

    const bids = this.#bidders.map(async (bidder) => {
      await sleepUntil(bidder, inTimeMs + 100)
      const view = bidder.views.get(id)
      if (view !== undefined && !signal.aborted) await this.#bid(bidder, view)
    })
    this.#lastBids = Promise.all([this.#lastBids, ...bids])
    await sleepUntil(sample(this.#bidders), inTimeMs + 200 + Math.random() * 2_000)
  }

  readFairness(): Fairness {
    return this.#fairness.read()
  }

  audit(): Promise<Audit> {
    const audit = this.#audits.then(() => this.#auditNow())
    this.#audits = audit.catch(() => undefined)
    return audit
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await Promise.all([this.#bidding, this.#lastBids])
    for (const { session } of this.#bidders) session.close()
  }

  async #auditNow(): Promise<Audit> {
    const total = { ...this.#forgotten }
    const lots = [...this.#records]
    for (const [at, [auctionId, byBidder]] of lots.entries()) {
      // The records are copied first: a bid that is acknowledged during the read need not be in it.
      const audits = await Promise.all(
        [...byBidder].map(([{ http }, records]) =>
          persist(() => compareWithHistory([...records], auctionId, http)),
        ),
      )
      const isOld = at < lots.length - auditedLotsMax
      for (const audit of audits) {
        addTo(total, audit)
        if (isOld) addTo(this.#forgotten, audit)
      }
      if (isOld) this.#records.delete(auctionId)
    }
    return total
  }

  async #keepSelling(durationMs: number): Promise<void> {
    const { signal } = this.#stopping
    while (!signal.aborted) {
      try {
        const { id } = await this.#open(durationMs)
        await this.#follow(id, durationMs)
        if (this.#records.size > 2 * auditedLotsMax) await this.audit()
      } catch (error) {
        if (!isOperational(error)) throw error
        await sleep(systemClock, retryMs, signal)
      }
    }
  }

  /** Lets every bidder watch an auction until it has ended. */
  async #follow(auctionId: AuctionId, durationMs: number): Promise<void> {
    const { signal } = this.#stopping
    const endWatches = this.#bidders.map((bidder) => watch(bidder, auctionId, this.#fairness))
    await sleep(systemClock, durationMs, signal)
    const isOpen = ({ views }: Bidder): boolean => views.has(auctionId)
    while (!signal.aborted && this.#bidders.some(isOpen)) await sleep(systemClock, 200, signal)
    for (const end of endWatches) end()
  }

  async #open(durationMs: number): Promise<AuctionView> {
    const { tags, title } = things[this.#opened++ % things.length] as (typeof things)[number]
    const increments = [{ from: 0, step: 100 }]
    const terms = { title, tags: [...tags], openingBid: 1_000, increments, durationMs }
    const key = randomUUID() as RequestId
    const auction = await persist(() => this.#seller.createAuction(terms, key))
    this.#records.set(auction.id, new Map(this.#bidders.map((bidder) => [bidder, []])))
    this.#onOpened(auction)
    return auction
  }

  async #keepBidding(bidder: Bidder): Promise<void> {
    const { signal } = this.#stopping
    while (!signal.aborted) {
      const wanted = [...bidder.views.values()].filter(
        ({ askingBid, id }) => askingBid > (bidder.leadsAt.get(id) ?? 0),
      )
      if (wanted.length > 0) await this.#bid(bidder, sample(wanted))
      await sleep(systemClock, Math.random() * pauseMsMax, signal)
    }
  }

  async #bid(bidder: Bidder, { askingBid: amount, id: auctionId }: AuctionView): Promise<void> {
    const requestId = randomUUID() as RequestId
    const sentMs = systemClock.monotonicMs()
    bidder.waitingSinceMs ??= sentMs
    const response = await this.#fairness
      .placeBid(bidder.session, { auctionId, amount, kind: 'exact', requestId })
      .catch((error: unknown) => (isOperational(error) ? undefined : Promise.reject(error)))
    if (bidder.waitingSinceMs === sentMs) bidder.waitingSinceMs = undefined
    this.#longestWaitMs = Math.max(this.#longestWaitMs, systemClock.monotonicMs() - sentMs)
    const records = this.#records.get(auctionId)?.get(bidder)
    if (response?.type === 'bid_accepted') {
      records?.push({ outcome: 'accepted', requestId, amount, seq: response.seq })
      bidder.leadsAt.set(auctionId, response.askingBid)
      this.#acknowledgedSentMs = Math.max(this.#acknowledgedSentMs, sentMs)
    } else {
      const isKnown = response !== undefined && response.code !== 'outcome_unknown'
      records?.push({ outcome: isKnown ? 'refused' : 'unanswered', requestId })
    }
  }
}

/** Keeps the auction in the bidder's `views` until it ends. Returns the function that ends the watch. */
function watch(
  { leadsAt, session, views }: Bidder,
  auctionId: AuctionId,
  fairness: FairnessRecord,
): () => void {
  const end = fairness.watch(session, auctionId, (view) => {
    if (view === undefined || isEnded(view)) views.delete(auctionId)
    else views.set(auctionId, view)
  })
  return () => {
    end()
    views.delete(auctionId)
    leadsAt.delete(auctionId)
  }
}

function addTo(total: Audit, more: Audit): void {
  total.acknowledged += more.acknowledged
  total.lost += more.lost
  total.wrong += more.wrong
  total.unanswered += more.unanswered
}

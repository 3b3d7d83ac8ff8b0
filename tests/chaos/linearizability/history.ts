/** Clients that bid and read through random servers, and record when each call began and what it returned. */
import { randomInt, randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import WebSocket from 'ws'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { staleHeader } from '../../../protocol/http/consistency.ts'

type Result =
  | { readonly kind: 'bid'; readonly bidder: number; readonly amount: number; readonly outcome: string }
  | { readonly kind: 'read'; readonly amount: number; readonly bidCount: number }

/** The input of main.go. */
export type Recorded = Result & {
  readonly auctionId: string
  readonly callUs: number
  readonly returnUs: number
}

const attemptMs = 3_000
const nowUs = (): number => Math.round(performance.now() * 1_000)
const pickOne = <Item>(items: readonly Item[]): Item => items[randomInt(items.length)] as Item

export class History {
  readonly operations: Recorded[] = []
  /** `marked` counts the reads that were marked as possibly stale. They promise nothing, and are not recorded. */
  readonly counts = { accepted: 0, refused: 0, reads: 0, snapshots: 0, marked: 0 }
  readonly #urls: readonly string[]
  readonly #auctionIds: readonly string[]
  #lastAmount = 0

  constructor(urls: readonly string[], auctionIds: readonly string[]) {
    this.#urls = urls
    this.#auctionIds = auctionIds
  }

  async keepBidding(bidder: number, token: string, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#record((auctionId) => this.#bid(auctionId, bidder, token))
      await sleep(randomInt(30))
    }
  }

  /** A read that fails has no effect, so it is left out. */
  async keepReading(how: 'reads' | 'snapshots', signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#record(async (auctionId) => {
        const seen = await (how === 'reads' ? getAuction : subscribe)(pickOne(this.#urls), auctionId).catch(
          () => undefined,
        )
        if (seen === undefined) return undefined
        this.counts[seen.isMarked ? 'marked' : how] += 1
        return seen.isMarked
          ? undefined
          : { kind: 'read', amount: seen.view.price ?? 0, bidCount: seen.view.bidCount }
      })
      await sleep(randomInt(20))
    }
  }

  async #record(run: (auctionId: string) => Promise<Result | undefined>): Promise<void> {
    const auctionId = pickOne(this.#auctionIds)
    const callUs = nowUs()
    const result = await run(auctionId)
    if (result !== undefined) this.operations.push({ ...result, auctionId, callUs, returnUs: nowUs() })
  }

  /** Resends under one key until the outcome is known, so the history has no open call. */
  async #bid(auctionId: string, bidder: number, token: string): Promise<Result> {
    this.#lastAmount += 100
    const amount = this.#lastAmount
    const request = {
      method: 'POST',
      headers: { authorization: `Bearer ${token}`, 'idempotency-key': randomUUID() },
      body: JSON.stringify({ auctionId, amount, kind: 'exact' }),
    }
    for (;;) {
      const outcome = await fetch(`${pickOne(this.#urls)}/bids`, {
        ...request,
        signal: AbortSignal.timeout(attemptMs),
      })
        .then(readOutcome)
        .catch(() => undefined)
      if (outcome !== undefined) {
        this.counts[outcome === 'accepted' ? 'accepted' : 'refused'] += 1
        return { kind: 'bid', bidder, amount, outcome }
      }
      await sleep(20)
    }
  }
}

async function readOutcome(response: Response): Promise<string | undefined> {
  const { code } = (await response.json()) as { readonly code?: string }
  if (response.ok) return 'accepted'
  return response.status >= 500 || response.status === 429 ? undefined : code
}

interface Seen {
  readonly view: AuctionView
  readonly isMarked: boolean
}

async function getAuction(url: string, auctionId: string): Promise<Seen | undefined> {
  const response = await fetch(`${url}/auctions/${auctionId}`, { signal: AbortSignal.timeout(attemptMs) })
  const view = (await response.json()) as AuctionView
  return response.ok ? { view, isMarked: response.headers.has(staleHeader) } : undefined
}

async function subscribe(url: string, auctionId: string): Promise<Seen | undefined> {
  const signal = AbortSignal.timeout(attemptMs)
  const socket = new WebSocket(`${url.replace('http', 'ws')}/ws`, 'martillo.v1.json')
  try {
    return await new Promise((resolve, reject) => {
      socket.on('error', reject).on('close', reject)
      socket.on('open', () => socket.send(JSON.stringify({ type: 'subscribe', id: 1, auctionId })))
      socket.on('message', (data) => {
        const { auction, possiblyStale, replyTo } = JSON.parse(String(data))
        if (replyTo === 1) resolve(auction && { view: auction, isMarked: possiblyStale === true })
      })
      void once(signal, 'abort').then(reject)
    })
  } finally {
    socket.terminate()
  }
}

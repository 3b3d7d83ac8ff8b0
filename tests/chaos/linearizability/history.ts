/** Clients that bid and read through random servers, and record when each call began and what it returned. */
import { randomInt, randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import WebSocket from 'ws'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { staleHeader } from '../../../protocol/http/consistency.ts'
import type { CardPrices } from '../../../protocol/sales/browsing.ts'

type Result =
  | { readonly kind: 'bid'; readonly bidder: number; readonly amount: number; readonly outcome: string }
  | { readonly kind: 'read'; readonly amount: number; readonly bidCount: number }

/** The input of main.go. */
export type Recorded = Result & {
  readonly auctionId: string
  readonly callUs: number
  readonly returnUs: number
}

/** A snapshot of a lot on a board, a board's card and the catalogue's prices all come from the server's own copies. */
const readers = {
  reads: getAuction,
  snapshots: (url: string, auctionId: string) =>
    askSocket(url, { type: 'subscribe', auctionId }, ({ auction }) => auction),
  cards: (url: string, auctionId: string) =>
    askSocket(url, { type: 'board', lots: [auctionId] }, ({ cards }) => cards?.[0]),
  prices: getPrices,
}
export const readKinds = Object.keys(readers) as (keyof typeof readers)[]

const attemptMs = 3_000
const nowUs = (): number => Math.round(performance.now() * 1_000)
const pickOne = <Item>(items: readonly Item[]): Item => items[randomInt(items.length)] as Item

export class History {
  readonly operations: Recorded[] = []
  /** `marked` counts the reads that were marked as possibly stale. They promise nothing, and are not recorded. */
  readonly counts = { accepted: 0, refused: 0, reads: 0, snapshots: 0, cards: 0, prices: 0, marked: 0 }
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
  async keepReading(how: keyof typeof readers, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#record(async (auctionId) => {
        const seen = await readers[how](pickOne(this.#urls), auctionId).catch(() => undefined)
        if (seen === undefined) return undefined
        this.counts[seen.isMarked ? 'marked' : how] += 1
        return seen.isMarked
          ? undefined
          : { kind: 'read', amount: seen.view.price ?? 0, bidCount: seen.view.bidCount }
      })
      await sleep(randomInt(20))
    }
  }

  /** Keeps all lots on a board of this server, so that it holds their views. */
  async keepHolding(url: string, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const socket = openSocket(url, { type: 'board', lots: this.#auctionIds })
      // A board is refused while no leader confirms the barrier.
      socket.on('message', (data) => JSON.parse(String(data)).type === 'error' && socket.terminate())
      await once(socket, 'close', { signal }).catch(() => undefined)
      socket.terminate()
      await sleep(100)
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
  readonly view: Pick<AuctionView, 'bidCount' | 'price'>
  readonly isMarked: boolean
}

async function getAuction(url: string, auctionId: string): Promise<Seen | undefined> {
  const response = await fetch(`${url}/auctions/${auctionId}`, { signal: AbortSignal.timeout(attemptMs) })
  const view = (await response.json()) as AuctionView
  return response.ok ? { view, isMarked: response.headers.has(staleHeader) } : undefined
}

async function getPrices(url: string, auctionId: string): Promise<Seen | undefined> {
  const [saleId, number] = auctionId.split(':')
  const response = await fetch(`${url}/sales/${saleId}/index/prices?lots=${number}`, {
    signal: AbortSignal.timeout(attemptMs),
  })
  const [view] = ((await response.json()) as Partial<CardPrices>).lots ?? []
  return view && { view, isMarked: response.headers.has(staleHeader) }
}

/** Sends the frame, with the id 1, once the socket is open. A socket that fails also closes. */
function openSocket(url: string, frame: object): WebSocket {
  const socket = new WebSocket(`${url.replace('http', 'ws')}/ws`, 'martillo.v1.json')
  socket.on('error', () => undefined)
  return socket.on('open', () => socket.send(JSON.stringify({ id: 1, ...frame })))
}

async function askSocket(
  url: string,
  frame: object,
  findView: (reply: { auction?: AuctionView; cards?: AuctionView[] }) => AuctionView | undefined,
): Promise<Seen | undefined> {
  const signal = AbortSignal.timeout(attemptMs)
  const socket = openSocket(url, frame)
  try {
    return await new Promise((resolve, reject) => {
      socket.on('close', reject)
      socket.on('message', (data) => {
        const reply = JSON.parse(String(data))
        if (reply.replyTo !== 1) return
        const view = findView(reply)
        resolve(view && { view, isMarked: reply.possiblyStale === true })
      })
      void once(signal, 'abort').then(reject)
    })
  } finally {
    socket.terminate()
  }
}

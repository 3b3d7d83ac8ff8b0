/** The process that plays the guests of the room benchmark, as pages or as bare sockets. It runs one phase for each message. */
import { randomInt, randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import pLimit from 'p-limit'
import { connectHttp } from '../../clients/core/index.ts'
import type { SaleId } from '../../protocol/ids.ts'
import { CountedSocket, countedFetch, takeTraffic } from './traffic.ts'

export interface Setting {
  readonly url: string
  readonly saleId: SaleId
  readonly guests: number
  readonly lots: number
  readonly seconds: number
  readonly isBare: boolean
}

/** clients/web/testing/room-guest.ts, which is type-checked with the pages. */
interface Guest {
  readonly isCurrent?: boolean
  readonly seesEnd?: boolean
  browse(ids: readonly string[], search?: string): Promise<void>
  bid(id: string, nextAmount: () => number): Promise<void>
  openInvoice?(): Promise<void>
}

const cardsShown = 20
const bidEveryMs = 30_000
const onLotMs = 3_000

const { guests, isBare, lots, saleId, seconds, url } = JSON.parse(process.argv[2] ?? '') as Setting
const { RoomGuest } = (await import(
  new URL('../../clients/web/testing/room-guest.ts', import.meta.url).href
)) as {
  readonly RoomGuest: new (url: string, token: string, saleId: SaleId) => Guest
}
const noEvents = { addEventListener: () => undefined, removeEventListener: () => undefined }
const stored = new Map<string, string>()
const storage = {
  getItem: (key: string) => stored.get(key) ?? null,
  setItem: (key: string, value: string) => stored.set(key, value),
  removeItem: (key: string) => stored.delete(key),
}
Object.assign(globalThis, noEvents, {
  localStorage: storage,
  sessionStorage: storage,
  window: globalThis,
  document: { hidden: false },
  location: new URL(url),
  fetch: countedFetch,
  WebSocket: CountedSocket,
})

/** Subscribes and bids, and does nothing else. */
async function connectBare(token: string): Promise<Guest> {
  const socket = new CountedSocket(`${url.replace('http', 'ws')}/ws`, ['martillo.v1.json', `bearer.${token}`])
  const send = (frame: object): void => socket.send(JSON.stringify({ id: 1, ...frame }))
  await once(socket, 'message')
  let watched: readonly string[] = []
  return {
    async browse(ids) {
      if (ids === watched) return
      for (const auctionId of watched) send({ type: 'unsubscribe', auctionId })
      for (const auctionId of ids) send({ type: 'subscribe', auctionId })
      watched = ids
    },
    bid: async (auctionId, nextAmount) =>
      send({ type: 'place_bid', auctionId, amount: nextAmount(), kind: 'exact', requestId: randomUUID() }),
  }
}

const listCards = (from: number): string[] =>
  Array.from({ length: cardsShown }, (_, at) => `${saleId}:${from + at + 1}`)
const seats: { readonly guest: Guest; readonly cards: readonly string[] }[] = []
const prices = new Map<string, number>()
const limit = pLimit(64)

function bidOnAny({ cards, guest }: (typeof seats)[number]): Promise<void> {
  const id = cards[randomInt(cardsShown)] as string
  return guest.bid(id, () => prices.set(id, (prices.get(id) ?? 0) + 100_000).get(id) as number)
}

async function untilAll(holds: (guest: Guest) => boolean | undefined): Promise<void> {
  while (!seats.every(({ guest }) => holds(guest))) await sleep(20)
}

const phases = {
  arrival: () =>
    limit.map(Array.from({ length: guests }), async () => {
      const { token } = await connectHttp(url).send<{ token: string }>('POST', '/buyers', { name: 'Guest' })
      await connectHttp(url, token).enterSale(saleId)
      const guest = isBare ? await connectBare(token) : new RoomGuest(url, token, saleId)
      await guest.browse(listCards(0))
      seats.push({ guest, cards: listCards(randomInt(lots - cardsShown + 1)) })
    }),
  async browsing() {
    await limit.map(seats, ({ cards, guest }) => guest.browse(cards, 'license work'))
    // The pages hold the first screen's watches for a moment.
    await sleep(onLotMs)
    await limit.map(seats, (seat) => bidOnAny(seat).then(() => seat.guest.browse(seat.cards)))
    await sleep(onLotMs)
  },
  lastMinute() {
    const startMs = performance.now()
    const bids = seats.map(async (seat, at) => {
      for (let dueMs = (at / guests) * bidEveryMs; dueMs < seconds * 1_000; dueMs += bidEveryMs) {
        await sleep(Math.max(0, startMs + dueMs - performance.now()))
        await bidOnAny(seat)
        await sleep(onLotMs)
        await seat.guest.browse(seat.cards)
      }
    })
    return Promise.all(bids)
  },
  outage: () => untilAll(({ isCurrent }) => !isCurrent),
  restart: () => untilAll(({ isCurrent }) => isCurrent),
  close: () => untilAll(({ seesEnd }) => seesEnd),
  invoices: () => limit.map(seats, ({ guest }) => guest.openInvoice?.()),
}

export type Phase = keyof typeof phases

process.on('message', (phase: Phase) => {
  const timer = setTimeout(
    () => process.send?.({ fault: `${phase} did not finish` }),
    (seconds + 600) * 1_000,
  )
  phases[phase]()
    .then(takeTraffic, (error: Error) => ({ fault: error.stack }))
    .then((report) => process.send?.(report))
    .finally(() => clearTimeout(timer))
})
process.on('disconnect', () => process.exit(0))
process.send?.({})

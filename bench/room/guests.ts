/** The process that plays the guests of the room benchmark. It runs one phase for each message. */
import { randomInt } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { clamp, range, withTimeout } from 'es-toolkit'
import pLimit from 'p-limit'
import { connectHttp } from '../../clients/core/index.ts'
import type { Fetch } from '../../clients/core/ports.ts'
import { keepNextTickFast } from '../../lib/runtime/next-tick.ts'
import { cardsMax } from '../../protocol/auctions/lot-ranges.ts'
import type { SaleId } from '../../protocol/ids.ts'
import { Api } from '../old-house/api.ts'
import { nameCustomerId } from '../old-house/trade.ts'
import { spreadOf } from '../report.ts'
import { type Account, areReplayersIdle, Replayer } from './replay.ts'
import {
  CountedSocket,
  countedFetch,
  countRequests,
  forgetUnreachable,
  type Recovery,
  SocketReadCounter,
  takeTraffic,
  tally,
} from './traffic.ts'

export interface Setting {
  readonly url: string
  readonly saleId: SaleId
  readonly guests: number
  readonly lots: number
  /** How long the guests bid in the last minute, and again after the restart. */
  readonly seconds: number
  /** How long they bid before the last minute. */
  readonly earlySeconds: number
  /** The number of guests who are customers of the old house, and arrive signed in. */
  readonly returning: number
  readonly operatorToken: string
  /** The folder whose `clients/` the guests run. */
  readonly sources: string
}

/** clients/web/testing/room-guest.ts, which is type-checked with the pages. */
interface Guest {
  readonly isCurrent: boolean
  readonly seesEnd: boolean
  browse(ids: readonly string[], search?: string): Promise<void>
  bid(id: string, nextAmount: () => number): Promise<void>
  openInvoice(): Promise<void>
}

interface Seat {
  readonly guest: Guest
  readonly token: string
  readonly cards: readonly string[]
}

const cardsShown = 20
const bidEveryMs = 30_000
const onLotMs = 3_000
/** A phase ends after this long without a request. It exceeds the delay of the last replayer. */
const quietMs = 1_200
/** A replayed bid that was lost with its socket never gets a response. A phase waits this long for such bids. */
const lostAfterMs = 15_000
/** A guest gives up a step after this long, so that an overloaded server still yields figures. */
const stepMsMax = 150_000
/** About this many guests at most run the pages' code. The others replay what they send (replay.ts). */
const originalsMax = 125
/** A guest's replayers are spread over this time, so that their bids do not arrive together. */
const replayMs = 1_060

const setting = JSON.parse(process.argv[2] ?? '') as Setting
const { earlySeconds, guests, lots, operatorToken, returning, saleId, seconds, sources, url } = setting
const importSource = (path: string): Promise<unknown> => import(pathToFileURL(join(sources, path)).href)
const { RoomGuest } = (await importSource('clients/web/testing/room-guest.ts')) as {
  readonly RoomGuest: new (url: string, token: string, saleId: SaleId) => Guest
}
/** Until release 0.8.0, the client had no folders. */
const lotsFolder = existsSync(join(sources, 'clients/core/lots')) ? 'clients/core/lots' : 'clients/core'
const { Subscriptions } = (await importSource(
  `${lotsFolder}/subscriptions.ts`,
)) as typeof import('../../clients/core/lots/subscriptions.ts')
/** A guest and its replayers. Each needs a page of cards of its own, after the first. */
const copies = clamp(Math.round(guests / originalsMax), 10, Math.floor(lots / cardsMax) - 1)
const originals = Math.round(guests / copies)
/** A multiple of `cardsMax`, so that replayers request the same aligned pages of cards as real guests do. */
const lotsPerCopy = Math.floor((lots - cardsMax) / copies / cardsMax) * cardsMax
/** Each guest's replayers, by that guest's token. */
const replayers = new Map<string, readonly Replayer[]>()

/** The requests and steps that each guest is waiting for, by token. */
const pendingCounts = new Map<string, number>()

function addPending(token: string, step: number): void {
  pendingCounts.set(token, (pendingCounts.get(token) ?? 0) + step)
}

async function whilePending<Result>(token: string, work: Promise<Result>): Promise<Result> {
  addPending(token, 1)
  return await work.finally(() => addPending(token, -1))
}

const recordedFetch: Fetch = (address, init) => {
  const token = init.headers['authorization']?.slice('Bearer '.length) ?? ''
  for (const replayer of replayers.get(token) ?? []) replayer.request(address, init)
  return whilePending(token, countedFetch(address, init))
}

class RecordedSocket extends CountedSocket {
  readonly #replayers: readonly Replayer[]
  readonly #reads: SocketReadCounter

  constructor(address: string, protocols: string[]) {
    super(address, protocols)
    const token = protocols.at(-1)?.slice('bearer.'.length) ?? ''
    this.#replayers = replayers.get(token) ?? []
    this.#reads = new SocketReadCounter((step) => addPending(token, step))

    this.on('message', (frame) => this.#reads.isWaiting && this.#reads.noteReceived(String(frame)))
    this.once('close', () => this.#reads.noteClosed())
    this.once('open', () => {
      for (const replayer of this.#replayers) replayer.open()
    })
  }

  override send(frame: string): void {
    for (const replayer of this.#replayers) replayer.send(frame)
    this.#reads.noteSent(frame)
    super.send(frame)
  }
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
  fetch: recordedFetch,
  WebSocket: RecordedSocket,
})

const listCards = (from: number): string[] =>
  Array.from({ length: cardsShown }, (_, at) => `${saleId}:${from + at + 1}`)
const seats: Seat[] = []
const prices = new Map<string, number>()
/** With their replayers, at least 60 guests act at the same time. */
const limit = pLimit(Math.ceil(60 / copies))

const api = new Api({ url, operatorToken: () => operatorToken })

async function signIn(id: string): Promise<Account> {
  const token = await api.issueToken(id)
  // In release 0.6.0, a token does not come with a buyer's record.
  await api.send('/buyers', { name: 'Customer' }, token)
  return { id, token }
}

const customers = await Promise.all(range(returning).map(nameCustomerId).map(signIn))

/** A customer needs only a paddle. */
async function register(customer: Account | undefined): Promise<Account> {
  if (customer !== undefined) {
    await connectHttp(url, customer.token).enterSale(saleId)
    return customer
  }

  return await connectHttp(url).registerBuyer({ name: 'Guest', sale: { id: saleId } })
}

/** Registers a guest and an account for each of its replayers. Returns the guest's token. */
async function registerWithCopies(place: number): Promise<string> {
  // Customers are spread over the arrival, and replay each other, because their pages make the same requests.
  const isReturning = returning - customers.length <= (place / originals) * returning
  const known = isReturning ? customers.splice(-copies) : []
  const [original, others] = await Promise.all([
    register(known[0]),
    Promise.all(range(1, copies).map((at) => register(known[at]))),
  ])
  const copy = (own: Account, at: number): Replayer =>
    new Replayer({
      url,
      saleId,
      original,
      own,
      shift: (at + 1) * lotsPerCopy,
      delayMs: Math.round(((at + 1) * replayMs) / copies),
    })
  replayers.set(original.token, others.map(copy))
  return original.token
}

function bidOnAny({ cards, guest }: Seat): Promise<void> {
  const id = cards[randomInt(cardsShown)] as string
  return guest.bid(id, () => prices.set(id, (prices.get(id) ?? 0) + 100_000).get(id) as number)
}

/** Runs one step of a guest. If it fails or takes too long, that is counted and the evening goes on. */
async function attempt(step: () => Promise<unknown>): Promise<void> {
  await withTimeout(step, stepMsMax).catch(countFailedStep)
}

function countFailedStep(error: unknown): void {
  if (tally.failedSteps === 0)
    process.stderr.write(`room: a guest's step failed: ${(error as Error).stack}\n`)
  tally.failedSteps += 1
}

function waitUntil(holds: () => boolean): Promise<void> {
  return attempt(async () => {
    while (!holds()) await sleep(50)
  })
}

/** Waits for the replayers and for delayed reads, so that a phase's figures include all its work. */
async function untilQuiet(): Promise<void> {
  let quietForMs = 0
  while (quietForMs < (areReplayersIdle() ? quietMs : lostAfterMs)) {
    const seen = countRequests()
    await sleep(quietMs)
    quietForMs = seen === countRequests() ? quietForMs + quietMs : 0
  }
}

/** Every 30 s, each guest opens a lot, bids and returns to the catalogue. */
async function bidForMinute(visit: (seat: Seat) => Promise<void>, forSeconds = seconds): Promise<void> {
  const startMs = performance.now()
  const bids = seats.map(async (seat, at) => {
    for (let dueMs = (at / originals) * bidEveryMs; dueMs < forSeconds * 1_000; dueMs += bidEveryMs) {
      await sleep(Math.max(0, startMs + dueMs - performance.now()))
      await attempt(() => visit(seat))
      await sleep(onLotMs)
      await attempt(() => whilePending(seat.token, seat.guest.browse(seat.cards)))
    }
  })
  await Promise.all(bids)
}

/** The guests bid as in the last minute, while their pages reconnect. */
async function recover(): Promise<{ readonly recovery: Recovery }> {
  forgetUnreachable()
  // The benchmark lengthens the extension. Within the default one, every page would go on expecting prompt signs of life.
  const { hasLotNearClose } = Subscriptions.prototype
  Subscriptions.prototype.hasLotNearClose = () => true
  const startMs = performance.now()
  const visitsMs: number[] = []

  async function visit(seat: Seat): Promise<void> {
    const sinceMs = performance.now()
    await whilePending(seat.token, bidOnAny(seat))
    visitsMs.push(performance.now() - sinceMs)
  }

  async function timeUntilCurrent({ guest, token }: Seat): Promise<number> {
    await waitUntil(() => guest.isCurrent && !pendingCounts.get(token))
    return performance.now() - startMs
  }

  const [currentMs] = await Promise.all([Promise.all(seats.map(timeUntilCurrent)), bidForMinute(visit)])
  Subscriptions.prototype.hasLotNearClose = hasLotNearClose
  return { recovery: { current: spreadOf(currentMs), visits: spreadOf(visitsMs) } }
}

async function runPhase(phase: Phase): Promise<object> {
  try {
    const result = await phases[phase]()
    await attempt(untilQuiet)
    return { ...takeTraffic(), ...(phase === 'restart' && result) }
  } catch (error) {
    return { fault: `${(error as Error).stack}\n${JSON.stringify(takeTraffic())}` }
  }
}

async function arrive(place: number, seesFirstCards: boolean): Promise<void> {
  const token = await registerWithCopies(place)
  const guest = new RoomGuest(url, token, saleId)
  const cards = listCards(cardsMax + randomInt(lotsPerCopy - cardsShown + 1))
  await guest.browse(seesFirstCards ? listCards(0) : cards)
  seats.push({ guest, token, cards })
}

const phases = {
  arrival: () => limit.map(range(originals), (place) => arrive(place, true)),
  seating: () => pLimit(2 * limit.concurrency).map(range(originals), (place) => arrive(place, false)),
  async browsing() {
    await limit.map(seats, ({ cards, guest }) => attempt(() => guest.browse(cards, 'license work')))
    // The pages hold the first screen's watches for a moment.
    await sleep(onLotMs)
  },
  settling: () => waitUntil(() => seats.every(({ guest }) => guest.isCurrent)),
  earlyBids: () => bidForMinute(bidOnAny, earlySeconds),
  lastMinute: () => bidForMinute(bidOnAny),
  restart: recover,
  close: () => waitUntil(() => seats.every(({ guest }) => guest.seesEnd)),
  invoices: () => limit.map(seats, ({ guest }) => attempt(() => guest.openInvoice())),
}

export type Phase = keyof typeof phases

keepNextTickFast()
process.on('message', (phase: Phase) => {
  const timer = setTimeout(
    () => process.send?.({ fault: `${phase} did not finish` }),
    (seconds + 600) * 1_000,
  )
  void runPhase(phase)
    .then((report) => process.send?.(report))
    .finally(() => clearTimeout(timer))
})
// A browser keeps a page running after such an error.
process.on('unhandledRejection', countFailedStep)
process.on('disconnect', () => process.exit(0))
process.send?.({})

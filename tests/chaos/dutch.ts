/**
 * Chaos test: a thousand clients compute the falling prices of Dutch auctions before, during and after an
 * outage.
 *
 * Each client uses the public session, and computes the price at every bid's timestamp from its schedule.
 * Between bids, clients learn the server's price by bidding too low. Halfway through, all state nodes are
 * paused. audit-prices.ts decides which differences the outage explains.
 *
 * Source: docs/internals/spec.md DUTCH1 to DUTCH6.
 */
import type { Session } from '../../clients/core/index.ts'
import { askingBidAt } from '../../clients/core/index.ts'
import type { AuctionView } from '../../protocol/auctions/auction-view.ts'
import { type PriceSchedule, priceAt } from '../../protocol/auctions/price-schedule.ts'
import type { AuctionId } from '../../protocol/ids.ts'
import { houseHttp, openSession } from '../support/bidder.ts'
import { until } from '../support/processes.ts'
import { type Move, Prices } from './audit-prices.ts'
import { type Drill, type DrillOptions, type DrillReport, play, type Scene } from './drill.ts'
import { groupOutage, untilAnyBids } from './faults.ts'
import { pause } from './load.ts'

const stoppedMs = 3_000
const fall = { fallBy: 500, fallEveryMs: 250 }
const bought = { openingBid: 100_000, formatTerms: { ...fall, floor: 20_000 }, durationMs: 60_000 }
/** Terms whose price keeps falling for longer than any drill takes. */
const unbought = { openingBid: 50_000_000, formatTerms: { ...fall, floor: 500 }, durationMs: 36_000_000 }
/** The server's outage threshold. */
const outageMs = 2_000
/**
 * The tolerated error of a client's estimate of server time. It depends on round trips, which are slow on a
 * busy machine.
 */
const clockMsMax = 250
const patienceMs = 120_000

interface DutchPlan {
  readonly clients: number
  /** Rounds of auctions before the outage, and after it. */
  readonly rounds: number
  /** Auctions per round. */
  readonly auctions: number
}

class Client {
  readonly session: Session
  readonly views = new Map<AuctionId, AuctionView>()
  readonly #prices: Prices

  constructor(session: Session, prices: Prices) {
    this.session = session
    this.#prices = prices
  }

  watch(auctionId: AuctionId): void {
    this.session.watch(auctionId, (update) => {
      if (update.type === 'refused') throw new Error(`${auctionId} may not be watched: ${update.code}`)
      const before = this.views.get(auctionId)
      this.views.set(auctionId, update.auction)
      if (update.type === 'snapshot') this.#prices.snapshots += +update.missed
      else if (before !== undefined) this.#prices.compare(before, update.event)
    })
  }

  /** Whether the price is falling normally, and is not being held after an outage. */
  isFalling(auctionId: AuctionId): boolean {
    const nextAt = this.views.get(auctionId)?.schedule?.nextAt
    return nextAt !== undefined && nextAt <= this.session.serverNowMs() + fall.fallEveryMs
  }

  /** The price that this client shows at a given time. */
  drawn(auctionId: AuctionId, atMs = this.session.serverNowMs()): number {
    const view = this.views.get(auctionId)
    if (view === undefined) throw new Error(`${auctionId} is not watched yet`)
    return askingBidAt(view, atMs)
  }
}

interface Hall {
  readonly scene: Scene
  readonly clients: readonly Client[]
  readonly prices: Prices
}

async function openHall(scene: Scene, count: number): Promise<Hall> {
  const { cluster, load } = scene
  const prices = new Prices()
  const clients: Client[] = []
  const urls = cluster.serverUrls
  const openOne = async (at: number): Promise<void> => {
    const { token } = await load.operator.issueToken({ subject: `client-${at}` as never, roles: ['bidder'] })
    const session = openSession(urls[at % urls.length] as string, token, at % 2 === 0 ? 'json' : 'msgpack')
    session.on('error', ({ code, message }) => scene.missed.push(`client-${at}: ${code}, ${message}`))
    clients.push(new Client(session, prices))
    await session.opened()
  }
  for (let at = 0; at < count; at += 20)
    await Promise.all(Array.from({ length: Math.min(20, count - at) }, (_, offset) => openOne(at + offset)))
  return { scene, clients, prices }
}

/**
 * Waits until a condition holds for all clients. On timeout, it reports whether the remaining ones are
 * connected.
 */
async function untilAll({ clients }: Hall, what: string, holds: (client: Client) => boolean): Promise<void> {
  try {
    await until(what, () => clients.every(holds), patienceMs)
  } catch (error) {
    const left = clients.filter((client) => !holds(client))
    const online = left.filter(({ session }) => session.isLive).length
    const { message } = error as Error
    throw new Error(`${message}: ${left.length} clients do not, ${online} of them online`, { cause: error })
  }
}

/** Creates auctions round-robin through the servers, and waits until all clients watch them. */
async function openAuctions(hall: Hall, count: number, terms: typeof bought): Promise<readonly AuctionId[]> {
  const { cluster } = hall.scene
  const houses = cluster.serverUrls.map((url) => houseHttp(url, cluster.operatorToken()))
  const ids = await Promise.all(
    Array.from({ length: count }, async (_, at) => {
      const house = houses[at % houses.length] as (typeof houses)[number]
      return (await house.createAuction({ title: `Tulips ${at}`, format: 'dutch', ...terms })).id
    }),
  )
  for (const client of hall.clients) for (const id of ids) client.watch(id)
  await untilAll(hall, 'all clients see the auctions', ({ views }) => ids.every((id) => views.has(id)))
  return ids
}

function drawOne<Item>({ random }: Scene, items: readonly Item[]): Item {
  return items[random.below(items.length)] as Item
}

/** A random client bids the price that it shows. */
async function buy({ clients, scene }: Hall, auctionId: AuctionId): Promise<void> {
  for (let least = 0; ;) {
    const client = drawOne(scene, clients)
    const amount = Math.max(least, client.drawn(auctionId))
    const outcome = await client.session.placeBid({ auctionId, amount })
    if (outcome.type === 'bid_accepted') {
      if (outcome.price > amount) scene.missed.push(`${auctionId}: ${outcome.price} for a bid of ${amount}`)
      scene.count('bids')
      return
    }
    if (outcome.code !== 'bid_too_low') throw new Error(`${auctionId}: ${outcome.code}`)
    // The client's clock was ahead as the price fell.
    scene.count('bidsTooEarly')
    least = outcome.askingBid ?? 0
  }
}

/**
 * Sends a tiny bid, whose refusal carries the server's price. The client must have shown that price between
 * request and response.
 */
async function ask({ clients, prices, scene }: Hall, auctionId: AuctionId): Promise<void> {
  const client = drawOne(scene, clients)
  const sentMs = client.session.serverNowMs()
  const before = client.views.get(auctionId)
  const outcome = await client.session.placeBid({ auctionId, amount: 1 })
  if (outcome.type === 'bid_accepted') throw new Error(`${auctionId}: sold for ${outcome.price}`)
  // It was bought meanwhile, or its clock has moved.
  if (outcome.code !== 'bid_too_low' || client.views.get(auctionId) !== before) return
  const answeredMs = client.session.serverNowMs()
  const price = outcome.askingBid ?? 0
  const highest = client.drawn(auctionId, sentMs - clockMsMax)
  const lowest = client.drawn(auctionId, answeredMs + clockMsMax)
  scene.count('pricesAsked')
  const drawn = Math.min(highest, Math.max(lowest, price))
  if (drawn !== price)
    prices.differences.push({ auctionId, owner: before?.owner ?? '', atMs: sentMs, drawn, price })
}

/** Buys each auction at a random moment, and probes its price until then. */
async function buyAll(hall: Hall, ids: readonly AuctionId[], withinMs: number): Promise<void> {
  const { random } = hall.scene
  const buyOne = async (id: AuctionId): Promise<void> => {
    const endMs = performance.now() + random.unit() * withinMs
    while (performance.now() < endMs) {
      await ask(hall, id)
      await pause(random.below(60))
    }
    await buy(hall, id)
  }
  await Promise.all(ids.map(buyOne))
}

/**
 * Bids during the outage, when the client still shows a falling price. The server must use the price at which
 * the clock stopped.
 */
async function bidMeanwhile({ clients, scene }: Hall, auctionId: AuctionId, stop: PriceRange): Promise<void> {
  const client = drawOne(scene, clients)
  const amount = client.drawn(auctionId)
  const outcome = await client.session.placeBid({ auctionId, amount })
  const price = outcome.type === 'bid_accepted' ? outcome.price : (outcome.askingBid ?? 0)
  scene.count('bidsInOutage')
  if (outcome.type === 'bid_accepted' || price < stop.lowest || price > stop.highest)
    scene.missed.push(`${auctionId}: ${amount} in the outage was ${outcome.type} at ${price}`)
}

interface PriceRange {
  readonly lowest: number
  readonly highest: number
}

/**
 * Pauses all state nodes. Afterwards, every price must return to its value at the pause and fall from there.
 */
async function outage(hall: Hall, ids: readonly AuctionId[]): Promise<void> {
  const { clients, prices, scene } = hall
  const { cluster } = scene
  const [first] = clients as [Client]
  const fromMs = Date.now()
  const sinceMs = performance.now()
  const stopMs = first.session.serverNowMs()
  const movesBefore = prices.moves.length
  const stops = new Map(
    ids.map((id) => {
      const schedule = first.views.get(id)?.schedule as PriceSchedule
      // The last heartbeat before the pause may be as old as the outage threshold.
      const range = {
        lowest: priceAt(schedule, stopMs + clockMsMax),
        highest: priceAt(schedule, stopMs - outageMs),
      }
      return [id, range] as const
    }),
  )
  for (const node of cluster.nodes) node.pause()
  await pause(stoppedMs - 500)
  const bids = [...stops].slice(0, ids.length / 2).map(([id, stop]) => bidMeanwhile(hall, id, stop))
  await pause(500)
  for (const node of cluster.nodes) node.resume()
  groupOutage(scene, 'no state node', fromMs, await untilAnyBids(scene, sinceMs, 'outageToNextBid'))
  await Promise.all(bids)
  const moveOf = (id: AuctionId): Move | undefined =>
    prices.moves.slice(movesBefore).find(({ event }) => event.auctionId === id)
  const allMoved = (): boolean => ids.every((id) => moveOf(id) !== undefined)
  await until('all clocks have moved', allMoved, patienceMs)
  for (const [id, { highest, lowest }] of stops) {
    const price = moveOf(id)?.event.schedule?.price ?? 0
    if (price < lowest || price > highest)
      scene.missed.push(`${id} goes on from ${price}; at the stop it was ${lowest} to ${highest}`)
    scene.count('clocksStopped')
  }
}

function judge({ clients, prices, scene }: Hall, unsold: ReadonlySet<AuctionId>): void {
  const { counts, faults } = prices.verdict(unsold, clients.length * (scene.counts['bids'] ?? 0))
  scene.count('clients', clients.length)
  for (const [name, count] of Object.entries(counts)) scene.count(name, count)
  scene.missed.push(...faults)
}

const isSold = (view: AuctionView | undefined): boolean => view?.status === 'sold'

async function drawPrices(scene: Scene, plan: DutchPlan): Promise<void> {
  const hall = await openHall(scene, plan.clients)
  scene.note(`${plan.clients} clients are there`)
  try {
    const unsold = await openAuctions(hall, scene.cluster.servers.length, unbought)
    for (let round = 0; round <= 2 * plan.rounds && !scene.signal.aborted; round++) {
      const ids = await openAuctions(hall, plan.auctions, bought)
      if (round === plan.rounds) {
        // Thousands of simultaneous subscriptions may have caused an outage too, after which prices are held
        // for a while.
        await untilAll(hall, 'all prices fall', (client) => ids.every((id) => client.isFalling(id)))
        await outage(hall, ids)
        scene.note(`all state nodes stood still for ${stoppedMs} ms`)
        // The price is first held for the minimum outage extension.
        await pause(5_000)
      }
      await buyAll(hall, ids, 4_000)
      await untilAll(hall, 'all clients see the sales', ({ views }) =>
        ids.every((id) => isSold(views.get(id))),
      )
      scene.note(`round ${round + 1}: ${hall.prices.drawn} prices drawn at bids`)
    }
    judge(hall, new Set(unsold))
  } finally {
    for (const { session } of hall.clients) session.close()
  }
}

export async function playDutch(options: DrillOptions, plan: DutchPlan): Promise<DrillReport> {
  const auctions = { count: 6, fromMs: 3_600_000, toMs: 3_600_001 }
  return await play({ name: 'dutch', bidders: 4, auctions }, options, async (scene) => {
    await drawPrices(scene, plan)
    await scene.load.closeAll()
  })
}

const full: DutchPlan = { clients: 1_000, rounds: 3, auctions: 12 }

export const dutch: Drill = {
  name: 'dutch',
  description: `${full.clients} clients draw falling prices; all state nodes stand still for ${stoppedMs / 1_000} s`,
  run: (options) =>
    playDutch(options, {
      ...full,
      clients: options.clients ?? full.clients,
      rounds: options.runs ?? full.rounds,
    }),
}

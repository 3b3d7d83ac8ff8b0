/**
 * Chaos test: a sale whose lots soft-close in quick succession while servers and Raft leaders are killed.
 *
 * Bidders have limits across all lots, and reach them. audit.ts checks each lot as an ordinary auction, and
 * audit-sale.ts checks the sale, both through the public API.
 *
 * Source: docs/internals/spec.md SALE1 to SALE5, PADDLE1 to PADDLE4.
 */

import { apiOf } from '../../clients/core/api/index.ts'
import type { SaleId, SubjectId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import type { StreamEventBody } from '../../protocol/socket/server-frames.ts'
import { readCursor } from '../../protocol/socket/streams.ts'
import { type Drill, type DrillOptions, type DrillReport, play, type Scene } from './drill.ts'
import { killLeader, killServer } from './faults.ts'
import { type LoadAuction, pause } from './load.ts'
import type { AuditedSale } from './record.ts'
import { patient } from './with-monitors.ts'

interface SaleTimes {
  readonly lots: number
  /** Lots open together. The first closes after `firstClosesMs`, and the others at intervals of `everyMs`. */
  readonly firstClosesMs: number
  readonly everyMs: number
  /** Extensions need a limit, because the load never stops bidding on its own. */
  readonly softClose: { readonly windowMs: number; readonly extensionMs: number; readonly limit: number }
}

const full: SaleTimes = {
  lots: 300,
  firstClosesMs: 12_000,
  everyMs: 500,
  softClose: { windowMs: 3_000, extensionMs: 3_000, limit: 8 },
}
/** The rough price of a lot without limits. All bidders' limits add up to this much per lot. */
const worth = 6_000
const pageSize = 100
/** The sale ends within this time, because soft closes are limited and the drill stops its outages. */
const settleMsMax = 120_000

/** Lot numbers 1 to 9, 9A, 11 …, as if some lots had been inserted later. */
const numberOf = (at: number): string => (at % 10 === 9 ? `${at}A` : String(at + 1))

/** Creates the sale with its bidders, and adds its lots to the load. */
export async function holdSale({ load, random }: Scene, plan: SaleTimes): Promise<void> {
  const { everyMs, firstClosesMs, lots, softClose } = plan
  const { operator } = load
  const { id } = await apiOf(operator).createSale({
    body: { title: 'Clocks and instruments', needsApproval: true },
  })
  const limits = new Map<string, number>()
  for (const { http, id: name } of load.bidders) {
    const bidderId = name as SubjectId
    const limit = Math.ceil((lots / load.bidders.length) * worth * (0.3 + 1.4 * random.unit()))
    await http.enterSale(id)
    await apiOf(operator).admitBidder({ id, body: { bidderId, status: 'approved', limit } })
    limits.set(bidderId, limit)
  }
  const followed: string[] = []
  load.bidders[0]?.session.follow(
    `sale/${id}`,
    (heard) => {
      if (heard.type === 'event') followed.push(heard.cursor)
    },
    '0',
  )
  const catalogue = Array.from({ length: lots }, (_, at) => lotIdOf(id, numberOf(at)))
  // Create the lots in random order. The server must sort them into catalogue order.
  const places = catalogue.map((_, at) => at)
  for (let at = places.length - 1; at > 0; at--) {
    const other = random.below(at + 1)
    ;[places[at], places[other]] = [places[other] as number, places[at] as number]
  }
  const makeLot = async (at: number): Promise<LoadAuction> => {
    const view = await apiOf(operator).createLot({
      id,
      body: {
        lot: numberOf(at),
        title: `Clock ${numberOf(at)}`,
        tags: ['drill'],
        openingBid: 100,
        durationMs: firstClosesMs + at * everyMs,
        softClose,
      },
    })
    return { id: view.id, firstClosesAt: view.closesAt, owner: view.owner }
  }
  for (let at = 0; at < places.length; at += 8)
    load.take(await Promise.all(places.slice(at, at + 8).map(makeLot)))
  load.readSale = () => readSale(load.operator, { id, catalogue, followed, limits })
}

interface Held {
  readonly id: SaleId
  readonly catalogue: readonly string[]
  readonly followed: readonly string[]
  readonly limits: ReadonlyMap<string, number>
}

type House = Scene['load']['operator']

async function readSale(house: House, { catalogue, followed, id, limits }: Held): Promise<AuditedSale> {
  const listed: string[] = []
  for (let after: string | undefined, isLast = false; !isLast;) {
    const page = await house.lots(id, { limit: pageSize, ...(after !== undefined && { after }) })
    listed.push(...page.lots.map((lot) => lot.id))
    after = page.next
    isLast = after === undefined
  }
  const ofSale = await eventsOf(house, `sale/${id}`)
  const all = [...ofSale]
  for (const lotId of catalogue) all.push(...(await eventsOf(house, `auction/${lotId}`)))
  const { paddles } = await apiOf(house).listPaddles({ id, query: { limit: 1_000 } })
  return {
    id,
    catalogue,
    listed,
    events: all.sort((a, b) => a.position - b.position).map(({ event }) => event),
    cursors: { read: ofSale.map(({ cursor }) => cursor), followed: [...followed] },
    paddles,
    limits,
  }
}

interface Placed {
  readonly event: StreamEventBody
  readonly cursor: string
  /** The position among all events of the group, which holds both the sale and its lots. */
  readonly position: number
}

async function eventsOf(house: House, stream: string): Promise<Placed[]> {
  const events: Placed[] = []
  for (let after = '0', isEnd = false; !isEnd;) {
    const page = await house.stream(stream, { after, limit: 1_000 })
    for (const { cursor, event } of page.events)
      events.push({ event, cursor, position: readCursor(cursor)?.[0]?.position ?? 0 })
    after = page.next
    isEnd = page.isEnd
  }
  return events
}

/** Alternately kills the leader and a server, until the last lot is about to close. */
async function killOn(scene: Scene, { everyMs, firstClosesMs, lots }: SaleTimes): Promise<void> {
  const endMs = performance.now() + firstClosesMs + lots * everyMs
  while (performance.now() < endMs && !scene.signal.aborted) {
    await killLeader(scene, 0)
    await killServer(scene)
    const { acknowledged, auctions } = scene.load
    const over = auctions.filter(({ id }) => scene.load.endSeenMs(id) !== undefined).length
    scene.note(`${acknowledged} bids acknowledged, ${over} of ${auctions.length} auctions over`)
    await pause(1_000)
  }
}

async function playSale(options: DrillOptions, plan: SaleTimes): Promise<DrillReport> {
  const stage = {
    name: 'sale',
    nodes: 3,
    servers: 2,
    monitors: 2,
    bidders: 32,
    pauseMs: [150, 450],
    env: patient,
    auctions: { count: 10, fromMs: 15_000, toMs: 20_000 },
  } as const
  return await play(stage, options, async (scene) => {
    await holdSale(scene, plan)
    scene.note(`${plan.lots} lots are open`)
    await killOn(scene, plan)
    await scene.load.settle(settleMsMax)
    const refused = scene.load.bids.filter(({ code }) => code === 'over_limit').length
    scene.count('refusedOverLimit', refused)
    if (refused === 0) scene.missed.push('no bid came to a limit, so none was shown to hold')
  })
}

export const sale: Drill = {
  name: 'sale',
  description: `a sale of ${full.lots} lots with soft closes and limits, under kills of servers and leaders`,
  run: (options) => playSale(options, { ...full, lots: options.auctions ?? full.lots }),
}

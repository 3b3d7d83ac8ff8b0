/** Compares watches and cards with fresh reads from a real server, after random bids, corrections and lost connections. */

import { omit } from 'es-toolkit'
import * as fc from 'fast-check'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { WebSocket } from 'ws'
import { systemClock } from '../../../lib/runtime/clock.ts'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { laterWorkKinds } from '../../../protocol/sales/later-work.ts'
import { type Answer, TestHouse } from '../../../server/testing/test-server.ts'
import { freePort } from '../../../tests/support/ports.ts'
import {
  type Connected,
  connect,
  findStanding,
  isEnded,
  openBoard,
  Session,
  type WebSocketClass,
} from '../index.ts'
import { platform } from '../platform.ts'
import { createPollingTransport } from '../polling/polling.ts'

const names = ['ana', 'bo', 'cy'] as const
const runs = Number(process.env['WATCH_RUNS'] ?? 60)
const seed = Number(process.env['WATCH_SEED'] ?? 92)

interface Bidder extends Connected {
  readonly name: string
  readonly token: string
  drop(): void
}

let house: TestHouse
let bidders: Bidder[]
/** The last part of each path at which a request of staff has succeeded. */
const succeeded = new Set<string>()

async function openBidder(name: string, url = house.server.url): Promise<Bidder> {
  const token = await house.tokenFor(name, 'bidder')
  let socket: WebSocket | undefined
  class Tracked extends WebSocket {
    constructor(url: string, subprotocols: string[]) {
      super(url, subprotocols)
      socket = this
    }
  }
  const options = {
    token,
    WebSocket: Tracked as unknown as WebSocketClass,
    backoff: { baseMs: 40, topMs: 80 },
  }
  return { ...connect(url, options), name, token, drop: () => socket?.terminate() }
}

beforeAll(async () => {
  house = await TestHouse.open({ clock: systemClock })
  bidders = await Promise.all(names.map((name) => openBidder(name)))
})
afterAll(async () => {
  for (const { session } of bidders) session.close()
  await house.close()
})

async function asStaff(path: string, body: object = {}, method = 'POST'): Promise<Answer> {
  const answer = await house.ask(path, { method, token: house.operatorToken, body })
  expect(answer.status, answer.text).toBeLessThan(500)
  if (answer.status < 300) succeeded.add(path.split('/').at(-1) as string)
  return answer
}

const formats = {
  english: { reserve: 300 },
  buyNow: { buyNow: 900 },
  sealed: { format: 'sealed' },
  units: { format: 'multi_unit', formatTerms: { quantity: 5 } },
}

async function createLot(format: keyof typeof formats): Promise<{ saleId: string; id: string }> {
  if (format === 'units') return { saleId: 'none', id: await house.createAuction(formats.units) }
  const sale = await asStaff('/sales', { title: 'A sale', closesAt: Date.now() + 3_600_000 })
  const saleId = String(sale.body['id'])
  const lot = await asStaff(`/sales/${saleId}/lots`, {
    lot: '1',
    title: 'A clock',
    openingBid: 100,
    ...formats[format],
  })
  expect(lot.status, lot.text).toBe(201)
  for (const bidderId of names) await asStaff(`/sales/${saleId}/paddles`, { bidderId, status: 'approved' })
  return { saleId, id: `${saleId}:1` }
}

interface Scene {
  readonly id: string
  readonly saleId: string
  readonly who: Bidder
  readonly paddle: number
  readonly amount: number
  readonly quantity: { readonly quantity?: number }
}

async function changePurchase({ id }: Scene, how: string, body: object): Promise<unknown> {
  const listed = await house.ask(`/auctions/${id}/purchases`, { token: house.operatorToken })
  const [first] = (listed.body['purchases'] ?? []) as { id: string }[]
  return first && (await asStaff(`/purchases/${first.id}/${how}`, { reason: 'A mistake', ...body }))
}

/** The server refuses many of these, which changes nothing. */
const steps = {
  bid: ({ amount, id, quantity, who }: Scene) => who.session.placeBid({ auctionId: id, amount, ...quantity }),
  bidElsewhere: ({ amount, id, quantity, who }: Scene) =>
    house.ask('/bids', { method: 'POST', token: who.token, body: { auctionId: id, amount, ...quantity } }),
  withdraw: ({ id, who }: Scene) => who.session.withdrawBid({ auctionId: id as AuctionView['id'] }),
  buyNow: ({ id, who }: Scene) => who.session.buyNow({ auctionId: id as AuctionView['id'] }),
  drop: ({ who }: Scene) => who.drop(),
  floorBid: ({ amount, id, paddle }: Scene) => asStaff(`/auctions/${id}/floor-bid`, { paddle, amount }),
  retract: ({ id }: Scene) => asStaff(`/auctions/${id}/retract-bid`),
  removeBids: ({ id, who }: Scene) =>
    asStaff(`/auctions/${id}/remove-bids`, { bidderId: who.name, reason: 'Asked' }),
  edit: ({ amount, id }: Scene) =>
    asStaff(`/auctions/${id}`, { title: `Clock ${amount}`, reason: 'A slip' }, 'PATCH'),
  swap: ({ paddle, saleId }: Scene) =>
    asStaff(`/sales/${saleId}/paddles/swap`, { paddle, withPaddle: (paddle % 3) + 1 }),
  close: ({ id }: Scene) => asStaff(`/auctions/${id}/close`),
  cancel: ({ id }: Scene) => asStaff(`/auctions/${id}/cancel`),
  reopen: ({ id }: Scene) => asStaff(`/auctions/${id}/reopen`, { override: laterWorkKinds }),
  paper: ({ amount, id, paddle }: Scene) =>
    asStaff(`/auctions/${id}/paper-result`, { paddle, amount, belowReserve: true, overrides: true }),
  reprice: (scene: Scene) => changePurchase(scene, 'correction', { price: scene.amount }),
  otherBuyer: (scene: Scene) => changePurchase(scene, 'correction', { bidderId: scene.who.name }),
  void: (scene: Scene) => changePurchase(scene, 'void', {}),
}
type StepName = keyof typeof steps

const step = fc.record({
  name: fc.oneof(
    fc.constantFrom<StepName>('bid', 'bid', 'bidElsewhere', 'drop'),
    fc.constantFrom(...(Object.keys(steps) as StepName[])),
  ),
  who: fc.nat(names.length - 1),
  amount: fc.integer({ min: 1, max: 8 }).map((hundreds) => 100 * hundreds),
  /** Whether the watches must be right before the next step. Otherwise the steps overlap with their reads. */
  settles: fc.boolean(),
})

async function expectSettled(id: string): Promise<void> {
  for (const { http, name, session } of bidders) {
    const read = await http.auction(id as AuctionView['id'])
    // An ended lot takes no bids, and the event of its end has no asking bid.
    const auction = isEnded(read) ? { ...read, askingBid: expect.any(Number) } : read
    const fresh = { auction, standing: findStanding(auction), outcome: auction.outcome, isLive: true }
    await expect
      .poll(session.lot(id).getSnapshot, { timeout: 10_000, interval: 20, message: name })
      .toEqual(fresh)
  }
}

it('CLIENT51 a settled watch equals a fresh read by the same bidder', async () => {
  const format = fc.constantFrom<keyof typeof formats>('english', 'english', 'buyNow', 'sealed', 'units')
  const story = fc.array(step, { minLength: 8, maxLength: 20 })
  const standings = new Set<string>()
  const property = fc.property(format, story, async (kind, told) => {
    const { id, saleId } = await createLot(kind)
    const stops = bidders.map(({ session }) => {
      const lot = session.lot(id)
      return lot.subscribe(() => standings.add(lot.getSnapshot().standing))
    })

    for (const { amount, name, settles, who } of told) {
      const quantity = kind === 'units' ? { quantity: who + 2 } : {}
      await steps[name]({ id, saleId, who: bidders[who] as Bidder, paddle: who + 1, amount, quantity })
      if (settles) await expectSettled(id)
    }
    await expectSettled(id)
    for (const stop of stops) stop()
  })

  await fc.assert(property, { seed, numRuns: runs, endOnFailure: true })
  expect([...standings].sort()).toEqual(['bid', 'leading', 'none', 'outbid', 'unsold', 'withdrawn', 'won'])
  const corrections = ['retract-bid', 'remove-bids', 'swap', 'reopen', 'paper-result', 'correction', 'void']
  expect([...succeeded]).toEqual(expect.arrayContaining(corrections))
}, 600_000)

async function expectCardSettled({ http, name, session }: Bidder, id: string): Promise<void> {
  const read = await http.auction(id as AuctionView['id'])
  const auction = { ...omit(read, ['increments', 'allocations']), item: {} }
  const board = openBoard(session)
  const patience = { timeout: 20_000, interval: 20, message: name }
  await expect
    .poll(board.lot(id).getSnapshot, patience)
    .toEqual({ auction, standing: findStanding(auction), outcome: auction.outcome, isLive: true })

  const { auctions } = await http.ownBids({})
  const readOwn = () => new Promise((resolve) => board.followOwn(resolve)())
  await expect
    .poll(readOwn, patience)
    .toMatchObject(auctions.map(({ id, price, you }) => ({ id, price, you })))
}

it('BOARD1 BOARD2 after restarts, cuts and corrections on another server, every card equals a fresh read', async () => {
  const settings = { port: await freePort(), dataDir: house.dataDir, serverId: 'server-2' }
  let second = await TestHouse.openOn(house.cluster, { settings })
  const guests = await Promise.all(names.map((name) => openBidder(name, second.server.url)))
  const settle = (id: string) => Promise.all(guests.map((guest) => expectCardSettled(guest, id)))

  const format = fc.constantFrom<keyof typeof formats>('english', 'english', 'buyNow', 'sealed', 'units')
  const story = fc.array(step, { minLength: 8, maxLength: 20 })
  const standings = new Set<string>()
  let restarts = 0
  const property = fc.property(format, story, fc.nat(40), async (kind, told, restartsAt) => {
    const { id, saleId } = await createLot(kind)
    const stops = guests.map(({ session }) => {
      const lot = openBoard(session).lot(id)
      return lot.subscribe(() => standings.add(lot.getSnapshot().standing))
    })

    for (const [at, { amount, name, settles, who }] of told.entries()) {
      const quantity = kind === 'units' ? { quantity: who + 2 } : {}
      await steps[name]({ id, saleId, who: guests[who] as Bidder, paddle: who + 1, amount, quantity })
      if (at === restartsAt) {
        await second.close()
        second = await TestHouse.openOn(house.cluster, { settings })
        restarts += 1
      }
      if (settles) await settle(id)
    }
    await settle(id)
    for (const stop of stops) stop()
    await asStaff(`/auctions/${id}/cancel`)
  })

  try {
    await fc.assert(property, { seed, numRuns: runs / 2, endOnFailure: true })
  } finally {
    for (const { session } of guests) session.close()
    await second.close()
  }
  expect(restarts).toBeGreaterThan(0)
  expect([...standings]).toEqual(expect.arrayContaining(['bid', 'leading', 'outbid', 'won']))
}, 600_000)

it('BOARD6 without a socket, one request polls all cards', async () => {
  const [ana, bo] = bidders as [Bidder, Bidder]
  const { url } = house.server
  const paths = new Set<string>()
  const fetch: typeof platform.fetch = (address, request) => {
    paths.add(new URL(address).pathname)
    return platform.fetch(address, request)
  }
  const transport = createPollingTransport({ ...platform, fetch }, url)
  const session = new Session({ ...platform, url, transport, token: () => ana.token })
  const ids = [(await createLot('english')).id, (await createLot('sealed')).id]
  for (const id of ids)
    openBoard(session)
      .lot(id)
      .subscribe(() => undefined)

  for (const auctionId of ids) {
    await session.placeBid({ auctionId, amount: 400 })
    await bo.session.placeBid({ auctionId, amount: 800 })
    await expectCardSettled({ ...ana, session }, auctionId)
  }
  session.close()
  expect([...paths].sort()).toEqual(['/bids', '/board', '/readyz', '/streams/account'])
})

it('CLIENT51 each reader gets their own outcome, with their units and their price', async () => {
  const formatTerms = { quantity: 30, pricing: 'pay_as_bid' }
  const id = await house.createAuction({ format: 'multi_unit', formatTerms })
  const [ana, bo, cy] = bidders as [Bidder, Bidder, Bidder]
  await ana.session.placeBid({ auctionId: id, amount: 6_000, quantity: 17 })
  await bo.session.placeBid({ auctionId: id, amount: 4_000, quantity: 20 })
  await cy.session.placeBid({ auctionId: id, amount: 3_000, quantity: 1 })
  const readOutcome = async (token?: string) =>
    (await house.ask(`/auctions/${id}`, { token })).body['outcome']
  expect(await readOutcome(ana.token)).toBeUndefined()

  await asStaff(`/auctions/${id}/close`)
  expect(await Promise.all([ana.token, bo.token, cy.token, undefined].map(readOutcome))).toEqual([
    { type: 'won', quantity: 17, total: 102_000 },
    { type: 'won', quantity: 13, total: 52_000 },
    { type: 'outbid' },
    undefined,
  ])
})

it('CLIENT51 `watch` gives a program of release 0.6.0 only its known events, with a true standing', async () => {
  const id = await house.createAuction()
  const [ana, bo] = bidders as [Bidder, Bidder]
  const types = new Set<string>()
  let status: string | undefined
  const stop = ana.session.watch(id, (event) => {
    types.add(event.type)
    if (event.type !== 'refused') status = event.auction.you?.status
  })
  for (const [who, amount, expected] of [
    [ana, 500, 'winning'],
    [bo, 900, 'outbid'],
    [ana, 2_000, 'winning'],
  ] as const) {
    await expect.poll(() => status).toBeDefined()
    await who.session.placeBid({ auctionId: id, amount })
    await expect.poll(() => status).toBe(expected)
  }
  stop()
  expect([...types]).toEqual(['snapshot', 'event'])
})

/**
 * Sends every operation into an independent seller's sale: before its first purchase, after it, and after a payment.
 *
 * The first test compares the statuses with testdata/marketplace-table.txt; run it with `--update`, and review the difference.
 * The second trusts no declaration. It sends all that the seller may send, also with each optional field, and looks at the effects.
 */

import { difference, groupBy, sumBy, uniq } from 'es-toolkit'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { z } from 'zod'
import { httpBodies } from '../../../protocol/http/http-bodies.ts'
import { type BookEvent, reads } from '../../../state-cluster/index.ts'
import { firstGroup } from '../access/revoked.ts'
import type { Caller } from './testing/access-server.ts'
import { MarketServer, type Stage, stages } from './testing/market-server.ts'
import { type Row, rows } from './testing/requests.ts'
import type { Scene } from './testing/scene.ts'

const server = new MarketServer()
beforeAll(() => server.start())
afterAll(() => server.stop())

const callers = ['seller', 'manager', 'supplier', 'namesake'] as const satisfies Caller[]

/** The role check refuses an operator's operations before it looks at any sale, and the main table has those. */
const marketRows = rows.filter(
  ({ operation: { allow } }) => allow === undefined || allow.includes('seller') || allow.includes('bidder'),
)

/** The writes that the seller or their manager got through. */
const allowed: { readonly row: Row; readonly stage: Stage; readonly caller: Caller }[] = []

/** A supplier's scene cannot have every record, such as a consignor's statement. The ordinary scene then stands in. */
async function build(
  row: Row,
  scene: Scene,
  caller: Caller,
  ordinary: () => Scene,
): ReturnType<Row['build']> {
  server.consignorId = row.operation.path.includes('/statements/')
    ? server.sellerId
    : server.outsideConsignorId
  if (row.operation.path.startsWith('/after-sale'))
    server.order =
      caller === 'supplier'
        ? { auctionId: await scene.auction(), buyerId: server.sellerId, sellerId: 'supplier' }
        : { auctionId: await scene.soldLot() }
  return caller === 'supplier'
    ? row.build(scene).catch(() => build(row, ordinary(), 'seller', ordinary))
    : row.build(scene)
}

test('SELLER8 every operation gives a marketplace’s callers the recorded status, at each stage of a sale', {
  timeout: 900_000,
}, async () => {
  const cells = new Map(
    marketRows.map((row) => [row, [] as { who: Caller; stage: Stage; outcome: string }[]]),
  )

  for (const stage of stages)
    for (const who of callers) {
      let scene = server.openScene(stage, who === 'supplier')
      const renew = (isReverse = who === 'supplier'): Scene => {
        scene = server.openScene(stage, isReverse)
        return scene
      }
      for (const row of marketRows) {
        const { method } = row.operation
        const first = scene
        const { body, path } = await build(row, scene, who, () => renew(false))
        const { body: answer, status } = await server.send(who, method, path, body)
        cells
          .get(row)
          ?.push({ who, stage, outcome: status < 400 ? String(status) : `${status} ${answer['code']}` })

        const isWrite = method !== 'GET' && status < 400
        if (isWrite && (who === 'seller' || who === 'manager')) allowed.push({ row, stage, caller: who })
        // A later row must not find the purchase that this one needed.
        if (isWrite || scene !== first || scene.hasPurchase || row.label.startsWith('resumeSale')) renew()
      }
    }

  const lines = [...cells].map(([{ label }, all]) => {
    const outcomes = Object.entries(groupBy(all, ({ outcome }) => outcome)).map(([outcome, some]) => {
      const names = Object.entries(groupBy(some, ({ who }) => who)).map(([who, at]) =>
        at.length === stages.length ? who : `${who}(${at.map(({ stage }) => stage)})`,
      )
      return `${outcome}: ${some.length === all.length ? 'all' : names.join(' ')}`
    })
    return `${label} | ${outcomes.join(' | ')}\n`
  })
  await expect(lines.join('')).toMatchFileSnapshot('testdata/marketplace-table.txt')
})

/** The values that would do most harm. Any other optional field is tried with `true`. */
const harmfulValues: Readonly<Record<string, readonly unknown[]>> = {
  amount: [20_000],
  bidderId: ['outsider', 'rival'],
  charges: [{ taxBasisPoints: 10_000 }, { premium: 9_000, tax: 9_000, fee: 9_000 }],
  email: ['stranger@example.org'],
  lotFee: [9_000],
  lots: ['all', [{ lot: '1', reserve: 20_000 }]],
  multiplier: [9],
  paddle: [2],
  price: [9_000],
  quantity: [9],
  reserve: [20_000, null],
}

function listVariations({ operation }: Row): object[] {
  const shape: Record<string, z.ZodType> =
    operation.body === undefined ? {} : httpBodies[operation.body].shape
  const reason = 'reason' in shape && { reason: 'A mistake' }
  const fields = Object.entries(shape).flatMap(([name, schema]) =>
    (harmfulValues[name] ?? [true])
      .filter((value) => schema.safeParse(value).success)
      .map((value) => ({ ...reason, [name]: value })),
  )
  return [{}, ...fields]
}

let position = 0

async function readNewEvents(): Promise<BookEvent[]> {
  const events: BookEvent[] = []
  for (let isEnd = false; !isEnd;) {
    const wanted = { groupId: firstGroup(server.cluster), after: position, limit: 1_000 }
    const page = await server.cluster.read(reads.billingFeed, wanted)
    events.push(...page.events.map(({ event }) => event))
    position = page.next
    isEnd = page.isEnd
  }
  return events
}

/** Everybody but the seller, the paddles of the sale, and the bids on its open lot. */
async function readStrangers(scene: Scene) {
  const everybody = await server.cluster.read(reads.searchPeople, { query: '', limit: 1_000 })
  const people = everybody.people.filter(({ id }) => id !== server.sellerId)
  const { paddles } = await server.arrange('operator', `/sales/${await scene.sale()}/paddles`)
  const { bidCount, price } = await server.arrange('operator', `/auctions/${await scene.lot()}`)
  return {
    people,
    holders: (paddles as { bidderId: string }[]).map(({ bidderId }) => bidderId),
    bidCount,
    price,
  }
}

/** The payers who owe more than before, other than for a lot that their own bid has won at `price` or less. */
async function listIndebted(events: readonly BookEvent[], price: number): Promise<string[]> {
  const changes: { payerId: string; amount: number }[] = []
  for (const event of events) {
    if (event.type === 'invoice_line_added') changes.push({ payerId: event.payerId, amount: event.total })
    if (
      event.type === 'purchase_recorded' &&
      !(event.via === 'hammer' && event.hasConsent && event.total <= price)
    )
      changes.push({ payerId: event.payerId, amount: event.total })
    if (event.type !== 'purchase_voided') continue
    const voided = await server.cluster.read(reads.purchase, { purchaseId: event.purchaseId })
    if (voided !== undefined) changes.push({ payerId: voided.payerId, amount: -voided.total })
  }
  return Object.entries(groupBy(changes, ({ payerId }) => payerId))
    .filter(([, some]) => sumBy(some, ({ amount }) => amount) > 0)
    .map(([payerId]) => payerId)
}

const isMoney = (event: BookEvent): boolean =>
  (event.type === 'payment_recorded' && event.method !== 'credit') ||
  ['attempt_recorded', 'payout_recorded', 'payment_undone'].includes(event.type)

test('SELLER8 nothing that an independent seller may send creates a person or a payment, or adds to a stranger’s bids or debts', {
  timeout: 900_000,
}, async () => {
  const writes = allowed.filter(({ caller }) => caller === 'seller')
  const listRows = (some: typeof allowed): Row[] => uniq(some.map(({ row }) => row))
  expect(difference(listRows(allowed), listRows(writes)), 'what only the manager may do').toEqual([])
  expect(writes.length).toBeGreaterThan(100)

  for (const { row, stage } of writes) {
    let scene = server.openScene(stage)
    for (const variation of listVariations(row)) {
      await scene.lot()
      const { body, path } = await build(row, scene, 'seller', () => scene)
      const before = await readStrangers(scene)
      await readNewEvents()

      const sent = await server.send('seller', row.operation.method, path, body && { ...body, ...variation })
      const events = await readNewEvents()
      const what = `${row.label} with ${JSON.stringify(variation)}, ${stage}`
      expect.soft(await readStrangers(scene), what).toEqual(before)
      expect.soft(events.filter(isMoney), what).toEqual([])
      expect.soft(await listIndebted(events, Number(before.price)), what).toEqual([])
      if (sent.status === 201) expect.soft(sent.body['paddles'] ?? 0, what).toBe(0)
      if (sent.status < 400 || row.label.startsWith('resumeSale')) scene = server.openScene(stage)
    }
  }
})

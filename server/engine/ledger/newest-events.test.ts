/** The audit viewer's reads, through the client that verifies them, on a real node with three groups. */
import { snakeCase } from 'es-toolkit'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { auditOf } from '../../../clients/core/http/audit.ts'
import { type AuditFilter, NewestAudit } from '../../../clients/core/http/newest-audit.ts'
import { systemClock } from '../../../lib/runtime/clock.ts'
import { nodePrimitives as crypto } from '../../../lib/runtime/signatures.ts'
import type { GroupId, SubjectId } from '../../../protocol/ids.ts'
import { auditLines } from '../../../protocol/operations/audit-lines.ts'
import { operations } from '../../../protocol/operations/index.ts'
import type { Operation } from '../../../protocol/operations/operation.ts'
import { type Cluster, openSingleNode } from '../../../state-cluster/index.ts'
import { houseHttp } from '../../../tests/support/bidder.ts'
import { removeFolder, temporaryFolder } from '../../../tests/support/processes.ts'
import { TestHouse } from '../../testing/test-server.ts'
import { readNewestEvents } from './newest-events.ts'

const dataDir = temporaryFolder()
let house: TestHouse<Awaited<ReturnType<typeof openSingleNode>>>
let owner: string
let olga: string
let olgaId: string

beforeAll(async () => {
  const onFatal = (error: Error) => expect.unreachable(error.message)
  const settings = { opensLedger: true }
  house = await TestHouse.openOn(await openSingleNode({ dataDir, groupCount: 3, onFatal, settings }), {
    clock: systemClock,
  })
  owner = house.operatorToken
  const invited = await house.call(owner, 'inviteStaff', { body: { name: 'Olga Ortiz', role: 'operator' } })
  olgaId = invited.id
  olga = (await houseHttp(house.server.url).redeemSignInCode(invited.code)).token
})
afterAll(async () => {
  await house.close()
  await house.cluster.close()
  removeFolder(dataDir)
})

async function read(
  count: number,
  { id = 'house', token = owner, ...filter }: AuditFilter & { id?: string; token?: string } = {},
) {
  const audit = await NewestAudit.open(houseHttp(house.server.url, token), id, { crypto, filter })
  await audit.readUpTo(count)
  expect(audit.lines.filter(({ fault }) => fault !== undefined)).toEqual([])
  return { audit, events: audit.lines.map(({ event }) => event) }
}

/** Adds audit events to each group in turn. */
async function addActs(count: number): Promise<void> {
  const note = { type: 'note_act', act: 'retry_mail', role: 'operator', actor: 'busy' as SubjectId } as const
  await Promise.all(
    Array.from({ length: count }, (_, at) => house.cluster.propose((at % 3) as GroupId, note)),
  )
}

const setFee = (token: string, basisPoints: number) =>
  house.call(token, 'setPlatformFee', { body: { fee: { bands: [{ from: 0, basisPoints }] } } })

test('AUDIT9 a change of settings records its numbers, and only the names of its texts', async () => {
  await setFee(owner, 1_250)
  await setFee(olga, 3_000)
  await house.call(olga, 'setPlatformFee', { body: { fee: null } })
  await house.call(olga, 'configureHouse', { body: { paymentDays: 14, taxId: 'TAX-9' } })
  await house.call(olga, 'configureHouse', {
    body: { paymentDays: 30, taxId: 'TAX-9', paymentInstructions: 'IBAN-1' },
  })

  const { audit, events } = await read(10, { acts: 'set_platform_fee,configure_house', person: olgaId })
  expect(events.map(({ amounts, fields }) => ({ amounts, fields }))).toEqual([
    {
      fields: ['paymentDays', 'paymentInstructions'],
      amounts: [{ name: 'paymentDays', before: 14, after: 30 }],
    },
    { fields: ['paymentDays', 'taxId'], amounts: [{ name: 'paymentDays', after: 14 }] },
    { fields: ['platformFeeRate'], amounts: [{ name: 'platformFeeRateRemoved', before: 3_000, after: 0 }] },
    { fields: ['platformFeeRate'], amounts: [{ name: 'platformFeeRate', before: 1_250, after: 3_000 }] },
  ])
  expect(audit.people.get(olgaId)?.name).toBe('Olga Ortiz')
  expect(JSON.stringify((await read(1_000)).events)).not.toMatch(/Olga|TAX-9|IBAN-1/)
})

test('AUDIT9, AUDIT6 narrowing to a kind of act keeps the amounts that follow it', async () => {
  const { id } = await house.call(olga, 'createSale', { body: { title: 'Gala', currency: 'EUR' } })
  await house.call(olga, 'editSale', { id, body: { limit: 50_000, place: 'The barn' } })
  await house.call(olga, 'setGiving', { id, body: { goal: 900 } })

  const { audit, events } = await read(10, { acts: 'edit_sale,set_giving' })
  expect(events).toMatchObject([
    { act: 'set_giving', fields: ['goal'], amounts: [{ name: 'goal', after: 900 }] },
    { act: 'note_amounts', fields: ['limit', 'place'], amounts: [{ name: 'limit', after: 50_000 }] },
    { act: 'edit_sale' },
  ])
  expect(audit.sales.get(id)).toMatchObject({ title: 'Gala', currency: 'EUR' })
})

test('AUDIT9 an edit of a lot records its fields and public amounts, and no reserve or text', async () => {
  const vase = { lot: '1', title: 'Vase', openingBid: 100, reserve: 777_777, durationMs: 3_600_000 }
  const addLot = async (draft: boolean) => {
    const { id } = await house.call(olga, 'createSale', { body: { title: 'Spring', draft } })
    return (await house.call(olga, 'createLot', { id, body: vase })).id
  }
  const edit = async (id: string, body: object) => {
    expect((await house.ask(`/auctions/${id}`, { method: 'PATCH', token: olga, body })).status).toBe(200)
    const { events } = await read(10, { acts: 'edit_auction,edit_draft_lot' })
    expect(JSON.stringify(events)).not.toMatch(/777777|888888|999999|Quixote/)
    const [{ amounts, fields } = { amounts: [], fields: [] }] = events
    return { amounts, fields }
  }

  const id = await addLot(false)
  const item = { estimate: { low: 300, high: 400, Quixote: 999_999 }, Quixote: 999_999 }
  const changes = { title: 'Quixote', openingBid: 200, reserve: 888_888, item, private: { notes: 'Quixote' } }
  const fields = ['estimate', 'item', 'openingBid', 'private', 'reserve', 'title']
  expect(await edit(id, changes)).toEqual({
    fields,
    amounts: [
      { name: 'estimateHigh', after: 400 },
      { name: 'estimateLow', after: 300 },
      { name: 'openingBid', before: 100, after: 200 },
    ],
  })
  await edit(id, { reserveVisibility: 'hidden' })
  expect(await edit(id, { reserve: 777_777, title: 'Urn' })).toEqual({ fields: ['title'] })

  expect(await edit(await addLot(true), { ...changes, lot: '2' })).toEqual({
    fields: [...fields, 'lot'].sort(),
  })
})

test('AUDIT6 an operator gets a buyer’s name until the erasure, and an auditor only those of staff', async () => {
  const { id } = await houseHttp(house.server.url).registerBuyer({ name: 'Carla Ruiz' })
  await house.call(olga, 'changeBuyer', { id, body: { phone: '+34600123456' } })

  expect((await read(10, { person: id })).audit.people.get(id)).toEqual({ id, name: 'Carla Ruiz' })
  const audited = await read(10, { person: id, token: await house.tokenFor('aude', 'auditor') })
  expect([...audited.audit.people.keys()]).toEqual([olgaId])

  await house.ask(`/buyers/${id}`, { method: 'DELETE', token: olga })
  expect((await read(10, { person: id })).audit.people.get(id)).toEqual({ id, isErased: true })
})

test('a sale’s results and its history mark a winner who was erased', async () => {
  const { id } = await house.call(owner, 'createSale', { body: { title: 'Fair' } })
  const lot = await house.call(owner, 'createLot', {
    id,
    body: { lot: '1', title: 'Vase', openingBid: 100, durationMs: 3_600_000 },
  })
  const winner = await houseHttp(house.server.url).registerBuyer({ name: 'Wanda' })
  await house.ask(`/sales/${id}/paddle`, { token: winner.token, body: {} })
  await house.call(winner.token, 'placeBid', { body: { auctionId: lot.id, amount: 100 } })
  await house.call(owner, 'closeAuction', { id: lot.id, body: {} })
  await house.call(owner, 'issueInvoices', { id, body: { send: false } })
  await house.ask(`/sales/${id}/payments`, {
    token: owner,
    body: { bidderId: winner.id, amount: 100, method: 'cash' },
  })
  await house.ask(`/buyers/${winner.id}`, { method: 'DELETE', token: owner })

  expect((await house.call(owner, 'listPurchases', { id })).purchases).toMatchObject([{ isErased: true }])
  const { entries } = await house.call(owner, 'listSaleHistory', { id })
  expect(entries.find(({ person }) => person === winner.id)).toMatchObject({ isPersonErased: true })
})

test('AUDIT2, AUDIT6 an auction’s timeline equals its export reversed, and names no bidder to an operator', async () => {
  const { id } = await house.call(owner, 'createAuction', {
    body: { title: 'Clock', openingBid: 100, durationMs: 3_600_000 },
  })
  const bidder = await houseHttp(house.server.url).registerBuyer({ name: 'Bea Bidder' })
  await house.call(bidder.token, 'placeBid', { body: { auctionId: id, amount: 500 } })
  await house.call(olga, 'pauseAuction', { id, body: {} })

  const { audit } = await read(1_000, { id })
  const whole = await auditOf(houseHttp(house.server.url, owner), id, { crypto })
  expect(audit.lines.map(({ position }) => position)).toEqual(
    whole.lines.map(({ position }) => position).reverse(),
  )
  expect(audit.people.has(bidder.id)).toBe(false)
  expect((await read(10, { id, person: bidder.id })).events).toEqual([])
})

test('AUDIT6 the newest events come first, from all groups, and each comes once', async () => {
  await addActs(240)
  await house.call(olga, 'configureHouse', { body: { paymentDays: 7 } })
  const { audit, events } = await read(50)
  expect(events).toHaveLength(50)
  expect(audit.isWhole).toBe(false)
  expect(events.find(({ act }) => act === 'configure_house')?.atMs).toBe(events[0]?.atMs)

  await audit.readUpTo(10_000)
  const whole = await auditOf(houseHttp(house.server.url, owner), 'house', { crypto })
  expect(audit.isWhole).toBe(true)
  expect(audit.lines).toEqual([...whole.lines].reverse())
})

test('AUDIT6 a page of a long log reads only its own events, and a search reaches the oldest one', async () => {
  await addActs(1_800)
  let eventsRead = 0
  const countingRead = async (...request: Parameters<Cluster['read']>) => {
    const answer = await house.cluster.read(...request)
    eventsRead += (answer as unknown[]).length
    return answer
  }
  const range = { after: 0, upTo: 1e9, signedUpTo: 1e9, limit: 50 }
  const query = { groupId: 0 as GroupId, id: 'house', isAuction: false, ...range }
  const page = await readNewestEvents({ read: countingRead as Cluster['read'] }, query)
  expect(page.events).toHaveLength(50)
  expect(eventsRead).toBe(50)

  expect((await read(10, { acts: 'add_staff' })).events).toMatchObject([{ object: olgaId }])
})

test('each act that the dispatcher records has its line', () => {
  const recorded = Object.entries<Operation>(operations).filter(
    ([, { audit }]) => audit !== 'none' && audit.by === 'dispatcher',
  )
  expect(recorded.map(([id]) => snakeCase(id)).filter((act) => !auditLines.has(act))).toEqual([])
})

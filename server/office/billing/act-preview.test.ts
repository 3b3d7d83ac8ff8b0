/** Each act on a person does what its preview says, over HTTP and three Raft groups. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { PreviewBody } from '../../../protocol/office/billing/previews.ts'
import { Venue } from '../people/identity/testing/venue.ts'

const venue = new Venue()
beforeAll(() => venue.open())
afterAll(() => venue.close())

// biome-ignore lint/suspicious/noExplicitAny: the test server checks each response against its schema
type Json = any
const staff = (path: string, body?: object, method?: string): Promise<Json> =>
  venue.operate(path, body, method)

const summarise = ({ items }: PreviewBody): string[] =>
  items.map(({ amount, effect, kind }) => [kind, amount, effect].filter(Boolean).join(' '))

let galas = 0

/** Ann has paid for a lot and a pledge, and has since pledged again and bid on the open lot. */
async function openGala() {
  const gala = await venue.createSale()
  const sale = `/sales/${gala.id}`
  const email = `ann${++galas}@example.org`
  const ann = await venue.list(gala, { name: 'Ann Lee', email, paddle: 12 })
  const bob = await venue.list(gala, { name: 'Bob Ray', paddle: 13 })

  await staff(`/auctions/${gala.lots[0]}/floor-bid`, { paddle: 12, amount: 30_000 })
  await staff(`/auctions/${gala.lots[0]}/close`, {})
  await staff(`${sale}/donations`, { paddle: 12, amount: 10_000 })
  await staff(`${sale}/invoices`, { send: false })
  await staff(`${sale}/payments`, { bidderId: ann, amount: 40_000, method: 'cash', collect: true })
  const token = await venue.house.tokenFor(ann, 'bidder')
  await venue.must(token, `${sale}/donations`, { amount: 700 })
  await venue.must(token, '/bids', { auctionId: gala.lots[1], amount: 98_765, kind: 'max' })

  const readOwed = async (bidderId: string): Promise<number> =>
    (await staff(`${sale}/checkout?bidderId=${bidderId}`)).buyers[0]?.balance ?? 0
  return { gala, sale, ann, bob, email, readOwed }
}

test('GUEST9 GUEST12 after checkout, a swap moves paid entries and leaves the payment, as previewed', async () => {
  const { ann, bob, readOwed, sale } = await openGala()
  await staff(`${sale}/donations`, { paddle: 13, amount: 20_000 })
  const swap = (more: object) => staff(`${sale}/paddles/swap`, { paddle: 12, withPaddle: 13, ...more })
  const move = (await swap({ dryRun: true })).entries.map(({ id }: Json) => id)

  const { preview } = await swap({ move, dryRun: true })
  expect(summarise(preview)).toEqual([
    'bid 1000 stays',
    'purchase 30000 moves',
    'donation 10000 moves',
    'donation 700 stays',
    'payment 40000 stays',
    'donation 20000 moves',
    'email stays',
  ])
  expect(preview.items[1]).toMatchObject({ bidderId: ann, toId: bob, isCollected: true })
  expect(preview.people).toEqual([
    { bidderId: ann, name: 'Ann Lee', charged: 20_700, paid: 40_000 },
    { bidderId: bob, name: 'Bob Ray', charged: 40_000, paid: 0 },
  ])

  await swap({ move })
  expect([await readOwed(ann), await readOwed(bob)]).toEqual([-19_300, 40_000])
  await swap({ move: (await swap({ dryRun: true })).entries.map(({ id }: Json) => id) })
  expect([await readOwed(ann), await readOwed(bob)]).toEqual([700, 20_000])
})

test('GUEST12 a link leaves what is paid, and a joining of paddles moves it with its payment', async () => {
  const { ann, bob, readOwed, sale } = await openGala()
  const linked = await staff(`${sale}/links`, { bidderId: ann, withId: bob, dryRun: true })
  expect(summarise(linked.preview)).toEqual([
    'bid 1000 moves',
    'purchase 30000 stays',
    'donation 10000 stays',
    'donation 700 moves',
    'payment 40000 stays',
    'email stays',
  ])

  const join = (more: object) =>
    staff(`${sale}/paddles/merge`, { from: 12, into: 13, reason: 'One person', ...more })
  const { preview } = await join({ dryRun: true })
  expect(preview.items.filter(({ toId }: Json) => toId !== bob)).toMatchObject([{ kind: 'email' }])
  expect([await readOwed(ann), await readOwed(bob)]).toEqual([700, 0])
  await expect(join({ dryRun: true, into: 99 })).rejects.toThrow('not_admitted')

  await join({})
  const after = await staff(`${sale}/paddles/${bob}/preview?act=block`)
  const listOwn = ({ items }: PreviewBody) =>
    items.flatMap(({ amount, kind }) => (amount ? `${kind} ${amount}` : [])).sort()
  expect(listOwn(after)).toEqual(listOwn(preview))
  expect(await readOwed(bob)).toBe(700)
})

test('GUEST12 linking the holder of a shared bill to their partner again leaves everything, and says so', async () => {
  const { ann, bob, sale } = await openGala()
  await staff(`${sale}/links`, { bidderId: bob, withId: ann })
  const { preview } = await staff(`${sale}/links`, { bidderId: ann, withId: bob, dryRun: true })
  expect(summarise(preview)).toEqual(expect.arrayContaining(['purchase 30000 stays', 'payment 40000 stays']))
})

test('GUEST12 a block lists what stays and what can be removed, without a hidden maximum or money that the job may not see', async () => {
  const { ann, sale } = await openGala()
  const path = `${sale}/paddles/${ann}/preview?act=block`
  const inSale: PreviewBody = await staff(path)
  expect(summarise({ ...inSale, items: inSale.items.filter(({ isRemovable }) => isRemovable) })).toEqual([
    'bid 1000 stays',
    'donation 700 stays',
  ])
  expect(JSON.stringify(inSale)).not.toContain('98765')

  const auctionId = await venue.house.createAuction({
    title: 'Clock',
    openingBid: 500,
    durationMs: 3_600_000,
  })
  await venue.bid(await venue.house.tokenFor(ann, 'bidder'), auctionId, 500)
  const everywhere = await staff('/blocks', { bidderId: ann, dryRun: true })
  expect(summarise(everywhere.preview)).toEqual(['bid 500 stays', ...summarise(inSale)])
  expect((await staff('/blocks')).blocked).toEqual([])

  await staff(`${sale}/staff/dora`, { jobs: ['door'] }, 'PUT')
  const atDoor = await venue.must<PreviewBody>(await venue.house.tokenFor('dora', 'seller'), path)
  expect([summarise(atDoor), atDoor.withheld]).toEqual([['email stays'], 5])
  expect((await venue.ask(venue.house.operatorToken, `${sale}/paddles/${ann}/preview?act=fly`)).status).toBe(
    400,
  )
})

test('GUEST13 undoing a check-in restores the details from before it, except one that has changed since', async () => {
  const { ann, email, sale } = await openGala()
  await staff(`${sale}/arrivals`, { bidderId: ann, name: 'Anna Lee', email: 'typo@example.org', table: '4' })
  await staff(`${sale}/arrivals`, {
    bidderId: ann,
    again: true,
    email: 'anna@example.org',
    phone: '+1 555 0100',
  })
  await staff(`/buyers/${ann}`, { name: 'Annie Lee' }, 'PATCH')

  const { items } = await staff(`${sale}/paddles/${ann}/preview?act=undo_check_in`)
  expect(items.slice(0, 4)).toMatchObject([
    { kind: 'email', effect: 'restored', title: 'anna@example.org', restoredTo: email },
    { kind: 'phone', effect: 'restored' },
    { kind: 'table', effect: 'restored', title: '4' },
    { kind: 'bid', effect: 'stays' },
  ])

  const guest = await staff(`${sale}/arrivals/${ann}`, undefined, 'DELETE')
  expect(guest).toMatchObject({ name: 'Annie Lee', email, emailStatus: 'vouched' })
  expect([guest.phone, guest.table]).toEqual([undefined, undefined])
})

test('GUEST13 undoing the check-in of a guest whose paddle was joined to another restores their own details', async () => {
  const { bob, sale } = await openGala()
  await staff(`${sale}/paddles/merge`, { from: 13, into: 12, reason: 'Registered twice' })
  await staff(`${sale}/arrivals`, { bidderId: bob, name: 'Bob Ray Ltd' })
  expect(await staff(`/buyers/${bob}`)).toMatchObject({ name: 'Bob Ray Ltd' })

  await staff(`${sale}/arrivals/${bob}`, undefined, 'DELETE')
  expect(await staff(`/buyers/${bob}`)).toMatchObject({ name: 'Bob Ray' })
})

test('GUEST13 an address with which somebody has signed in stays', async () => {
  const gala = await venue.createSale()
  const bidderId = await venue.list(gala, { name: 'Cy Old', email: 'cy.old@example.org' })
  await staff(`/sales/${gala.id}/arrivals`, { bidderId, email: 'cy.new@example.org' })
  await venue.enterCode('cy.new@example.org', undefined, 'finish')

  expect(summarise(await staff(`/sales/${gala.id}/paddles/${bidderId}/preview?act=undo_check_in`))).toEqual([
    'email stays',
  ])
  expect(await staff(`/sales/${gala.id}/arrivals/${bidderId}`, undefined, 'DELETE')).toMatchObject({
    email: 'cy.new@example.org',
  })
})

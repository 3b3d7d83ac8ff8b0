/** Push beside texts: both ask one rule, and each remembers what it said. */
import { afterAll, beforeAll, expect, it } from 'vitest'
import { until } from '../../../tests/support/processes.ts'
import { startPushService } from '../../../tests/support/push-service.ts'
import { type Guest, TextingSite } from './testing/texting-site.ts'

const site = new TextingSite()
const service = await startPushService()
const pushSettings = {
  pushContact: service.env['MARTILLO_PUSH_CONTACT'],
  pushHosts: service.env['MARTILLO_PUSH_HOSTS'],
  webhookPrivateAddresses: 'allow',
  // Retries then wait until the test lets a minute pass.
  webhookBackoffBaseMs: 10_000,
  webhookBackoffMaxMs: 30_000,
}
const open = (): Promise<void> => site.open(3, {}, {}, pushSettings)

beforeAll(open)
afterAll(async () => {
  await site.close()
  service.close()
})

async function openLot() {
  const saleId = await site.createSale()
  const lotId = `${saleId}:1`
  const ann = await site.checkIn(saleId)
  const ben = await site.list(saleId, 'Ben')
  const kinds = ['OUTBID', 'WON_AUCTION', 'REOPENED_AUCTION', 'CANCELED_AUCTION']
  await site.must(ann.token, `/buyers/${ann.id}/endpoints/phone`, { url: service.addressFor(ann.id), kinds })

  const removeBids = ({ id }: Guest) =>
    site.operate(`/auctions/${lotId}/remove-bids`, { bidderId: id, reason: 'A slip' })
  return { ann, ben, lotId, removeBids, saleId }
}

async function listPushed({ id }: Guest) {
  await site.drain()
  return service.received.filter(({ browser }) => browser === id)
}

const listHeadings = async (guest: Guest): Promise<string[]> =>
  (await listPushed(guest)).map(({ heading, kind }) => heading ?? kind)

/** Runs `act` while the push service is down, until it has refused a message. */
async function failPush({ id }: Guest, act: () => Promise<unknown>): Promise<void> {
  service.outages.set(id, 0)
  await act()
  await until('a message is refused', () => service.outages.get(id) !== 0)
}

it('PUSH4 a browser and a phone get the same corrections, also after a restart and a failed attempt', async () => {
  const { ann, ben, lotId, removeBids } = await openLot()
  await site.bid(lotId, [ann, ben])
  await site.drain()
  await site.stop()
  await open()

  await failPush(ann, () => removeBids(ben))
  service.outages.clear()
  await site.drain()
  await removeBids(ann)
  expect(await listHeadings(ann)).toEqual(['OUTBID', 'You are in the lead', 'You are not in the lead'])
  expect(await site.listTexts(ann)).toEqual(
    ['outbid', 'lead again', 'no longer lead'].map((words) => expect.stringContaining(words)),
  )
})

it('PUSH4 a leader who was told nothing else gets no correction, and hears of the win once', async () => {
  const { ann, ben, lotId, removeBids } = await openLot()
  await site.bid(lotId, [ben, ann])
  await removeBids(ben)
  await site.drain()
  await site.operate(`/auctions/${lotId}/close`, {})
  expect(await listHeadings(ann)).toEqual(['WON_AUCTION'])
})

it('PUSH4 "outbid" is not retried once the bidder leads again', async () => {
  const { ann, ben, lotId } = await openLot()
  await failPush(ann, () => site.bid(lotId, [ann, ben]))
  await site.bid(lotId, [ann], 50)
  service.outages.clear()
  expect(await listHeadings(ann)).toEqual([])
})

it('PUSH5 a win outlives "outbid" at the push service, and both have their times', async () => {
  const { ann, ben, lotId } = await openLot()
  await site.bid(lotId, [ann, ben])
  await site.drain()
  await site.bid(lotId, [ann], 50)
  await site.operate(`/auctions/${lotId}/close`, {})

  const [outbid, win] = await listPushed(ann)
  expect(outbid).toMatchObject({ at: expect.any(Number), sentAt: expect.any(Number) })
  expect(Number(win?.headers['ttl'])).toBeGreaterThan(Number(outbid?.headers['ttl']))
  expect(outbid?.headers).not.toHaveProperty('topic')
})

it('PUSH4 a win is taken back from the browser of a paddle that was joined to another', async () => {
  const { ann, lotId, saleId } = await openLot()
  await site.bid(lotId, [ann])
  await site.operate(`/auctions/${lotId}/close`, {})
  await site.drain()
  await site.operate(`/sales/${saleId}/paddles/merge`, { from: 1, into: 2, reason: 'One guest' })
  await site.drain()

  const { purchases } = await site.operate<{ purchases: { id: string; status: string }[] }>(
    `/auctions/${lotId}/purchases`,
  )
  await site.operate(`/purchases/${purchases.find(({ status }) => status === 'live')?.id}/void`, {
    reason: 'Damaged',
  })
  expect((await listHeadings(ann)).at(-1)).toBe('You are not the buyer of this lot')
})

it('PUSH4 a merge with the winner of a single item replaces "outbid"', async () => {
  const { ann, ben } = await openLot()
  const itemId = await site.house.createAuction({ currency: 'USD', durationMs: 3_600_000 })
  await site.bid(itemId, [ann, ben], 300)
  await site.drain()
  await site.operate(`/auctions/${itemId}/close`, {})
  await site.drain()
  await site.operate(`/buyers/${ben.id}/merge`, { duplicateId: ann.id })
  expect(await listHeadings(ann)).toEqual(['OUTBID', 'WON_AUCTION'])
})

it('PUSH4 the next close replaces "open again" for a bidder whose bids were removed', async () => {
  const { ann, ben, lotId, removeBids } = await openLot()
  await site.bid(lotId, [ann, ben])
  await removeBids(ann)
  await site.operate(`/auctions/${lotId}/close`, {})
  await site.operate(`/auctions/${lotId}/reopen`, { reason: 'A slip' })
  expect((await listHeadings(ann)).at(-1)).toBe('REOPENED_AUCTION')

  await site.operate(`/auctions/${lotId}/close`, {})
  expect((await listHeadings(ann)).at(-1)).toBe('You are not the buyer of this lot')
})

it('PUSH4 a reopening tells a buyer who never bid only what stays true after the next close', async () => {
  const { ann, ben, lotId } = await openLot()
  await site.bid(lotId, [ben])
  await site.operate(`/auctions/${lotId}/close`, {})
  const { purchases } = await site.operate<{ purchases: { id: string }[] }>(`/auctions/${lotId}/purchases`)
  await site.operate(`/purchases/${purchases[0]?.id}/correction`, { paddle: 1, reason: 'A slip' })
  await site.drain()

  await site.operate(`/auctions/${lotId}/reopen`, { reason: 'A slip', override: ['corrected'] })
  expect(await listHeadings(ann)).toEqual(['WON_AUCTION', 'You are not the buyer of this lot'])
})

import { expect, test } from 'vitest'
import { house, openOneHouse, seller } from '../../testing/one-house.ts'

openOneHouse()

const closingGroup = 'Gates & "posts"'

/** `isGrouped` has one entry for each lot. */
async function draftSale(isGrouped: readonly boolean[]): Promise<string> {
  const closesAt = house.cluster.clock.nowMs() + 3_600_000
  const body = { title: 'Farm', draft: true, closesAt, closesEveryMs: 20_000, extendsAlone: true }
  const { id } = await house.call(seller, 'createSale', { body })
  const lots = isGrouped.map((joins, at) => ({
    lot: String(at + 1),
    title: 'Gate',
    openingBid: 500,
    ...(joins && { closingGroup }),
  }))
  await house.call(seller, 'batchLots', { id, body: { lots } })
  return id
}

const publish = (id: string) => house.call(seller, 'publishSale', { id, body: {} })
const listGroup = async (id: string) =>
  (await house.call(seller, 'searchLots', { id, query: { closingGroup } })).lots

/** In seconds after the sale's own close. */
async function readCloses(id: string): Promise<number[]> {
  const { closesAt: firstMs = 0 } = await house.call(seller, 'showSale', { id })
  const { lots } = await house.call(seller, 'listLots', { id })
  return lots.map(({ closesAt }) => (closesAt - firstMs) / 1_000)
}

test('TURN3, TURN4: a group has its last turn in the preview, and after renumbering, publishing, a pause and a new date', async () => {
  const id = await draftSale([true, true, false, false])
  expect(await readCloses(id)).toEqual([20, 20, 40, 60])
  await house.call(seller, 'editAuction', { id: `${id}:2`, body: { lot: '3A' } })
  await publish(id)
  expect(await readCloses(id)).toEqual([40, 20, 40, 60])

  await house.call(seller, 'pauseSale', { id, body: {} })
  await house.call(seller, 'resumeSale', { id, body: {} })
  const from = house.cluster.clock.nowMs()
  await house.call(seller, 'moveSale', { id, body: { from, to: from + 86_400_000 } })
  expect(await readCloses(id)).toEqual([40, 20, 40, 60])

  expect(await listGroup(id)).toBe('1,3A')
  await house.call(seller, 'cancelAuction', { id: `${id}:3A`, body: {} })
  expect(await listGroup(id)).toBe('1')
})

test('TURN5: a copy keeps the groups and the rule, also with only the unsold lots', async () => {
  const id = await draftSale([true, true, false])
  await publish(id)
  const practice = await house.call(seller, 'copySale', {
    id,
    body: { title: 'Practice', lots: 'all', practice: true },
  })
  expect([practice.extendsAlone, await listGroup(practice.id)]).toEqual([true, '1..2'])

  await house.call(seller, 'closeSale', { id, body: {} })
  const next = await house.call(seller, 'copySale', { id, body: { title: 'Next', lots: 'unsold' } })
  expect([next.lots, await listGroup(next.id)]).toEqual([3, '1..2'])
})

test('TURN5: lots that move to an existing sale do not join its group of the same name', async () => {
  const id = await draftSale([true, true])
  const to = await draftSale([true, true])
  await publish(id)
  await house.call(seller, 'closeSale', { id, body: {} })
  await house.call(seller, 'moveLots', { id, body: { to } })
  expect(await readCloses(to)).toEqual([20, 20, 40, 60])
})

test('TURN5: a relisted lot does not hold its former group open', async () => {
  const id = await draftSale([true, true])
  await publish(id)
  await house.call(seller, 'closeAuction', { id: `${id}:1`, body: {} })
  await house.call(seller, 'relistAuction', { id: `${id}:1`, body: { durationMs: 86_400_000 } })
  expect((await readCloses(id)).at(-1)).toBe(20)
})

test('TURN5: a draft with too large a group is not published, and the refusal says why', async () => {
  await expect(publish(await draftSale(Array(51).fill(true)))).rejects.toThrow('at most 50 lots')
})

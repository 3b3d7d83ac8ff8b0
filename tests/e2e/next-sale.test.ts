/** With three Raft groups, a move of lots survives a kill, and a rehearsal mails only staff. */
import { range } from 'es-toolkit'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { groupOf } from '../../state-cluster/groups.ts'
import { type MailServer, startMailServer } from '../support/mail-server.ts'
import { call, type House, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'

const dataDir = temporaryFolder()
const patiently = { timeout: 40_000 }
let mail: MailServer
let house: House

const start = () => startHouse({ dataDir, env: { ...mail.env, MARTILLO_GROUP_COUNT: '3' } })

async function send(path: string, body?: object) {
  const answer = await call(house.url, body ? 'POST' : 'GET', path, { token: house.operatorToken(), body })
  expect(answer.status, JSON.stringify(answer.body)).toBeLessThan(300)
  return Object(answer.body)
}

async function openSale(count: number) {
  const { id } = await send('/sales', { title: 'This week', closesAt: Date.now() + 3_600_000 })
  for (const first of range(0, count, 200))
    await send(`/sales/${id}/lots/batch`, {
      lots: range(first, Math.min(count, first + 200)).map((at) => ({
        lot: String(at + 1),
        title: 'Chair',
        openingBid: 100,
      })),
    })
  return id
}

beforeAll(async () => {
  mail = await startMailServer()
  house = await start()
})
afterAll(async () => {
  await house.stop()
  await mail.close()
  removeFolder(dataDir)
})

test('COPY3: a rehearsal mails a volunteer, but no guest', async () => {
  const real = await openSale(1)
  const { id } = await send(`/sales/${real}/copy`, { title: 'Rehearsal', practice: true })
  await send(`/sales/${id}/publish`, {})
  await send('/staff', { name: 'Val', email: 'val@example.org', role: 'seller' })
  for (const name of ['gus', 'val']) {
    const { id: bidderId } = await send('/people', { name, email: `${name}@example.org` })
    for (const saleId of [id, real]) await send(`/sales/${saleId}/paddles`, { bidderId, status: 'approved' })
  }
  const listReaders = (title: string) =>
    mail.messages.filter(({ subject }) => subject.includes(title)).map(({ to }) => to)
  await expect.poll(() => listReaders('This week'), patiently).toHaveLength(2)
  await expect.poll(() => listReaders('Rehearsal'), patiently).toEqual(['val@example.org'])
})

test('MOVE2: after a kill halfway through a move between groups, each lot is in the new sale once', async () => {
  const count = 1_200
  const from = await openSale(count)
  await send(`/sales/${from}/close`, {})
  let to = from
  while (groupOf(to, 3) === groupOf(from, 3))
    to = (await send('/sales', { title: 'Next week', draft: true })).id
  const countArrived = async (): Promise<number> => (await send(`/sales/${to}`)).lots
  const move = send(`/sales/${from}/unsold/move`, { to }).then(
    () => 'answered',
    () => 'cut off',
  )
  await expect.poll(countArrived, { ...patiently, interval: 1 }).toBeGreaterThan(0)
  await house.stop('SIGKILL')
  expect(await move).toBe('cut off')
  house = await start()
  const countMoved = async () =>
    (await send(`/sales/${from}/unsold`)).lots.filter((lot: { movedTo?: string }) => lot.movedTo === to)
      .length
  await expect.poll(countMoved, patiently).toBe(count)
  await expect.poll(countArrived, patiently).toBe(count)
}, 120_000)

/** Bidders who vanish before a close, alone or with their server, on a real process with three groups. */
import { once } from 'node:events'
import { join } from 'node:path'
import { range } from 'es-toolkit'
import { expect, onTestFinished, test } from 'vitest'
import { WebSocket } from 'ws'
import { apiOf } from '../../clients/core/api/index.ts'
import type { AuctionId, SaleId, SubjectId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import type { Role } from '../../protocol/socket/server-frames.ts'
import { houseHttp } from '../support/bidder.ts'
import { startMailServer } from '../support/mail-server.ts'
import { martillo, removeFolder, startHouse, succeeded, temporaryFolder } from '../support/processes.ts'

const waiting = { timeout: 60_000, interval: 250 }

/** A server with a recovery time of four seconds, and 24 connected bidders who may also sell. */
async function openEvening() {
  const folder = temporaryFolder()
  const dataDir = join(folder, 'data')
  const mail = await startMailServer()
  const settings = { dataDir, env: { ...mail.env, MARTILLO_GROUP_COUNT: '3' } }
  let house = await startHouse(settings)
  onTestFinished(async () => {
    await Promise.all([house.stop(), mail.close()])
    removeFolder(folder)
  })

  const call = (token = house.operatorToken()) => houseHttp(house.url, token)
  const run = (...args: string[]) => martillo(args, { MARTILLO_URL: house.url, MARTILLO_DATA_DIR: dataDir })
  await call().send('POST', '/house', { contactEmail: 'olga@example.org' })
  succeeded(await run('house', 'configure', '--recovery-time', '4s'))

  const roles = ['bidder', 'seller'] satisfies Role[]
  const tokens: string[] = []
  for (const at of range(24))
    tokens.push((await call().issueToken({ subject: `guest-${at}` as SubjectId, roles })).token)
  function connect(token: string): WebSocket {
    const socket = new WebSocket(`${house.url.replace('http', 'ws')}/ws`, [
      'martillo.v1.json',
      `bearer.${token}`,
    ])
    return socket.on('error', () => undefined)
  }
  const sockets = tokens.map(connect)
  await Promise.all(sockets.map((socket) => once(socket, 'message')))

  async function readMetric(name: string): Promise<number> {
    const headers = { authorization: `Bearer ${house.operatorToken()}` }
    const text = await (await fetch(`${house.url}/metrics`, { headers })).text()
    return Number(new RegExp(`^martillo_server_${name} (\\d+)`, 'm').exec(text)?.[1])
  }

  return {
    call,
    run,
    tokens,
    sockets,
    connect,
    readMetric,
    readUrl: () => house.url,
    listMail: (words: string) => mail.messages.filter(({ subject }) => subject.includes(words)),
    readStatus: async (id: AuctionId) => (await call().auction(id)).status,

    /** Resolves when each group has had a few more heartbeats. */
    async awaitHeartbeats(): Promise<void> {
      const before = await readMetric('conducts_total')
      await expect.poll(() => readMetric('conducts_total'), waiting).toBeGreaterThan(before + 8)
    },

    async restart(signal: NodeJS.Signals): Promise<void> {
      await house.stop(signal)
      house = await startHouse(settings)
    },

    /** Gives a seller's sale a bid from each guest, and cuts them all off. */
    async loseRoom(sellerToken?: string): Promise<SaleId> {
      // The room is watched from two minutes before the close.
      const { id } = await apiOf(call(sellerToken)).createSale({
        body: { title: 'Clocks', closesAt: Date.now() + 115_000 },
      })
      await apiOf(call(sellerToken)).createLot({
        id,
        body: { lot: '1', title: 'A clock', openingBid: 1_000 },
      })
      for (const [at, token] of tokens.entries()) {
        await call(token).enterSale(id)
        await call(token).placeBid({ auctionId: lotIdOf(id, '1'), amount: 1_000 * (at + 1) })
      }

      // A bidder who is pinged again has been seen in the room.
      for (const _ of range(3)) await Promise.all(sockets.map((socket) => once(socket, 'ping')))
      for (const socket of sockets) socket.terminate()
      await expect.poll(() => readMetric('unreachable_sales_items'), waiting).toBe(1)
      return id
    },

    /** Lists six items that are due after two seconds, so that several groups have one. */
    async listItems(): Promise<AuctionId[]> {
      const terms = { title: 'A vase', openingBid: 100, durationMs: 2_000 }
      return await Promise.all(range(6).map(async () => (await call().createAuction(terms)).id))
    },
  }
}

test('FAIR21 a lost room holds every group despite pages and commands, and after one bidder only its sale waits', async () => {
  const evening = await openEvening()
  const id = await evening.loseRoom()
  await expect
    .poll(() => evening.listMail('cannot reach “Clocks”'), waiting)
    .toMatchObject([{ to: 'olga@example.org' }])
  const items = await evening.listItems()

  await Promise.all(['/', '/readyz', `/sales/${id}`].map((path) => fetch(evening.readUrl() + path)))
  await evening.awaitHeartbeats()
  await expect.poll(() => evening.readMetric('unreachable_sales_items'), waiting).toBe(7)
  const { stdout } = await evening.run('doctor')
  for (const subject of [`sale ${id}`, ...items.map((item) => `item ${item}`)])
    expect(stdout).toMatch(new RegExp(`^FAIL +unreachable +the ${subject} is held`, 'm'))

  await evening.call(evening.tokens[0]).auction(lotIdOf(id, '1'))
  await expect.poll(() => evening.readMetric('unreachable_sales_items'), waiting).toBeLessThan(7)
  for (const item of items) await expect.poll(() => evening.readStatus(item), waiting).toBe('passed')

  await expect.poll(() => evening.listMail('Most bidders cannot reach “Clocks”'), waiting).toHaveLength(1)
  expect((await evening.run('doctor')).stdout).toMatch(/^FAIL +unreachable .*most of them are still missing/m)

  for (const token of evening.tokens.slice(0, 12)) evening.connect(token)
  await expect.poll(() => evening.readMetric('unreachable_sales_items'), waiting).toBe(0)
})

test('FAIR19 the lost room of an independent seller holds only their sale', async () => {
  const evening = await openEvening()
  await evening.call().send('POST', '/marketplace/fee', { fee: { bands: [{ from: 0, basisPoints: 1_000 }] } })
  const { token } = await evening.call().issueToken({ subject: 'sue' as SubjectId, roles: ['seller'] })
  await evening.loseRoom(token)

  for (const item of await evening.listItems())
    await expect.poll(() => evening.readStatus(item), waiting).toBe('passed')
  expect(await evening.readMetric('unreachable_sales_items')).toBe(1)
})

test.each(['SIGKILL', 'SIGTERM'] as const)(
  'FAIR25 lots wait after a restart by %s, and the operator hears that they closed for one bidder',
  async (signal) => {
    const evening = await openEvening()
    await evening.awaitHeartbeats()
    await evening.restart(signal)
    await evening.awaitHeartbeats()
    const items = await evening.listItems()
    await expect.poll(() => evening.readMetric('unreachable_sales_items'), waiting).toBe(6)
    await expect.poll(() => evening.listMail('cannot reach “A vase”'), waiting).toHaveLength(1)
    expect(await Promise.all(items.map(evening.readStatus))).toEqual(items.map(() => 'open'))

    await evening.call(evening.tokens[0]).auction(items[0] as AuctionId)
    await expect.poll(() => evening.listMail('closed while bidders were missing'), waiting).not.toEqual([])
  },
)

test('FAIR19 a quiet sale whose bidders have gone home closes on time, also after a restart', async () => {
  const evening = await openEvening()
  await evening.awaitHeartbeats()
  for (const socket of evening.sockets) socket.close()
  await evening.awaitHeartbeats()

  const closesAt = Date.now() + 25_000
  const { id } = await apiOf(evening.call()).createSale({ body: { title: 'Clocks', closesAt } })
  await apiOf(evening.call()).createLot({ id, body: { lot: '1', title: 'A clock', openingBid: 1_000 } })
  await evening.restart('SIGKILL')

  const auctionId = lotIdOf(id, '1')
  // A slow restart gives the lot its lost time back. Nothing may move the close after that.
  await evening.awaitHeartbeats()
  const restarted = await evening.call().auction(auctionId)
  await expect.poll(() => evening.readStatus(auctionId), waiting).toBe('passed')
  expect((await evening.call().auction(auctionId)).closesAt).toBe(restarted.closesAt)
  expect(evening.listMail('')).toEqual([])
})

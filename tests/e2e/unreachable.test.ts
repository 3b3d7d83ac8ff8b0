/** A sale whose bidders vanish just before its close, on a real server. */
import { once } from 'node:events'
import { join } from 'node:path'
import { range } from 'es-toolkit'
import { expect, onTestFinished, test } from 'vitest'
import { WebSocket } from 'ws'
import type { SubjectId } from '../../protocol/ids.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { houseHttp } from '../support/bidder.ts'
import { startMailServer } from '../support/mail-server.ts'
import { martillo, removeFolder, startHouse, succeeded, temporaryFolder } from '../support/processes.ts'

const waiting = { timeout: 60_000, interval: 250 }

test('FAIR20 pages, probes and the operator’s commands leave a sale waiting, and one bidder ends the wait', async () => {
  const folder = temporaryFolder()
  const dataDir = join(folder, 'data')
  const mail = await startMailServer()
  const house = await startHouse({ dataDir, env: mail.env })
  onTestFinished(async () => {
    await Promise.all([house.stop(), mail.close()])
    removeFolder(folder)
  })
  const env = { MARTILLO_URL: house.url, MARTILLO_DATA_DIR: dataDir }
  const operator = houseHttp(house.url, house.operatorToken())
  await operator.send('POST', '/house', { contactEmail: 'olga@example.org' })
  succeeded(await martillo(['house', 'configure', '--recovery-time', '4s'], env))

  // The room is watched from two minutes before the close.
  const { id } = await operator.createSale({ title: 'Clocks', closesAt: Date.now() + 115_000 })
  await operator.createLot(id, { lot: '1', title: 'A clock', openingBid: 1_000 })
  const auctionId = lotIdOf(id, '1')
  const tokens: string[] = []
  for (const at of range(24)) {
    const { token } = await operator.issueToken({ subject: `guest-${at}` as SubjectId, roles: ['bidder'] })
    const guest = houseHttp(house.url, token)
    await guest.enterSale(id)
    await guest.placeBid({ auctionId, amount: 1_000 * (at + 1) })
    tokens.push(token)
  }

  // A bidder who is pinged again has been seen in the room.
  const sockets = tokens.map(
    (token) =>
      new WebSocket(`${house.url.replace('http', 'ws')}/ws`, ['martillo.v1.json', `bearer.${token}`]),
  )
  for (const _ of range(3)) await Promise.all(sockets.map((socket) => once(socket, 'ping')))
  for (const socket of sockets) socket.terminate()
  const listAlarms = () => mail.messages.filter(({ subject }) => subject.includes('cannot reach “Clocks”'))
  await expect.poll(listAlarms, waiting).toMatchObject([{ to: 'olga@example.org' }])

  async function readMetric(name: string): Promise<number> {
    const headers = { authorization: `Bearer ${house.operatorToken()}` }
    const text = await (await fetch(`${house.url}/metrics`, { headers })).text()
    return Number(new RegExp(`^martillo_server_${name} (\\d+)`, 'm').exec(text)?.[1])
  }
  await Promise.all([fetch(house.url), fetch(`${house.url}/readyz`), operator.auction(auctionId)])
  expect((await martillo(['doctor'], env)).stdout).toMatch(
    new RegExp(`^FAIL +unreachable +the sale ${id} is held`, 'm'),
  )
  succeeded(await martillo(['sale', 'list'], { MARTILLO_URL: house.url }))
  const heartbeats = await readMetric('conducts_total')
  await expect.poll(() => readMetric('conducts_total'), waiting).toBeGreaterThan(heartbeats + 1)
  expect(await readMetric('unreachable_sales_items')).toBe(1)

  await houseHttp(house.url, tokens[0]).auction(auctionId)
  await expect.poll(() => readMetric('unreachable_sales_items'), waiting).toBe(0)
})

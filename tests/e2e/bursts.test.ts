/** Clients with and without bursts, and readers that stall, follow two hot lots on a real server. */
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { range } from 'es-toolkit'
import { expect, onTestFinished, test } from 'vitest'
import { WebSocket } from 'ws'
import type { AuctionId } from '../../protocol/ids.ts'
import { packBurst, unpackBurst } from '../../protocol/socket/bursts.ts'
import { publicEvents } from '../../protocol/socket/server-frames.ts'
import { folderForTest, houseForTest } from '../support/backups.ts'
import { houseHttp, openSession } from '../support/bidder.ts'
import { carriers } from '../support/carriers.ts'
import { goldenFrames } from '../support/golden-frames.ts'
import { call, root } from '../support/processes.ts'
import { canRunPythonClient, python } from '../support/python.ts'

const hasPython = canRunPythonClient()
const bidderCount = 20
const bidsEach = 30

type Event = { readonly auctionId: string; readonly seq: number }

/** A client of its own, as a program for an earlier release is, unless it accepts bursts. */
async function openReader(url: string, auctionIds: readonly string[], acceptsBursts: boolean) {
  const socket = new WebSocket(`${url.replace('http', 'ws')}/ws`, 'martillo.v1.json')
  onTestFinished(() => socket.terminate())
  const reader = { socket, events: [] as Event[], bursts: 0, snapshots: 0 }
  socket.on('message', (data) => {
    const frame = JSON.parse(String(data))
    if (frame.type === 'subscribed') reader.snapshots += 1
    if (frame.type === 'burst') reader.bursts += 1
    if (frame.type === 'burst') reader.events.push(...unpackBurst(frame))
    else if (frame.auctionId !== undefined) reader.events.push(frame)
  })

  await once(socket, 'open')
  for (const [id, auctionId] of auctionIds.entries())
    socket.send(JSON.stringify({ type: 'subscribe', id, auctionId, ...(acceptsBursts && { acceptsBursts }) }))
  await expect.poll(() => reader.snapshots).toBe(auctionIds.length)
  return reader
}

async function watchWithClient(url: string, token: string, codec: 'json' | 'msgpack', ids: AuctionId[]) {
  const session = openSession(url, token, codec)
  onTestFinished(() => session.close())
  const reader = { events: [] as Event[], snapshots: 0 }
  for (const id of ids)
    session.watch(id, (update) => {
      if (update.type === 'event') reader.events.push(update.event)
      else reader.snapshots += 1
    })
  await expect.poll(() => reader.snapshots).toBe(ids.length)
  return reader
}

test.each(carriers)('FLOW16 every kind of reader gets the same events of each lot (%s)', async (carrier) => {
  const env = { MARTILLO_SERVER_CARRIER: carrier }
  const { url, operatorToken } = await houseForTest({ dataDir: folderForTest(), env })
  const operator = houseHttp(url, operatorToken())
  const create = (title: string) => operator.createAuction({ title, openingBid: 100, durationMs: 600_000 })
  const ids = (await Promise.all(['a', 'b'].map(create))).map(({ id }) => id)
  const register = async () =>
    String((await call(url, 'POST', '/buyers', { body: { name: 'Ann' } })).body['token'])

  const plain = await openReader(url, ids, false)
  const joined = await openReader(url, ids, true)
  const stalled = [await openReader(url, ids, false), await openReader(url, ids, true)]
  const clients = [
    await watchWithClient(url, await register(), 'json', ids),
    await watchWithClient(url, await register(), 'msgpack', ids),
  ]

  for (const { socket } of stalled) socket.pause()
  let amount = 0
  await Promise.all(
    range(bidderCount).map(async (at) => {
      const session = openSession(url, await register(), 'json')
      onTestFinished(() => session.close())
      for (const _ of range(bidsEach)) {
        amount += 100_000
        await session.placeBid({ auctionId: ids[at % 2] as AuctionId, amount, kind: 'exact' })
      }
    }),
  )
  for (const { socket } of stalled) socket.resume()

  for (const id of ids) {
    const listEvents = ({ events }: { events: Event[] }) => events.filter(({ auctionId }) => auctionId === id)
    const { seq } = await operator.auction(id)
    await expect.poll(() => listEvents(plain).map((event) => event.seq)).toEqual(range(2, seq + 1))
    for (const reader of [joined, ...stalled, ...clients])
      await expect.poll(() => listEvents(reader)).toEqual(listEvents(plain))
  }
  expect(joined.bursts).toBeGreaterThan(0)
  expect(plain.bursts).toBe(0)
})

test.runIf(hasPython)('FLOW16 the Python client unpacks a burst to the same frames', async () => {
  const frames = goldenFrames('server')
    .filter(({ type }) => type in publicEvents)
    .map(({ text }) => ({ ...JSON.parse(text), auctionId: 'a1' }))
  const program =
    'import json, sys; from martillo.line import _unpack; print(json.dumps(_unpack(json.loads(sys.argv[1]))))'
  const args = ['-c', program, JSON.stringify(packBurst(frames))]
  const env = { PYTHONPATH: join(root, 'clients/python/src') }
  expect(JSON.parse((await promisify(execFile)(python, args, { env })).stdout)).toEqual(frames)
})

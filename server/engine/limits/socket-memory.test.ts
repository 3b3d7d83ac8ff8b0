import v8 from 'node:v8'
import { range } from 'es-toolkit'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { type Frame, TestHouse } from '../../testing/test-server.ts'
import { noMemory } from '../ws/refuse.ts'
import { SocketMemory } from './socket-memory.ts'

let house: TestHouse
let lots: string[]

beforeEach(async () => {
  const heap = { ...v8.getHeapStatistics(), heap_size_limit: 50_000 }
  vi.spyOn(v8, 'getHeapStatistics').mockReturnValue(heap)
  house = await TestHouse.open()
  lots = await Promise.all(range(12).map(() => house.createAuction()))
})
afterEach(async () => {
  vi.restoreAllMocks()
  await house.close()
})

test.each(
  Object.entries({
    'boards of unknown lots': (at: number) => ({ type: 'board', lots: range(at + 1).map(String) }),
    watches: (at: number) => ({ type: 'subscribe', auctionId: lots[at] }),
    streams: (at: number) => ({ type: 'subscribe_stream', stream: `auction/${lots[at]}` }),
    topics: (at: number) => ({ type: 'listen', topic: `raised/sale-${at}` }),
    'live reads': (at: number) => ({ type: 'read', live: true, path: `/auctions/${lots[at]}` }),
  }),
)('RATE9 %s use up only their own client’s memory, and give it all back', async (_, buildFrame) => {
  const openShare = vi.spyOn(SocketMemory.prototype, 'openShare')
  const greedy = await house.client()
  const replies: Frame[] = []
  for (const at of lots.keys()) replies.push(await greedy.ask(buildFrame(at)))
  expect(replies[0]?.type).not.toBe('error')
  expect(replies.at(-1)).toMatchObject({ type: 'error', message: noMemory.message })
  expect(await greedy.ask({ type: 'subscribe_book', bookId: 'market:book', depth: 1 })).toMatchObject(
    noMemory,
  )

  const guest = await house.client({ token: await house.tokenFor('ana', 'bidder') })
  expect(await guest.ask({ type: 'board', lots: lots.slice(0, 2) })).toMatchObject({ type: 'board_set' })

  for (const client of [greedy, guest]) client.terminate()
  await expect.poll(() => (openShare.mock.contexts[0] as SocketMemory).held.total).toBe(0)
})

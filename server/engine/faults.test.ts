import { afterEach, expect, test, vi } from 'vitest'
import { InvariantError } from '../../lib/runtime/assert.ts'
import { ann, client, house, openOneHouse } from '../testing/one-house.ts'
import { SocketSession } from './ws/socket-session.ts'
import { StreamReaders } from './ws/stream-readers.ts'

openOneHouse()
afterEach(() => vi.restoreAllMocks())

// An uncaught exception would fail the run.
function broken(): never {
  throw new InvariantError('made on purpose')
}

test('HTTP15 an error while events are delivered closes the sockets, and the bid counts', async () => {
  const auctionId = await house.createAuction()
  const watcher = await client()
  const { epoch, seq } = await watcher.ask({ type: 'subscribe', auctionId })
  vi.spyOn(StreamReaders.prototype, 'deliver').mockImplementationOnce(broken)
  expect((await house.ask('/bids', { token: ann, body: { auctionId, amount: 500 } })).status).toBeLessThan(
    300,
  )
  expect(await watcher.closed()).toBe(1012)
  const again = await client()
  await again.ask({ type: 'subscribe', auctionId, since: { epoch, seq } })
  expect(await again.next('bid_placed')).toMatchObject({ seq: 2 })
})

test('HTTP15 an error in a deferred write closes the sockets', async () => {
  const watcher = await client()
  vi.spyOn(SocketSession.prototype, 'flush').mockImplementationOnce(broken)
  watcher.send({ type: 'sync_time', id: 1, t0: 0 })
  expect(await watcher.closed()).toBe(1012)
  expect((await house.ask('/readyz')).status).toBe(200)
})

test('HTTP15 a broken invariant in a frame handler fails that frame alone', async () => {
  const watcher = await client()
  vi.spyOn(StreamReaders.prototype, 'unfollow').mockImplementationOnce(broken)
  const frame = { type: 'unsubscribe_stream', stream: 'sales' }
  expect(await watcher.ask(frame)).toMatchObject({ code: 'internal' })
  expect(await watcher.ask(frame)).toMatchObject({ code: 'not_subscribed' })
})

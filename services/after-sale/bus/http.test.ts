import { expect, onTestFinished, test, vi } from 'vitest'
import { systemClock as clock } from '../../../lib/runtime/clock.ts'
import { silentLogger } from '../../../lib/runtime/logger.ts'
import { HttpClient } from '../kit/http-client.ts'
import { openServicePort } from '../service-port.ts'
import { busContract, testSubscriptions } from './bus-contract.ts'
import { HttpBus } from './http.ts'

async function open(logger = silentLogger) {
  const receiver = new HttpBus(new Map(), testSubscriptions)
  const { close, url } = await openServicePort(() => ({ running: {}, bus: receiver }), 'token', {
    host: '127.0.0.1',
    port: 0,
    clock,
    logger,
  })
  onTestFinished(close)
  return { receiver, url }
}

busContract('direct between processes', async () => {
  const { receiver, url } = await open()
  const client = new HttpClient({ url, token: 'token', timeoutMs: 60_000 })
  onTestFinished(() => client.close())
  const { channels } = new HttpBus(
    new Map(Object.keys(testSubscriptions).map((name) => [name, client])),
    testSubscriptions,
  )
  return { channels, consume: (consumer) => receiver.consume(consumer) }
})

test("AFTER19 a service's port refuses a wrong token, a malformed batch and an unknown query", async () => {
  const { receiver, url } = await open()
  receiver.consume({ name: 'payments', hears: () => true, receive: async () => undefined })
  const post = async (path: string, body: string, token = 'token') =>
    (await fetch(url + path, { method: 'POST', body, headers: { authorization: `Bearer ${token}` } })).status
  expect(await post('/payments/events', '')).toBe(200)
  expect(await post('/payments/events', '', 'guess')).toBe(401)
  expect(await post('/payments/events', 'garbage')).toBe(400)
  expect(await post('/delivery/events', '')).toBe(503)
  expect(await post('/payments/constructor', '{}')).toBe(404)
  expect(await post('/__proto__/parked', '1')).toBe(404)
})

test('a consumer that cannot store a batch logs the cause once, although the sender retries', async () => {
  const warn = vi.fn()
  const { receiver, url } = await open({ ...silentLogger, warn })
  const error = Object.assign(new Error('No space left on device'), { retryable: true })
  receiver.consume({ name: 'reporting', hears: () => true, receive: () => Promise.reject(error) })
  const post = () =>
    fetch(`${url}/reporting/events`, { method: 'POST', headers: { authorization: 'Bearer token' } })

  expect((await post()).status).toBe(503)
  expect((await post()).status).toBe(503)
  expect(warn.mock.calls).toEqual([['after_sale_waits', { part: 'requests', error }]])
})

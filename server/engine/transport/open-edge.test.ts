import { afterEach, expect, test, vi } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import { hasUws } from '../../../tests/support/carriers.ts'
import { TestHouse } from '../../testing/test-server.ts'
import { type CarrierChoice, openEdge } from './open-edge.ts'
import type { Edge, EdgeHandlers, EdgeOptions } from './socket.ts'
import { EdgeUnavailableError } from './uws-library.ts'

const options: EdgeOptions = {
  host: '127.0.0.1',
  port: 0,
  socketPath: '/ws',
  messageBytesMax: 1024,
  bufferedBytesMax: 4096,
  idleTimeoutSeconds: 60,
  messageTimeoutMs: 10_000,
  clock: systemClock,
}
const handlers: EdgeHandlers<string> = {
  http: () => ({ status: 200, headers: {}, body: 'fine' }),
  upgrade: () => ({ accept: true, subprotocol: '', session: 's' }),
  open: () => undefined,
  message: () => undefined,
  drain: () => undefined,
  dropped: () => undefined,
  ping: () => undefined,
  pong: () => undefined,
  close: () => undefined,
  fault: () => undefined,
}
const fails: CarrierChoice['load'] = () => {
  throw new EdgeUnavailableError('uWebSockets.js does not load: GLIBC_2.38 not found')
}

let edge: Edge | undefined
afterEach(() => edge?.close())

test("EDGE1 where uWebSockets.js does not load, Node's transport serves, and the reason is reported", async () => {
  const onSlowCarrier = vi.fn()
  edge = await openEdge({ carrier: 'auto', onSlowCarrier, load: fails }, options, handlers)
  expect(edge.carrier).toBe('node')
  expect(await (await fetch(`http://127.0.0.1:${edge.port}/`)).text()).toBe('fine')
  expect(onSlowCarrier.mock.calls).toEqual([['uWebSockets.js does not load: GLIBC_2.38 not found']])
})

test.runIf(hasUws)('EDGE1 where uWebSockets.js loads, it serves, and nothing is reported', async () => {
  const onSlowCarrier = vi.fn()
  edge = await openEdge({ carrier: 'auto', onSlowCarrier }, options, handlers)
  expect(edge.carrier).toBe('uws')
  expect(onSlowCarrier).not.toHaveBeenCalled()
})

test('EDGE1 a carrier that is named is taken or refused, never replaced', async () => {
  const onSlowCarrier = (): void => undefined
  await expect(
    openEdge({ carrier: 'uws', onSlowCarrier, load: fails }, options, handlers),
  ).rejects.toBeInstanceOf(EdgeUnavailableError)
  const load = (): never => {
    throw new Error('not to be loaded')
  }
  edge = await openEdge({ carrier: 'node', onSlowCarrier, load }, options, handlers)
  expect(edge.carrier).toBe('node')
  // Any other error must not cause a fallback to the other transport.
  const broken = (): never => {
    throw new TypeError('a fault of ours')
  }
  await expect(openEdge({ carrier: 'auto', onSlowCarrier, load: broken }, options, handlers)).rejects.toThrow(
    'a fault',
  )
})

test('EDGE1 a server says in one line of its log that the slower carrier is taken, and which it has', async () => {
  const house = await TestHouse.open({ settings: { carrier: 'node' } })
  expect((await house.ask('/up')).status).toBe(200)
  const lines = house.logLines.filter((line) => line.includes('slow_carrier'))
  expect(lines).toHaveLength(1)
  expect(JSON.parse(lines[0] as string)).toMatchObject({
    level: 'info',
    reason: 'MARTILLO_SERVER_CARRIER is node',
  })
  expect(house.logLines.find((line) => line.includes('server_listening'))).toContain('"carrier":"node"')
  await house.close()
})

test.runIf(hasUws)('EDGE1 a server on uWebSockets.js logs no such line', async () => {
  const fast = await TestHouse.open({ settings: { carrier: 'auto' } })
  expect(fast.logLines.filter((line) => line.includes('slow_carrier'))).toEqual([])
  expect(fast.logLines.find((line) => line.includes('server_listening'))).toContain('"carrier":"uws"')
  await fast.close()
})

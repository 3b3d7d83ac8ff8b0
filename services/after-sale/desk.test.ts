/** The desk's health check and report, on a real PostgreSQL. */
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { ManualClock, systemClock } from '../../lib/runtime/clock.ts'
import { silentLogger } from '../../lib/runtime/logger.ts'
import { consumerNames } from './after-sale.ts'
import { directBus } from './bus/direct.ts'
import { localDesk, remoteDesk } from './desk.ts'
import { collectHealth } from './health.ts'
import { HttpClient } from './kit/http-client.ts'
import { openServicePort } from './service-port.ts'
import { hasPostgres, testPostgres } from './testing/postgres.ts'
import { newDatabases, runAfterSale, salesOf, sourceOf } from './testing/run.ts'

describe.skipIf(!hasPostgres)('the desk', () => {
  let server: Awaited<ReturnType<typeof testPostgres>>
  beforeAll(async () => {
    server = await testPostgres()
  })

  test('HEALTH7 reports orders, parked orders and a dead service alike in one process and in several', async () => {
    const running = await runAfterSale(await newDatabases(server), { source: sourceOf(salesOf(3)) })
    await vi.waitFor(async () => expect(await running.states()).toEqual({ delivered: 3 }), 60_000)
    const address = { host: '127.0.0.1', port: 0, clock: systemClock, logger: silentLogger }
    const port = await openServicePort(() => ({ running, bus: directBus([]) }), 'token', address)
    const client = new HttpClient({ url: port.url, token: 'token' })
    onTestFinished(() => {
      client.close()
      port.close()
    })
    const remote = remoteDesk(new Map(consumerNames.map((name) => [name, client])))
    const desks = [localDesk(running, systemClock), remote]

    for (const desk of desks) {
      const wanted = { fromMs: 0, toMs: Number.MAX_SAFE_INTEGER, limit: 2 }
      const first = await desk.reportPage(wanted)
      const last = await desk.reportPage({ ...wanted, after: first.next })
      expect([...first.records, ...last.records]).toMatchObject(
        [125, 245, 365].map((total) => ({ total, status: 'delivered', packedAt: expect.any(Number) })),
      )
      expect(last.next).toBeUndefined()
      expect(await desk.reportPage({ ...wanted, fromMs: 2 ** 50 })).toEqual({ records: [], next: first.next })
    }

    await running.orders.reader.rows(`update orders set parked = 'the refund was refused'`)
    await running.delivery.stop()
    for (const desk of desks)
      await expect
        .poll(desk.health)
        .toEqual([
          { service: 'orders', parked: 3 },
          { service: 'payments', parked: 0 },
          { service: 'distribution', parked: 0 },
          expect.objectContaining({ service: 'delivery', problem: expect.any(String) }),
          { service: 'reporting', parked: 0 },
        ])

    port.close()
    expect((await remote.health()).filter(({ problem }) => problem)).toHaveLength(5)
  })
})

test('HEALTH7 a service that hangs is down', async () => {
  const clock = new ManualClock()
  const health = collectHealth(() => new Promise(() => undefined), clock)
  clock.advance(3_000)
  expect((await health).filter(({ problem }) => problem)).toHaveLength(5)
})

test('HEALTH7 only reporting may be missing from a deployment', async () => {
  const health = await remoteDesk(new Map()).health()
  expect(health.map(({ problem, service }) => problem && service)).toEqual([
    'orders',
    'payments',
    'distribution',
    'delivery',
  ])
})

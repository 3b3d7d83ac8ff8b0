import { expect, test } from 'vitest'
import { Activity } from '../../lib/runtime/activity.ts'
import { sleep } from '../../lib/runtime/clock.ts'
import type { Sale, SalesSource } from './orders/bridge.ts'
import { hasPostgres, testPostgres } from './testing/postgres.ts'
import { fastClock, newDatabases, runAfterSale, saleOf, sourceOf } from './testing/run.ts'

test.skipIf(!hasPostgres)(
  'idle services sleep, and still take a sale to its end',
  { timeout: 120_000 },
  async () => {
    const clock = fastClock()
    const activity = new Activity(clock)
    const sales: Sale[] = []
    let readCount = 0
    const source: SalesSource = {
      read(cursor) {
        readCount += 1
        return sourceOf(sales).read(cursor)
      },
    }
    const { states } = await runAfterSale(await newDatabases(await testPostgres()), {
      activity,
      clock,
      source,
    })

    // Awake, the bridge would read 80 times in this window.
    async function countReads(): Promise<number> {
      const before = readCount
      await sleep(clock, 20_000)
      return readCount - before
    }
    await expect.poll(countReads, { timeout: 60_000 }).toBeLessThanOrEqual(3)
    expect(activity.isQuiet).toBe(true)

    sales.push(saleOf(1))
    activity.note()
    await expect.poll(states, { timeout: 60_000 }).toEqual({ delivered: 1 })
  },
)

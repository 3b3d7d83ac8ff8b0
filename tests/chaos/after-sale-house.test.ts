/**
 * The short drill of what follows a sale: every fault once, for a few orders. The long one: `npm run --silent chaos -- after-sale-house`.
 */
import { expect, test } from 'vitest'
import { hasPostgres } from '../../services/after-sale/testing/postgres.ts'
import { isLongRun } from '../support/long-run.ts'
import { testSeed as seed } from '../support/seed.ts'
import { afterSaleDesk } from './after-sale-desk.ts'
import { afterSaleHouse } from './after-sale-house.ts'
import { describeReport, optionsOfTest } from './drill.ts'

test.runIf(hasPostgres && isLongRun)(
  `AFTER15 every sale ends once, whatever is killed, paused, silent or wrong meanwhile (seed ${seed})`,
  async () => {
    const report = await afterSaleHouse.run({ ...optionsOfTest(seed), orders: 800 })
    const all = describeReport(report)
    expect(report.missed, all).toEqual([])
    expect(report.counts, all).toMatchObject({ orders: 800, missing: 0, twice: 0 })
    const { askedAgain = 0, cancelled = 0, delivered = 0, invoices = 0, secondChances = 0 } = report.counts
    expect(delivered + cancelled, all).toBe(800)
    // Faults met orders, and refusals turned some around.
    expect(Math.min(askedAgain, cancelled, invoices, secondChances), all).toBeGreaterThan(0)
  },
)

test.skipIf(!hasPostgres)(
  `AFTER15 no lot leaves twice while staff work and services are killed (seed ${seed})`,
  async () => {
    const orders = isLongRun ? 250 : 100
    const report = await afterSaleDesk.run({ ...optionsOfTest(seed), orders })
    expect(report.missed, describeReport(report)).toEqual([])
    expect(report.counts).toMatchObject({ orders, deskWork: orders / 10, charges: orders })
  },
)

/**
 * A short Dutch auction chaos test, with a few clients and one outage. The long version: `npm run --silent
 * chaos -- dutch`.
 */
import { expect, test } from 'vitest'
import { testSeed as seed } from '../support/seed.ts'
import { describeReport, optionsOfTest } from './drill.ts'
import { playDutch } from './dutch.ts'

test(`DUTCH4 and DUTCH6 clients draw the price of the house at every bid, and an outage moves only the time (seed ${seed})`, async () => {
  const report = await playDutch(optionsOfTest(seed), { clients: 20, rounds: 0, auctions: 6 })
  const { counts, findings, missed } = report
  const all = describeReport(report)
  expect({ findings, missed }, all).toEqual({ findings: [], missed: [] })
  expect(counts, all).toMatchObject({
    bids: 6,
    pricesDrawn: 120,
    pricesDifferent: 0,
    clocksStopped: 6,
    bidsInOutage: 3,
  })
})

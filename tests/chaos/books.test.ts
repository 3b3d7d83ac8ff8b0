/**
 * A short chaos test of the exchange: after cut connections and kills of a server, the leader and everything,
 * all clients have the same book. The long version: `npm run --silent chaos -- books`.
 */
import { expect, test } from 'vitest'
import { testSeed as seed } from '../support/seed.ts'
import { tradeAndBreak } from './books.ts'
import { describeReport, play } from './drill.ts'

test(`TRADER1, TRADER2, TRADER4: clients that lose their connections have every event and every level right (seed ${seed})`, async () => {
  const auctions = { count: 4, fromMs: 3_600_000, toMs: 3_600_001 }
  const report = await play(
    { name: 'short-books', bidders: 3, pauseMs: [80, 240], auctions },
    { seed, runs: 1, minutes: undefined, note: () => undefined, signal: new AbortController().signal },
    (scene) => tradeAndBreak(scene, 1),
  )
  const { counts, findings, missed } = report
  const all = describeReport(report)
  expect({ findings, missed }, all).toEqual({ findings: [], missed: [] })
  expect(counts, all).toMatchObject({
    connectionsCut: 40,
    serversKilled: 1,
    leadersKilled: 1,
    clustersKilled: 1,
  })
  expect(counts['checksumsCompared'], all).toBeGreaterThan(0)
  expect(counts['ordersAnswered'], all).toBeGreaterThan(50)
  expect(counts['trades'], all).toBeGreaterThan(10)
})

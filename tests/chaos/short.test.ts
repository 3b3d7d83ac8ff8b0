/**
 * A short chaos test with three state nodes, two servers, two monitors and a notifier. Bidders bid on
 * auctions and lots that close while the leader and a server are killed, and the result is audited. The long
 * versions: `npm run --silent chaos`.
 */
import { expect, test } from 'vitest'
import { testSeed as seed } from '../support/seed.ts'
import { describeReport, optionsOfTest, play, summaryOf, tooSlow } from './drill.ts'
import { killLeader, killServer } from './faults.ts'
import { holdSale } from './sale.ts'

test('a report that failed is shown as a whole, findings and folder included', () => {
  const findings = Array.from({ length: 30 }, (_, at) => ({ kind: 'lost', detail: `bid ${at}` }) as never)
  const report = { drill: 'x', passed: false, seed: 7, counts: { lost: 30 }, missed: ['too late'], findings }
  const text = describeReport({ ...report, folder: 'logs-of-this-run' })
  for (const { detail } of findings as readonly { readonly detail: string }[]) expect(text).toContain(detail)
  for (const part of ['too late', 'logs-of-this-run', '"seed": 7']) expect(text).toContain(part)
})

test('a verdict starts with what was lost, and tells slowness from loss', () => {
  const counts = { bidsAcknowledged: 925, lost: 0 }
  const slow = { drill: 'x', passed: false, seed: 7, counts, missed: [`${tooSlow}failover`], findings: [] }
  expect(summaryOf(slow)).toMatch(/^x: lost 0 of 925 acknowledged bids; correct, but TOO SLOW/)
  const findings = [{ rule: 'acknowledged bid lost', auctionId: 'a', facts: 'bid 1' } as const]
  expect(summaryOf({ ...slow, counts: { ...counts, lost: 1 }, findings })).toMatch(
    /^x: lost 1 of 925 .*FAILED/,
  )
})

test(`SALE9 a killed leader and a killed server lose nothing, what closed meanwhile was made good, and a sale keeps its limits (seed ${seed})`, async () => {
  const report = await play(
    {
      name: 'short',
      nodes: 3,
      servers: 2,
      monitors: 2,
      hasNotifier: true,
      bidders: 8,
      pauseMs: [40, 120],
      // Tolerate short silences on a busy machine. A killed server is still detected immediately.
      env: { MARTILLO_MONITOR_SILENCE_MS: '5000' },
      auctions: { count: 20, fromMs: 3_000, toMs: 10_000 },
    },
    optionsOfTest(seed),
    async (scene) => {
      const softClose = { windowMs: 500, extensionMs: 500, limit: 3 }
      await holdSale(scene, { lots: 10, firstClosesMs: 3_000, everyMs: 300, softClose })
      await killLeader(scene, 10)
      await killServer(scene)
    },
  )
  const { findings, missed, counts } = report
  const all = describeReport(report)
  expect({ findings, missed }, all).toEqual({ findings: [], missed: [] })
  expect(counts, all).toMatchObject({
    lost: 0,
    twice: 0,
    late: 0,
    bidsUnknown: 0,
    leadersKilled: 1,
    serversKilled: 1,
    lots: 10,
  })
  // Webhooks cover new auctions, endings, and each bidder's latest bid and outbid.
  expect(counts['webhooks'], all).toBeGreaterThan(counts['auctions'] ?? 20)
})

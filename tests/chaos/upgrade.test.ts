/**
 * A short upgrade under load, from the latest release fixture to this build with one extra feature. The long
 * version: `npm run --silent chaos -- upgrade`.
 */
import { expect, test } from 'vitest'
import { testSeed as seed } from '../support/seed.ts'
import { describeReport, optionsOfTest } from './drill.ts'
import { playUpgrade } from './upgrade.ts'

test(`COMPAT4, COMPAT9, COMPAT11, COMPAT15, HOUSE6: a cluster is upgraded under load and loses nothing (seed ${seed})`, async () => {
  const report = await playUpgrade(
    {
      hasNotifier: false,
      bidders: 6,
      pauseMs: [80, 240],
      auctions: { count: 10, fromMs: 4_000, toMs: 20_000 },
    },
    optionsOfTest(seed),
    1,
  )
  const { findings, missed, counts } = report
  const all = describeReport(report)
  expect({ findings, missed }, all).toEqual({ findings: [], missed: [] })
  expect(counts, all).toMatchObject({
    lost: 0,
    twice: 0,
    refusedForIt: 0,
    bidsUnknown: 0,
    wentBack: 1,
    leadersKilled: 1,
    featuresSwitchedOn: 1,
    releaseRefused: 3,
  })
})

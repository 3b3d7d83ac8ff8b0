/** Some rounds of the last-second chaos test with real processes. The simulator and `npm run chaos -- last-second` try them all. */
import { expect, test } from 'vitest'
import { isLongRun } from '../support/long-run.ts'
import { testSeed } from '../support/seed.ts'
import { describeReport, optionsOfTest, splitMisses } from './drill.ts'
import { type Failure, playLastSeconds } from './last-second.ts'

test('FAIR3 no bid that was sent in time is late when a server or a whole machine fails', async () => {
  const further: Failure[] = [
    ['other server', 'freeze'],
    ['leader', 'freeze'],
    ['other server', 'stop'],
  ]
  const failures: Failure[] = [['machine', 'kill'], ...(isLongRun ? further : [])]
  const report = await playLastSeconds(failures, optionsOfTest(testSeed))
  expect(splitMisses(report).faults, describeReport(report)).toEqual([])
  expect(report.counts).toMatchObject({
    failures: failures.length,
    lost: 0,
    refusedAsLate: 0,
    neverJudged: 0,
  })
})

test.runIf(isLongRun)(
  'FAIR10 lots wait for a starved server, and for a slow room',
  { timeout: 1_200_000 },
  async () => {
    const failures = [
      ['owner', 'starve'],
      ['other server', 'slow return'],
      ['other server', 'starved return'],
    ] as const
    const report = await playLastSeconds(failures, optionsOfTest(testSeed))
    expect(splitMisses(report).faults, describeReport(report)).toEqual([])
    expect(report.counts).toMatchObject({ failures: 3, lost: 0, refusedAsLate: 0, neverJudged: 0 })
  },
)

/**
 * Measures the p99 of bids with and without a running report.
 *
 * Rounds alternate, and the report's process is suspended in every other one, so a drift of the machine affects both alike.
 * Invariant: the rows that the report wrote meanwhile are counted, so a report that stands still cannot pass.
 */
import type { ReportRunsBody } from '../../protocol/operating/reports.ts'
import { call } from '../../tests/support/processes.ts'
import { LoadProcess } from '../load/load.ts'
import { median } from '../report.ts'
import { type RunOptions, startRun } from './runs.ts'

const bidsPerSecond = 1_000
const warmUpMs = 15_000

interface Options {
  readonly url: string
  readonly token: string
  readonly runs: readonly RunOptions[]
  /** Rounds per entry of `runs`. */
  readonly rounds: number
  readonly seconds: number
}

const medianMs = (all: readonly number[]): number => median(all.map((ms) => Math.round(ms * 100))) / 100

export async function besideBids({ rounds, runs, seconds, token, url }: Options) {
  const auctionIds: string[] = []
  const body = { title: 'Live', openingBid: 100, durationMs: 3_600_000 }
  while (auctionIds.length < 100)
    auctionIds.push(String((await call(url, 'POST', '/auctions', { token, body })).body['id']))
  const rowsSoFar = async (): Promise<number> =>
    ((await call(url, 'GET', '/report-runs', { token })).body as ReportRunsBody).runs.reduce(
      (sum, { rows, state }) => sum + (state === 'done' ? 0 : rows),
      0,
    )
  const load = await LoadProcess.start()
  let failedBids = 0
  const p99For = async (ms: number): Promise<number> => {
    const { refused, unanswered, waits } = await load.bid({
      auctionIds,
      ms,
      pace: { perSecond: bidsPerSecond },
    })
    failedBids += Object.values(refused).reduce((sum, count) => sum + count, unanswered)
    return waits.p99Ms
  }
  const aloneMs: number[] = []
  const besideMs: number[] = []
  const rows: number[] = []
  try {
    await load.connect({ urls: [url], operatorToken: token, bidders: 256 })
    await p99For(warmUpMs)
    failedBids = 0
    for (const options of runs) {
      const { child, exit } = startRun(options)
      try {
        // Discard the measurement while the report's process starts.
        await p99For(2_000)
        for (let round = 0; round < rounds; round++) {
          const before = await rowsSoFar()
          child.kill('SIGCONT')
          besideMs.push(await p99For(seconds * 1_000))
          child.kill('SIGSTOP')
          rows.push((await rowsSoFar()) - before)
          aloneMs.push(await p99For(seconds * 1_000))
        }
      } finally {
        child.kill('SIGKILL')
        await exit
      }
    }
  } finally {
    load.stop()
  }
  const p99AloneMs = medianMs(aloneMs)
  const p99BesideMs = medianMs(besideMs)
  return {
    bidsPerSecond,
    failedBids,
    p99AloneMs,
    p99BesideMs,
    ratio: Math.ceil((100 * p99BesideMs) / p99AloneMs) / 100,
    reportRowsPerSecond: Math.round(rows.reduce((sum, one) => sum + one) / rows.length / seconds),
    rounds: { aloneMs, besideMs },
  }
}

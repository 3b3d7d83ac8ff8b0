/**
 * Bench: a month of bids as CSV, JSON Lines and Parquet.
 *
 * Each format is written once undisturbed. Then the follower that served it is killed, and each is written to a folder and to
 * S3 through another server, with five kills on the way. DuckDB reads the files.
 * It passes only at full size and within every limit; `missed` lists the failures. Source:
 * docs/guides/reports.md.
 */
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { TestCluster } from '../../tests/support/cluster.ts'
import { queryDuckDb } from '../../tests/support/extras.ts'
import { startLocalS3 } from '../../tests/support/local-queue.ts'
import { builtMain, call, removeFolder, temporaryFolder, until } from '../../tests/support/processes.ts'
import type { Station } from '../../tests/support/station.ts'
import type { BenchOptions } from '../report.ts'
import { cpuMsOf } from '../usage.ts'
import { besideBids } from './beside-bids.ts'
import { type Month, seedMonth } from './month.ts'
import { type RunOptions, type Written, writeMonth } from './runs.ts'

const formats = ['csv', 'json-lines', 'parquet']
const bounds = { csvBytesMin: 400e6, rssMegabytesMax: 200, p99RatioMax: 1.25, kills: 5 }

const note = (text: string): void => void process.stderr.write(`reports: ${text}\n`)

interface Seeded {
  readonly cluster: TestCluster
  readonly month: Month
  /** One run for each format, through `server` into the folder `name`. */
  runsAt(server: string, name: string): readonly RunOptions[]
}

export async function reports({ rounds = 5, seconds = 4, ...options }: BenchOptions) {
  return await withMonth(options, async ({ cluster, month, runsAt }) => {
    const [url = '', otherUrl = ''] = cluster.serverUrls
    const token = cluster.operatorToken()
    const { missed, ...files } = await writeAll(
      cluster,
      month,
      runsAt(url, 'plain'),
      runsAt(otherUrl, 'killed'),
    )
    const latency = await besideBids({ url, token, rounds, seconds, runs: runsAt(url, 'beside') })
    note(JSON.stringify(latency))
    if (latency.ratio > bounds.p99RatioMax)
      missed.push(`p99 of bids: ${latency.ratio} times, at most ${bounds.p99RatioMax}`)
    if (latency.failedBids > 0) missed.push(`${latency.failedBids} bids were refused or not answered`)
    if (latency.reportRowsPerSecond === 0) missed.push('the report stood still beside the bids')
    return {
      passed: missed.length === 0,
      missed,
      rows: month.rows,
      priceCents: month.priceCents,
      latency,
      ...files,
    }
  })
}

/** Writes only the CSV file, once and undisturbed. */
export async function csvReport(options: BenchOptions) {
  return await withMonth(options, async ({ cluster, month, runsAt }) => {
    const [csv] = runsAt(cluster.serverUrls[0] ?? '', 'plain')
    const { bytes, file, rows, rssMegabytes, seconds } = await writeMonth(csv as RunOptions)
    const sums = await sumsOf(file)
    const missed: string[] = []
    if (sums.rows !== month.rows || sums.priceCents !== month.priceCents)
      missed.push('the same totals in DuckDB')
    if (bytes < bounds.csvBytesMin) missed.push('a file of 400 MB')
    if (rssMegabytes > bounds.rssMegabytesMax) missed.push(`at most ${bounds.rssMegabytesMax} MB of memory`)
    return { passed: missed.length === 0, missed, rows, bytes, seconds, rssMegabytes }
  })
}

async function withMonth<Result>(
  { bids = 3_100_000, keep }: BenchOptions,
  measure: (seeded: Seeded) => Promise<Result>,
): Promise<Result> {
  builtMain()
  const folder = temporaryFolder()
  let cluster: TestCluster | undefined
  try {
    const month = await seedMonth(keep ?? join(folder, 'seed'), bids, note)
    cpSync(month.folder, folder, { recursive: true })
    cluster = await TestCluster.open({ nodes: 3, servers: 2, dataDirOf: (name) => join(folder, name) })
    const [url = ''] = cluster.serverUrls
    const token = cluster.operatorToken()
    const issued = await call(url, 'POST', '/tokens', {
      token,
      body: { subject: 'bench', roles: ['auditor'] },
    })
    const runsAt = (server: string, name: string): readonly RunOptions[] =>
      formats.map((format) => ({
        month: month.label,
        format,
        folder: join(folder, name, format),
        env: { MARTILLO_URL: server, MARTILLO_TOKEN: String(issued.body['token']) },
      }))
    return await measure({ cluster, month, runsAt })
  } finally {
    await cluster?.close()
    removeFolder(folder)
  }
}

async function writeAll(
  cluster: TestCluster,
  month: Month,
  plain: readonly RunOptions[],
  killed: readonly RunOptions[],
) {
  const missed: string[] = []
  const samples: object[] = []
  const record = (run: string, { file: _, ...written }: Written): void => {
    samples.push({ run, ...written })
    note(JSON.stringify(samples.at(-1)))
    if (written.rssMegabytes > bounds.rssMegabytesMax)
      missed.push(`${run}: ${written.rssMegabytes} MB of memory`)
  }
  const cpuBefore = new Map(cluster.nodes.map((node) => [node, cpuMsOf([node.pid]) ?? 0]))
  const cpuOf = (node: Station): number => (cpuMsOf([node.pid]) ?? 0) - (cpuBefore.get(node) ?? 0)
  const firsts: Written[] = []
  const duckDb: object[] = []
  for (const options of plain) {
    const written = await writeMonth(options)
    firsts.push(written)
    record(options.format, written)
    const sums = await sumsOf(written.file)
    duckDb.push({ format: options.format, ...sums })
    if (sums.rows !== month.rows || sums.priceCents !== month.priceCents)
      missed.push(`${options.format}: DuckDB reads other sums`)
  }
  if ((firsts[0]?.bytes ?? 0) < bounds.csvBytesMin) missed.push('the month is smaller than 400 MB of CSV')
  const served = cluster.nodes.toSorted((a, b) => cpuOf(b) - cpuOf(a))[0] as Station
  const leader = await cluster.untilLed()
  if (served === leader) missed.push('the leader served the reports')
  await served.kill()
  for (const [at, options] of killed.entries()) {
    const first = firsts[at] as Written
    for (const [where, written] of Object.entries(await writeWithKills(options, first.parts))) {
      const run = `${options.format}, killed, ${where}`
      record(run, written)
      if (written.sha256 !== first.sha256) missed.push(`${run}: another SHA-256`)
      if (written.kills < bounds.kills) missed.push(`${run}: only ${written.kills} kills`)
      if (written.uploadedParts > first.parts + written.kills)
        missed.push(`${run}: it started over instead of resuming`)
    }
  }
  await served.start()
  await until('the killed node is back', () => cluster.isReady(served))
  return { missed, leader: leader.name, firstServedBy: served.name, duckDb, samples }
}

async function writeWithKills(options: RunOptions, parts: number) {
  const killAt = Array.from({ length: bounds.kills }, (_, at) =>
    Math.floor((parts * (at + 1)) / (bounds.kills + 2)),
  )
  const s3 = await startLocalS3()
  try {
    const toS3 = {
      folder: `${options.folder}-s3`,
      s3: 's3://reports/bench',
      env: { ...options.env, ...s3.env },
    }
    const [folder, uploaded] = await Promise.all([
      writeMonth(options, killAt),
      writeMonth({ ...options, ...toS3 }, killAt),
    ])
    return { folder: { ...folder, uploadedParts: 0 }, s3: { ...uploaded, uploadedParts: s3.stored.length } }
  } finally {
    await s3.stop()
  }
}

async function sumsOf(file: string): Promise<Pick<Month, 'priceCents' | 'rows'>> {
  const [sums = []] = await queryDuckDb(
    `select count(*), (100 * sum(price::decimal(18, 2)))::bigint from '${file}'`,
  )
  const [rows, priceCents] = sums
  return { rows: Number(rows), priceCents: Number(priceCents) }
}

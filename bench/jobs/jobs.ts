/**
 * Times users' jobs, each at its usual size and at ten times that, beside a floor.
 *
 * To add a job, write a `Job` (job.ts) and list it below. Each run has a new server, and inputs from the seed in the report.
 */
import { randomInt } from 'node:crypto'
import { join } from 'node:path'
import { Random } from '../../lib/runtime/random.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../../tests/support/processes.ts'
import type { BenchOptions, Report } from '../report.ts'
import { auditExport } from './audit-export.ts'
import { backup, restore } from './backup.ts'
import { bidCommand, javascriptBids, pythonBids } from './bidding.ts'
import { javascriptReads } from './javascript-reads.ts'
import type { Job, JobCost } from './job.ts'
import { JobHouse } from './job-house.ts'
import { pageJobs } from './pages.ts'
import { photographs } from './photographs.ts'
import { pythonOverTls } from './python-over-tls.ts'
import { csvReport, pdfReport, workbookReport } from './reports.ts'
import { cardPayment, invoicing, saleClose } from './sale-end.ts'
import { saleImport } from './sale-import.ts'
import { saleNotices } from './sale-notices.ts'
import { siteWebhook } from './site-webhook.ts'

const allJobs: readonly Job[] = [
  backup,
  pythonOverTls,
  auditExport,
  restore,
  siteWebhook,
  javascriptReads,
  saleImport,
  photographs,
  bidCommand,
  javascriptBids,
  pythonBids,
  csvReport,
  workbookReport,
  pdfReport,
  saleClose,
  invoicing,
  cardPayment,
  saleNotices,
  ...pageJobs,
]

/** The target for every job: its time at ten times the size, as a multiple of that at the usual size. */
const growthMax = 12

const ratioNames = { toFloor: 'to its floor', growth: 'in growth', memoryGrowth: 'in memory' } as const

interface JobsReport extends Report {
  readonly seed: number
  readonly percent: number
  readonly results: readonly ReturnType<typeof compare>[]
}

const divide = (part: number, whole: number): number => Math.round((100 * part) / whole) / 100

export async function jobs(options: BenchOptions): Promise<JobsReport> {
  const { percent = 100, seed = randomInt(1, 100_000) } = options
  const samples: object[] = []
  const results: ReturnType<typeof compare>[] = []
  for (const job of chooseJobs(options.jobs)) {
    const usualSize = Math.ceil((job.usualSize * percent) / 100)
    const costs: JobCost[] = []
    for (const size of [usualSize, 10 * usualSize]) {
      const cost = await runJob(job, size, seed)
      process.stderr.write(
        `${job.name}, ${size} ${job.unit}: ${Math.round(cost.ms)} ms, floor ${Math.round(cost.floorMs)} ms\n`,
      )
      costs.push(cost)
      samples.push(describeRun(job, size, cost))
    }
    results.push(compare(job, costs[0] as JobCost, costs[1] as JobCost))
  }

  // In a smaller run, the start of a process outweighs the work.
  const isJudged = percent >= 100
  const missed = results.flatMap((result) =>
    result.missed.map((name) => `${result.job}, ${ratioNames[name]}`),
  )
  return { seed, percent, samples, results, ...(isJudged && { passed: missed.length === 0, missed }) }
}

function chooseJobs(names: readonly string[] | undefined): readonly Job[] {
  const find = (name: string): Job => {
    const job = allJobs.find((known) => known.name === name)
    if (job !== undefined) return job
    throw new Error(`there is no job ${name}: ${allJobs.map((known) => known.name).join(', ')}`)
  }
  return names?.map(find) ?? allJobs
}

async function runJob(job: Job, size: number, seed: number): Promise<JobCost> {
  const folder = temporaryFolder()
  const servers: House[] = []
  async function startJobHouse(env: NodeJS.ProcessEnv = {}): Promise<JobHouse> {
    const server = await startHouse({ dataDir: join(folder, `data-${servers.length}`), env })
    servers.push(server)
    return new JobHouse(server, folder)
  }

  try {
    return await job.run({ size, random: new Random(seed, size), folder, startHouse: startJobHouse })
  } finally {
    for (const server of servers) await server.stop('SIGKILL')
    removeFolder(folder)
  }
}

const describeRun = (job: Job, size: number, { floorMs, ms, peakBytes, serverCpuMs }: JobCost) => ({
  job: job.name,
  size,
  unit: job.unit,
  ms: Math.round(ms),
  floorMs: Math.round(floorMs),
  toFloor: divide(ms, floorMs),
  serverCpuMs,
  peakMegabytes: peakBytes === undefined ? undefined : Math.round(peakBytes / 1e6),
})

function compare(job: Job, usual: JobCost, large: JobCost) {
  const ratios = {
    toFloor: divide(large.ms, large.floorMs),
    growth: divide(large.ms, usual.ms),
    memoryGrowth: large.peakBytes && usual.peakBytes && divide(large.peakBytes, usual.peakBytes),
  }
  const targets = { toFloor: job.toFloorMax, growth: growthMax, memoryGrowth: job.memoryGrowthMax }
  const missed = (['toFloor', 'growth', 'memoryGrowth'] as const).filter(
    (name) => (ratios[name] ?? 0) > (targets[name] ?? Number.POSITIVE_INFINITY),
  )
  return { job: job.name, measure: job.measure, floor: job.floor, ...ratios, targets, missed }
}

/**
 * Measures what the read barrier costs: the rate of `GET /auctions/:id`, with the build and with a copy that has no barrier.
 *
 * The two deployments run side by side and are measured in alternating rounds. Each connection has one request in flight.
 */
import { Agent, get } from 'node:http'
import { join } from 'node:path'
import { staleHeader } from '../protocol/http/consistency.ts'
import { TestCluster } from '../tests/support/cluster.ts'
import { builtMain, call, removeFolder, startHouse, temporaryFolder } from '../tests/support/processes.ts'
import { buildWithoutBarrier } from '../tests/support/without-barrier.ts'
import { type BenchOptions, median, type Report } from './report.ts'
import { cpuMsOf } from './usage.ts'

const connectionCounts = [1, 16, 128]
/** The target applies to the largest number of connections, at which the server is saturated. */
const costMax = 0.2
const env = {
  MARTILLO_REQUESTS_PER_SECOND: '1000000',
  MARTILLO_REQUESTS_BURST: '1000000',
  MARTILLO_REQUESTS_PER_ADDRESS_MAX: '1000',
}

interface Deployment {
  readonly url: string
  readonly token: string
  readonly pids: readonly (number | undefined)[]
  close(): Promise<unknown>
}

const deployments: Readonly<Record<string, (main: string, dataDir: string) => Promise<Deployment>>> = {
  async 'three nodes'(main) {
    const cluster = await TestCluster.open({ servers: 1, env, mainOf: () => main })
    return {
      url: cluster.serverUrls[0] as string,
      token: cluster.operatorToken(),
      pids: cluster.all.map(({ pid }) => pid),
      close: () => cluster.close(),
    }
  },
  async 'one node'(main, dataDir) {
    const house = await startHouse({ dataDir, env, main })
    return {
      url: house.url,
      token: house.operatorToken(),
      pids: [house.process.pid],
      close: () => house.stop(),
    }
  },
}

type Target = Pick<Deployment, 'pids' | 'url'>

async function createAuction({ pids, token, url }: Deployment): Promise<Target> {
  const body = { title: 'A clock', openingBid: 1_000, durationMs: 86_400_000 }
  return {
    pids,
    url: `${url}/auctions/${(await call(url, 'POST', '/auctions', { token, body })).body['id']}`,
  }
}

const read = (url: string, agent: Agent): Promise<void> =>
  new Promise((resolve, reject) => {
    get(url, { agent }, (response) => {
      const { headers, statusCode } = response
      if (statusCode === 200 && headers[staleHeader.toLowerCase()] === undefined)
        response.resume().on('end', resolve)
      else reject(new Error(`a read was refused or possibly stale (${statusCode})`))
    }).on('error', reject)
  })

interface Run {
  readonly perSecond: number
  /** The CPU time of all the deployment's processes for one read. 0 if the OS does not report it. */
  readonly cpuMicros: number
}

async function measure({ pids, url }: Target, connections: number, seconds: number): Promise<Run> {
  const agent = new Agent({ keepAlive: true })
  const startMs = performance.now()
  const startCpuMs = cpuMsOf(pids) ?? 0
  let count = 0
  const keepReading = async (): Promise<void> => {
    for (; performance.now() - startMs < seconds * 1_000; count++) await read(url, agent)
  }
  await Promise.all(Array.from({ length: connections }, keepReading)).finally(() => agent.destroy())
  return {
    perSecond: (count * 1_000) / (performance.now() - startMs),
    cpuMicros: (((cpuMsOf(pids) ?? 0) - startCpuMs) * 1_000) / count,
  }
}

async function compare(
  targets: readonly [Target, Target],
  connections: number,
  rounds: number,
  seconds: number,
) {
  const runs: [Run[], Run[]] = [[], []]
  for (const target of targets) await measure(target, connections, seconds)
  for (let round = 0; round < rounds; round++)
    for (const at of round % 2 === 0 ? ([0, 1] as const) : ([1, 0] as const))
      runs[at].push(await measure(targets[at], connections, seconds))
  const [withBarrier, without] = runs
  const summarise = (all: readonly Run[], figure: keyof Run): number =>
    Math.round(median(all.map((run) => run[figure])))
  const costs = withBarrier.map(({ perSecond }, at) => 1 - perSecond / (without[at] as Run).perSecond)
  return {
    connections,
    withPerSecond: summarise(withBarrier, 'perSecond'),
    withoutPerSecond: summarise(without, 'perSecond'),
    costPercent: Math.round(100 * median(costs)),
    withCpuMicros: summarise(withBarrier, 'cpuMicros'),
    withoutCpuMicros: summarise(without, 'cpuMicros'),
  }
}

export async function barrier({ rounds = 9, seconds = 1 }: BenchOptions): Promise<Report> {
  const folder = temporaryFolder()
  const samples = []
  try {
    const control = buildWithoutBarrier(folder)
    for (const [deployment, open] of Object.entries(deployments)) {
      const pair = [
        await open(builtMain(), join(folder, 'with')),
        await open(control, join(folder, 'without')),
      ] as const
      try {
        const targets = [await createAuction(pair[0]), await createAuction(pair[1])] as const
        for (const connections of connectionCounts)
          samples.push({ deployment, ...(await compare(targets, connections, rounds, seconds)) })
      } finally {
        await Promise.all(pair.map((one) => one.close()))
      }
    }
  } finally {
    removeFolder(folder)
  }
  const saturated = samples.filter(({ connections }) => connections === connectionCounts.at(-1))
  const report = {
    rounds,
    seconds,
    samples,
    passed: saturated.every((one) => one.costPercent <= 100 * costMax),
  }
  return report
}

/**
 * Benchmark: Martillo beside what a team would build instead, Socket.IO in front of PostgreSQL (peers/stack-server.ts). It needs a
 * build, PostgreSQL's programs on the PATH, and socket.io among the global npm packages.
 *
 * Both sides have the same durability. On one node, a bid is answered once it is on that disk. On three, one server answers once
 * two of the three disks have it. The same load generator sends the same bids to both, in alternating rounds.
 */
import { join } from 'node:path'
import { range } from 'es-toolkit'
import { Child } from './child.ts'
import { isMissing } from './contender.ts'
import { measureDelivery } from './load/delivery.ts'
import { LoadedHouse } from './load/house.ts'
import { LoadProcess } from './load/load.ts'
import type { GatherOrder } from './load/orders.ts'
import type { Batching } from './peers/broadcasts.ts'
import { Postgres, postgresPrograms } from './peers/postgres.ts'
import { findSocketIo, socketIoMissing } from './peers/socket-io.ts'
import { type BenchOptions, median } from './report.ts'
import { cpuMsOf } from './usage.ts'

const inFlight = 64
const poolSize = 16
const watchers = 1_000
const lotCount = 1_000
/** A longer batch raises the other stack's rate, and delays its watchers, so both lengths are measured. */
const batchLengthsMs = [25, 100]
const warmUpMs = 3_000

const watchedLot = 'One lot, 1,000 watchers'
const manyLots = '1,000 lots'
const stackServer = join(import.meta.dirname, 'peers/stack-server.ts')

interface System {
  readonly name: string
  readonly bidders: LoadProcess
  readonly crowd: LoadProcess
  /** The first is the watched lot. */
  readonly lotIds: readonly string[]
  /** The length of the other stack's batches, and the call that switches to it. */
  readonly batching?: { readonly ms: number; apply(): Promise<unknown> }
  cpuMs(): number
}

interface Run {
  /** Bids that got a ruling. Martillo logs a bid that is too low; PostgreSQL writes nothing for it. */
  readonly perSecond: number
  readonly acceptedPerSecond: number
  readonly p50Ms: number
  readonly p99Ms: number
  /** The p99 from sending a bid until a watcher has its event. 0 without watchers. */
  readonly deliveryP99Ms: number
  /** CPU time of the system's processes for each bid. */
  readonly cpuMicros: number
}

interface Sample extends Run {
  readonly name: string
  readonly workload: string
  readonly batchMs: number | undefined
}

/** Each step of a set-up adds what undoes it. */
type Closers = (() => unknown)[]

const nameSystem = (software: string, nodes: number): string =>
  `${software}, ${nodes === 1 ? 'one node' : 'three nodes'}`

async function gatherCrowd(
  closers: Closers,
  address: Pick<GatherOrder, 'url' | 'dialect'>,
  id: string,
): Promise<LoadProcess> {
  const crowd = await LoadProcess.start()
  closers.push(() => crowd.stop())
  await crowd.gather({ ...address, auctions: [{ id, watchers }] })
  await crowd.probe(watchers)
  return crowd
}

async function openMartillo(closers: Closers, nodes: number): Promise<System> {
  const house = await LoadedHouse.open(nodes === 1 ? 'one process' : 'cluster', inFlight)
  closers.push(() => house.close())

  const lotIds = await house.createAuctions(1 + lotCount)
  const crowd = await gatherCrowd(closers, { url: house.url }, lotIds[0] as string)
  return {
    name: nameSystem('Martillo', nodes),
    bidders: house.load,
    crowd,
    lotIds,
    cpuMs: () => house.cpuMs ?? 0,
  }
}

async function openOtherStack(closers: Closers, nodes: number, socketIo: string): Promise<System[]> {
  const postgres = await Postgres.start(nodes)
  closers.push(() => postgres.close())
  const [server, { port }] = await Child.start<{ readonly port: number }>(stackServer, [
    socketIo,
    postgres.url,
    String(poolSize),
  ])
  closers.push(() => server.stop())

  const url = `http://127.0.0.1:${port}`
  const bidders = await LoadProcess.start()
  closers.push(() => bidders.stop())
  await bidders.connect({ urls: [url], dialect: 'socket.io', bidders: inFlight })

  const lotIds = range(1 + lotCount).map((number) => `lot-${number}`)
  const crowd = await gatherCrowd(closers, { url, dialect: 'socket.io' }, lotIds[0] as string)
  const cpuMs = (): number => postgres.cpuMs + (cpuMsOf([server.pid]) ?? 0)
  return batchLengthsMs.map((ms) => {
    const apply = (): Promise<object> => server.ask({ batchMs: ms, holdsResponses: false } satisfies Batching)
    return { name: nameSystem('PostgreSQL', nodes), bidders, crowd, lotIds, cpuMs, batching: { ms, apply } }
  })
}

async function runOn(
  { batching, bidders, cpuMs, crowd, lotIds, name }: System,
  workload: string,
  ms: number,
): Promise<Run> {
  const auctionIds = workload === watchedLot ? lotIds.slice(0, 1) : lotIds.slice(1)
  await batching?.apply()

  const cpuBeforeMs = cpuMs()
  const { accepted, closed, committed, refused, seconds, sentBids, waits } = await bidders.bid({
    auctionIds,
    ms,
    pace: { inFlight },
    listsBids: workload === watchedLot,
  })
  // Events that are still on their way belong to this run, and must not slow the next.
  const delivery = measureDelivery(sentBids, await crowd.settle())

  if (closed > 0 || Object.keys(refused).length > 0)
    throw new Error(`${name} closed ${closed} sockets, and refused ${JSON.stringify(refused)}`)
  return {
    perSecond: Math.round(committed / seconds),
    acceptedPerSecond: Math.round(accepted / seconds),
    p50Ms: waits.p50Ms,
    p99Ms: waits.p99Ms,
    deliveryP99Ms: delivery.p99Ms,
    cpuMicros: Math.round((1_000 * (cpuMs() - cpuBeforeMs)) / committed),
  }
}

function summarise({ batching, name }: System, workload: string, runs: readonly Run[]): Sample {
  const pick = (figure: keyof Run): number => median(runs.map((run) => run[figure]))
  if (!Number.isFinite(pick('cpuMicros')))
    throw new Error(`${name} answered no bid within a round: raise --seconds`)

  return {
    name,
    workload,
    batchMs: workload === watchedLot ? batching?.ms : undefined,
    perSecond: pick('perSecond'),
    acceptedPerSecond: pick('acceptedPerSecond'),
    p50Ms: pick('p50Ms'),
    p99Ms: pick('p99Ms'),
    deliveryP99Ms: pick('deliveryP99Ms'),
    cpuMicros: pick('cpuMicros'),
  }
}

async function compareOn(nodes: number, socketIo: string, rounds: number, ms: number): Promise<Sample[]> {
  const closers: Closers = []
  try {
    const martillo = await openMartillo(closers, nodes)
    const others = await openOtherStack(closers, nodes, socketIo)
    const samples: Sample[] = []
    for (const workload of [watchedLot, manyLots]) {
      process.stderr.write(`stack: ${nameSystem(workload, nodes)}\n`)
      // Without watchers, the length of a batch makes no difference.
      const systems = [martillo, ...(workload === watchedLot ? others : others.slice(0, 1))]
      for (const system of systems) await runOn(system, workload, warmUpMs)

      const runs = new Map(systems.map((system) => [system, [] as Run[]]))
      for (const round of range(rounds))
        for (const system of round % 2 === 0 ? systems : systems.toReversed())
          runs.get(system)?.push(await runOn(system, workload, ms))
      for (const [system, own] of runs) samples.push(summarise(system, workload, own))
    }
    return samples
  } finally {
    for (const close of closers.toReversed()) await close()
  }
}

export async function stack({ rounds = 5, seconds = 4 }: BenchOptions) {
  const socketIo = findSocketIo()
  if (socketIo === undefined) throw new Error(socketIoMissing)
  const missing = postgresPrograms.filter(isMissing)
  if (missing.length > 0) throw new Error(`PostgreSQL's ${missing.join(' and ')} must be on the PATH`)

  const samples: Sample[] = []
  for (const nodes of [1, 3]) samples.push(...(await compareOn(nodes, socketIo, rounds, seconds * 1_000)))
  return { rounds, seconds, inFlight, poolSize, samples, leftOut: [] }
}

/**
 * Benchmark: a state node with a million open auctions, compared with one with a thousand. Needs a build.
 *
 * It seeds the folder with what a node would have written for the same commands, kills and restarts the node,
 * and bids round-robin on all auctions. Mapped files do not count as memory.
 */
import { join } from 'node:path'
import { seededBid, seedFolders } from '../state-cluster/node/seed-folder.ts'
import { TestCluster } from '../tests/support/cluster.ts'
import { removeFolder, temporaryFolder, until } from '../tests/support/processes.ts'
import type { Station } from '../tests/support/station.ts'
import { LinkLoad } from './load/link.ts'
import type { BenchOptions, Spread } from './report.ts'
import { ownBytesOf } from './usage.ts'

const fewAuctions = 1_000
const manyAuctions = 1_000_000
const inFlight = 64
const warmUpMs = 3_000
const bidMs = 10_000

interface NodeFigures {
  readonly auctions: number
  readonly ownBytes: number
  readonly readyMs: number
  readonly bidsPerSecond: number
  readonly waits: Spread
}

export interface ScaleFigures {
  readonly few: NodeFigures
  readonly many: NodeFigures
}

export async function scale({ auctions = manyAuctions }: BenchOptions): Promise<ScaleFigures> {
  const few = await nodeWith(fewAuctions)
  const many = await nodeWith(auctions)
  return { few, many }
}

async function nodeWith(wanted: number): Promise<NodeFigures> {
  // Bids step through the auctions by 7, so the count must not be a multiple of 7.
  const auctions = wanted % 7 === 0 ? wanted + 1 : wanted
  const folder = temporaryFolder()
  const dataDir = join(folder, 'node-1')
  const note = (text: string): void => void process.stderr.write(`scale: ${text}\n`)
  try {
    const seeded = await seedFolders({
      dataDirs: new Map([[1, dataDir]]),
      cluster: 'martillo',
      auctions,
      // Only the opening events, because no auction has a bid yet.
      events: auctions,
      note,
    })
    const cluster = await TestCluster.open({ nodes: 1, servers: 0, dataDirOf: () => dataDir })
    try {
      return await measure(cluster, auctions, seeded.bids)
    } finally {
      await cluster.close()
    }
  } finally {
    removeFolder(folder)
  }
}

async function measure(cluster: TestCluster, auctions: number, bids: number): Promise<NodeFigures> {
  const node = cluster.nodes[0] as Station
  await cluster.untilLed()
  await node.kill()
  const beganMs = performance.now()
  await node.start()
  await until('the node is ready', () => cluster.isReady(node), 300_000)
  const readyMs = Math.round(performance.now() - beganMs)
  const load = await LinkLoad.open([node])
  let next = bids
  const nextBid = () => seededBid(next++, auctions)
  await load.bid(nextBid, inFlight, warmUpMs)
  const run = await load.bid(nextBid, inFlight, bidMs)
  const ownBytes = ownBytesOf([node.pid]) ?? 0
  await load.close()
  if (run.committed === 0) throw new Error('no bid was accepted')
  return {
    auctions,
    ownBytes,
    readyMs,
    bidsPerSecond: Math.round(run.committed / run.seconds),
    waits: run.waits,
  }
}

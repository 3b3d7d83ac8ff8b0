/** Counts what three state nodes and two servers do while nobody uses them, so that a new poll is noticed. */
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { type Clock, systemClock } from '../lib/runtime/clock.ts'
import { tcpDial } from '../lib/wire/tcp.ts'
import { systemTiming, type Timing } from '../lib/wire/timing.ts'
import type { SitePoster } from '../server/office/marketplace/site-webhooks.ts'
import { TestHouse } from '../server/testing/test-server.ts'
import { connectCluster } from '../state-cluster/index.ts'
import type { LinkBackend } from '../state-cluster/link/backend.ts'
import { NodeBench } from '../state-cluster/node/testing/nodes.ts'

const nodeCount = 3
const serverCount = 2
const windowMs = 4_000

/** Per second and process. A rate may rise only if the work cannot wait for the feed, or share a beat (beat.ts). */
const limits = { nodeTimers: 57, serverTimers: 23, reads: 6.7, barriers: 2.3, entries: 1.2 }

type Counts = typeof limits

/** Only a server that has a poster looks for webhooks. */
const sitePoster: SitePoster = {
  timeoutMs: 1_000,
  findFault: () => undefined,
  deriveSecret: () => '',
  post: async () => 'no site has a webhook',
  close: () => undefined,
}

function countTimers(count: () => void): Timing {
  const clock: Clock = {
    ...systemClock,
    setTimer: (delayMs, fire) =>
      systemClock.setTimer(delayMs, () => {
        count()
        fire()
      }),
  }
  return { ...systemTiming, clock }
}

/** Returns the function that reads the totals, each divided by the number of processes that cause it. */
async function openCluster(): Promise<() => Counts> {
  const bench = new NodeBench()
  onTestFinished(() => bench.close())
  const counts = { nodeTimers: 0, serverTimers: 0, reads: 0, barriers: 0 }

  const countRequests = (backend: LinkBackend): LinkBackend => ({
    ...backend,
    read(read, args) {
      counts.reads += 1 / serverCount
      return backend.read(read, args)
    },
    readIndex(groupId) {
      counts.barriers += 1 / serverCount
      return backend.readIndex(groupId)
    },
  })
  const members = await bench.membersOf(nodeCount)
  const nodes = await Promise.all(
    Array.from(members.keys(), (nodeId) => {
      const timing = countTimers(() => (counts.nodeTimers += 1 / nodeCount))
      const ports = { ...bench.realPorts(nodeId), timing, backend: countRequests }
      return bench.open(nodeId, members, { groupCount: 1, ports })
    }),
  )

  for (let at = 1; at <= serverCount; at++) {
    const serverId = `server-${at}`
    const timing = countTimers(() => (counts.serverTimers += 1 / serverCount))
    const link = { dial: tcpDial(), timing, instance: serverId, principal: `server:${serverId}` }
    const cluster = await connectCluster({ nodes: [...members.values()], ...link })
    onTestFinished(() => cluster.close())
    const house = await TestHouse.openOn(cluster, { clock: timing.clock, settings: { serverId }, sitePoster })
    onTestFinished(() => house.close())
  }

  return () => ({ ...counts, entries: (nodes[0]?.status().groups[0]?.appliedIndex ?? 0) / serverCount })
}

test('an idle cluster keeps to its budget of timers, reads and log entries', {
  timeout: 120_000,
}, async () => {
  const readCounts = await openCluster()

  async function listExcesses(): Promise<string[]> {
    const before = readCounts()
    const startMs = performance.now()
    await sleep(windowMs)
    const after = readCounts()
    const seconds = (performance.now() - startMs) / 1_000

    return (Object.keys(limits) as (keyof Counts)[]).flatMap((name) => {
      const rate = (after[name] - before[name]) / seconds
      return rate > 0 && rate <= limits[name] ? [] : `${name}: ${rate.toFixed(1)} per second`
    })
  }

  // The start and any election cause more work, so one quiet window is enough.
  await expect.poll(listExcesses, { timeout: 90_000 }).toEqual([])
})

/**
 * Benchmark: the CPU time of the audit viewer's first screen, with 1,000 and with 100,000 audit events.
 *
 * Each size has its own server and state node, with three groups on a real disk. They run in this process with the viewer's
 * reader, so the time covers finding, proving, naming and verifying the entries, but not drawing them. The sizes take turns, and
 * the figures are medians. It fails if the larger costs more than twice as much. Source: docs/internals/spec.md AUDIT6.
 */
import { median } from 'es-toolkit'
import { NewestAudit, screenLines } from '../clients/core/http/newest-audit.ts'
import { assert } from '../lib/runtime/assert.ts'
import { nodePrimitives } from '../lib/runtime/signatures.ts'
import type { RequestId, SubjectId } from '../protocol/ids.ts'
import { TestHouse } from '../server/testing/test-server.ts'
import { type Cluster, openSingleNode } from '../state-cluster/index.ts'
import { houseHttp } from '../tests/support/bidder.ts'
import { removeFolder, temporaryFolder } from '../tests/support/processes.ts'

const sizes = [1_000, 100_000]
const eventsInFlight = 250
const actorCount = 20
const warmUpRounds = 5
const ratioMax = 2

/** Adds changes of the fee by several people, spread over the groups. */
async function addEvents(cluster: Cluster, count: number): Promise<void> {
  for (let first = 0; first < count; first += eventsInFlight) {
    const numbers = Array.from({ length: Math.min(eventsInFlight, count - first) }, (_, at) => first + at)
    const proposals = numbers.map((number) =>
      cluster.propose(cluster.groups[number % cluster.groups.length] as Cluster['groups'][number], {
        type: 'note_act',
        act: 'set_platform_fee',
        role: 'operator',
        actor: `operator-${number % actorCount}` as SubjectId,
        request: `request-${number}` as RequestId,
        amounts: [{ name: 'platformFeeRate', before: number % 3_000, after: (number + 1) % 3_000 }],
      }),
    )
    assert(
      (await Promise.all(proposals)).every(({ ok }) => ok),
      'every audit event is accepted',
    )
  }
}

async function openHouse(events: number) {
  const dataDir = temporaryFolder()
  function onFatal(error: Error): never {
    throw error
  }
  const cluster = await openSingleNode({ dataDir, groupCount: 3, settings: { opensLedger: true }, onFatal })
  const house = await TestHouse.openOn(cluster)
  await addEvents(cluster, events)

  async function measureFirstScreen(): Promise<number> {
    // A new event in each group changes every read, so that the server's cache of reads answers none.
    await addEvents(cluster, cluster.groups.length)

    const start = process.cpuUsage()
    const http = houseHttp(house.server.url, house.operatorToken)
    const audit = await NewestAudit.open(http, 'house', { crypto: nodePrimitives })
    await audit.readUpTo(screenLines)
    const { system, user } = process.cpuUsage(start)

    const proven = audit.lines.filter(({ fault }) => fault === undefined)
    assert(proven.length === screenLines, 'the first screen is full and proven')
    return (system + user) / 1_000
  }

  async function close(): Promise<void> {
    await house.close()
    await cluster.close()
    removeFolder(dataDir)
  }
  return { measureFirstScreen, close, times: [] as number[] }
}

export async function auditViewer({ rounds = 21 } = {}) {
  const houses: Awaited<ReturnType<typeof openHouse>>[] = []
  try {
    for (const events of sizes) houses.push(await openHouse(events))

    for (let round = 0; round < warmUpRounds + rounds; round++)
      for (const { measureFirstScreen, times } of houses) times.push(await measureFirstScreen())

    const [small = 0, large = 0] = houses.map(({ times }) => median(times.slice(warmUpRounds)))
    const ratio = large / small
    return {
      rounds,
      cpuMsWith1000Events: small,
      cpuMsWith100000Events: large,
      ratio,
      passed: ratio <= ratioMax,
    }
  } finally {
    for (const { close } of houses) await close()
  }
}

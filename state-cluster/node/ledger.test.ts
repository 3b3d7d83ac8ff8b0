/** The ledger on real disks and sockets. `TEST_FLIPS` sets the number of changed bytes. */
import { afterEach, beforeEach, expect, it } from 'vitest'
import { Random } from '../../lib/runtime/random.ts'
import { sha256 } from '../../lib/runtime/signatures.ts'
import { systemTiming } from '../../lib/wire/timing.ts'
import type { AuctionId, GroupId, RequestId, ServerId, SubjectId } from '../../protocol/ids.ts'
import { readCheckpoint } from '../../protocol/ledger/checkpoint.ts'
import { until } from '../../tests/support/until.ts'
import {
  type Cluster,
  checkFolder,
  type NodeRareEvent,
  openSingleNode,
  reads,
  restoreBackup,
} from '../index.ts'
import { terms } from '../machine/testing/sale.ts'
import { AppliedState } from '../replica/applied-state.ts'
import { openData } from '../storage/data-folder.ts'
import { isHashBlock } from '../storage/hash-list.ts'
import { encodeBytes, eventsRange } from '../storage/layout.ts'
import { signingKeyIn } from '../storage/signing-key.ts'
import type { StoreRow } from '../storage/store.ts'
import { checkLedger } from './check-ledger.ts'
import { clusterIdOf, type OpenNode } from './node.ts'
import { NodeBench } from './testing/nodes.ts'

const groupId = 0 as GroupId
const cases = Number(process.env['TEST_FLIPS'] ?? 300)
let bench: NodeBench
beforeEach(() => {
  bench = new NodeBench()
})
afterEach(() => bench.close())

const alone = (dataDir: string, opensLedger = true) =>
  openSingleNode({
    dataDir,
    settings: { opensLedger },
    onFatal: (error) => expect.unreachable(error.message),
  })

async function sell(cluster: Cluster, name: string, bids: number): Promise<void> {
  const request = (subject: string, at: number) => ({
    subject: subject as SubjectId,
    requestId: `${name}-${at}` as RequestId,
    auctionId: name as AuctionId,
  })
  await until(() => cluster.status().ready)
  await cluster.propose(groupId, {
    type: 'create_auction',
    ...request('sam', 0),
    serverId: 's1' as ServerId,
    terms: { ...terms, durationMs: 3_600_000 },
  })
  await Promise.all(
    Array.from({ length: bids }, (_, at) =>
      cluster.propose(groupId, {
        type: 'place_bid',
        ...request(`b${at % 3}`, at),
        amount: 100_000 * (at + 1),
        kind: 'max',
      }),
    ),
  )
}

async function headOf(cluster: Cluster) {
  let note = ''
  await until(async () => {
    const ledger = await cluster.read(reads.ledger, { groupId })
    note = ledger?.head.signed?.note ?? ''
    return ledger !== undefined && ledger.head.signed?.size === ledger.size
  })
  return readCheckpoint(note).checkpoint
}

it('LEDGER6: a node that comes back and signs another root for the same size is reported by both others', async () => {
  const members = await bench.membersOf(3)
  const forks: [number, NodeRareEvent][] = []
  const open = (nodeId: number) =>
    bench.open(nodeId, members, {
      groupCount: 1,
      onRare: (event) => event.type === 'ledger_fork' && forks.push([nodeId, event]),
    }) as Promise<OpenNode>
  const [one, two, three] = await Promise.all([open(1), open(2), open(3)])
  const ledgerOf = (node: OpenNode) => node.replicas[0]?.applied.ledger
  const link = await bench.link(members)
  await sell(link, 'a1', 5)
  const { size } = await headOf(link)
  await until(() =>
    [one, two]
      .map((node) => ledgerOf(node)?.head.signed)
      .every((head) => head?.size === size && head.note.includes('node-3')),
  )
  await three.close()
  Object.assign(ledgerOf(await open(3)) ?? {}, { rootAt: () => sha256('another past') })
  await until(() => forks.length >= 2)
  expect(forks.sort()).toMatchObject([
    [1, { nodeId: 3 }],
    [2, { nodeId: 3 }],
  ])
})

it('LEDGER5: a restored house keeps its tree, under another name and another key', async () => {
  const members = await bench.membersOf(1)
  const node = await bench.open(1, members, { groupCount: 1 })
  const link = await bench.link(members)
  await sell(link, 'a1', 150)
  const before = await headOf(link)
  const dataDir = bench.dataDirOf(9)
  await restoreBackup(node.backup(), {
    dataDir,
    nodeId: 1,
    clusterId: clusterIdOf('other'),
    members: new Map(),
    nowMs: Date.now(),
  })
  const restored = await alone(dataDir)
  await sell(restored, 'a2', 5)
  const after = await headOf(restored)
  await restored.close()
  expect(after.origin).not.toBe(before.origin)
  expect(signingKeyIn(dataDir)).not.toEqual(signingKeyIn(bench.dataDirOf(1)))
  await checkFolder(dataDir, { checkpoints: [after, { ...before, origin: after.origin }] })
  await expect(checkFolder(dataDir, { checkpoints: [{ ...after, root: before.root }] })).rejects.toThrow(
    'not the signed one',
  )
  await expect(checkFolder(dataDir, { checkpoints: [{ ...after, size: after.size + 1 }] })).rejects.toThrow(
    'ends here',
  )
})

it('LEDGER1: a house that ran without a ledger opens it later', async () => {
  for (const opensLedger of [false, true]) {
    const node = await alone(bench.dataDirOf(1), opensLedger)
    await sell(node, `a-${opensLedger}`, 2)
    expect((await node.read(reads.ledger, { groupId }))?.base).toBe(opensLedger ? 4 : undefined)
    await node.close()
  }
  expect(await checkFolder(bench.dataDirOf(1), { checkpoints: [] })).toMatchObject([{ size: 8, removed: 0 }])
})

it('LEDGER11: a changed byte of an event or a hash is found, although its checksum was made anew', async () => {
  const node = await alone(bench.dataDirOf(1))
  await sell(node, 'a1', 140)
  await node.close()
  const store = await openData(bench.dataDirOf(1))
  const rows = [...store.range(eventsRange(groupId))]
  const applied = await AppliedState.open({ store, groupId, afterTurn: systemTiming.afterTurn })
  const meaningOf = (row: StoreRow) =>
    isHashBlock(row.key) ? row.value.slice(10) : applied.history.eventsIn(row)
  const random = new Random(1)
  let found = 0
  for (let at = 0; at < cases; at++) {
    const row = random.pick(rows)
    const bytes = Uint8Array.from(row.value.subarray(4))
    const place = random.below(bytes.length)
    bytes[place] = (bytes[place] as number) ^ (1 + random.below(255))
    const changed = { key: row.key, value: encodeBytes(row.key, bytes) }
    await store.commit([changed])
    const fault = await (async () => void checkLedger(store, groupId, applied, { checkpoints: [] }))().catch(
      (error) => error,
    )
    // Some bytes say only how events are packed.
    if (fault === undefined) expect([...meaningOf(changed)]).toEqual([...meaningOf(row)])
    else expect(fault.message).toMatch(/position \d+/)
    found += fault === undefined ? 0 : 1
    await store.commit([row])
  }
  await store.close()
  expect(found).toBeGreaterThan(0.9 * cases)
})

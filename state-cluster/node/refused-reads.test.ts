import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import type { AuctionId } from '../../protocol/ids.ts'
import { until } from '../../tests/support/until.ts'
import { type Cluster, ReadRefusedError, reads, StoreError } from '../index.ts'
import { auctionIdOf, createAuction, enlistServer } from '../replica/testing/workload.ts'
import { NodeBench } from './testing/nodes.ts'

const auctionId = auctionIdOf(0)
const all = { auctionId, afterSeq: 0, limit: 10 }
let bench: NodeBench
let link: Cluster
let faults: unknown[]

beforeEach(async () => {
  bench = new NodeBench()
  faults = []
  const members = await bench.membersOf(1)
  await bench.open(1, members, {
    onFatal: (error) => faults.push(error),
    onRare: (event) => event.type === 'link_fault' && event.code !== 'silent' && faults.push(event),
  })
  link = await bench.link(members)
  await until(() => link.status().ready)
  for (const command of [enlistServer, createAuction(0)]) await link.propose(link.groupOf(auctionId), command)
})

afterEach(async () => {
  vi.restoreAllMocks()
  await bench.close()
})

it('STORE6, LINK12: a read of events that have not happened is refused, and the node and the link stay up', async () => {
  for (const [id, from, to] of [
    [auctionId, 2, 3],
    [auctionId, 0, 2],
    [auctionId, 1, Number.MAX_SAFE_INTEGER],
    ['unknown' as AuctionId, 1, 2],
  ] as const) {
    // A read that forgot to check its range.
    const run = vi
      .spyOn(reads.events, 'run')
      .mockImplementation(([source]) => source?.events(id, from, to) ?? [])
    await expect(link.read(reads.events, all)).rejects.toBeInstanceOf(ReadRefusedError)
    run.mockRestore()
  }
  expect(await link.read(reads.events, all)).toHaveLength(1)
  expect(faults).toEqual([])
})

it('LINK12: arguments that a node could not decode are refused before they are sent', async () => {
  for (const wrong of [{ afterSeq: 2 ** 53 }, { limit: -1 }, { auctionId: 'x'.repeat(200) as AuctionId }])
    await expect(link.read(reads.events, { ...all, ...wrong })).rejects.toBeInstanceOf(ReadRefusedError)
  expect(faults).toEqual([])
})

it('STORE6: corruption that a read of all groups finds stops the node', async () => {
  const corruption = new StoreError('corrupt', 'a checksum does not match')
  vi.spyOn(reads.auctions, 'run').mockImplementation(() => {
    throw corruption
  })
  link.read(reads.auctions, { limit: 1 }).catch(() => undefined)
  await until(() => faults.length > 0)
  expect(faults).toEqual([corruption])
})

import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { type Clock, systemClock } from '../../lib/runtime/clock.ts'
import type { GroupId, RequestId, SubjectId } from '../../protocol/ids.ts'
import {
  type Cluster,
  type Command,
  clusterIdOf,
  openSingleNode,
  restoreBackup,
  type SingleNode,
} from '../index.ts'
import { reads } from '../machine/index.ts'
import { auctionIdOf, createAuction, enlistServer, placeBid } from '../replica/testing/workload.ts'
import { NodeBench } from './testing/nodes.ts'

const group = 0 as GroupId
const count = 40

const archiveSoon: Command = {
  type: 'configure_house',
  settings: { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000, archiveAfterMs: 1 },
  features: [],
}

async function* bytesOf(parts: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  yield* parts
}

/** All that is asked of archived auctions, without what names the timeline. */
async function answersOf(house: Pick<Cluster, 'read'>): Promise<unknown> {
  const each = Array.from({ length: count }, async (_, number) => {
    const auctionId = auctionIdOf(number)
    const view = await house.read(reads.auction, { auctionId })
    const events = await house.read(reads.events, { auctionId, afterSeq: 0, limit: 10 })
    return [{ ...view, epoch: 0 }, events]
  })
  const { auctions } = await house.read(reads.auctions, { status: 'cancelled', limit: 100 })
  return [await Promise.all(each), auctions.map(({ id }) => id)]
}

/** Makes auctions that end and are archived; returns a backup, and the answers that it must give. */
async function madeHouse(bench: NodeBench, clock = systemClock) {
  const members = await bench.membersOf(1)
  const node = await bench.open(1, members, { groupCount: 1, clock })
  const house = await bench.link(members)
  const subject = 'seller' as SubjectId
  for (const command of [enlistServer, archiveSoon]) await house.propose(group, command)
  for (let number = 0; number < count; number++) {
    const auctionId = auctionIdOf(number)
    const requestId = `cancel-${number}` as RequestId
    await house.propose(group, createAuction(number))
    await house.propose(group, placeBid(number, number))
    await house.propose(group, { type: 'cancel_auction', subject, requestId, operator: false, auctionId })
  }
  while ((node.status().groups[0]?.auctions ?? 0) > 0) {
    await sleep(5)
    await house.propose(group, enlistServer)
  }
  const answers = await answersOf(house)
  const copy = await Array.fromAsync(node.backup())
  return { answers, copy, house }
}

it('ARCHIVE3 and BACKUP2: a restored house answers for archived auctions, also when it starts again', async () => {
  const bench = new NodeBench()
  let house: SingleNode | undefined
  try {
    const { answers, copy } = await madeHouse(bench)
    const dataDir = join(bench.folder, 'b')
    const options = { dataDir, nodeId: 1, clusterId: clusterIdOf('b'), members: new Map(), nowMs: 1 }
    await restoreBackup(bytesOf(copy), options)
    for (const requestId of ['first', 'second'] as RequestId[]) {
      house = await openSingleNode({
        dataDir,
        onFatal(error) {
          throw error
        },
      })
      // A read closes the archive while it runs, and the command after it needs that open.
      await house.read(reads.house, { groupId: group })
      const again = { ...createAuction(7), subject: 'eve' as SubjectId, requestId }
      expect(await house.propose(group, again)).toEqual({ ok: false, code: 'auction_exists' })
      expect(await answersOf(house)).toEqual(answers)
      await house.close()
    }
  } finally {
    await house?.close()
    await bench.close()
  }
})

it('ARCHIVE9, LOAD8: a flood on the archive is refused in part, and a live auction is not', async () => {
  const bench = new NodeBench()
  try {
    let stoppedAt: { nowMs: number; monotonicMs: number } | undefined
    const clock: Clock = {
      ...systemClock,
      nowMs: () => stoppedAt?.nowMs ?? systemClock.nowMs(),
      monotonicMs: () => stoppedAt?.monotonicMs ?? systemClock.monotonicMs(),
    }
    const { house } = await madeHouse(bench, clock)
    await house.propose(group, createAuction(count))
    // The archive's budget refills with time, so a slow machine would spread the flood until all of it fits.
    stoppedAt = { nowMs: clock.nowMs(), monotonicMs: clock.monotonicMs() }
    const outcomesOf = async (asked: readonly Promise<unknown>[]) => {
      const outcomes = await Promise.all(
        asked.map((one) =>
          one.then(
            () => 'answered',
            ({ code }) => code,
          ),
        ),
      )
      return [new Set(outcomes.slice(0, -1)), outcomes.at(-1)]
    }
    const bids = Array.from({ length: 900 }, (_, at) => house.propose(group, placeBid(100 + at, at % count)))
    const liveBid = house.propose(group, placeBid(1_000, count))
    expect(await outcomesOf([...bids, liveBid])).toEqual([new Set(['answered', 'unknown']), 'answered'])
    const lists = Array.from({ length: 900 }, () => house.read(reads.auctions, { limit: 1 }))
    const liveRead = house.read(reads.auction, { auctionId: auctionIdOf(count) })
    expect(await outcomesOf([...lists, liveRead])).toEqual([new Set(['answered', 'overloaded']), 'answered'])
    const unknown = Array.from({ length: 900 }, (_, at) =>
      house.read(reads.auction, { auctionId: auctionIdOf(1_000 + at) }),
    )
    expect(await outcomesOf(unknown)).toEqual([new Set(['answered']), 'answered'])
  } finally {
    await bench.close()
  }
})

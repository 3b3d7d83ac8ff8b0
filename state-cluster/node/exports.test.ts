/** Export pages of a real store, with events on disk and in memory, against the list of bids that were placed. */
import * as fc from 'fast-check'
import { expect, onTestFinished, test } from 'vitest'
import { systemClock } from '../../lib/runtime/clock.ts'
import type { AuctionId, GroupId, RequestId, ServerId, SubjectId } from '../../protocol/ids.ts'
import { exportTables } from '../../protocol/operating/export-tables.ts'
import { removeFolder, temporaryFolder } from '../../tests/support/processes.ts'
import { type Command, type ExportCursor, openSingleNode, reads } from '../index.ts'
import { seedFolders } from './seed-folder.ts'

const groupId = 0 as GroupId
const serverId = 'seed' as ServerId
const startMs = Date.now() - 600_000
/** In sorted order, and prefixes of each other. */
const ids = ['a', 'a-', 'a.b', 'ab', 'z'.repeat(128)] as AuctionId[]
const terms = {
  title: 'Lot',
  tags: [],
  format: 'english',
  currency: 'EUR',
  openingBid: 1,
  durationMs: 86_400_000,
  increments: [{ from: 0, step: 1 }],
}
const bids = Array.from({ length: 700 }, (_, at) => ({
  type: 'place_bid' as const,
  kind: 'exact' as const,
  subject: `bidder-${at}` as SubjectId,
  requestId: String(at) as RequestId,
  auctionId: ids[at % ids.length] as AuctionId,
  amount: at + 1,
}))

test('REPORT5 pages of any size give exactly the bids of the period, by auction', async () => {
  const dataDir = temporaryFolder()
  const creations = ids.map(
    (auctionId, at): Command => ({
      type: 'create_auction',
      subject: 'sam' as SubjectId,
      requestId: String(at) as RequestId,
      auctionId,
      serverId,
      terms,
    }),
  )
  const history = [
    { atMs: startMs, commands: [{ type: 'enlist_server', serverId } as const, ...creations] },
    ...bids.slice(0, 680).map((bid, at) => ({ atMs: startMs + at, commands: [bid] })),
  ]
  await seedFolders({
    dataDirs: new Map([[1, dataDir]]),
    cluster: 'martillo',
    auctions: 1,
    events: 0,
    history,
    note: () => undefined,
  })
  const node = await openSingleNode({
    dataDir,
    clock: systemClock,
    onFatal: (error) => expect.fail(error.message),
  })
  onTestFinished(() => node.close().then(() => removeFolder(dataDir)))
  for (const bid of bids.slice(680)) await node.propose(groupId, bid)
  const ends = fc.oneof(fc.nat(680), fc.constant(86_400_000))
  await fc.assert(
    fc.property(fc.nat(680), ends, fc.integer({ min: 1, max: 300 }), async (from, to, limit) => {
      const query = { groupId, table: 'bids', fromMs: startMs + from, toMs: startMs + to, limit } as const
      const requests: unknown[] = []
      let after: ExportCursor | undefined
      do {
        const page = await node.read(reads.exportPage, { ...query, ...(after && { after }) })
        const rows: unknown[][] = JSON.parse(page?.rows ?? '')
        expect(rows.length).toBeLessThanOrEqual(limit)
        requests.push(...rows.map((row) => row[Object.keys(exportTables.bids).indexOf('request')]))
        after = page?.next
      } while (after !== undefined)
      const expected = ids.flatMap((id) => bids.slice(from, to).filter(({ auctionId }) => auctionId === id))
      expect(requests).toEqual(expected.map(({ requestId }) => requestId))
    }),
    { numRuns: 20 },
  )
})

test('REPORT5 a sealed bid is exported only after the close', async () => {
  const dataDir = temporaryFolder()
  const node = await openSingleNode({
    dataDir,
    clock: systemClock,
    settings: { opensLedger: true },
    onFatal: (error) => expect.fail(error.message),
  })
  onTestFinished(() => node.close().then(() => removeFolder(dataDir)))
  const by = (request: string) => ({
    subject: 'sam' as SubjectId,
    requestId: request as RequestId,
    auctionId: 'a' as AuctionId,
  })
  async function rowsAfter(...commands: readonly Command[]): Promise<unknown> {
    for (const command of commands) expect(await node.propose(groupId, command)).toMatchObject({ ok: true })
    const page = await node.read(reads.exportPage, {
      groupId,
      table: 'sealed-bids',
      fromMs: 0,
      toMs: 2 * startMs,
      limit: 100,
    })
    return JSON.parse(page?.rows ?? '')
  }
  const create: Command = {
    type: 'create_auction',
    ...by('create'),
    serverId,
    terms: { ...terms, format: 'vickrey' },
  }
  const bid: Command = {
    type: 'place_bid',
    ...by('bid'),
    subject: 'ann' as SubjectId,
    kind: 'max',
    amount: 700,
  }
  expect(await rowsAfter({ type: 'enlist_server', serverId }, create, bid)).toEqual([])
  expect(await rowsAfter({ type: 'close_auction', ...by('close'), operator: true })).toEqual([
    [expect.any(Number), 'a', 1, 'ann', 'bidder-1', 'EUR', 700, null, null],
  ])
})

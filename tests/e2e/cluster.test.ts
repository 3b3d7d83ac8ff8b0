/**
 * Three state nodes and a server as real processes. The leader is killed and restarted while bidders bid.
 * Every acknowledged bid must exist once, in one order, and all nodes must end with the same state.
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, expect, test } from 'vitest'
import { Random } from '../../lib/runtime/random.ts'
import type { BidEntry } from '../../protocol/http/http-answers.ts'
import type { AuctionId, RequestId } from '../../protocol/ids.ts'
import { houseHttp, openSession, SeqRecorder } from '../support/bidder.ts'
import { TestCluster } from '../support/cluster.ts'
import { beside, until } from '../support/processes.ts'
import { testSeed as seed } from '../support/seed.ts'
import type { Station } from '../support/station.ts'

const kills = 5
const bidderCount = 4

const cleanUps: (() => unknown)[] = []
afterAll(async () => {
  for (const cleanUp of cleanUps.reverse()) await cleanUp()
})

test(`NODE1 and NODE2: acknowledged bids survive ${kills} kills of the leader, once and in one order (seed ${seed})`, async () => {
  const random = new Random(seed)
  const cluster = await TestCluster.open({
    nodes: 3,
    servers: 1,
    env: { MARTILLO_BIDS_PER_SECOND: '100000', MARTILLO_BIDS_BURST: '100000', MARTILLO_LOG_LEVEL: 'warn' },
  })
  cleanUps.push(() => cluster.close())
  const url = (cluster.servers[0] as Station).url
  const operator = houseHttp(url, cluster.operatorToken())
  const terms = { title: 'A ship', tags: ['cluster'], openingBid: 100, durationMs: 3_600_000 }
  const auctionId: AuctionId = (await operator.createAuction(terms)).id
  const tokens: string[] = []
  for (let at = 0; at < bidderCount; at++) {
    tokens.push((await operator.registerBuyer({ name: `Bidder ${at}`, interests: [] })).token)
  }

  const acknowledged: { bidder: number; requestId: RequestId; seq: number; amount: number }[] = []
  const refusals: unknown[] = []
  const recorders: SeqRecorder[] = []
  let isBidding = true
  /** Bidders go slowly while a node starts, which takes seconds. */
  let isStarting = false
  const bid = async (token: string, bidder: number): Promise<void> => {
    const session = openSession(url, token, bidder % 2 === 0 ? 'json' : 'msgpack')
    cleanUps.push(() => session.close())
    const recorder = new SeqRecorder()
    recorders.push(recorder)
    recorder.watch(session, auctionId)
    let asking = 100
    for (let count = 0; isBidding; count++) {
      if (isStarting) await sleep(100)
      const requestId = `bid-${bidder}-${count}` as RequestId
      const amount = asking + random.below(500)
      const outcome = await session.placeBid({ auctionId, amount, requestId })
      if (outcome.type === 'bid_accepted') {
        acknowledged.push({ bidder, requestId, seq: outcome.seq, amount })
        asking = outcome.askingBid
      } else {
        asking = outcome.askingBid ?? amount + 100
        if (outcome.code !== 'bid_too_low' && outcome.code !== 'already_leading') refusals.push(outcome)
      }
    }
  }
  const bidding = beside(...tokens.map(bid))
  const untilBids = (what: string, count: number): Promise<void> =>
    until(what, () => {
      bidding.check()
      return acknowledged.length >= count
    })

  for (let kill = 0; kill < kills; kill++) {
    await untilBids('bids are acknowledged', acknowledged.length + 20)
    await sleep(random.unit() * 30)
    const leader = await cluster.untilLed()
    await leader.kill()
    await untilBids('the other two go on', acknowledged.length + 5)
    isStarting = true
    await leader.start()
    isStarting = false
  }
  isBidding = false
  await bidding.done

  expect(refusals).toEqual([])
  await cluster.untilEqual()
  const rows: BidEntry[][] = []
  for (const token of tokens) {
    const http = houseHttp(url, token)
    const own: BidEntry[] = []
    for (let after: number | undefined = 0; after !== undefined;) {
      const page: Awaited<ReturnType<typeof http.bids>> = await http.bids(auctionId, { after, limit: 500 })
      own.push(...page.bids)
      after = page.next
    }
    rows.push(own)
  }
  const seqs = (rows[0] as BidEntry[]).map(({ seq }) => seq)
  expect(seqs).toEqual([...new Set(seqs)].sort((a, b) => a - b))
  for (const bid of acknowledged) {
    const mine = (rows[bid.bidder] as BidEntry[]).filter(({ you }) => you?.requestId === bid.requestId)
    expect(mine, `${bid.requestId} is there once`).toHaveLength(1)
    expect(mine[0]).toMatchObject({ seq: bid.seq, you: { amount: bid.amount } })
  }
  const { seq: last } = await operator.auction(auctionId)
  for (const recorder of recorders) {
    await until('every watcher has seen the last event', () => recorder.seen.at(-1) === last)
    expect(recorder).toMatchObject({ gaps: 0, repeats: 0 })
  }
})

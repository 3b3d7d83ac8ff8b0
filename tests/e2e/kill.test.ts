/**
 * Durability on one machine: the server is killed with SIGKILL at random moments while bidders bid. After
 * every restart, each acknowledged bid must exist once, in order.
 *
 * Bidders use the public client, half on each subprotocol. What they received is compared with the server's
 * state afterwards.
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, expect, test } from 'vitest'
import { amountText } from '../../clients/core/index.ts'
import { Random } from '../../lib/runtime/random.ts'
import type { BidEntry } from '../../protocol/http/http-answers.ts'
import type { AuctionId, RequestId } from '../../protocol/ids.ts'
import { houseHttp, openSession, SeqRecorder } from '../support/bidder.ts'
import { beside, freePort, removeFolder, startHouse, temporaryFolder, until } from '../support/processes.ts'
import { testSeed as seed } from '../support/seed.ts'

const kills = 20
const bidderCount = 6
const auctionCount = 3

const dataDir = temporaryFolder()
const cleanUps: (() => unknown)[] = [() => removeFolder(dataDir)]
afterAll(async () => {
  for (const cleanUp of cleanUps.reverse()) await cleanUp()
})

interface Acknowledged {
  readonly auctionId: AuctionId
  readonly requestId: RequestId
  readonly bidder: number
  readonly seq: number
  readonly amount: number
}

test(`acknowledged bids survive ${kills} kills, in one order, without gap or repeat (seed ${seed})`, async () => {
  const random = new Random(seed)
  const port = await freePort()
  let house = await startHouse({ dataDir, port })
  cleanUps.push(() => house.stop('SIGKILL'))
  const operator = houseHttp(house.url, house.operatorToken())

  const auctions: AuctionId[] = []
  for (let at = 0; at < auctionCount; at++) {
    const terms = { title: `Lot ${at}`, tags: ['kill'], openingBid: 100, durationMs: 3_600_000 }
    auctions.push((await operator.createAuction(terms)).id)
  }
  const tokens: string[] = []
  for (let at = 0; at < bidderCount; at++) {
    tokens.push((await operator.registerBuyer({ name: `Bidder ${at}`, interests: [] })).token)
  }

  const acknowledged: Acknowledged[] = []
  const recorders: SeqRecorder[] = []
  const failures: unknown[] = []
  let isBidding = true
  /** Bidders go slowly during an audit, so that it does not lengthen the next one. */
  let isAuditing = false
  const bid = async (token: string, bidder: number): Promise<void> => {
    const session = openSession(house.url, token, bidder % 2 === 0 ? 'json' : 'msgpack')
    cleanUps.push(() => session.close())
    const asking = new Map<AuctionId, number>(auctions.map((auctionId) => [auctionId, 100]))
    for (const auctionId of auctions) {
      const recorder = new SeqRecorder()
      recorders.push(recorder)
      recorder.watch(session, auctionId)
    }
    for (let count = 0; isBidding; count++) {
      if (isAuditing) await sleep(100)
      const auctionId = auctions[random.below(auctionCount)] as AuctionId
      const requestId = `bid-${bidder}-${count}` as RequestId
      const amount = (asking.get(auctionId) as number) + random.below(500)
      const outcome = await session.placeBid({ auctionId, amount, requestId })
      if (outcome.type === 'bid_accepted') {
        acknowledged.push({ auctionId, requestId, bidder, seq: outcome.seq, amount })
        asking.set(auctionId, outcome.askingBid)
      } else {
        asking.set(auctionId, outcome.askingBid ?? amount + 100)
        if (outcome.code !== 'bid_too_low' && outcome.code !== 'already_leading') failures.push(outcome)
      }
    }
  }
  const bidding = beside(...tokens.map(bid))

  /** Reads an auction's bids after event `from`, as one bidder sees them. */
  const history = async (auctionId: AuctionId, bidder: number, from: number): Promise<BidEntry[]> => {
    const http = houseHttp(house.url, tokens[bidder])
    const bids: BidEntry[] = []
    for (let after: number | undefined = from; after !== undefined;) {
      const page: Awaited<ReturnType<typeof http.bids>> = await http.bids(auctionId, { after, limit: 500 })
      bids.push(...page.bids)
      after = page.next
    }
    return bids
  }

  let audited = 0
  /** Checks the server against the acknowledged bids: all of them, or those since the last check. */
  const audit = async (isWhole: boolean): Promise<number> => {
    const known = acknowledged.slice(isWhole ? 0 : audited)
    audited = acknowledged.length
    let count = 0
    for (const auctionId of auctions) {
      const seqsOfKnown = known.filter((one) => one.auctionId === auctionId).map(({ seq }) => seq)
      if (seqsOfKnown.length === 0) continue
      const from = isWhole ? 0 : Math.min(...seqsOfKnown) - 1
      const own = await Promise.all(tokens.map((_, bidder) => history(auctionId, bidder, from)))
      const rows = own.at(-1) as BidEntry[]
      const seqs = rows.map((row) => row.seq)
      expect(seqs, 'the history is in order').toEqual([...new Set(seqs)].sort((a, b) => a - b))
      for (let at = 1; at < rows.length; at++) {
        expect((rows[at] as BidEntry).price).toBeGreaterThanOrEqual((rows[at - 1] as BidEntry).price)
      }
      for (const bid of known.filter((one) => one.auctionId === auctionId)) {
        const mine = (own[bid.bidder] as BidEntry[]).filter((row) => row.you?.requestId === bid.requestId)
        expect(mine, `${bid.requestId} of ${amountText(bid.amount, 'EUR')} is there once`).toHaveLength(1)
        expect(mine[0]).toMatchObject({ seq: bid.seq, you: { amount: bid.amount } })
        count++
      }
    }
    return count
  }

  for (let kill = 0; kill < kills; kill++) {
    const before = acknowledged.length
    await until('bids are acknowledged', () => {
      bidding.check()
      return acknowledged.length >= before + 10
    })
    // A random delay of a few batches, so that kills hit every stage of a bid.
    await sleep(random.unit() * 30)
    await house.stop('SIGKILL')
    house = await startHouse({ dataDir, port })
    const isWhole = kill % 5 === 4
    isAuditing = true
    expect(await audit(isWhole)).toBeGreaterThanOrEqual(isWhole ? before + 10 : 10)
    isAuditing = false
  }

  isBidding = false
  await bidding.done
  expect(failures).toEqual([])
  expect(await audit(true)).toBe(acknowledged.length)
  const last = new Map<AuctionId, number>()
  for (const auctionId of auctions) last.set(auctionId, (await operator.auction(auctionId)).seq)
  for (const [at, recorder] of recorders.entries()) {
    const auctionId = auctions[at % auctionCount] as AuctionId
    await until('every watcher has seen the last event', () => recorder.seen.at(-1) === last.get(auctionId))
    expect(recorder).toMatchObject({ gaps: 0, repeats: 0 })
  }
})

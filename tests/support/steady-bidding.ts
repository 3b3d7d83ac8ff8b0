/** Bids on one lot through restarts, with a record of each acknowledgement. */
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished } from 'vitest'
import { type BidRecord, compareWithHistory } from '../../clients/cli/demo/bid-records.ts'
import type { AuctionId, RequestId } from '../../protocol/ids.ts'
import { houseHttp, openSession } from './bidder.ts'
import { beside, until } from './processes.ts'

/** Bidders on different servers outbid each other until `stop`, which resolves with the number of acknowledged bids. */
export function startBidding(urls: readonly string[], tokens: readonly string[], auctionId: AuctionId) {
  const bidders = tokens.map((token, at) => {
    const own = at % urls.length
    const session = openSession(urls[own] as string, token, 'json', { otherUrls: urls.toSpliced(own, 1) })
    onTestFinished(() => session.close())
    return { records: [] as BidRecord[], session, token }
  })
  let count = 0
  let isStopped = false

  async function bid(): Promise<void> {
    while (!isStopped)
      for (const { records, session } of bidders) {
        const request = { amount: 100_000 * (count + 1), requestId: randomUUID() as RequestId }
        const outcome = await session.placeBid({ ...request, auctionId, kind: 'exact' })
        if (outcome.type !== 'bid_accepted') throw new Error(`a bid was refused: ${JSON.stringify(outcome)}`)
        records.push({ ...request, outcome: 'accepted', seq: outcome.seq })
        count++
        await sleep(100)
      }
  }
  const load = beside(bid())

  return {
    untilMoreBids(): Promise<void> {
      const goal = count + 4
      return until('more bids are acknowledged', () => {
        load.check()
        return count >= goal
      })
    },
    countBids: (): number => count,
    async stop(): Promise<number> {
      isStopped = true
      await load.done
      return count
    },
    /** Checks that the server's history has every acknowledged bid, as it was acknowledged. */
    async expectNoneLost(url: string): Promise<void> {
      for (const { records, token } of bidders) {
        const audit = await compareWithHistory(records, auctionId, houseHttp(url, token))
        expect(audit).toEqual({ acknowledged: count / bidders.length, lost: 0, wrong: 0, unanswered: 0 })
      }
    },
  }
}

/** The scenarios for a bidder's own standing. Source: docs/internals/spec.md CLIENT51. */
import { deepEqual, equal } from 'node:assert/strict'
import type { AuctionView } from '../../protocol/auctions/auction-view.ts'
import type { Driver, Report, Scenario } from './driver.ts'
import type { Line, ScriptedHouse } from './scripted-house.ts'

const auctionId = 'k7q2mxa4tzlc5v3w6r1p'
const winning = { status: 'winning', maxBid: 500 }
const at = (seq: number) => ({ auctionId, seq, epoch: 1, serverTime: 1_700_000_000_000 + seq })

const lot = {
  id: auctionId,
  format: 'english',
  status: 'open',
  price: 100,
  askingBid: 150,
  highBidder: 'bidder-1',
  closesAt: 1_900_000_000_000,
  seq: 1,
  epoch: 1,
}

function sendBid(line: Line, seq: number, bidder: string): void {
  const figures = { price: 600, askingBid: 650, bidCount: seq, reserve: 'none' }
  line.send({ type: 'bid_placed', ...at(seq), ...figures, bidder, highBidder: bidder })
}

const viewOf = ({ auction }: Report): AuctionView => auction as AuctionView

/** Has a bidder watch the lot. A server of release 0.6.0 has no `canRefresh`. */
async function watchAs(house: ScriptedHouse, driver: Driver, you: object, canRefresh = true): Promise<Line> {
  driver.tell({ do: 'connect', url: house.url, token: 'a.b.c' })
  const line = await house.line()
  line.hello(undefined, canRefresh ? { canRefresh } : {})
  driver.tell({ do: 'watch', auctionId })
  const { id: replyTo, wantsRefresh = false } = await line.next('subscribe')
  equal(wantsRefresh, canRefresh)
  line.send({ type: 'subscribed', replyTo, auction: { ...lot, you }, epoch: 1, seq: 1 })
  await driver.hear('snapshot')
  return line
}

/** Answers the next `subscribe`, which must resume after `seq`, with this standing. */
async function resume(line: Line, seq: number, you: object): Promise<void> {
  const { id: replyTo, since } = await line.next('subscribe')
  deepEqual(since, { epoch: 1, seq })
  line.send({ type: 'resumed', replyTo, auctionId, epoch: 1, seq, you, youSeq: seq })
}

export const standingScenarios: readonly Scenario[] = [
  {
    title: 'CLIENT51 a rival’s bid takes the lead away, before any private event says so',
    async play(house, driver) {
      sendBid(await watchAs(house, driver, winning), 2, 'bidder-2')
      const report = await driver.hear('event', { seq: 2, standing: 'outbid' })
      deepEqual(viewOf(report).you, { status: 'outbid', maxBid: 500 })
    },
  },
  {
    title: 'CLIENT51 a new paddle number does not take the lead away',
    async play(house, driver) {
      const line = await watchAs(house, driver, winning)
      const figures = { price: 100, askingBid: 150, bidCount: 1, reserve: 'none' }
      const names = { bidder: 'paddle-214', highBidder: 'paddle-214' }
      line.send({ type: 'bid_retracted', ...at(2), ...figures, ...names, seqs: [], renamed: true })
      deepEqual(viewOf(await driver.hear('event', { seq: 2 })).you, winning)
    },
  },
  {
    title: 'CLIENT51 a response that a rival’s bid has overtaken gives no lead',
    async play(house, driver) {
      const line = await watchAs(house, driver, { status: 'none' })
      driver.tell({ do: 'bid', auctionId, amount: 500, requestId: 'r-1' })
      const { id: replyTo } = await line.next('place_bid')
      sendBid(line, 2, 'bidder-2')
      sendBid(line, 3, 'bidder-3')
      line.send({ type: 'bid_accepted', replyTo, requestId: 'r-1', auctionId, seq: 2, you: winning })
      deepEqual(viewOf(await driver.hear('snapshot')).you, { status: 'outbid', maxBid: 500 })
    },
  },
  {
    title: 'CLIENT51 a bid from another device is read after `refresh`, and the view stays current',
    async play(house, driver) {
      const line = await watchAs(house, driver, { status: 'none' })
      line.send({ type: 'refresh', auctionId, seq: 2 })
      sendBid(line, 2, 'bidder-2')
      await resume(line, 2, winning)
      const next = await driver.reports.next(
        ({ said }) => said === 'snapshot' || said === 'current',
        'report',
      )
      deepEqual([next.said, next.standing, next.missed], ['snapshot', 'leading', false])
    },
  },
  {
    title: 'CLIENT51 a view is not current while a slow read of the standing stops its events',
    async play(house, driver) {
      const line = await watchAs(house, driver, { status: 'none' })
      line.send({ type: 'refresh', auctionId, seq: 2 })
      sendBid(line, 2, 'bidder-2')
      await driver.hear('current', { isCurrent: false })
      await resume(line, 2, winning)
      await driver.hear('current', { isCurrent: true })
    },
  },
  {
    title: 'CLIENT51 without `refresh`, a bid that may be the reader’s own is read too',
    async play(house, driver) {
      const line = await watchAs(house, driver, { status: 'outbid', maxBid: 80 }, false)
      sendBid(line, 2, 'bidder-2')
      await resume(line, 2, winning)
      await driver.hear('snapshot', { standing: 'leading' })
    },
  },
  {
    title: 'CLIENT51 a resumed watch has the standing of the new connection',
    async play(house, driver) {
      ;(await watchAs(house, driver, winning)).drop()
      await resume(await house.greeted(), 1, { status: 'winning', maxBid: 900 })
      equal(viewOf(await driver.hear('snapshot')).you?.maxBid, 900)
    },
  },
  {
    title: 'CLIENT51 the close gives an outcome, and a snapshot corrects it',
    async play(house, driver) {
      const line = await watchAs(house, driver, winning)
      const result = { hammerPrice: 100, winner: 'bidder-1' }
      line.send({ type: 'auction_sold', ...at(2), ...result })
      const sold = viewOf(await driver.hear('event', { standing: 'won' }))
      deepEqual(sold.outcome, { type: 'won', quantity: 1, total: 100 })

      const { id: replyTo, since } = await line.next('subscribe')
      equal(since, undefined)
      const outcome = { type: 'won', quantity: 1, total: 90 }
      line.send({ type: 'subscribed', replyTo, auction: { ...sold, outcome }, epoch: 1, seq: 2 })
      deepEqual(viewOf(await driver.hear('snapshot')).outcome, outcome)
    },
  },
  {
    title: 'CLIENT51 the leader of a lot that misses its reserve is not told that they were outbid',
    async play(house, driver) {
      const line = await watchAs(house, driver, winning, false)
      line.send({ type: 'auction_passed', ...at(2) })
      equal((await driver.hear('event')).standing, 'unsold')
    },
  },
  {
    title: 'CLIENT53 two watches of one auction both get its events',
    async play(house, driver) {
      const line = await watchAs(house, driver, winning)
      driver.tell({ do: 'watch', auctionId })
      await driver.hear('snapshot', { standing: 'leading' })
      sendBid(line, 2, 'bidder-2')
      await driver.hear('event', { seq: 2 })
      await driver.hear('event', { seq: 2 })
    },
  },
]

/** The weeks before a live sale: advance bids, written bids and telephone lines, spending limits and new paddle numbers. */
import type { Json } from '../steps.ts'
import { bid, callLot, endLot } from './bidding-deeds.ts'
import type { Guest } from './cast.ts'
import type { Play, Stage } from './stage.ts'
import type { View } from './view.ts'

/** The story's live sale, if it has one. */
const findSaleId = ({ cast }: Stage): string => cast.ids.get('spring') ?? ''

const listUncalled = (stage: Stage, view: View): Json[] =>
  view.findSale(findSaleId(stage))?.lots.filter(({ live, status }) => live && status === 'scheduled') ?? []

const findPaddle = (stage: Stage, view: View, guest: Guest): Json =>
  view.findPaddle(findSaleId(stage), stage.cast.findId(guest))

/** The request repeats the status and the limit that stay. */
async function changePaddle(stage: Stage, { bidderId, limit, status }: Json, change: Json): Promise<void> {
  const body = { bidderId, limit, status, ...change }
  await stage.act('olga', 'admitBidder', `/sales/${findSaleId(stage)}/paddles`, body)
}

export const bookPlays = {
  /** The guest gets a limit that covers about one lot. Both people then bid on three lots, online and through the book. */
  async fillBook(stage, move, view) {
    const { random } = stage.drawValues(move, view)
    const own = findPaddle(stage, view, move.guest)
    const rival = findPaddle(stage, view, move.other)
    const lots = listUncalled(stage, view).slice(0, 3)
    if (own === undefined || rival === undefined || lots.length === 0) return
    await changePaddle(stage, own, { limit: own.exposure + 100_000 })

    for (const [at, lot] of lots.entries()) {
      const { askingBid, id, multiplier } = lot
      const write = ({ paddle }: Json, total: number, kind: string): Promise<Json> => {
        const amount = askingBid + Math.floor(total / (multiplier ?? 1))
        return stage.act('olga', 'enterWrittenBid', `/auctions/${id}/written-bid`, {
          paddle,
          amount,
          kind,
          multiplier,
        })
      }
      // The last lot's maximum is above what the limit leaves once an earlier lot is won.
      const isLast = at === lots.length - 1
      await bid(stage, isLast ? move : { ...move, guest: move.other }, lot, isLast ? 70_000 : 3_000)
      await write(
        own,
        random.pick([50_000, 60_000]),
        at === 0 ? 'written' : random.pick(['written', 'telephone']),
      )
      await write(
        rival,
        random.pick([20_000, 40_000]),
        at === 0 ? 'written' : random.pick(['written', 'telephone']),
      )
    }
  },

  /** The other person has a written bid at the asking price on each lot that waits for the auctioneer. */
  async leaveWrittenBids(stage, move, view) {
    const paddle = findPaddle(stage, view, move.other)?.paddle
    for (const { askingBid: amount, id, multiplier } of paddle === undefined ? [] : listUncalled(stage, view))
      await stage.act('olga', 'enterWrittenBid', `/auctions/${id}/written-bid`, {
        paddle,
        amount,
        multiplier,
      })
  },

  async withdrawFromBook(stage, move, view) {
    const lots = listUncalled(stage, view)
    if (lots.length === 0) return
    const { bids } = (await stage.deployment.read(`/sales/${findSaleId(stage)}/written-bids`)).body
    const paddle = findPaddle(stage, view, move.guest)?.paddle
    const entry = bids.findLast(
      (one: Json) => one.paddle === paddle && lots.some(({ id }) => id === one.auctionId),
    )
    if (entry === undefined) return
    await stage.act('olga', 'withdrawWrittenBid', `/auctions/${entry.auctionId}/withdraw-written-bid`, {
      paddle,
    })
  },

  /** At the door, the guest gets a new number, and the other person the guest's old one. */
  async handOutNumbers(stage, move, view) {
    const own = findPaddle(stage, view, move.guest)
    const other = findPaddle(stage, view, move.other)
    if (own === undefined || other === undefined) return
    await changePaddle(stage, own, { number: 200 + (move.seed % 700) })
    await changePaddle(stage, other, { number: own.paddle })
  },

  async callFromBook(stage, _move, view) {
    const [lot] = listUncalled(stage, view)
    if (lot === undefined) return
    await callLot(stage, lot)
    const { price, reserve } = (await stage.deployment.read(`/auctions/${lot.id}`)).body
    await endLot(stage, { ...lot, status: 'open' }, price !== null && reserve !== 'not_met')
  },
} satisfies Record<string, Play>

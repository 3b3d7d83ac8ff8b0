/** A guest with one spending limit bids in the live part of a sale and at its silent tables. */
import type { Json } from '../steps.ts'
import { bid, callLot, endLot } from './bidding-deeds.ts'
import type { Play, Stage } from './stage.ts'

const dayMs = 86_400_000

/** Adds an open lot to the sale's silent section, which it creates if need be. */
async function addSilentLot(stage: Stage, saleId: string, number: string): Promise<Json> {
  const path = `/sales/${saleId}`
  if ((await stage.deployment.read(path)).body.sections === undefined) {
    const tables = { id: 'tables', title: 'Tables', mode: 'silent', closesAt: Date.now() + dayMs }
    await stage.act('olga', 'editSale', path, { sections: [tables] })
  }

  const terms = { lot: number, title: stage.cast.createTitle('Clock'), openingBid: 10_000, section: 'tables' }
  return await stage.act('olga', 'createLot', `${path}/lots`, terms)
}

export const limitPlays = {
  /** The limit covers a written bid or a silent maximum, but not both. The written bid wins, and a rival then tries the maximum. */
  async bidInBothSections(stage, move, view) {
    const saleId = stage.cast.ids.get('spring') ?? ''
    const own = view.findPaddle(saleId, stage.cast.findId(move.guest))
    const rival = view.findPaddle(saleId, stage.cast.findId(move.other))
    const live = view
      .findSale(saleId)
      ?.lots.find((lot) => lot.live && lot.status === 'scheduled' && lot.multiplier === undefined)
    if (own === undefined || rival === undefined || live === undefined) return

    const silent = await addSilentLot(stage, saleId, String(900_000 + (move.seed % 90_000)))
    if (silent?.status !== 'open') return

    const { bidderId, exposure, status } = own
    await stage.act('olga', 'admitBidder', `/sales/${saleId}/paddles`, {
      bidderId,
      status,
      limit: exposure + 100_000,
    })
    await bid(stage, move, silent, 80_000)

    const book = `/auctions/${live.id}/written-bid`
    await stage.act('olga', 'enterWrittenBid', book, { paddle: own.paddle, amount: 80_000 })
    await stage.act('olga', 'enterWrittenBid', book, { paddle: rival.paddle, amount: 70_000 })
    await callLot(stage, live)
    await endLot(stage, live)

    await bid(stage, { ...move, guest: move.other }, silent, 60_000)
    await endLot(stage, silent)
  },
} satisfies Record<string, Play>

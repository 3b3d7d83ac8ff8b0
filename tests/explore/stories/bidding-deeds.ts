/** The ways in which a guest wins a lot, or does not. */
import { setTimeout as sleep } from 'node:timers/promises'
import { until } from '../../support/until.ts'
import type { Json } from '../steps.ts'
import { sendFrame } from './cast.ts'
import type { Move } from './moves.ts'
import type { Play, Stage } from './stage.ts'

const reminderCheckMs = 5_500

export async function callLot(stage: Stage, lot: Json): Promise<void> {
  if (lot.status === 'scheduled' && stage.acts.every(({ name }) => name !== 'openLot'))
    await stage.act('olga', 'openLot', `/auctions/${lot.id}/open`, {})
}

/** A lot that takes advance bids stays uncalled, so that later steps meet it in that state. */
export async function bid(stage: Stage, { guest }: Move, lot: Json, raise = 0): Promise<boolean> {
  const device = stage.cast.listDevices(guest).at(-1)
  if (device === undefined || lot === undefined) return false
  // Without advance bids, a bid counts from the moment at which the auctioneer opens the lot.
  if (!lot.showsAdvanceBids) await callLot(stage, lot)
  const body = { auctionId: lot.id, amount: lot.askingBid + raise, multiplier: lot.multiplier }
  const requestId = `${lot.id.split(':')[1]}-${lot.seq}-${raise}-${lot.id.slice(0, 20)}`
  const reply = await sendFrame(device, stage.deployment.url, { type: 'place_bid', ...body, requestId })
  if (reply?.type !== 'bid_accepted') return false
  stage.note(guest, 'placeBid', '(socket) place_bid', body)
  return true
}

/** A live lot ends with the hammer, or is passed. */
export async function endLot(stage: Stage, lot: Json, isReserveMet = true): Promise<void> {
  const { id, live } = lot
  if (live) await callLot(stage, lot)
  if (!live) await stage.act('olga', 'closeAuction', `/auctions/${id}/close`, {})
  else if (isReserveMet)
    await stage.act('olga', 'hammerLot', `/auctions/${id}/hammer`, { unlessReconnecting: false })
  else await stage.act('olga', 'passLot', `/auctions/${id}/pass`, { unlessReconnecting: false })
}

async function takeOneUnitOff(stage: Stage, { id }: Json): Promise<void> {
  const [purchase] = (await stage.deployment.read(`/auctions/${id}/purchases`)).body.purchases ?? []
  if (purchase === undefined) return
  const body = { quantity: purchase.quantity - 1, reason: 'One is missing' }
  await stage.act('olga', 'correctPurchase', `/purchases/${purchase.id}/correction`, body)
}

export const biddingPlays = {
  async bidOnSocket(stage, move, view) {
    const values = stage.drawValues(move, view)
    const lot = values.findOpenLot()
    if (values.random.chance(0.6)) await bid(stage, { ...move, guest: move.other }, lot)
    await bid(stage, move, lot, 3_000)
  },

  /** Some winners first lower their maximum, and some lots turn out to be one unit short. */
  async win(stage, move, view) {
    const lot = stage.drawValues(move, view).findOpenLot()
    if (!(await bid(stage, move, lot, 9_000))) return
    if (move.seed % 4 === 1)
      await stage.act(move.guest, 'lowerMaximum', `/auctions/${lot.id}/lower-maximum`, {
        amount: lot.askingBid + 6_000,
      })
    await endLot(stage, lot)
    if (lot.multiplier > 1 && move.seed % 3 === 1) await takeOneUnitOff(stage, lot)
  },

  /** The second person leads, erases their account, and wins. The story can then go on with its guest. */
  async winAfterErasure(stage, move, view) {
    const lot = stage.drawValues(move, view).findOpenLot()
    if (!(await bid(stage, { ...move, guest: move.other }, lot, 9_000))) return
    await stage.act(move.other, 'removeBuyer', `/buyers/${stage.cast.findId(move.other)}`, undefined)
    await endLot(stage, lot)
  },

  /** The lot goes to a rival, who in a live sale is in the room. Or it is withdrawn. */
  async loseLot(stage, move, view) {
    const values = stage.drawValues(move, view)
    const lot = values.findOpenLot()
    if (!(await bid(stage, move, lot))) return
    const paddle = view.findPaddle(stage.cast.findId(move.sale), stage.cast.findId(move.other))?.paddle
    const floorBid = { paddle, amount: lot.askingBid + 9_000, multiplier: lot.multiplier }
    await callLot(stage, lot)
    if (lot.live) await stage.act('olga', 'placeFloorBid', `/auctions/${lot.id}/floor-bid`, floorBid)
    else await bid(stage, { ...move, guest: move.other }, lot, 9_000)
    if (values.random.chance(0.7)) await endLot(stage, lot)
    else
      await stage.act('olga', 'cancelAuction', `/auctions/${lot.id}/cancel`, {
        reason: 'Damaged',
        unlessReconnecting: false,
      })
  },

  /** The guest lowers a mistaken maximum. A rival may then bid between the two amounts. */
  async lowerMistake(stage, move, view) {
    const values = stage.drawValues(move, view)
    const lot = values.findOpenLot()
    if (!(await bid(stage, move, lot, 90_000))) return
    await stage.act(move.guest, 'lowerMaximum', `/auctions/${lot.id}/lower-maximum`, {
      amount: lot.askingBid + 9_000,
    })
    if (values.random.chance(0.6)) await bid(stage, { ...move, guest: move.other }, lot, 20_000)
  },

  /** The guest bids on two lots that are about to close, waits for the reminder, and wins both in one summary. */
  async winOnClosingNight(stage, move, view) {
    const saleId = stage.cast.findId(move.sale)
    if (move.sale === 'spring' || !view.findPaddle(saleId, stage.cast.findId(move.guest))) return
    const lots: Json[] = []
    for (const first of [700_000, 800_000]) {
      const terms = {
        lot: String(first + (move.seed % 1_000)),
        title: stage.cast.createTitle('Gate'),
        openingBid: 10_000,
        durationMs: 540_000,
      }
      const lot = await stage.act('olga', 'createLot', `/sales/${saleId}/lots`, terms)
      if (lot !== undefined) lots.push(lot)
      await bid(stage, move, lot)
    }
    // Not every guest is due a reminder, so this only gives the server's next check its chance.
    if (move.seed % 4 === 0) await sleep(reminderCheckMs)
    for (const lot of lots) await endLot(stage, lot)
  },

  async missReserve(stage, move, view) {
    const values = stage.drawValues(move, view)
    const lot = values.findOpenLot('Painting')
    if (!(await bid(stage, move, lot))) return
    if (values.random.chance(0.4)) await bid(stage, { ...move, guest: move.other }, lot, 9_000)
    await endLot(stage, lot, false)
  },

  /** A clerk enters the result from paper. */
  async sellToPaddle(stage, move, view) {
    const lot = stage.drawValues(move, view).findOpenLot()
    const paddle = view.findPaddle(stage.cast.findId(move.sale), stage.cast.findId(move.guest))?.paddle
    if (lot === undefined) return
    const body = {
      paddle,
      amount: lot.askingBid + 2_000,
      multiplier: lot.multiplier,
      unlessReconnecting: false,
    }
    await stage.act('olga', 'enterPaperResult', `/auctions/${lot.id}/paper-result`, body)
  },

  /** Two guests bid for 30 units. The auction is in euros, so its invoices take no part in the accounts in dollars. */
  async bidForUnits(stage, move, view) {
    const { cast } = stage
    if (cast.auctions.length > 0) return
    const { random } = stage.drawValues(move, view)
    const lot = await stage.act('olga', 'createAuction', '/auctions', {
      title: cast.createTitle('Cider'),
      currency: 'EUR',
      openingBid: 1_000,
      durationMs: 86_400_000,
      format: 'multi_unit',
      formatTerms: { quantity: 30, pricing: random.pick(['pay_as_bid', undefined]) },
    })
    if (lot === undefined) return
    cast.ids.set('cider', lot.id)
    cast.auctions.push(lot.id)

    for (const bidder of [move.guest, move.other]) {
      const offer = { amount: 1_000 * random.pick([2, 4, 6]), quantity: random.pick([7, 17, 21, 30]) }
      await stage.act(bidder, 'placeBid', '/bids', { auctionId: lot.id, ...offer })
    }
    await endLot(stage, lot)
    // Otherwise the first look at the lot's page would issue them.
    await stage.send('olga', 'POST', `/auctions/${lot.id}/invoices`, {})
  },

  /** On a busy machine the lot can close before the bid. The next one then stays open for longer. */
  async winByTimer(stage, move, view) {
    const saleId = stage.cast.findId(move.sale)
    const read = async ({ id }: Json): Promise<Json> => (await stage.deployment.read(`/auctions/${id}`)).body
    for (let durationMs = 400; view.findPaddle(saleId, stage.cast.findId(move.guest)); durationMs *= 4) {
      const terms = {
        lot: String(durationMs * 10 + (move.seed % 1_000)),
        title: stage.cast.createTitle('Timed'),
        openingBid: 10_000,
        durationMs,
      }
      const lot = await stage.act('olga', 'createLot', `/sales/${saleId}/lots`, terms)
      if (lot === undefined) return
      const hasBid = await bid(stage, move, lot)
      const { closesAt, status } = await read(lot)
      // The sale's own terms may have set a later close.
      if (closesAt - lot.opensAt > durationMs || status === 'paused' || status === 'scheduled') return
      await until('the timer', async () => (await read(lot)).status !== 'open')
      if (hasBid || status === 'open') return
    }
  },

  /** Reopens a lot of `winByTimer`, whose timer then sells it again before the laws are checked. */
  async reopenUntilTimer(stage, _move, view) {
    const lot = view.lots.find(({ bidCount, title }) => title.startsWith('Timed') && bidCount > 0)
    if (lot === undefined) return
    const path = `/auctions/${lot.id}`
    await stage.act('olga', 'reopenLot', `${path}/reopen`, { override: ['cancelled'] })
    await until('the timer', async () => (await stage.deployment.read(path)).body.status !== 'open')
  },
} satisfies Record<string, Play>

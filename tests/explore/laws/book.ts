/** Law 6 for a live sale's book: what a bidder's device shows after written bids, calls and new paddle numbers. */

import { uniq } from 'es-toolkit'
import type { Json } from '../steps.ts'
import { guests } from '../stories/cast.ts'
import type { Act } from '../stories/stage.ts'
import type { View } from '../stories/view.ts'
import type { Scene } from './episode.ts'
import { check, type Verdict } from './verdicts.ts'

export const bookRules = {
  limit: 'after a call, no maximum is above both the price and what the limit leaves',
  withdrawal: "withdrawing a written bid leaves the bidder's own maximum as it was",
  number: 'a lot names its leader by the number that their paddle has now',
}

interface Reading {
  readonly guestId: string
  /** The lot as the guest's own device shows it. */
  readonly lot: Json
  readonly paddle: Json
}

/** What the devices showed at the end of each episode. */
const readingsAfter = new WeakMap<View, readonly Reading[]>()

const listLotIds = (acts: readonly Act[], ...names: readonly string[]): string[] =>
  acts
    .filter(({ name }) => names.includes(name))
    .map(({ path }) => decodeURIComponent(path.split('/')[2] ?? ''))

async function readDevices({ after, cast, stage }: Scene, lotId: string): Promise<Reading[]> {
  const [saleId = ''] = lotId.split(':')
  const readings: Reading[] = []
  for (const guest of guests) {
    const device = cast.listDevices(guest).at(-1)
    const paddle = device && after.findPaddle(saleId, device.subject)
    if (device === undefined || paddle === undefined) continue

    const { body: lot } = await stage.send(device, 'GET', `/auctions/${lotId}`)
    if (lot.you !== undefined) readings.push({ guestId: device.subject, lot, paddle })
  }
  return readings
}

/** Staff see what a paddle has won and leads at public prices, this lot included. */
function* checkLimit({ guestId, lot, paddle }: Reading): Generator<Verdict> {
  const { id, multiplier = 1, price, status, you } = lot
  if (you.maxBid === undefined || paddle.limit === undefined || status === 'cancelled') return

  const here = you.status === 'winning' || you.status === 'won' ? price * multiplier : 0
  const allowed = (paddle.limit - (paddle.exposure - here)) / multiplier
  yield check(
    bookRules.limit,
    you.maxBid <= Math.max(allowed, price),
    `${guestId} has a maximum of ${you.maxBid} on ${id}, at a price of ${price}, and the limit leaves ${allowed}`,
  )
}

/** A finished lot's maximum stays as it was, while later bids on other lots use up the limit. */
function isOvertaken(acts: readonly Act[], { id, status }: Json): boolean {
  const callAt = acts.findLastIndex((act) => listLotIds([act], 'openLot').includes(id))
  const isElsewhere = ({ body, name }: Act): boolean => name === 'placeBid' && body.auctionId !== id
  return status === 'sold' && acts.slice(callAt).some(isElsewhere)
}

function* checkWithdrawal({ guestId, lot }: Reading, earlier: readonly Reading[]): Generator<Verdict> {
  const before = earlier.find((one) => one.guestId === guestId && one.lot.id === lot.id)?.lot.you.maxBid
  if (before === undefined) return
  yield check(
    bookRules.withdrawal,
    lot.you.maxBid === before,
    `the maximum of ${guestId} on ${lot.id} was ${before}, and is ${lot.you.maxBid}`,
  )
}

export async function* bookIsKept(scene: Scene): AsyncGenerator<Verdict> {
  const { acts, after, past } = scene
  const allActs = [...past, scene].flatMap((episode) => episode.acts)
  const called = listLotIds(acts, 'openLot')
  const booked = listLotIds(allActs, 'enterWrittenBid').filter(
    (id) => after.findLot(id)?.status === 'scheduled',
  )
  const readings: Reading[] = []
  for (const lotId of uniq([...called, ...booked])) readings.push(...(await readDevices(scene, lotId)))
  readingsAfter.set(after, readings)

  const last = past.at(-1)
  const earlier = (last && readingsAfter.get(last.after)) ?? []
  const withdrawn = listLotIds(acts, 'withdrawWrittenBid')
  for (const reading of readings) {
    const { guestId, lot, paddle } = reading
    if (called.includes(lot.id) && lot.live && !isOvertaken(acts, lot)) yield* checkLimit(reading)
    if (withdrawn.includes(lot.id)) yield* checkWithdrawal(reading, earlier)
    if (lot.you.status === 'winning' && lot.highBidder.startsWith('paddle-'))
      yield check(
        bookRules.number,
        lot.highBidder === `paddle-${paddle.paddle}`,
        `${guestId} has paddle ${paddle.paddle}, and leads ${lot.id} as ${lot.highBidder}`,
      )
  }
}

/** Links and merges among everything else that moves a price or a bill. `MARTILLO_CASES` runs more. */
import { expect, it } from 'vitest'
import { Random } from '../../../../lib/runtime/random.ts'
import type { AuctionId } from '../../../../protocol/ids.ts'
import type { Command, StreamEvent } from '../../core/domain.ts'
import { hasBid } from '../../engine/auctions/last-bid.ts'
import type { TermsRecorded } from '../../engine/ledger/events.ts'
import { replayAuction } from '../../engine/ledger/replay.ts'
import { BillingRoom } from '../../testing/billing.ts'
import { lot, saleId } from '../../testing/room.ts'
import { terms } from '../../testing/sale.ts'
import { violationsOf } from '../../violations.ts'
import { listCharges } from './move-charges.ts'
import { listStaffEntries } from './staff-entries.ts'
import { findSwapped } from './swap-paddles.ts'

const guests = ['ann', 'bob', 'eve', 'gus', 'ida']
const auctionId = lot('1') as AuctionId

function checkParties(room: BillingRoom, where: string): void {
  expect(violationsOf(room.state), where).toEqual([])
  const auction = room.state.auctions.get(auctionId)
  for (const { bidderId, main, party } of room.book().sale?.paddles ?? []) {
    const rows = party.flatMap((one) => auction?.bidderOf(one.bidderId) ?? [])
    if (!auction?.hasEnded) expect(rows.filter(hasBid).length, where).toBeLessThan(2)
    if (main.bidderId !== bidderId) expect(listCharges(room.book(), bidderId), where).toEqual([])
  }
}

/** Returns how often bids changed hands. With `swaps`, it counts the entries of staff that were moved. */
function play(seed: number, swaps = false): number {
  const random = new Random(seed)
  const room = new BillingRoom(random.pick([{}, { mode: 'silent' }, { mode: 'live' }] as const))
  const events: StreamEvent[] = []
  let swapped = 0
  const send = (type: string, fields: object = {}, by = 'sam') => {
    const command = {
      type,
      ...room.by(by),
      operator: false,
      serverId: 's1',
      bookId: saleId,
      auctionId,
      ...fields,
    }
    events.push(...room.pass(1).apply(command as unknown as Command).events)
    checkParties(room, `seed ${seed}, ${type}`)
  }
  send('open_ledger', { seed: 'seed' })
  room.enter(...guests.slice(0, 4))
  const format = random.chance(0.15) ? 'sealed' : 'english'
  const own = {
    format,
    openingBid: 10_000,
    increments: [{ from: 0, step: 100 }],
    ...(random.chance(0.3) && { reserve: 10_800 }),
  }
  send('create_auction', { terms: { ...terms, ...own } })
  for (let step = 0; step < 80; step++) {
    const { askingBid, status } = room.view(auctionId)
    const amount = askingBid + random.pick([0, 0, 30, 100, 450])
    const bidderId = random.pick(guests)
    const intoId = random.pick(guests)
    const paddle = random.below(5)
    const bid = () => send('place_bid', { amount, kind: random.pick(['max', 'exact']) }, bidderId)
    const unlink = () => send('unlink_paddle', { bidderId })
    const swap = () => {
      const numbers = { paddle, withPaddle: 1 + random.below(4) }
      const pair = findSwapped(room.book(), numbers)
      const entries = pair ? listStaffEntries(room.state, room.book(), pair, room.atMs) : []
      const move = entries.filter(({ obstacle }) => !obstacle && random.chance(0.8)).map(({ id }) => id)
      send('swap_paddles', { ...numbers, move })
      if (pair?.[0].number !== paddle) swapped += move.length
    }
    const floorBid = () => send('place_floor_bid', { amount, paddle })
    if (status !== 'open' && random.chance(0.2)) send(status === 'scheduled' ? 'open_lot' : 'reopen_lot')
    random.pick([
      ...[bid, bid, bid, bid, bid, unlink, unlink],
      () => send('link_paddles', { bidderId, intoId, ...(random.chance(0.15) && { isMerge: true }) }),
      () => send(random.pick(['retract_bid', 'remove_bids', 'close_auction']), { bidderId }),
      floorBid,
      () => send('enter_written_bid', { amount, paddle, kind: 'written' }),
      () => send(random.pick(['withdraw_bid', 'donate']), { amount, again: true }, bidderId),
      ...(swaps
        ? [swap, swap, swap, floorBid, floorBid, () => send('donate', { amount, paddle, again: true })]
        : []),
    ])()
    if (random.chance(0.03)) room.check()
  }
  room.check()
  const recorded = events.find((one): one is TermsRecorded => one.type === 'terms_recorded')
  expect(replayAuction(recorded as TermsRecorded, events), `seed ${seed}`).toMatchObject({ ok: true })
  return swaps ? swapped : events.filter((one) => 'movedTo' in one).length
}

it('COUPLE2 a party has one bid on a lot and one bill, after restarts too, and the ledger replays every price', () => {
  let moves = 0
  for (let seed = 1; seed <= Number(process.env['MARTILLO_CASES'] ?? 20); seed++) moves += play(seed)
  expect(moves).toBeGreaterThan(10)
})

it('GUEST9 swapped paddles keep the books and the ledger right, among links and corrections', () => {
  let moves = 0
  for (let seed = 1; seed <= Number(process.env['MARTILLO_CASES'] ?? 12); seed++) moves += play(seed, true)
  expect(moves).toBeGreaterThan(10)
})

import { expect, it } from 'vitest'
import { Random } from '../../../../../lib/runtime/random.ts'
import type { Command } from '../../../core/domain.ts'
import { isLive } from '../../../office/billing/book.ts'
import { lot, Room, saleId } from '../../../testing/room.ts'
import type { AuctionTerms } from '../commands.ts'

const id = lot('1')
const guests = ['ann', 'bob', 'eve', 'zoe']
const charges = {
  premium: [{ from: 0, basisPoints: 2_000 }],
  taxBasisPoints: 800,
  taxOn: 'both',
  feePerLot: 50,
} as const

function start(mode: 'live' | 'silent', terms: Partial<AuctionTerms> = {}): Room {
  const room = new Room({ mode, charges })
  room.lot('1', { openingBid: 5_000, usesHouseIncrements: true, ...terms })
  room.enter(...guests)
  return room
}

const build = (room: Room, type: string, fields: object, by = 'abe') =>
  ({ type, ...room.by(by), operator: false, saleId, auctionId: id, ...fields }) as unknown as Command
const remove = (room: Room, bidderId: string) => room.clerk('remove_bids', '1', { bidderId })

function settle(room: Room) {
  const { askingBid, bidCount, highBidder, price, reserve } = room.view(id)
  room.manage('close_auction', 'sam', id)
  room.check()
  const bought = room.state.books.get(saleId)?.purchases.filter(isLive) ?? []
  // A winner's standing has `held` only once the books have changed the lot. Without it, they hold the lot at its price.
  const readStanding = (guest: string) => {
    const standing = room.standing(guest, id)
    return standing?.status === 'won' ? { held: { quantity: 1, total: price }, ...standing } : standing
  }
  return {
    askingBid,
    bidCount,
    highBidder,
    price,
    reserve,
    bills: bought.map(({ bidderId, total }) => [bidderId, total]),
    standings: guests.map((guest) => [readStanding(guest), room.paddle(guest)?.exposure]),
  }
}

it('UNDO1: a mistake and its correction leave the same winner and balances as no mistake', () => {
  let changed = 0
  for (let seed = 1; seed <= Number(process.env['MARTILLO_CASES'] ?? 150); seed++) {
    const random = new Random(seed)
    const mode = random.pick(['live', 'silent'] as const)
    const terms = random.chance(0.5) ? { reserve: 5_000 + random.below(40_000) } : {}
    const wrong = start(mode, terms)
    const right = start(mode, terms)
    for (const room of [wrong, right]) room.clerk('open_lot', '1')
    const bid = (bidder: string, ...alsoIn: Room[]): boolean => {
      const amount = wrong.view(id).askingBid + random.pick([0, 0, 130, 2_700, 30_000])
      const kind = random.pick(['max', 'max', 'exact'] as const)
      const { ok } = wrong.bid(bidder, amount, kind, id)
      if (ok) for (const room of alsoIn) room.bid(bidder, amount, kind, id)
      return ok
    }
    for (let step = 0; step < 12; step++) {
      const roll = random.below(10)
      if (roll < 5) bid(random.pick(guests.slice(1)), right)
      else if (roll < 7) bid('ann')
      else if (roll < 8) remove(wrong, 'ann')
      else if (roll < 9) {
        const slips = Array.from({ length: random.below(30) }, () => bid(random.pick(guests)))
        wrong.restart()
        for (const _ of slips.filter(Boolean)) expect(wrong.clerk('retract_bid', '1').ok).toBe(true)
      } else {
        wrong.manage('close_auction', 'sam', id)
        expect(wrong.clerk('reopen_lot', '1').ok).toBe(true)
      }
    }
    if (wrong.view(id).price !== right.view(id).price) changed++
    remove(wrong, 'ann')
    expect(settle(wrong), `seed ${seed}`).toEqual(settle(right))
  }
  expect(changed).toBeGreaterThan(20)
}, 600_000)

it('UNDO2: a removal takes in the bids of its own log entry, and the second of two finds nothing', () => {
  const room = start('silent')
  const bid = (by: string, amount: number) => build(room, 'place_bid', { amount, kind: 'max' }, by)
  const removal = () => build(room, 'remove_bids', { bidderId: 'ann' })
  const mistake = bid('ann', 500_000)
  const { replies } = room.apply(mistake, bid('bob', 9_000), removal(), removal())
  expect(replies.slice(2)).toMatchObject([{ ok: true }, { code: 'no_bid' }])
  room.ask(mistake)
  expect(room.view(id)).toMatchObject({ price: 5_000, highBidder: 'paddle-2', bidCount: 1 })
  room.manage('close_auction', 'sam', id)
  expect(remove(room, 'bob')).toMatchObject({ code: 'auction_closed' })
})

it('UNDO2: an auction outside a sale can be corrected, also if its price falls', () => {
  const room = start('silent')
  room.auction('a1', { format: 'reverse', openingBid: 9_000 })
  room.accept('ann', 80)
  room.accept('bob', 7_000)
  room.ask(build(room, 'remove_bids', { auctionId: 'a1', bidderId: 'ann' }, 'sam'))
  expect(room.view()).toMatchObject({ price: 9_000, highBidder: 'bidder-2' })
  room.check()
})

it('UNDO2: an auction outside a sale loads again after its only bid is removed', () => {
  const room = start('silent')
  room.auction('a1', { openingBid: 1_000 })
  room.accept('ann', 5_000)
  room.ask(build(room, 'remove_bids', { auctionId: 'a1', bidderId: 'ann' }, 'sam'))
  room.check()
  expect(room.accept('bob', 1_000)).toMatchObject({ price: 1_000, you: { status: 'winning' } })
})

it('UNDO2: the reply does not show whether there was an absentee bid', () => {
  const room = start('live')
  room.accept('ann', 9_000, 'max', id)
  expect(remove(room, 'ann')).toEqual(remove(room, 'bob'))
  room.clerk('open_lot', '1')
  expect(room.view(id).bidCount).toBe(0)
})

it('UNDO3: a bidder who is now blocked or over their limit does not regain the lead', () => {
  const room = start('silent')
  for (const [at, guest] of guests.entries()) room.accept(guest, 10_000 * (at + 1), 'max', id)
  room.admit('eve', 'blocked')
  room.admit('bob', 'approved', 6_000)
  remove(room, 'zoe')
  expect(room.view(id)).toMatchObject({ price: 5_000, highBidder: 'paddle-1' })
  const told = room.outbox().filter(({ kind }) => kind === 'BIDS_REMOVED')
  expect(told.map(({ recipient }) => recipient)).toEqual(['zoe', 'eve', 'bob'])
  room.check()
})

it('UNDO5: a removal from a whole sale continues in later entries, also after a restart', () => {
  const room = start('silent')
  const ids = Array.from({ length: 130 }, (_, at) => lot(`${at + 2}`))
  for (const one of [...ids, 'a1']) {
    room.auction(one)
    room.accept('ann', 900, 'max', one)
  }
  const countLeft = () => ids.filter((one) => room.view(one).bidCount > 0).length
  room.ask(build(room, 'remove_sale_bids', { bidderId: 'ann', reason: 'A prank' }))
  expect(countLeft()).toBe(30)
  room.check()
  room.conduct()
  expect([countLeft(), room.view('a1').bidCount, room.state.bidRemovals.waiting]).toEqual([0, 1, []])
})

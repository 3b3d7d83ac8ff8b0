import { describe, expect, it } from 'vitest'
import type { AuctionId, SaleId, SubjectId } from '../../../../../protocol/ids.ts'
import { noCharges } from '../../../../../protocol/sales/charges.ts'
import type { Command, Reply } from '../../../core/domain.ts'
import { featureNumbers } from '../../../core/feature-numbers.ts'
import { knownFeatures } from '../../../core/features.ts'
import { limits } from '../../../core/limits.ts'
import { lot, Room, saleId, standard } from '../../../testing/room.ts'
import { startMs } from '../../../testing/sale.ts'
import type { SaleTerms } from './commands.ts'
import { saleReads } from './reads.ts'

describe('a sale', () => {
  it('SALE1: has terms for all its lots, which never change', () => {
    const room = new Room()
    expect(room.make()).toEqual({ ok: true, type: 'sale', saleId })
    expect(room.make({ title: 'Another' })).toMatchObject({ code: 'sale_exists' })
    for (const change of [
      { title: '' },
      { currency: 'usd' },
      { limit: -1 },
      { charges: { ...noCharges, premium: [{ from: 5, basisPoints: 10 }] } },
      { auctioneers: Array.from({ length: 201 }, () => 'abe' as SubjectId) },
    ])
      expect(room.make(change, 'other' as SaleId)).toMatchObject({ code: 'terms_invalid' })
    expect(room.make({}, 'a:1' as SaleId)).toMatchObject({ code: 'terms_invalid' })
    const page = saleReads.sales.run([room.group.source], { groupId: 0 as never, limit: 10 })
    expect(page).toMatchObject({ sales: [{ id: saleId, sellerId: 'sam', lots: 0, paddles: 0 }] })
    expect(page).not.toHaveProperty('next')
    room.check()
  })

  it('SALE2, SALE3 and SALE4: lots are auctions of its seller, in order of their numbers', () => {
    const room = new Room()
    for (const number of ['10', '2', '12A', '12']) expect(room.lot(number)).toMatchObject({ ok: true })
    expect(room.lot('3', {}, 'eve')).toMatchObject({ code: 'not_the_seller' })
    expect(room.lot('3', { currency: 'EUR' })).toMatchObject({ code: 'terms_invalid' })
    expect(room.lot('3', { format: 'reverse' })).toMatchObject({ code: 'terms_invalid' })
    const formatTerms = { quantity: 5 }
    expect(room.lot('3', { format: 'multi_unit', formatTerms })).toMatchObject({ code: 'terms_invalid' })
    room.check()
    const page = (after?: string) =>
      saleReads.lots.run([room.group.source], { saleId, limit: 3, ...(after !== undefined && { after }) })
    expect(page()).toMatchObject({ lots: ['2', '10', '12'].map((one) => ({ id: lot(one) })), next: '12' })
    expect(page('12')).toMatchObject({ lots: [{ id: lot('12A') }] })
    expect(page('12')).not.toHaveProperty('next')
  })

  it('SALE5: who follows the sale sees its lots open and end, and what the auctioneer says', () => {
    const room = new Room()
    room.enter('ann')
    room.lot('1')
    room.accept('ann', 700, 'max', lot('1'))
    expect(room.clerk('announce', '1', { kind: 'fair_warning', text: 'Going once' })).toMatchObject({
      ok: true,
    })
    expect(room.clerk('announce', '1', { kind: 'note', text: '' })).toMatchObject({ code: 'terms_invalid' })
    room.manage('close_auction', 'abe', lot('1'))
    const seen = room.events.filter(({ type }) => type === 'lot_changed' || type === 'announced')
    expect(seen).toMatchObject([
      { saleId, number: '1', status: 'open' },
      { saleId, number: '1', kind: 'fair_warning', text: 'Going once' },
      { saleId, number: '1', status: 'sold', hammerPrice: 100 },
    ])
  })

  it('SALE6: it is removed once its lots are over, and does not come back by a late copy of its request', () => {
    const room = new Room()
    room.enter('ann')
    room.lot('1')
    const remove = (by: string): Reply =>
      room.ask({ type: 'remove_sale', ...room.by(by), operator: false, saleId })
    expect(remove('sam')).toMatchObject({ code: 'sale_not_over' })
    room.manage('cancel_auction', 'sam', lot('1'))
    expect(remove('eve')).toMatchObject({ code: 'not_the_seller' })
    expect(remove('sam')).toMatchObject({ ok: true })
    expect(remove('sam')).toMatchObject({ code: 'sale_not_found' })
    expect(room.view(lot('1')).status).toBe('cancelled')
    room.check()
    room.pass(700_000)
    const late = { type: 'create_sale', ...room.by('sam'), saleId, terms: standard, ageMs: 700_000 } as const
    expect(room.ask(late)).toMatchObject({ code: 'outcome_unknown' })
  })

  it('SALE6: no bound is passed', () => {
    const room = new Room(
      {},
      { ...limits, salesMax: 2, lotsPerSaleMax: 2, paddlesPerSaleMax: 2, saleRowsMax: 5 },
    )
    expect(room.make({}, 'b' as SaleId)).toMatchObject({ ok: true })
    expect(room.make({}, 'c' as SaleId)).toMatchObject({ code: 'limit_exceeded' })
    room.lot('1')
    room.lot('2')
    expect(room.lot('3')).toMatchObject({ code: 'limit_exceeded' })
    room.enter('ann', 'bob')
    expect(room.enter('eve')).toMatchObject({ code: 'limit_exceeded' })
    room.check()
  })
})

describe('paddles', () => {
  it('PADDLE1: only approved bidders bid; the seller decides, also about who has not asked', () => {
    const room = new Room({ needsApproval: true })
    room.lot('1')
    const refused = { code: 'not_admitted' }
    expect(room.refuse('ann', 500, 'max', lot('1'))).toMatchObject(refused)
    expect(room.enter('ann')).toMatchObject({ type: 'paddle', paddle: 1, status: 'waiting' })
    expect(room.refuse('ann', 500, 'max', lot('1'))).toMatchObject(refused)
    expect(room.admit('ann', 'approved', undefined, 'eve')).toMatchObject({ code: 'not_the_seller' })
    expect(room.admit('ann', 'approved')).toMatchObject({ paddle: 1, status: 'approved' })
    room.accept('ann', 500, 'max', lot('1'))
    expect(room.admit('ann', 'blocked')).toMatchObject({ ok: true })
    expect(room.refuse('ann', 900, 'max', lot('1'))).toMatchObject(refused)
    expect(room.admit('sam', 'approved')).toMatchObject({ code: 'own_auction' })
    room.check()
  })

  it('PADDLE2: a bidder has one paddle, however often it asks', () => {
    const room = new Room()
    room.enter('ann', 'bob')
    expect(room.enter('ann')).toMatchObject({ paddle: 1 })
    expect(room.admit('eve', 'approved')).toMatchObject({ paddle: 3 })
    room.check()
  })

  it('PADDLE3 and PADDLE4: what a bidder may owe over all lots never passes its limit', () => {
    const room = new Room({ limit: 1_000 })
    for (const number of ['1', '2', '3']) room.lot(number)
    room.lot('4', { format: 'sealed' })
    room.lot('5', { buyNow: 900 })
    room.enter('ann', 'bob')
    room.accept('ann', 600, 'max', lot('1'))
    const over = { code: 'over_limit' }
    expect(room.refuse('ann', 401, 'max', lot('2'))).toMatchObject(over)
    room.accept('ann', 400, 'max', lot('2'))
    expect(room.refuse('ann', 601, 'max', lot('1'))).toMatchObject(over)
    expect(room.refuse('ann', 100, 'max', lot('4'))).toMatchObject(over)
    expect(room.buyNow('ann', lot('5'))).toMatchObject(over)
    // Outbid, it owes nothing there; what it has won counts at the hammer price.
    room.accept('bob', 700, 'max', lot('1'))
    expect(room.paddle('ann')).toMatchObject({ exposure: 400, won: 0, limit: 1_000 })
    room.manage('close_auction', 'sam', lot('2'))
    expect(room.paddle('ann')).toMatchObject({ exposure: 100, won: 100, openLots: [lot('1')] })
    room.accept('ann', 900, 'max', lot('4'))
    expect(room.refuse('ann', 800, 'max', lot('1'))).toMatchObject(over)
    room.withdraw('ann', lot('4'))
    room.check()
    room.accept('ann', 900, 'max', lot('1'))
    room.check()
    expect(room.admit('bob', 'approved', 50)).toMatchObject({ ok: true })
    expect(room.refuse('bob', 100, 'max', lot('3'))).toMatchObject(over)
  })

  it('CHARGE2: a bid whose bill is no amount any more is refused', () => {
    const charges = { ...noCharges, premium: [{ from: 0, basisPoints: 10_000 }] }
    const room = new Room({ charges })
    room.enter('ann')
    room.lot('1')
    expect(room.refuse('ann', 2 ** 52, 'max', lot('1'))).toMatchObject({ code: 'amount_invalid' })
    room.accept('ann', 2 ** 52 - 1, 'max', lot('1'))
  })
})

describe('the auctioneer', () => {
  function opened(change: Partial<SaleTerms> = {}): Room {
    const room = new Room(change)
    room.enter('ann', 'bob')
    room.lot('1')
    return room
  }

  it('CLERK1: opens lots before their time; nobody else may do what it does', () => {
    const room = new Room()
    room.lot('7', { opensAtMs: room.atMs + 3_600_000, durationMs: 60_000 })
    expect(room.clerk('open_lot', '7', {}, 'ann')).toMatchObject({ code: 'not_the_seller' })
    room.pass(1_000)
    expect(room.clerk('open_lot', '7')).toMatchObject({ ok: true, seq: 1 })
    expect(room.view(lot('7'))).toMatchObject({ status: 'open', closesAt: room.atMs + 60_000 })
    expect(room.clerk('open_lot', '7')).toMatchObject({ code: 'state_changed' })
    room.check()
    room.auction('a1')
    const base = { ...room.by('sam'), operator: false, auctionId: 'a1' as AuctionId }
    expect(room.ask({ type: 'retract_bid', ...base })).toMatchObject({ code: 'not_a_lot' })
    const acts = room.events.filter((event) => event.type === 'act_done')
    expect(acts).toMatchObject([{ act: 'open_lot', actor: 'abe', object: lot('7') }])
  })

  it('AUCTION6: a lot that was opened before its time is there for a repeat of its creation', () => {
    const room = new Room()
    const terms = { opensAtMs: room.atMs + 3_600_000, durationMs: 60_000 }
    room.lot('7', terms)
    room.pass(1_000)
    room.clerk('open_lot', '7')
    expect(room.lot('7', terms)).toEqual({ ok: true, type: 'auction', auctionId: lot('7'), seq: 1 })
    expect(room.lot('7', { ...terms, durationMs: 61_000 })).toMatchObject({ code: 'auction_exists' })
  })

  it('CLERK2: sets the asking bid until the next bid', () => {
    const room = opened()
    expect(room.clerk('set_asking_bid', '1', { amount: 99 })).toMatchObject({ code: 'amount_invalid' })
    room.clerk('set_asking_bid', '1', { amount: 500 })
    expect(room.restart().view(lot('1')).askingBid).toBe(500)
    expect(room.refuse('ann', 499, 'max', lot('1'))).toMatchObject({ code: 'bid_too_low', askingBid: 500 })
    expect(room.accept('ann', 900, 'max', lot('1'))).toMatchObject({ price: 500, askingBid: 550 })
    expect(room.clerk('set_asking_bid', '1', { amount: 500 })).toMatchObject({ code: 'amount_invalid' })
    room.lot('2', { format: 'sealed' })
    expect(room.clerk('set_asking_bid', '2', { amount: 500 })).toMatchObject({ code: 'bid_binding' })
    room.check()
  })

  it('CLERK3: bids for a paddle, by the rules of every bid', () => {
    const room = opened({ limit: 1_000 })
    const bid = (paddle: number, amount: number) => room.clerk('place_floor_bid', '1', { paddle, amount })
    expect(bid(2, 300)).toMatchObject({ type: 'bid', price: 300, you: { status: 'winning' } })
    expect(bid(1, 300)).toMatchObject({ code: 'bid_too_low', askingBid: 325 })
    expect(bid(1, 1_001)).toMatchObject({ code: 'over_limit' })
    expect(bid(9, 500)).toMatchObject({ code: 'not_admitted' })
    expect(bid(0.5, 500)).toMatchObject({ code: 'not_admitted' })
    const acts = room.events.filter((event) => event.type === 'act_done')
    expect(acts).toHaveLength(1)
    room.check()
  })

  it('CLERK4: takes back the last bid, and all is as before it', () => {
    const room = opened()
    const id = lot('1')
    expect(room.clerk('retract_bid', '1')).toMatchObject({ code: 'no_last_bid' })
    room.accept('ann', 500, 'max', id)
    const { seq: _, ...before } = room.view(id)
    room.accept('bob', 800, 'max', id)
    expect(room.restart().clerk('retract_bid', '1')).toMatchObject({ ok: true })
    const { seq: _seq, ...after } = room.view(id)
    expect(after).toEqual(before)
    expect(room.events.at(-2)).toMatchObject({ type: 'leading', bidderId: 'ann' })
    expect(room.events.at(-3)).toMatchObject({
      type: 'bid_retracted',
      price: 100,
      askingBid: 125,
      bidCount: 1,
      highBidder: 'bidder-1',
      bidder: 'bidder-2',
    })
    expect(room.standing('bob', id)).toEqual({ status: 'none' })
    expect(room.standing('ann', id)).toEqual({ status: 'winning', maxBid: 500 })
    room.check()
    room.accept('bob', 600, 'max', id)
    room.manage('close_auction', 'abe', id)
    expect(room.view(id)).toMatchObject({ status: 'sold', winner: 'bidder-2', hammerPrice: 550 })
    expect(room.clerk('retract_bid', '1')).toMatchObject({ code: 'auction_closed' })
    room.check()
  })

  it('CLERK10: an act that is meant in another state is refused, and changes nothing', () => {
    const room = opened()
    const id = lot('1')
    room.accept('ann', 500, 'max', id)
    const { closesAt: closesAtMs, seq } = room.view(id)
    room.accept('bob', 800, 'max', id)
    const before = room.view(id)
    for (const [type, more] of [
      ['retract_bid', {}],
      ['set_asking_bid', { amount: 5_000 }],
      ['place_floor_bid', { paddle: 1, amount: 5_000 }],
      ['reopen_lot', {}],
    ] as const)
      for (const expected of [{ seq }, { seq: before.seq, closesAtMs: closesAtMs - 1 }])
        expect(room.clerk(type, '1', { ...more, expected })).toMatchObject({
          code: 'state_changed',
          seq: before.seq,
        })
    expect(room.view(id)).toEqual(before)
    const expected = { seq: before.seq, closesAtMs }
    expect(room.clerk('retract_bid', '1', { expected })).toMatchObject({ ok: true })
    expect(room.view(id)).toMatchObject({ highBidder: 'bidder-1', bidCount: 1 })
    room.check()
  })

  it('PADDLE9: who has bid on a lot, by paddle, with its alias there', () => {
    const room = opened()
    room.accept('bob', 500, 'max', lot('1'))
    room.accept('ann', 800, 'max', lot('1'))
    const page = (after: number, limit = 10, number = '1') =>
      saleReads.lotPaddles.run([room.group.source], { auctionId: lot(number) as AuctionId, after, limit })
    const ann = room.paddle('ann')
    const bob = room.paddle('bob')
    expect(page(0)).toEqual([
      { paddle: ann, bidder: 'bidder-2' },
      { paddle: bob, bidder: 'bidder-1' },
    ])
    expect(page(0, 1)).toEqual(page(0).slice(0, 1))
    expect(page(1)).toEqual(page(0).slice(1))
    expect(page(0, 10, '2')).toEqual([])
    expect(page(0, 10, '999')).toEqual([])
  })

  it('REQUEST7: what was refused because of a bid stays refused when that bid is taken back', () => {
    const room = new Room()
    room.lot('1', { buyNow: 5_000 })
    room.enter('ann', 'bob')
    const auctionId = lot('1') as AuctionId
    room.accept('ann', 500, 'max', auctionId)
    const buy: Command = { type: 'buy_now', ...room.by('bob'), auctionId }
    const ask: Command = {
      type: 'set_asking_bid',
      ...room.by('abe'),
      operator: false,
      auctionId,
      amount: 100,
    }
    const refusals = [{ code: 'buy_now_gone' }, { code: 'amount_invalid' }]
    expect([room.ask(buy), room.ask(ask)]).toMatchObject(refusals)
    expect(room.restart().clerk('retract_bid', '1')).toMatchObject({ ok: true })
    expect([room.ask(buy), room.ask(ask)]).toMatchObject(refusals)
    expect(room.ask({ ...ask, ...room.by('abe') })).toMatchObject({ ok: true })
    expect(room.ask({ ...buy, ...room.by('bob') })).toMatchObject({ ok: true })
  })

  it('CLERK4: also the only bid, and a raise of the own maximum', () => {
    const room = opened()
    const id = lot('1')
    room.accept('ann', 500, 'max', id)
    room.clerk('retract_bid', '1')
    expect(room.view(id)).toMatchObject({ bidCount: 0, askingBid: 100 })
    expect(room.view(id)).not.toHaveProperty('highBidder')
    room.check()
    room.accept('bob', 300, 'max', id)
    room.accept('bob', 900, 'max', id)
    room.clerk('retract_bid', '1')
    expect(room.standing('bob', id)).toEqual({ status: 'winning', maxBid: 300 })
    room.manage('close_auction', 'sam', id)
    const ends = room.events.filter(({ type }) => type === 'won' || type === 'lost')
    expect(ends).toMatchObject([{ type: 'won', bidderId: 'bob' }])
    room.check()
  })

  it('ABSENT1 and ABSENT2: bidders leave a maximum on a lot before it opens, and nobody sees it', () => {
    const room = new Room({ limit: 1_000 }, { ...limits, absenteeBidsMax: 2 })
    const opensAtMs = room.atMs + 60_000
    for (const number of ['1', '2']) room.lot(number, { opensAtMs })
    room.lot('3', { opensAtMs, format: 'sealed' })
    room.enter('ann', 'bob', 'eve')
    const before = room.view(lot('1'))
    const mark = room.events.length
    const outbox = room.outbox().length
    expect(room.refuse('zoe', 500, 'max', lot('1'))).toMatchObject({ code: 'not_admitted' })
    expect(room.refuse('sam', 500, 'max', lot('1'))).toMatchObject({ code: 'own_auction' })
    expect(room.refuse('ann', 99, 'max', lot('1'))).toMatchObject({ code: 'bid_too_low', askingBid: 100 })
    expect(room.refuse('ann', 500, 'exact', lot('1'))).toMatchObject({ code: 'auction_not_open' })
    expect(room.refuse('ann', 500, 'max', lot('3'))).toMatchObject({ code: 'auction_not_open' })
    expect(room.accept('ann', 700, 'max', lot('1'))).toMatchObject({
      seq: 0,
      you: { status: 'none', maxBid: 700 },
    })
    expect(room.refuse('ann', 301, 'max', lot('2'))).toMatchObject({ code: 'over_limit' })
    expect(room.accept('ann', 600, 'max', lot('1'))).toMatchObject({ you: { maxBid: 600 } })
    room.accept('ann', 301, 'max', lot('2'))
    expect(room.paddle('ann')).toMatchObject({ exposure: 901, won: 0, openLots: [lot('1'), lot('2')] })
    expect(room.withdraw('ann', lot('2'))).toMatchObject({ ok: true, you: { status: 'none' } })
    expect(room.withdraw('ann', lot('2'))).toMatchObject({ code: 'no_bid' })
    expect(room.paddle('ann')?.exposure).toBe(600)
    room.accept('bob', 200, 'max', lot('1'))
    expect(room.refuse('eve', 200, 'max', lot('1'))).toMatchObject({ code: 'limit_exceeded' })
    expect(room.standing('ann', lot('1'))).toEqual({ status: 'none', maxBid: 600 })
    expect(room.view(lot('1'))).toEqual(before)
    expect([room.events.length, room.outbox().length]).toEqual([mark, outbox])
    room.check()
    room.manage('cancel_auction', 'sam', lot('1'))
    expect(room.paddle('ann')?.exposure).toBe(0)
    room.check()
  })

  it('ABSENT3: without the feature they are ordinary bids, in the order in which they were left', () => {
    const room = new Room()
    room.state.group.features = knownFeatures.filter((one) => one !== featureNumbers.first_run_fixes)
    const id = lot('1')
    room.lot('1', { opensAtMs: room.atMs + 60_000 })
    room.enter('ann', 'bob', 'eve', 'zoe')
    for (const [bidder, amount] of Object.entries({ zoe: 900, ann: 500, bob: 500, eve: 130 }))
      room.accept(bidder, amount, 'max', id)
    // It counts from when it was made anew.
    room.accept('ann', 500, 'max', id)
    room.admit('zoe', 'blocked')
    const mark = room.events.length
    room.restart().runTo(room.atMs + 60_000)
    const seen = room.events.slice(mark).filter((event) => 'auctionId' in event)
    expect(seen.map((event) => [event.type, 'bidderId' in event ? event.bidderId : ''])).toEqual([
      ['auction_opened', ''],
      ['outbid', 'zoe'],
      ['bid_placed', ''],
      ['bid_placed', ''],
      ['outbid', 'eve'],
      ['bid_placed', ''],
      ['outbid', 'ann'],
      ['leading', 'bob'],
    ])
    expect(room.view(id)).toMatchObject({ price: 500, bidCount: 3, highBidder: 'bidder-3' })
    expect(room.standing('bob', id)).toEqual({ status: 'winning', maxBid: 500 })
    expect(room.paddle('bob')).toMatchObject({ exposure: 500 })
    room.check()
    expect(room.clerk('retract_bid', '1')).toMatchObject({ ok: true })
    expect(room.view(id)).toMatchObject({ price: 155, bidCount: 2 })
    room.check()
  })

  it('CLERK4: a bid can be retracted after another lot has opened', () => {
    const room = opened()
    room.accept('ann', 500, 'max', lot('1'))
    room.lot('2')
    expect(room.restart().clerk('retract_bid', '1')).toMatchObject({ ok: true })
    room.accept('bob', 800, 'max', lot('1'))
    expect(room.clerk('retract_bid', '1')).toMatchObject({ ok: true })
    room.check()
  })

  it('CLERK7 and CLERK8: takes back the hammer, and all hear that it does not count', () => {
    const room = opened()
    const id = lot('1')
    expect(room.clerk('reopen_lot', '1')).toMatchObject({ code: 'state_changed' })
    room.accept('ann', 500, 'max', id)
    room.accept('bob', 800, 'max', id)
    const { closesAt: _closes, seq: _, ...before } = room.view(id)
    room.pass(1_000).manage('close_auction', 'abe', id)
    expect(room.paddle('bob')).toMatchObject({ exposure: 550, won: 550, openLots: [] })
    const mark = room.events.length
    const outbox = room.outbox().length
    expect(room.clerk('reopen_lot', '1', {}, 'eve')).toMatchObject({ code: 'not_the_seller' })
    expect(room.restart().clerk('reopen_lot', '1', { reason: 'ann was not seen' })).toMatchObject({
      ok: true,
    })
    const { closesAt, seq, ...after } = room.view(id)
    expect(after).toEqual(before)
    expect(closesAt).toBe(room.atMs + 60_000)
    expect(room.events.slice(mark)).toMatchObject([
      { type: 'lot_reopened', auctionId: id, seq, closesAt, askingBid: 600 },
      { type: 'lot_changed', number: '1', seq, status: 'open' },
      { type: 'outbid', bidderId: 'ann', price: 550, askingBid: 600 },
      { type: 'leading', bidderId: 'bob', price: 550, askingBid: 600 },
      { type: 'sale_undone', auctionId: id, winnerId: 'bob', sellerId: 'sam', hammerPrice: 550 },
      { type: 'act_done', act: 'reopen_lot', actor: 'abe', object: id, reason: 'ann was not seen' },
    ])
    expect(room.outbox().slice(outbox)).toMatchObject([
      { kind: 'WIN_UNDONE', recipient: 'bob' },
      { kind: 'REOPENED_AUCTION', auctionId: id },
    ])
    expect(room.paddle('bob')).toMatchObject({ exposure: 800, won: 0, openLots: [id] })
    expect(room.standing('bob', id)).toEqual({ status: 'winning', maxBid: 800 })
    room.check()
    // The last bid can be taken back now, others can bid, and the lot ends again.
    expect(room.clerk('retract_bid', '1')).toMatchObject({ ok: true })
    room.accept('bob', 300, 'max', id)
    room.runTo(closesAt)
    expect(room.view(id)).toMatchObject({ status: 'sold', winner: 'bidder-1', hammerPrice: 325 })
    expect(room.paddle('ann')).toMatchObject({ exposure: 325, won: 325 })
    room.check()
  })

  it('CLERK7: also a lot that passed or was cancelled, and after the sale has gone on', () => {
    const room = opened()
    const reopen = (number: string) => room.clerk('reopen_lot', number)
    room.manage('close_auction', 'abe', lot('1'))
    room.lot('9', { opensAtMs: room.atMs + 1_000 })
    room.manage('cancel_auction', 'abe', lot('9'))
    expect(reopen('9')).toMatchObject({ ok: true })
    expect(reopen('1')).toMatchObject({ ok: true })
    room.manage('cancel_auction', 'abe', lot('1'))
    expect(reopen('1')).toMatchObject({ ok: true })
    room.manage('close_auction', 'abe', lot('1'))
    room.lot('2')
    expect(reopen('1')).toMatchObject({ ok: true })
    room.lot('3', { format: 'sealed' })
    room.manage('close_auction', 'abe', lot('2'))
    room.manage('close_auction', 'abe', lot('3'))
    expect(reopen('3')).toMatchObject({ code: 'bid_binding' })
    expect(reopen('2')).toMatchObject({ ok: true })
    room.check()
  })

  it('CLERK7: a lot is conducted again where its server has left, and not opened from the archive', () => {
    const room = new Room({}, { ...limits, endedAuctionsMax: 1 })
    room.lot('1')
    room.manage('close_auction', 'abe', lot('1'))
    room.ask({ type: 'release_server', serverId: 's1' as never, epoch: 1 })
    room.enlist('s2')
    expect(room.clerk('reopen_lot', '1')).toMatchObject({ ok: true })
    expect(room.view(lot('1'))).toMatchObject({ status: 'open', owner: 's2', epoch: 2 })
    room.check()
    room.pass(60_000).conduct('s2')
    room.runTo(room.atMs + 70_000, 's2')
    expect(room.view(lot('1')).status).toBe('passed')
    // Others are in memory in its place.
    for (const id of ['a1', 'a2']) {
      room.auction(id, {}, 's2')
      room.manage('close_auction', 'sam', id)
    }
    expect(room.state.auctions.inMemory(lot('1') as AuctionId)).toBeUndefined()
    expect(room.clerk('reopen_lot', '1')).toMatchObject({ code: 'sale_moved_on' })
    room.check()
  })

  it('CLERK9: no lot is opened again where its bidder would exceed its limit at public prices', () => {
    const room = opened({ limit: 1_000 })
    room.lot('2')
    room.accept('ann', 900, 'max', lot('1'))
    room.manage('close_auction', 'abe', lot('1'))
    // The hammer fell at 100, so there is room for another maximum.
    room.accept('ann', 850, 'max', lot('2'))
    room.admit('ann', 'approved', 199)
    expect(room.clerk('reopen_lot', '1')).toMatchObject({ code: 'over_limit' })
    expect(room.view(lot('1')).status).toBe('sold')
    room.admit('ann', 'approved', 200)
    expect(room.clerk('reopen_lot', '1')).toMatchObject({ ok: true })
    expect(room.paddle('ann')).toMatchObject({ exposure: 1_750, won: 0 })
    room.check()
  })

  it('CLERK9: a late copy of the close, or of a purchase, does not count again', () => {
    const room = new Room()
    room.lot('1', { buyNow: 900 })
    room.enter('ann', 'bob')
    const auctionId = lot('1') as AuctionId
    const buy = { type: 'buy_now', ...room.by('ann'), auctionId } as const
    expect(room.ask(buy)).toMatchObject({ ok: true })
    room.clerk('reopen_lot', '1')
    room.clerk('retract_bid', '1')
    expect(room.view(lot('1'))).toMatchObject({ status: 'open', bidCount: 0, buyNow: 900 })
    const close = { type: 'close_auction', ...room.by('abe'), operator: false, auctionId } as const
    expect(room.ask(close)).toMatchObject({ ok: true })
    room.clerk('reopen_lot', '1')
    // The remembered requests have expired, so only the rows can identify a retry.
    const ageMs = limits.requestWindowMs + 60_000
    room.ask({ type: 'extend_auction', ...room.by('sam'), operator: false, auctionId, byMs: 2 * ageMs })
    room.runTo(room.atMs + ageMs)
    for (const copy of [buy, close])
      expect(room.ask({ ...copy, ageMs })).toMatchObject({ code: 'outcome_unknown' })
    expect(room.view(lot('1')).status).toBe('open')
    room.check()
  })

  it('SALE12: who bought what, page by page, also once the lots have left memory', () => {
    const room = new Room({}, { ...limits, endedAuctionsMax: 0, archivedRowsPerEntry: 10_000 })
    room.enter('ann', 'bob')
    for (const number of ['1', '2', '3', '12A']) room.lot(number)
    const sold = [
      ['1', 'ann'],
      ['3', 'bob'],
      ['12A', 'ann'],
    ] as const
    for (const [number, bidder] of sold) {
      room.accept(bidder, 500, 'max', lot(number))
      room.manage('close_auction', 'abe', lot(number))
    }
    room.manage('close_auction', 'abe', lot('2'))
    const again = room.restart()
    again.conduct()
    expect(again.state.auctions.inMemory(lot('1') as AuctionId)).toBeUndefined()
    again.check()
    const read = (args: { readonly paddle?: number; readonly after?: string }, limit = 10) =>
      saleReads.purchases.run([again.group.source], { saleId, limit, ...args })
    expect(read({})?.purchases).toMatchObject([
      { lot: '1', paddle: 1, bidderId: 'ann', hammerPrice: 100 },
      { lot: '3', paddle: 2, bidderId: 'bob', hammerPrice: 100 },
      { lot: '12A', paddle: 1, bidderId: 'ann', hammerPrice: 100 },
    ])
    expect(read({ paddle: 1 })?.purchases.map((one) => one.lot)).toEqual(['1', '12A'])
    expect(read({}, 2)).toMatchObject({ purchases: [{ lot: '1' }], next: '2' })
    expect(read({ after: '2' })).toMatchObject({ purchases: [{ lot: '3' }, { lot: '12A' }] })
    expect(read({ after: '2' })).not.toHaveProperty('next')
  })

  it('SALE13: soft close of a lot moves all later ones that are not over, by whole steps', () => {
    const room = new Room({ closesEveryMs: 10_000 }, { ...limits, movedLotsMax: 7 })
    for (const closesEveryMs of [999, 1_000.5, 86_400_001])
      expect(room.make({ closesEveryMs }, 'other' as SaleId)).toMatchObject({ code: 'terms_invalid' })
    room.enter('ann', 'bob')
    const softClose = { windowMs: 5_000, extensionMs: 5_000 }
    const numbers = ['1', '2', '3', '4', '10', '11']
    for (const [at, number] of numbers.entries())
      room.lot(number, { softClose, durationMs: 60_000 + 10_000 * at })
    room.lot('12', { durationMs: 50_000, opensAtMs: startMs + 70_000 })
    expect(room.lot('13')).toMatchObject({ code: 'limit_exceeded' })
    room.manage('cancel_auction', 'sam', lot('3'))
    const closes = () =>
      [...numbers, '12'].map((number) => (room.view(lot(number)).closesAt - startMs) / 1_000)
    room.runTo(startMs + 50_000)
    room.manage('pause_auction', 'sam', lot('4'))
    room.runTo(startMs + 57_000)
    const mark = room.events.length
    room.accept('ann', 500, 'max', lot('1'))
    expect(closes()).toEqual([62, 80, 80, 100, 110, 120, 130])
    // There is room now: nothing moves but the lot itself.
    room.runTo(startMs + 61_000)
    room.accept('bob', 900, 'max', lot('1'))
    expect(closes()).toEqual([66, 80, 80, 100, 110, 120, 130])
    const extended = room.events.slice(mark).filter(({ type }) => type === 'auction_extended')
    expect(extended).toMatchObject(
      ['1', '2', '4', '10', '11', '12', '1'].map((number) => ({
        auctionId: lot(number),
        reason: 'soft_close',
      })),
    )
    // What was paused has the time that was left, and the step.
    room.manage('resume_auction', 'sam', lot('4'))
    expect(closes()).toEqual([66, 80, 80, 111, 110, 120, 130])
    // An earlier lot does not move with a later one.
    room.runTo(startMs + 117_000)
    room.accept('ann', 500, 'max', lot('11'))
    expect(closes()).toEqual([66, 80, 80, 111, 110, 122, 140])
    room.check()
  })

  it('SALE13: where lots beside the next are over, the next that is not counts', () => {
    const room = new Room({ closesEveryMs: 10_000 })
    room.enter('ann')
    const softClose = { windowMs: 5_000, extensionMs: 5_000 }
    for (let number = 1; number <= 8; number++) room.lot(String(number), { softClose })
    for (let number = 2; number <= 7; number++) room.manage('cancel_auction', 'sam', lot(String(number)))
    room.runTo(startMs + 58_000)
    room.accept('ann', 500, 'max', lot('1'))
    expect(room.view(lot('8')).closesAt).toBe(startMs + 80_000)
  })

  it('CLERK5: a bid that was taken back does not count again by a late copy', () => {
    const room = opened()
    const id = lot('1')
    const request = room.nextRequest()
    room.bid('ann', 500, 'max', id, request)
    room.clerk('retract_bid', '1')
    const copy = {
      type: 'place_bid',
      subject: 'ann' as SubjectId,
      requestId: request,
      auctionId: id as AuctionId,
    } as const
    const again = { ...copy, amount: 500, kind: 'max' } as const
    expect(room.ask(again)).toMatchObject({ ok: true, seq: 2 })
    expect(room.view(id).bidCount).toBe(0)
    room.extend(3_000_000, 'sam', id)
    room.pass(700_000)
    expect(room.ask({ ...again, ageMs: 700_000 })).toMatchObject({ code: 'outcome_unknown' })
    expect(room.view(id).bidCount).toBe(0)
  })

  describe('deposits', () => {
    const asking = (change: Partial<SaleTerms> = {}): Room =>
      opened({ deposit: { least: 500, multiple: 4 }, ...change })
    const paid = (room: Room, reference: string, amount: number, more: object = {}): Reply =>
      room.ask({
        type: 'record_deposit',
        ...room.by('sam'),
        operator: false,
        saleId,
        bidderId: 'ann' as SubjectId,
        kind: 'received',
        amount,
        reference,
        ...more,
      } as Command)

    it('PADDLE7: the limit of a bidder follows from what it has paid', () => {
      const room = asking({ limit: 5_000 })
      expect(room.paddle('ann')).toMatchObject({ limit: 0, deposit: 0 })
      expect(room.refuse('ann', 300, 'max', lot('1'))).toMatchObject({ code: 'over_limit' })
      paid(room, 'a', 400)
      expect(room.refuse('ann', 300, 'max', lot('1'))).toMatchObject({ code: 'over_limit' })
      expect(paid(room, 'b', 200)).toMatchObject({ ok: true, type: 'paddle', paddle: 1 })
      expect(room.paddle('ann')).toMatchObject({ limit: 2_400, deposit: 600 })
      expect(room.refuse('ann', 2_401, 'max', lot('1'))).toMatchObject({ code: 'over_limit' })
      room.accept('ann', 2_400, 'max', lot('1'))
      paid(room, 'c', 9_000)
      expect(room.paddle('ann')).toMatchObject({ limit: 5_000, deposit: 9_600 })
      // One of its own needs no deposit.
      room.admit('bob', 'approved', 7_000)
      room.accept('bob', 6_000, 'max', lot('1'))
      room.check()
      for (const deposit of [
        { least: 0, multiple: 4 },
        { least: 500, multiple: 0 },
        { least: 500, multiple: 1_001 },
      ])
        expect(room.make({ deposit }, 'other' as SaleId)).toMatchObject({ code: 'terms_invalid' })
      expect(paid(opened(), 'a', 500)).toMatchObject({ code: 'terms_invalid' })
    })

    it('PADDLE8: a reference counts once, and what is given back still covers open lots', () => {
      const room = asking()
      const mark = room.events.length
      for (let time = 0; time < 2; time++) expect(paid(room, 'a', 1_000)).toMatchObject({ ok: true })
      expect(room.paddle('ann')).toMatchObject({ deposit: 1_000 })
      expect(room.events.slice(mark)).toMatchObject([
        { type: 'deposit_recorded', bidderId: 'ann', kind: 'received', amount: 1_000, reference: 'a' },
        { type: 'act_done', act: 'record_deposit', object: 'spring/1' },
      ])
      expect(paid(room, 'a', 1_001)).toMatchObject({ code: 'exists_already' })
      expect(paid(room, 'a', 1_000, { bidderId: 'bob' })).toMatchObject({ code: 'exists_already' })
      expect(paid(room, 'b', 1_000, { subject: 'eve' })).toMatchObject({ code: 'not_the_seller' })
      expect(paid(room, 'b', 1_000, { bidderId: 'eve' })).toMatchObject({ code: 'not_admitted' })
      for (const [reference, amount] of [
        ['', 5],
        ['a b', 5],
        ['b', 0],
        ['b', 0.5],
      ] as const)
        expect(paid(room, reference, amount)).toMatchObject({ code: 'terms_invalid' })
      room.accept('ann', 2_200, 'max', lot('1'))
      expect(paid(room, 'b', 1_001, { kind: 'refunded' })).toMatchObject({ code: 'deposit_short' })
      // The maximum is hidden, so the deposit covers the whole limit, unless the staff give the bidder a limit of its own.
      expect(paid(room, 'b', 450, { kind: 'refunded' })).toMatchObject({ code: 'over_limit' })
      room.admit('ann', 'approved', 2_200)
      expect(paid(room, 'b', 450, { kind: 'refunded' })).toMatchObject({ ok: true })
      room.admit('ann', 'approved')
      room.check()
      // Once nothing more can be won, all may go.
      room.manage('close_auction', 'abe', lot('1'))
      expect(paid(room, 'c', 50, { kind: 'forfeited', reason: 'unpaid' })).toMatchObject({ ok: true })
      expect(paid(room, 'd', 500, { kind: 'refunded' })).toMatchObject({ ok: true })
      expect(room.paddle('ann')).toMatchObject({ deposit: 0, limit: 0, won: 100 })
      const page = saleReads.deposits.run([room.group.source], { saleId, after: 2, limit: 10 })
      expect(page?.deposits).toMatchObject([
        { number: 3, bidderId: 'ann', paddle: 1, kind: 'forfeited', amount: 50, reference: 'c' },
        { number: 4, kind: 'refunded', amount: 500, reference: 'd' },
      ])
      room.check()
      const gone = { type: 'remove_sale', ...room.by('sam'), operator: false, saleId } as const
      expect(room.ask(gone)).toMatchObject({ ok: true })
      room.check()
      const full = new Room({ deposit: { least: 1, multiple: 1 } }, { ...limits, depositsPerSaleMax: 1 })
      full.enter('ann')
      paid(full, 'a', 5)
      expect(paid(full, 'b', 5)).toMatchObject({ code: 'limit_exceeded' })
    })
  })

  it('CHARGE4: a lot may have a fee of its own, in the place of that of the sale', () => {
    const room = opened({ charges: { ...noCharges, feePerLot: 100 } })
    const lotTerms = { related: [], fee: 700 }
    expect(room.lot('2', { lotTerms })).toMatchObject({ ok: true })
    expect(room.lot('3', { lotTerms: { ...lotTerms, fee: 0.5 } })).toMatchObject({ code: 'terms_invalid' })
    expect(room.view(lot('1'))).not.toHaveProperty('lotFee')
    expect(room.view(lot('2')).lotFee).toBe(700)
    // With the fee it would be no amount any more.
    const most = Number.MAX_SAFE_INTEGER - 700
    expect(room.refuse('ann', most + 1, 'max', lot('2'))).toMatchObject({ code: 'amount_invalid' })
    room.accept('ann', most, 'max', lot('2'))
    room.check()
    for (const number of ['1', '2']) room.accept('bob', 200, 'max', lot(number))
    for (const number of ['1', '2']) room.manage('close_auction', 'abe', lot(number))
    const { purchases } = saleReads.purchases.run([room.group.source], { saleId, limit: 10 }) ?? {}
    expect(purchases?.map(({ lot, lotFee }) => [lot, lotFee])).toEqual([
      ['1', undefined],
      ['2', 700],
    ])
  })

  it('PADDLE6: accounts related to who consigned a lot do not bid on it, and nobody learns of them', () => {
    const room = opened()
    const lotTerms = { related: ['ann', 'zoe'] as SubjectId[] }
    expect(room.lot('2', { lotTerms })).toMatchObject({ ok: true })
    expect(room.refuse('ann', 300, 'max', lot('2'))).toMatchObject({ code: 'related_account' })
    expect(room.clerk('place_floor_bid', '2', { paddle: 1, amount: 300 })).toMatchObject({
      code: 'related_account',
    })
    room.accept('bob', 300, 'max', lot('2'))
    room.accept('ann', 300, 'max', lot('1'))
    expect(JSON.stringify([room.view(lot('2')), room.events])).not.toContain('zoe')
    // Asked for again, it is the same lot; with other accounts it is another one.
    expect(room.lot('2', { lotTerms })).toMatchObject({ ok: true })
    expect(room.lot('2', { lotTerms: { related: [] } })).toMatchObject({ code: 'auction_exists' })
    room.restart()
    expect(room.refuse('ann', 900, 'max', lot('2'))).toMatchObject({ code: 'related_account' })
    const many = Array.from({ length: 65 }, (_, at) => `b${at}` as SubjectId)
    expect(room.lot('3', { lotTerms: { related: many } })).toMatchObject({ code: 'terms_invalid' })
    expect(room.auction('a1', { lotTerms })).toMatchObject({ code: 'terms_invalid' })
    room.check()
  })

  it('PADDLE5: whom the house has blocked bids in no sale, and has its paddles again afterwards', () => {
    const room = opened({ needsApproval: true })
    room.admit('ann', 'approved', 900)
    room.admit('bob', 'approved')
    room.accept('ann', 300, 'max', lot('1'))
    const block = (bidderId: string, isBlocked: boolean, reason?: string): Reply =>
      room.ask({
        type: 'block_bidder',
        ...room.by('op'),
        bidderId: bidderId as SubjectId,
        isBlocked,
        isAct: true,
        ...(reason !== undefined && { reason }),
      })
    const mark = room.events.length
    expect(block('ann', true, 'never pays')).toEqual({ ok: true, type: 'done' })
    expect(room.events.slice(mark)).toMatchObject([
      { type: 'act_done', act: 'block_bidder', object: 'ann', actor: 'op', reason: 'never pays' },
    ])
    expect(room.refuse('ann', 800, 'max', lot('1'))).toMatchObject({ code: 'bidder_blocked' })
    expect(room.clerk('place_floor_bid', '1', { paddle: 1, amount: 800 })).toMatchObject({
      code: 'bidder_blocked',
    })
    expect(room.enter('ann')).toMatchObject({ code: 'bidder_blocked' })
    expect(room.admit('ann', 'approved')).toMatchObject({ code: 'bidder_blocked' })
    expect(room.paddle('ann')).toMatchObject({ status: 'blocked', paddle: 1 })
    // Earlier bids stand, but the block covers standalone auctions too.
    expect(room.view(lot('1'))).toMatchObject({ highBidder: 'bidder-1' })
    room.auction('a1')
    expect(room.refuse('ann', 300)).toMatchObject({ code: 'bidder_blocked' })
    room.restart()
    expect(room.refuse('ann', 800, 'max', lot('1'))).toMatchObject({ code: 'bidder_blocked' })
    for (const reason of ['a', undefined]) expect(block('zoe', true, reason)).toMatchObject({ ok: true })
    const list = (after?: string) =>
      saleReads.blockedBidders
        .run([room.group.source], { limit: 10, ...(after !== undefined && { after: after as SubjectId }) })
        .blocked.map(({ bidderId, reason }) => [bidderId, reason])
    expect(list()).toEqual([
      ['ann', 'never pays'],
      ['zoe', undefined],
    ])
    expect(list('ann')).toEqual([['zoe', undefined]])
    block('ann', false)
    room.check()
    room.accept('ann', 800, 'max', lot('1'))
    expect(room.paddle('ann')).toMatchObject({ status: 'approved', limit: 900 })
    room.restart().check()
    const full = new Room({}, { ...limits, blockedBiddersMax: 0 })
    const one = { ...full.by('op'), bidderId: 'ann' as SubjectId, isAct: true }
    expect(full.ask({ type: 'block_bidder', ...one, isBlocked: true })).toMatchObject({
      code: 'limit_exceeded',
    })
  })

  it('CLERK6: nobody leads again beyond its limit at public prices', () => {
    const room = opened({ limit: 1_000 })
    room.lot('2')
    room.accept('ann', 800, 'max', lot('1'))
    room.accept('bob', 900, 'max', lot('1'))
    room.accept('ann', 700, 'max', lot('2'))
    room.admit('ann', 'approved', 199)
    expect(room.clerk('retract_bid', '1')).toMatchObject({ code: 'over_limit' })
    room.admit('ann', 'approved', 200)
    expect(room.clerk('retract_bid', '1')).toMatchObject({ ok: true })
    room.check()
  })

  it('CLERK6 and CLERK9: without the feature, hidden maxima count against the limit', () => {
    const room = opened({ limit: 1_000 })
    room.state.group.features = knownFeatures.filter((one) => one !== featureNumbers.first_run_fixes)
    room.lot('2')
    room.accept('ann', 800, 'max', lot('1'))
    room.accept('bob', 900, 'max', lot('1'))
    room.accept('ann', 700, 'max', lot('2'))
    expect(room.clerk('retract_bid', '1')).toMatchObject({ code: 'over_limit' })
    room.admit('ann', 'approved', 1_500)
    expect(room.clerk('retract_bid', '1')).toMatchObject({ ok: true })
    room.manage('close_auction', 'abe', lot('1'))
    room.admit('ann', 'approved', 1_499)
    expect(room.clerk('reopen_lot', '1')).toMatchObject({ code: 'over_limit' })
    room.admit('ann', 'approved', 1_500)
    expect(room.clerk('reopen_lot', '1')).toMatchObject({ ok: true })
  })

  it('CLERK3 and PADDLE10: a floor bid raises a floor bid, but is never compared with a hidden amount', () => {
    const room = opened({ limit: 1_000 })
    room.lot('2', { format: 'sealed' })
    room.lot('3')
    const floor = (number: string, paddle: number, amount: number) =>
      room.restart().clerk('place_floor_bid', number, { paddle, amount })
    room.accept('ann', 400, 'max', lot('1'))
    room.accept('ann', 400, 'max', lot('2'))
    expect(room.paddle('ann')).toMatchObject({ exposure: 800, publicExposure: 100, publicLots: [lot('1')] })
    for (const amount of [300, 500]) {
      expect(floor('1', 1, amount)).toMatchObject({ code: 'already_leading' })
      expect(floor('2', 1, amount)).toEqual({ ok: false, code: 'bid_binding' })
    }
    expect(floor('3', 1, 901)).toMatchObject({ code: 'over_limit' })
    for (const [paddle, amount] of [
      [1, 300],
      [1, 400],
      [2, 500],
    ] as const)
      expect(floor('3', paddle, amount)).toMatchObject({ ok: true })
    room.clerk('retract_bid', '3')
    expect(floor('3', 1, 500)).toMatchObject({ ok: true })
    room.check()
  })
})

it('ARCHIVE4: a page of lots ends when its archived ones have many rows, and the next one goes on there', () => {
  const room = new Room({}, { ...limits, endedAuctionsMax: 0, archivedRowsPerPage: 4 })
  for (const number of ['1', '2', '3']) {
    room.lot(number)
    room.manage('cancel_auction', 'sam', lot(number))
  }
  const first = saleReads.lots.run([room.group.source], { saleId, limit: 10 })
  const second = saleReads.lots.run([room.group.source], { saleId, limit: 10, after: '2' })
  expect(first).toMatchObject({ lots: [{ id: lot('1') }, { id: lot('2') }], next: '2' })
  expect([second?.lots.length, second?.next]).toEqual([1, undefined])
})

import { expect, it } from 'vitest'
import type { AuctionId, SubjectId } from '../../../../../../protocol/ids.ts'
import type { Command } from '../../../../core/domain.ts'
import { isLive } from '../../../../office/billing/book.ts'
import { reads } from '../../../../reads.ts'
import { lot, Room, saleId, standard } from '../../../../testing/room.ts'
import type { AuctionTerms } from '../../commands.ts'
import type { SaleTerms } from '../commands.ts'

const id = lot('1') as AuctionId

/** Ann has paddle 1 and asked for it. The staff gave Bob paddle 2, and Eve paddle 214. */
function start(ofLot: Partial<AuctionTerms> = {}, ofSale: Partial<SaleTerms> = {}) {
  const room = new Room({ mode: 'live', ...ofSale })
  room.lot('1', { openingBid: 20_000, usesHouseIncrements: true, ...ofLot })
  room.enter('ann')
  room.admit('bob', 'approved')
  send(room, 'admit_bidder', { bidderId: 'eve', status: 'approved', number: 214 })
  return room
}

const send = (room: Room, type: string, fields: object, subject = 'sam') =>
  room.ask({
    type,
    ...room.by(subject),
    operator: false,
    saleId,
    auctionId: id,
    ...fields,
  } as unknown as Command)
const fromRoom = (room: Room, amount: number, more = {}) =>
  room.clerk('place_floor_bid', '1', { paddle: 0, amount, ...more })
const write = (room: Room, paddle: number, amount: number, more = {}) =>
  room.clerk('enter_written_bid', '1', { paddle, amount, kind: 'written', ...more })
const bought = (room: Room) => room.state.books.get(saleId)?.purchases.filter(isLive)
const desk = (room: Room) => reads.desk.run([room.group.source], { auctionId: id })

function opened(...terms: Parameters<typeof start>) {
  const room = start(...terms)
  room.clerk('open_lot', '1')
  return room
}

it('LIVE1: no time, outage or restart opens or closes a live lot', () => {
  const room = start({ durationMs: 1_000 }, { opensAtMs: 1 })
  room.pass(86_400_000).conduct()
  expect(room.view(id)).toMatchObject({ status: 'scheduled', live: true })
  room.clerk('open_lot', '1')
  fromRoom(room, 20_000)
  const before = room.view(id)
  room.check()
  room.pass(86_400_000).conduct()
  expect(room.view(id)).toEqual(before)
  expect(room.extend(1_000, 'sam', id)).toMatchObject({ code: 'terms_invalid' })
  expect(send(room, 'edit_sale', { patch: { mode: 'silent' } })).toMatchObject({
    code: 'terms_locked',
    field: 'mode',
  })
})

it('LIVE1: a draft that becomes live is published without a closing time', () => {
  const room = new Room()
  const draft = { saleId: 'autumn', serverId: 's1' }
  send(room, 'create_sale', { ...draft, terms: standard, isDraft: true })
  room.auction('autumn:1', { durationMs: 0 })
  send(room, 'edit_sale', { ...draft, patch: { mode: 'live' } })
  expect(send(room, 'publish_sale', draft).ok).toBe(true)
  expect(room.view('autumn:1')).toMatchObject({ status: 'scheduled', live: true })
})

it('LIVE2: increments are round, and an edit reaches the lots without a bid', () => {
  const room = opened()
  room.lot('2', { usesHouseIncrements: true })
  room.lot('3', { increments: [{ from: 0, step: 7 }] })
  fromRoom(room, 20_000)
  expect(room.view(id).askingBid).toBe(22_000)
  fromRoom(room, 25_000)
  expect(room.view(id)).toMatchObject({ price: 25_000, askingBid: 26_000 })
  const increments = [{ from: 0, step: 900 }]
  expect(send(room, 'edit_sale', { patch: { increments }, reason: 'Faster' }).ok).toBe(true)
  expect(['1', '2', '3'].map((one) => room.view(lot(one)).increments[0]?.step)).toEqual([200, 900, 7])
  expect(send(room, 'edit_sale', { patch: { videoUrl: 'https://video.example/a.m3u8' } }).ok).toBe(true)
  const silent = start({ openingBid: 5_000 }, { mode: 'silent' })
  expect(silent.accept('ann', 5_000, 'max', id).askingBid).toBe(5_500)
})

it('LIVE3: paddles are the public names only in a sale with a mode', () => {
  const silent = start({}, { mode: 'silent' })
  silent.accept('eve', 20_000, 'max', id)
  expect(silent.restart().view(id).highBidder).toBe('paddle-214')
  const plain = new Room()
  plain.lot('1')
  plain.enter('ann', 'bob')
  plain.accept('bob', 100, 'max', id)
  expect(plain.view(id).highBidder).toBe('bidder-1')
  expect(fromRoom(plain, 900)).toMatchObject({ code: 'not_admitted' })
})

it('LIVE4: the auctioneer can start below the opening bid', () => {
  const room = opened()
  expect(room.clerk('set_asking_bid', '1', { amount: 15_000 }).ok).toBe(true)
  expect(room.accept('ann', 15_000, 'exact', id)).toMatchObject({ price: 15_000, askingBid: 16_000 })
  room.check()
})

it('LIVE5: a room bid gets its paddle at the hammer, with the checks of a bid and no consent to a charge', () => {
  const room = opened({ lotTerms: { related: ['zoe' as SubjectId] } })
  room.admit('zoe', 'approved')
  room.admit('bob', 'approved', 21_000)
  room.accept('eve', 20_000, 'max', id)
  fromRoom(room, 22_000)
  fromRoom(room, 24_000, { byTelephone: true })
  expect(desk(room)?.current).toEqual({ amount: 24_000, source: 'telephone' })
  room.clerk('retract_bid', '1')
  expect(desk(room)?.current).toEqual({ amount: 22_000, source: 'room' })
  const replies = [
    room.manage('close_auction', 'abe', id),
    ...[{}, { paddle: 99 }, { paddle: 2 }, { paddle: 3 }].map((more) => room.clerk('hammer_lot', '1', more)),
  ]
  expect(replies.map((reply) => Object(reply).code)).toEqual([
    'paddle_needed',
    'paddle_needed',
    'not_admitted',
    'over_limit',
    'related_account',
  ])
  room.clerk('hammer_lot', '1', { paddle: 214 })
  expect(room.view(id)).toMatchObject({ status: 'sold', winner: 'paddle-214', hammerPrice: 22_000 })
  expect(bought(room)).toMatchObject([{ bidderId: 'eve', paddle: 214, via: 'hammer', hasConsent: false }])
  expect(room.outbox().filter(({ recipient }) => recipient?.startsWith('@'))).toEqual([])
  expect(
    reads.bidders.run([room.group.source], { auctionId: id, after: 0, limit: 9, without: ['paddle-214'] }),
  ).toEqual([])
  room.check()
})

it('LIVE5: the hammer does not give the room a lot that an online bid has just taken', () => {
  const room = opened()
  fromRoom(room, 20_000)
  room.accept('ann', 22_000, 'exact', id)
  expect(room.clerk('hammer_lot', '1', { paddle: 214 })).toMatchObject({ code: 'state_changed' })
  expect(room.clerk('pass_lot', '1')).toMatchObject({ code: 'bid_binding' })
  room.clerk('hammer_lot', '1')
  expect(bought(room)).toMatchObject([{ bidderId: 'ann', hasConsent: true }])
})

it('LIVE6: reopening gives the lead back to the room, and frees the wrong paddle', () => {
  const room = opened()
  fromRoom(room, 20_000)
  room.clerk('hammer_lot', '1', { paddle: 2 })
  room.check()
  room.clerk('reopen_lot', '1')
  expect(room.events.findLast(({ type }) => type === 'lot_reopened')).toMatchObject({
    restored: { price: 20_000, highBidder: 'room' },
  })
  expect([room.paddle('bob')?.exposure, room.standing('bob', id)]).toEqual([0, { status: 'none' }])
  room.clerk('hammer_lot', '1', { paddle: 214 })
  expect(bought(room)).toMatchObject([{ bidderId: 'eve', price: 20_000 }])
  room.check()
})

it('LIVE7: selling below the reserve must be asked for, and is recorded', () => {
  const room = opened({ reserve: 30_000 })
  fromRoom(room, 28_000)
  expect(room.clerk('hammer_lot', '1', { paddle: 2 })).toMatchObject({ code: 'reserve_not_met' })
  room.clerk('hammer_lot', '1', { paddle: 2, belowReserve: true })
  expect(desk(room)).toMatchObject({ soldBelowReserve: true, current: { holder: { paddle: 2 } } })
  expect(room.events).toContainEqual(
    expect.objectContaining({ act: 'sell_below_reserve', actor: 'abe', object: id }),
  )
  room.check()
  room.clerk('reopen_lot', '1')
  room.clerk('pass_lot', '1')
  expect([room.view(id).status, bought(room), desk(room)?.soldBelowReserve]).toEqual([
    'passed',
    [],
    undefined,
  ])
})

it('LIVE8: written bids compete with online maxima, and reveal none of them', () => {
  const [plain, hidden] = [start({}, { limit: 90_000 }), start({}, { limit: 90_000 })].map((room, at) => {
    if (at === 1) room.accept('ann', 80_000, 'max', id)
    const replies = [
      write(room, 2, 30_000),
      write(room, 1, 95_000),
      write(room, 1, 40_000),
      write(room, 1, 25_000),
      room.clerk('withdraw_written_bid', '1', { paddle: 1 }),
      room.clerk('withdraw_written_bid', '1', { paddle: 1 }),
      write(room, 1, 36_000),
    ]
    room.check()
    const before = desk(room)
    room.clerk('open_lot', '1')
    return { room, seen: { replies, before, after: desk(room) } }
  })
  expect(hidden?.seen).toEqual(plain?.seen)
  expect(plain?.seen.replies.map((reply) => Object(reply).code)).toEqual([
    undefined,
    'over_limit',
    undefined,
    'would_lower',
    undefined,
    'no_bid',
    undefined,
  ])
  expect(plain?.seen.after).toMatchObject({
    current: { amount: 32_000, source: 'absentee', holder: { paddle: 1 } },
    writtenBids: [{ amount: 30_000 }, { amount: 36_000 }],
  })
  expect([plain, hidden].map((one) => one?.room.standing('ann', id).maxBid)).toEqual([36_000, 80_000])
})

it('LIVE8: a correction reaches the holder of a written bid, and a higher fee voids the bid', () => {
  const room = start()
  write(room, 2, 30_000)
  send(room, 'edit_auction', { patch: { title: 'Restored' } })
  expect(room.standing('bob', id).corrected).toEqual({ version: 2 })
  send(room, 'edit_auction', { patch: { lotFee: 500 } })
  expect([desk(room)?.writtenBids, room.standing('bob', id).corrected?.isVoid]).toEqual([[], true])
})

it('LIVE9: a paper result sells a lot that never opened, and reopening it brings back its absentee bids', () => {
  const room = start()
  room.accept('ann', 80_000, 'max', id)
  room.clerk('enter_paper_result', '1', { paddle: 1, amount: 18_000 })
  expect(room.view(id)).toMatchObject({
    status: 'sold',
    onPaper: true,
    winner: 'paddle-1',
    hammerPrice: 18_000,
  })
  expect(bought(room)).toMatchObject([{ via: 'paper', price: 18_000 }])
  room.check()
  room.clerk('reopen_lot', '1')
  expect(room.view(id).status).toBe('scheduled')
  room.clerk('open_lot', '1')
  expect([room.standing('ann', id), bought(room)]).toEqual([{ status: 'winning', maxBid: 80_000 }, []])
})

it('LIVE9: a paper result replaces the winner of a lot that the clock has closed', () => {
  const room = start({}, { mode: 'silent' })
  room.accept('ann', 20_000, 'max', id)
  room.runTo(room.atMs + 61_000)
  expect(room.clerk('enter_paper_result', '1', { paddle: 2, amount: 20_000 })).toMatchObject({
    code: 'bid_too_low',
  })
  for (const _ of ['once', 'again']) room.clerk('enter_paper_result', '1', { paddle: 214, amount: 26_000 })
  expect(room.view(id)).toMatchObject({
    onPaper: true,
    winner: 'paddle-214',
    atClose: { winner: 'paddle-1' },
  })
  expect(room.state.books.get(saleId)?.purchases.map(({ via }) => via)).toEqual(['hammer', 'paper'])
  expect(bought(room)).toMatchObject([{ bidderId: 'eve', hasConsent: false }])
  room.check()
})

it("LIVE10: the desk keeps the leader's source when a room bid fails to beat it", () => {
  const room = start()
  room.accept('ann', 80_000, 'max', id)
  room.clerk('open_lot', '1')
  fromRoom(room, 22_000)
  expect(desk(room)?.current).toMatchObject({
    amount: 24_000,
    source: 'absentee',
    holder: { bidderId: 'ann' },
  })
  room.accept('eve', 90_000, 'max', id)
  expect(desk(room)?.current).toMatchObject({ source: 'online', holder: { paddle: 214 } })
})

it('LIVE11: a bid can refuse to lower an absentee bid, and an old request still lowers it', () => {
  const room = start()
  room.accept('ann', 30_000, 'max', id)
  expect(send(room, 'place_bid', { amount: 22_000, kind: 'max', mustNotLower: true }, 'ann')).toMatchObject({
    code: 'would_lower',
  })
  expect(room.accept('ann', 22_000, 'max', id).you.maxBid).toBe(22_000)
})

it('LIVE12: a paddle records the conditions that its bidder accepted', () => {
  const room = start()
  send(room, 'edit_sale', { patch: { conditions: 'Sold as seen.' } })
  expect(send(room, 'enter_sale', { conditionsVersion: 1 }, 'bob')).toMatchObject({ code: 'state_changed' })
  send(room, 'enter_sale', { conditionsVersion: 2 }, 'bob')
  expect(room.restart().paddle('bob')?.accepted).toEqual({ conditionsVersion: 2, atMs: room.atMs })
})

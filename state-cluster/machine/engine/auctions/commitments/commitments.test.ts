import { describe, expect, it } from 'vitest'
import type { AuctionId, ServerId, SubjectId } from '../../../../../protocol/ids.ts'
import { decodeEvent, encodeEvent } from '../../../core/events.ts'
import { isPrivate, isPublic } from '../../../core/streams.ts'
import { Sale, startMs } from '../../../testing/sale.ts'
import { violationsOf } from '../../../violations.ts'

const revealForMs = 30_000
const closesAtMs = startMs + 60_000

function sale(change: Parameters<Sale['auction']>[1] = {}): Sale {
  const one = new Sale()
  one.enlist()
  const formatTerms = { revealForMs, deposit: 500 }
  expect(one.auction('a1', { format: 'sealed', formatTerms, ...change })).toMatchObject({ ok: true })
  return one
}

/** Serialises everything that must not reveal a bid: the public view, the events and the outbox. */
function seen(one: Sale): string {
  return JSON.stringify([one.view(), one.events, one.outbox()])
}

describe('bids that are commitments', () => {
  it('COMMIT1: the house gets a digest in the place of an amount, and no amount at all', () => {
    const one = sale()
    expect(one.refuse('ann', 700)).toEqual({ ok: false, code: 'commitment_needed' })
    const reply = one.commit('ann', 700)
    expect(reply).toMatchObject({ ok: true, you: { status: 'none', commitment: /^[0-9a-f]{64}$/ } })
    expect(one.commit('ann', 800)).not.toEqual(reply)
    expect(one.standing('ann')).toMatchObject({ status: 'none' })
    expect(one.standing('ann').commitment).toMatch(/^[0-9a-f]{64}$/)
    expect(one.commit('sam', 800)).toMatchObject({ code: 'own_auction' })
    expect(one.withdraw('ann')).toMatchObject({ ok: true, you: { status: 'none' } })
    expect(one.standing('ann')).toEqual({ status: 'none' })
    one.auction('plain', { format: 'sealed' })
    expect(one.commit('ann', 800, 'plain')).toEqual({ ok: false, code: 'no_commitments' })
    expect(one.reveal('ann', 800, 'plain')).toEqual({ ok: false, code: 'no_commitments' })
    const bad = { subject: 'ann' as never, requestId: one.nextRequest(), auctionId: 'a1' as never }
    expect(one.ask({ type: 'commit_bid', ...bad, commitment: 'F'.repeat(64) })).toMatchObject({
      code: 'terms_invalid',
    })
  })

  it('COMMIT1: nothing that others read or servers get changes by a commitment, nor by a bid that is revealed', () => {
    const one = sale({ reserve: 777 })
    for (let phase = 0; phase < 2; phase++) {
      const before = seen(one)
      for (let at = 0; at < 40; at++) {
        const bidder = `bidder-of-${at}`
        const reply = phase === 0 ? one.commit(bidder, 1_000 + at) : one.reveal(bidder, 1_000 + at)
        expect(reply).toMatchObject({ ok: true, price: 100, askingBid: 100 })
      }
      expect(seen(one)).toBe(before)
      expect(violationsOf(one.state)).toEqual([])
      one.restart()
      expect(seen(one)).toBe(before)
      if (phase === 0) one.runTo(closesAtMs)
    }
  })

  it('COMMIT3: at the close the time to reveal begins, of a fixed length that no seller cuts short', () => {
    const one = sale()
    one.commit('ann', 700)
    one.runTo(closesAtMs)
    expect(one.view()).toMatchObject({ status: 'open', revealing: true, closesAt: closesAtMs + revealForMs })
    expect(one.typesSince(0)).toEqual(['auction_opened', 'reveal_started', 'reveal_due'])
    for (const reply of [one.commit('bob', 900), one.withdraw('ann'), one.manage('close_auction')])
      expect(reply).toMatchObject({ code: 'auction_closed', closesAt: closesAtMs + revealForMs })
    one.restart().runTo(closesAtMs + revealForMs)
    expect(one.view()).toMatchObject({ status: 'passed' })
    expect(one.view()).not.toHaveProperty('revealing')
  })

  it('COMMIT10: those who have a bid to reveal hear of it once, and nobody else', () => {
    const one = sale()
    for (const bidder of ['ann', 'bob', 'eve']) one.commit(bidder, 700)
    one.withdraw('bob')
    one.runTo(closesAtMs)
    one.manage('pause_auction')
    one.pass(1_000).manage('resume_auction')
    one.extend(5_000)
    const due = one.events.filter((event) => event.type === 'reveal_due')
    const closesAt = closesAtMs + revealForMs
    expect(due).toMatchObject([
      { bidderId: 'ann', closesAt, seq: 2 },
      { bidderId: 'eve', closesAt, seq: 2 },
    ])
    for (const event of due) expect(decodeEvent(encodeEvent(event))).toEqual(event)
    expect(one.outbox().filter(({ kind }) => kind === 'REVEAL_BID')).toHaveLength(1)
  })

  it('COMMIT3: a seller may close it before its time, also a paused one; then all of the phase follows', () => {
    const one = sale()
    one.commit('ann', 700)
    one.pass(1_000).manage('pause_auction')
    expect(one.pass(5_000).manage('close_auction')).toMatchObject({ ok: true })
    expect(one.view()).toMatchObject({ status: 'open', revealing: true, closesAt: one.atMs + revealForMs })
    expect(one.reveal('ann', 700)).toMatchObject({ ok: true })
    one.manage('pause_auction')
    expect(one.reveal('ann', 700)).toMatchObject({ code: 'auction_not_open' })
    one.pass(90_000).manage('resume_auction')
    one.runTo(one.view().closesAt)
    expect(one.view()).toMatchObject({ status: 'sold', hammerPrice: 700 })
  })

  it('COMMIT3: with nothing to reveal it passes at once', () => {
    const one = sale()
    one.commit('ann', 700)
    one.withdraw('ann')
    one.runTo(closesAtMs)
    expect(one.view()).toMatchObject({ status: 'passed', bidCount: 0 })
  })

  it('COMMIT3: an outage gives the time back to those who reveal', () => {
    const one = sale()
    one.commit('ann', 700)
    one.runTo(closesAtMs + revealForMs - 1_000)
    one.pass(20_000).conduct()
    expect(one.view()).toMatchObject({ revealing: true, closesAt: one.atMs + 5_000 })
    expect(one.reveal('ann', 700)).toMatchObject({ ok: true })
    one.runTo(one.view().closesAt)
    expect(one.view()).toMatchObject({ status: 'sold', winner: 'bidder-1' })
  })

  it('COMMIT3: a server that dies, or a clock that is set, takes no time from those who reveal', () => {
    const one = sale()
    one.enlist('s2')
    one.commit('ann', 700)
    one.runTo(closesAtMs)
    one.pass(revealForMs + 4_000)
    one.ask({ type: 'acquire_monitor_lease', monitorId: 'm1', ttlMs: 60_000 })
    const serverId = 's1' as ServerId
    const epoch = 1
    one.ask({ type: 'reassign', monitorId: 'm1', token: 1, serverId, epoch })
    // It had the whole phase before it when s1 was heard of last.
    expect(one.view()).toMatchObject({ owner: 's2', revealing: true, closesAt: one.atMs + revealForMs })
    one.ask({ type: 'shift_clock', toMs: startMs - 3_600_000, by: { subject: 'olga' as SubjectId } })
    one.atMs = startMs - 3_600_000
    expect(one.view()).toMatchObject({ revealing: true, closesAt: one.atMs + revealForMs })
    expect(one.reveal('ann', 700)).toMatchObject({ ok: true })
    one.restart().runTo(one.view().closesAt, 's2')
    expect(one.view()).toMatchObject({ status: 'sold', hammerPrice: 700 })
  })

  it('COMMIT2: who copies the commitment of another bidder, or one of another auction, cannot reveal it', () => {
    const one = sale()
    one.auction('a2', { format: 'sealed', formatTerms: { revealForMs } })
    one.commit('ann', 700)
    const { commitment = '' } = one.standing('ann')
    for (const [subject, auctionId] of [['eve', 'a1'] as const, ['ann', 'a2'] as const]) {
      const copied = { subject: subject as SubjectId, auctionId: auctionId as AuctionId, commitment }
      const requestId = one.nextRequest()
      expect(one.ask({ type: 'commit_bid', requestId, ...copied })).toMatchObject({ ok: true })
    }
    one.runTo(closesAtMs)
    expect(one.reveal('ann', 700)).toMatchObject({ ok: true })
    expect(one.reveal('eve', 700)).toEqual({ ok: false, code: 'reveal_mismatch' })
    expect(one.reveal('ann', 700, 'a2')).toEqual({ ok: false, code: 'reveal_mismatch' })
    one.runTo(closesAtMs + revealForMs)
    expect(one.view()).toMatchObject({ status: 'sold', winner: 'bidder-1', bidCount: 1 })
    expect(one.view('a2')).toMatchObject({ status: 'passed', bidCount: 0 })
  })

  it('COMMIT4: a reveal counts once it is time, with the amount and nonce of the commitment', () => {
    const one = sale({ openingBid: 500 })
    one.commit('ann', 700)
    one.commit('bob', 499)
    expect(one.reveal('ann', 700)).toMatchObject({ code: 'reveal_early', closesAt: closesAtMs })
    one.runTo(closesAtMs)
    expect(one.reveal('ann', 701)).toEqual({ ok: false, code: 'reveal_mismatch' })
    expect(one.reveal('eve', 700)).toEqual({ ok: false, code: 'no_bid' })
    expect(one.reveal('bob', 499)).toMatchObject({ code: 'bid_too_low', askingBid: 500 })
    expect(one.reveal('ann', -1)).toMatchObject({ code: 'amount_invalid' })
    expect(one.reveal('ann', 700)).toMatchObject({ ok: true, you: { status: 'none', maxBid: 700 } })
    expect(one.reveal('ann', 700), 'from another tab').toMatchObject({ ok: true, you: { maxBid: 700 } })
    expect(one.reveal('ann', 900)).toEqual({ ok: false, code: 'reveal_mismatch' })
    one.runTo(one.view().closesAt - 100)
    one.pass(100)
    expect(one.reveal('ann', 700), 'before the next pulse').toMatchObject({ code: 'reveal_late' })
    one.conduct()
    one.runTo(one.view().closesAt)
    expect(one.reveal('bob', 499)).toMatchObject({ code: 'reveal_late' })
  })

  it('COMMIT5: revealed bids are opened together, by the rules of the format; of equal ones the earlier commitment wins', () => {
    const prices = { sealed: 900, vickrey: 900 }
    for (const [format, hammerPrice] of Object.entries(prices)) {
      const one = sale({ format })
      for (const [bidder, amount] of Object.entries({ ann: 700, bob: 900, eve: 900 }))
        one.commit(bidder, amount)
      one.runTo(closesAtMs)
      for (const [bidder, amount] of Object.entries({ eve: 900, ann: 700, bob: 900 }))
        one.reveal(bidder, amount)
      one.restart().runTo(closesAtMs + revealForMs)
      expect(one.view()).toMatchObject({ status: 'sold', winner: 'bidder-2', hammerPrice, bidCount: 3 })
      expect(one.standing('ann')).toEqual({ status: 'lost', maxBid: 700 })
    }
  })

  it('COMMIT6: what is not revealed does not count; the end says how many, and who forfeits which deposit', () => {
    const one = sale()
    for (const [bidder, amount] of Object.entries({ ann: 700, bob: 9_000, eve: 800, zoe: 9_500 }))
      one.commit(bidder, amount)
    one.runTo(closesAtMs)
    one.reveal('ann', 700)
    one.reveal('eve', 800)
    one.runTo(closesAtMs + revealForMs)
    expect(one.view()).toMatchObject({ status: 'sold', winner: 'bidder-3', hammerPrice: 800, bidCount: 2 })
    const opened = one.events.find(({ type }) => type === 'bids_opened')
    expect(opened).toMatchObject({ bidCount: 2, unrevealed: 2, forfeited: 1_000 })
    const forfeits = one.events.filter((event) => event.type === 'deposit_forfeited')
    expect(forfeits).toMatchObject([
      { payerId: 'bob', sellerId: 'sam', currency: 'USD', deposit: 500 },
      { payerId: 'zoe', deposit: 500 },
    ])
    for (const event of one.events) expect(decodeEvent(encodeEvent(event))).toEqual(event)
    expect(forfeits.some((event) => isPublic(event) || isPrivate(event))).toBe(false)
    const lost = one.events.flatMap((event) => (event.type === 'lost' ? [event.bidderId] : []))
    expect(lost).toEqual(['ann', 'bob', 'zoe'])
    expect(one.standing('bob')).toMatchObject({ status: 'lost', commitment: expect.any(String) })
    expect(violationsOf(one.state)).toEqual([])
  })

  it('COMMIT6: nobody forfeits anything where the auction is cancelled, or has no deposit', () => {
    const cancelled = sale()
    const free = sale({ formatTerms: { revealForMs } })
    for (const one of [cancelled, free]) {
      one.commit('ann', 700)
      one.runTo(closesAtMs)
    }
    cancelled.manage('cancel_auction')
    free.runTo(closesAtMs + revealForMs)
    expect(cancelled.typesSince(1)).toEqual(['reveal_started', 'reveal_due', 'auction_cancelled', 'act_done'])
    expect(free.events.find(({ type }) => type === 'bids_opened')).toMatchObject({
      unrevealed: 1,
      forfeited: 0,
    })
    expect(free.typesSince(0)).not.toContain('deposit_forfeited')
  })

  it('COMMIT7: terms that make no sense with commitments are refused', () => {
    const one = new Sale()
    one.enlist()
    for (const change of [
      { format: 'sealed', formatTerms: { deposit: 500 } },
      { format: 'sealed', formatTerms: { revealForMs: 999 } },
      { format: 'vickrey', formatTerms: { revealForMs, deposit: 0 } },
      { format: 'english', formatTerms: { revealForMs } },
      { format: 'multi_unit', formatTerms: { quantity: 5, revealForMs } },
    ])
      expect(one.auction('a1', change), JSON.stringify(change)).toMatchObject({ code: 'terms_invalid' })
  })
})

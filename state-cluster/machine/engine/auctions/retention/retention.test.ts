import { describe, expect, it } from 'vitest'
import type { AuctionId, SaleId, SubjectId } from '../../../../../protocol/ids.ts'
import { noCharges } from '../../../../../protocol/sales/charges.ts'
import type { Reply, StreamEvent } from '../../../core/domain.ts'
import { limits } from '../../../core/limits.ts'
import { streamCodes } from '../../../core/streams.ts'
import { reads } from '../../../reads.ts'
import { stateHash } from '../../../state.ts'
import { Sale, startMs } from '../../../testing/sale.ts'
import { violationsOf } from '../../../violations.ts'
import type { HouseSettings } from '../../house/commands.ts'
import { auctionPage } from '../page.ts'
import { removalOf } from './removal.ts'

const dayMs = 86_400_000
const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }

const configure = (one: Sale, more: Partial<HouseSettings>): Reply =>
  one.ask({ type: 'configure_house', settings: { ...settings, ...more }, features: [] })

/** Creates a state that archives after one day, keeps history for ten, and has no pending notifications. */
function house(more: Partial<HouseSettings> = {}, within = limits): Sale {
  const one = new Sale(within)
  one.enlist()
  configure(one, { archiveAfterMs: dayMs, historyForMs: 10 * dayMs, ...more })
  return one
}

const publishAll = (one: Sale): void => {
  const positions = one.outbox().map(({ position }) => position)
  one.ask({ type: 'acknowledge_positions', serverId: 's1' as never, epoch: 1, positions })
}

/** An auction with two bidders that ends now. */
function sold(one: Sale, id: string): void {
  one.auction(id)
  one.accept('ann', 500, 'max', id)
  one.accept('bob', 900, 'max', id)
  one.manage('close_auction', 'sam', id)
  publishAll(one)
}

/** Advances time by whole days, with one owner heartbeat per hour. */
function live(one: Sale, days: number): void {
  for (let hour = 0; hour < 24 * days; hour++) one.pass(dayMs / 24).conduct()
}

const removedIn = (one: Sale): Extract<StreamEvent, { type: 'history_removed' }>[] =>
  one.events.filter((event) => event.type === 'history_removed')

function streamOf(one: Sale, kind: 'account' | 'auction' | 'house' | 'sales', key = '', after = 0) {
  const page = reads.stream.run([one.group.source], { groupId: 0 as never, kind, key, after, limit: 1_000 })
  if (page === undefined) throw new Error('the place is known')
  return page
}

const isGone = (one: Sale, id: string): boolean =>
  reads.removedAuction.run([one.group.source], { auctionId: id as AuctionId }) !== undefined

describe('when the history of an auction is removed', () => {
  it('ARCHIVE5: not before it ended so long ago, and within a day after that; without the setting never', () => {
    const one = house()
    const kept = house({ historyForMs: undefined as never })
    for (const each of [one, kept]) {
      sold(each, 'a1')
      live(each, 3)
      sold(each, 'a2')
      live(each, 7)
      expect(isGone(each, 'a1'), 'ten days').toBe(false)
    }
    live(one, 1)
    expect([isGone(one, 'a1'), isGone(one, 'a2')]).toEqual([true, false])
    live(one, 2)
    expect(isGone(one, 'a2')).toBe(false)
    live(one, 1)
    expect(isGone(one, 'a2')).toBe(true)
    live(kept, 400)
    expect([isGone(kept, 'a1'), removedIn(kept)]).toEqual([false, []])
  })

  it('ARCHIVE5: the house says for how long: no less than a day, and no less than auctions stay in memory', () => {
    const one = house()
    for (const historyForMs of [0, dayMs - 1, 1.5, limits.historyForMsMax + 1])
      expect(configure(one, { archiveAfterMs: 1, historyForMs })).toMatchObject({ code: 'terms_invalid' })
    expect(configure(one, { historyForMs: 30 * dayMs - 1 })).toMatchObject({ code: 'terms_invalid' })
    expect(configure(one, { historyForMs: 30 * dayMs })).toEqual({ ok: true, type: 'done' })
    expect(configure(one, { archiveAfterMs: 1, historyForMs: dayMs })).toEqual({ ok: true, type: 'done' })
  })

  it('ARCHIVE5: switched on in an old house, all that is old goes at once, and one act names it', () => {
    const one = house({ historyForMs: undefined as never })
    for (let day = 0; day < 60; day++) {
      sold(one, `a${day}`)
      sold(one, `b${day}`)
      live(one, 1)
    }
    configure(one, { archiveAfterMs: dayMs, historyForMs: 10 * dayMs })
    const [event, ...more] = removedIn(one)
    expect(more).toEqual([])
    const gone = Array.from({ length: 60 }, (_, day) => day).filter((day) => isGone(one, `a${day}`)).length
    expect(gone).toBeGreaterThanOrEqual(49)
    expect(gone).toBeLessThanOrEqual(50)
    expect(event).toMatchObject({ auctions: 2 * gone, fromMs: 0, fromPosition: 1 })
    expect(event?.untilMs).toBeLessThan(one.atMs - 10 * dayMs)
    expect(event?.untilMs).toBeGreaterThan(one.atMs - 12 * dayMs)
    live(one, 5)
    const all = removedIn(one)
    expect(all.length, 'one a day').toBe(6)
    for (const [at, { fromMs, fromPosition }] of all.entries())
      if (at > 0)
        expect([fromMs, fromPosition]).toEqual([all[at - 1]?.untilMs, Number(all[at - 1]?.toPosition) + 1])
    const counted = all.reduce((sum, { auctions }) => sum + auctions, 0)
    expect(counted).toBe(
      2 * Array.from({ length: 60 }, (_, day) => day).filter((day) => isGone(one, `a${day}`)).length,
    )
  })

  it('ARCHIVE5, CLERK7: a lot that was opened again ended when it did so for the last time', () => {
    const one = house({ archiveAfterMs: 3 * dayMs })
    const by = (subject: string) => ({ subject: subject as SubjectId, requestId: one.nextRequest() })
    const terms = {
      title: 'Clocks',
      currency: 'USD',
      charges: noCharges,
      needsApproval: false,
      auctioneers: [],
    }
    const saleId = 'spring' as SaleId
    const lotId = 'spring:1' as AuctionId
    one.ask({ type: 'create_sale', ...by('sam'), saleId, terms })
    for (const bidder of ['ann', 'bob']) one.ask({ type: 'enter_sale', ...by(bidder), saleId })
    sold(one, 'a1')
    sold(one, lotId)
    live(one, 2)
    const reopen = { type: 'reopen_lot', operator: false, auctionId: lotId } as const
    expect(one.ask({ ...reopen, ...by('sam') })).toMatchObject({ ok: true })
    expect(violationsOf(one.restart().state)).toEqual([])
    one.manage('close_auction', 'sam', lotId)
    publishAll(one)
    live(one, 9.5)
    expect([isGone(one, 'a1'), isGone(one, lotId)]).toEqual([true, false])
    const [first] = removedIn(one)
    expect(first).toMatchObject({ auctions: 1 })
    // Replicas come by its first end, and leave it.
    const removal = (id: string) =>
      removalOf(one.group.source, id as AuctionId, (first as { toPosition: number }).toPosition)
    expect(one.state.auctions.inMemory(lotId)).toBeUndefined()
    expect([removal('a1') === undefined, removal(lotId) === undefined]).toEqual([false, true])
    live(one, 2)
    expect(isGone(one, lotId)).toBe(true)
    expect(removedIn(one).map(({ auctions }) => auctions)).toEqual([1, 1])
  })

  it('ARCHIVE7: it waits for notifications that are not published, but not for ever', () => {
    const one = house()
    one.auction('a1')
    one.manage('close_auction')
    live(one, 12)
    expect(isGone(one, 'a1')).toBe(false)
    one.restart()
    live(one, 5)
    expect(isGone(one, 'a1')).toBe(false)
    live(one, 2)
    expect(isGone(one, 'a1')).toBe(true)

    const other = house()
    other.auction('a1')
    other.manage('close_auction')
    live(other, 12)
    publishAll(other)
    expect(isGone(other, 'a1')).toBe(true)
  })

  it('ARCHIVE7: and until the auction has left memory', () => {
    const one = house({}, { ...limits, archivedRowsPerEntry: 0 })
    sold(one, 'a1')
    one.pass(dayMs)
    sold(one, 'a2')
    one.pass(20 * dayMs)
    one.conduct()
    expect([one.state.auctions.size, isGone(one, 'a1')]).toEqual([2, false])
    // With each that ends others may go.
    sold(one, 'a3')
    one.conduct()
    expect([one.state.auctions.size, isGone(one, 'a1'), isGone(one, 'a2')]).toEqual([2, true, false])
  })

  it('TIME8: what was removed by a wrong time stays so, and nothing that happens after the shift goes with it', () => {
    const one = house()
    sold(one, 'a1')
    one.pass(1_000 * dayMs).conduct()
    sold(one, 'a2')
    live(one, 12)
    expect([isGone(one, 'a1'), isGone(one, 'a2')]).toEqual([true, true])
    sold(one, 'a3')
    one.ask({ type: 'shift_clock', toMs: startMs })
    one.atMs = startMs
    sold(one, 'a4')
    live(one, 9)
    expect(['a1', 'a2', 'a3', 'a4'].map((id) => isGone(one, id))).toEqual([true, true, false, false])
    expect(streamOf(one, 'account', 'ann').events.length).toBeGreaterThan(0)
    live(one, 3)
    expect(['a3', 'a4'].map((id) => isGone(one, id))).toEqual([true, true])
  })
})

describe('what is removed', () => {
  const removed = (): Sale => {
    const one = house()
    sold(one, 'a1')
    live(one, 12)
    return one
  }

  it('ARCHIVE6: its id stays taken, also for its seller; bids and managing commands find it closed', () => {
    const one = removed()
    const hash = stateHash(one.state)
    for (let time = 0; time < 2; time++) {
      expect(one.auction()).toEqual({ ok: false, code: 'auction_exists' })
      expect(one.bid('eve', 5_000)).toEqual({ ok: false, code: 'auction_closed' })
      expect(one.bid('eve', -1)).toEqual({ ok: false, code: 'amount_invalid' })
      expect(one.buyNow('eve')).toEqual({ ok: false, code: 'auction_closed' })
      expect(one.manage('cancel_auction')).toEqual({ ok: false, code: 'auction_closed' })
      expect(one.bid('eve', 5_000, 'max', 'none')).toEqual({ ok: false, code: 'auction_not_found' })
      one.restart()
    }
    expect(one.state.auctions.size).toBe(0)
    expect(stateHash(one.state)).not.toBe(hash)
  })

  it('REQUEST9: a repeat of what was accepted in it has an unknown outcome, not a wrong one', () => {
    const one = house()
    one.auction()
    one.bid('ann', 500, 'max', 'a1', 'first')
    one.manage('close_auction')
    publishAll(one)
    live(one, 12)
    const again = { subject: 'ann' as SubjectId, requestId: 'first' as never, auctionId: 'a1' as AuctionId }
    for (const ageMs of [12 * dayMs, 1_000]) {
      const reply = one.ask({ type: 'place_bid', ...again, amount: 500, kind: 'max', ageMs })
      expect(reply).toMatchObject({ code: ageMs === 1_000 ? 'auction_closed' : 'outcome_unknown' })
    }
  })

  it('ARCHIVE6: no view, list or stream has it; sales and acts stay, and say what went', () => {
    const one = house()
    for (const id of ['a1', 'a2']) sold(one, id)
    const sales = streamOf(one, 'sales').events
    live(one, 12)
    sold(one, 'a3')
    const { source } = one.group
    const auctionId = 'a1' as AuctionId
    expect(reads.auction.run([source], { auctionId })).toBeUndefined()
    expect(reads.removedAuction.run([source], { auctionId })).toBe(startMs)
    expect(reads.removedAuction.run([source], { auctionId: 'a3' as AuctionId })).toBeUndefined()
    expect(reads.events.run([source], { auctionId, afterSeq: 0, limit: 10 })).toEqual([])
    const since = { epoch: 1, seq: 1 }
    expect(reads.eventsSince.run([source], { auctionId, since, limit: 10 })).toBeUndefined()
    expect(streamOf(one, 'auction', 'a1')).toMatchObject({ events: [] })
    expect(streamOf(one, 'auction', 'a3').events.length).toBe(4)
    expect(auctionPage(one.state, { limit: 10 }).auctions.map(({ id }) => id)).toEqual(['a3'])
    expect(auctionPage(one.state, { limit: 10, status: 'sold' }).auctions.map(({ id }) => id)).toEqual(['a3'])
    expect(streamOf(one, 'sales').events.slice(0, 2)).toEqual(sales)
    const acts = streamOf(one, 'house').events.map(({ event }) => event)
    expect(acts.flatMap((event) => (event.type === 'history_removed' ? event.auctions : []))).toEqual([1, 1])
    expect(acts.filter(({ type }) => type === 'act_done').length).toBe(3)
  })

  it('ARCHIVE6: an account begins with what is left, and says until when the rest is removed', () => {
    const one = house()
    sold(one, 'a1')
    live(one, 1)
    one.auction('long', { durationMs: 40 * dayMs })
    one.accept('ann', 500, 'max', 'long')
    one.accept('bob', 900, 'max', 'long')
    const before = streamOf(one, 'account', 'ann')
    expect(before.events.map(({ event }) => event.type)).toEqual(['outbid', 'lost', 'outbid'])
    expect(before).not.toHaveProperty('removedUntilMs')
    live(one, 5)
    one.accept('ann', 2_000, 'max', 'long')
    one.accept('bob', 3_000, 'max', 'long')
    live(one, 6)
    const left = streamOf(one, 'account', 'ann')
    expect(left.events.length).toBe(2)
    const [removal] = removedIn(one).slice(-1)
    expect(left.removedUntilMs).toBe(removal?.untilMs)
    const last = left.events[0]?.position ?? 0
    expect(streamOf(one, 'account', 'ann', last)).not.toHaveProperty('removedUntilMs')
    expect(streamOf(one, 'account', 'ann', last).events.length).toBe(1)
    // What came of a running auction goes by its own age, too; the auction itself stays whole.
    live(one, 10)
    sold(one, 'a2')
    live(one, 12)
    expect(streamOf(one, 'account', 'ann').events).toEqual([])
    expect(streamOf(one, 'auction', 'long').events.length).toBe(5)
    expect(one.standing('ann', 'long')).toEqual({ status: 'outbid', maxBid: 2_000 })
  })

  it('ARCHIVE6: a list passes over any number of them', () => {
    const one = house({}, { ...limits, historyStepMs: 1 })
    one.auction('first', { durationMs: 300 * dayMs })
    for (let at = 0; at < 9_000; at++) {
      one.auction(`a${at}`)
      one.manage('cancel_auction', 'sam', `a${at}`)
    }
    one.auction('last', { durationMs: 300 * dayMs })
    while (one.outbox().length > 0) publishAll(one)
    live(one, 14)
    expect(isGone(one, 'a8999')).toBe(true)
    // As a replica does that has taken them off its disk.
    one.group.history.remove((stream) => stream.kind === streamCodes.catalogue)
    const page = auctionPage(one.state, { limit: 10 })
    expect(page.auctions.map(({ id }) => id)).toEqual(['first', 'last'])
    expect(page.next).toBeUndefined()
  })
})

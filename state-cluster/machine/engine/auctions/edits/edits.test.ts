import { describe, expect, it } from 'vitest'
import type { AuctionId } from '../../../../../protocol/ids.ts'
import type { Command } from '../../../core/domain.ts'
import { limits } from '../../../core/limits.ts'
import { takeDirty } from '../../../state.ts'
import { lot, Room } from '../../../testing/room.ts'
import { Sale, startMs } from '../../../testing/sale.ts'
import type { AuctionTerms } from '../commands.ts'
import { auctionPage } from '../page.ts'
import { removalOf } from '../retention/removal.ts'
import { biddersPage } from '../views.ts'
import type { TermsPatch } from './patch.ts'

const increments = [{ from: 0, step: 10 }]
const one = lot('1')
const later = startMs + 10_000

class Office extends Room {
  constructor(terms: Partial<AuctionTerms> = {}, within = limits) {
    super({}, within)
    this.enter('ann', 'bob')
    this.lot('1', { increments, ...terms })
  }

  command(patch: TermsPatch, more: object = {}, by = 'sam'): Command {
    return {
      type: 'edit_auction',
      ...this.by(by),
      operator: false,
      auctionId: one as AuctionId,
      patch,
      ...more,
    }
  }

  edit(patch: TermsPatch, more: object = {}, by = 'sam') {
    return this.ask(this.command(patch, more, by))
  }

  correct(patch: TermsPatch) {
    return this.edit(patch, { reason: 'Corrected' })
  }
}

describe('editing an auction', () => {
  it('EDIT1: the staff merge a patch into the terms, with an optional version check', () => {
    const office = new Office({ tags: ['art'], buyNow: 900 })
    expect(office.edit({ title: 'X' }, {}, 'ann')).toMatchObject({ code: 'not_the_seller' })
    expect(office.edit({ title: 'Clock' }, { version: 1 }, 'abe').ok).toBe(true)
    expect(office.edit({ title: 'Watch' }, { version: 1 })).toMatchObject({ code: 'state_changed' })
    expect(office.edit({ tags: ['oak'], buyNow: null }, { operator: true }, 'root').ok).toBe(true)
    expect(office.edit({ buyNow: 5 })).toMatchObject({ code: 'terms_invalid', field: 'buyNow' })
    expect(office.edit({ currency: 'EUR' })).toMatchObject({ code: 'terms_invalid', field: 'currency' })
    expect(office.view(one)).toMatchObject({ title: 'Clock', tags: ['oak'], version: 3 })
    expect(office.view(one).buyNow).toBeUndefined()
    const tagged = (tag: string) => auctionPage(office.state, { tag, limit: 9 }).auctions.length
    expect([tagged('art'), tagged('oak')]).toEqual([0, 1])
    office.check()
  })

  it('EDIT2: an edit is one version, one public event and one audit event, however often it is sent', () => {
    const office = new Office({ reserve: 7_777, hidesReserve: true })
    const mark = office.events.length
    const command = office.command({ title: 'Clock', reserve: 6_666 }, { reason: 'A typo' })
    expect(office.ask(command)).toEqual(office.ask(command))
    expect(office.edit({ title: 'Clock', opensAtMs: 5 }).ok).toBe(true)
    expect(office.typesSince(mark)).toEqual([
      'terms_recorded',
      'auction_edited',
      'terms_recorded',
      'lot_edited',
      'act_done',
    ])
    // The ledger keeps the reserve of each version as a secret.
    const others = office.events.slice(mark).filter(({ type }) => type !== 'terms_recorded')
    expect(JSON.stringify(others)).not.toMatch(/6666|7777/)
    expect(office.view(one).corrections).toEqual([
      { version: 2, atMs: startMs, fields: ['title'], reason: 'A typo' },
    ])
    office.edit({ title: 'Watch' })
    office.pass(3_600_000).restart()
    expect(office.ask({ ...command, ageMs: 3_600_000 } as Command)).toMatchObject({ code: 'outcome_unknown' })
  })

  it('EDIT3: new times move the opening and the close', () => {
    const office = new Office()
    office.edit({ opensAtMs: later, durationMs: 5_000 })
    expect(office.view(one)).toMatchObject({ status: 'scheduled', closesAt: later + 5_000 })
    office.accept('ann', 500, 'max', one)
    office.check()
    office.pass(100).edit({ opensAtMs: null })
    expect(office.view(one)).toMatchObject({ status: 'open', closesAt: startMs + 5_100, price: 100 })
    office.runTo(startMs + 5_100)
    expect(office.view(one).status).toBe('sold')
    office.check()
  })

  it('EDIT3: a Dutch clock starts again when its prices change, and a close is never in the past', () => {
    const formatTerms = { floor: 100, fallBy: 100, fallEveryMs: 1_000 }
    const office = new Office({ format: 'dutch', formatTerms, openingBid: 1_000, durationMs: 10_000 })
    office.runTo(startMs + 5_000)
    office.edit({ title: 'Tulips' })
    expect(office.view(one).askingBid).toBe(500)
    office.edit({ openingBid: 900 })
    expect(office.view(one)).toMatchObject({ askingBid: 900, closesAt: startMs + 15_000 })
    office.runTo(startMs + 7_000)
    expect(office.view(one).askingBid).toBe(700)
    office.edit({ format: 'english' })
    expect(office.view(one)).toMatchObject({ askingBid: 900, format: 'english' })
    expect(office.edit({ durationMs: 1_000 })).toMatchObject({ code: 'terms_invalid', field: 'durationMs' })
    office.check()
  })

  it('EDIT4: after a bid only the description may change and the reserve fall, with a reason', () => {
    const office = new Office({ reserve: 1_000 })
    const bid = {
      type: 'place_bid',
      ...office.by('ann'),
      auctionId: one,
      amount: 800,
      kind: 'max',
    } as Command
    expect(office.apply(bid, office.command({ openingBid: 900 })).replies[1]).toMatchObject({
      code: 'terms_locked',
    })
    for (const [field, value] of Object.entries({
      reserve: 1_001,
      durationMs: 9_000,
      lotFee: 1,
      format: 'sealed',
    }))
      expect(office.correct({ title: 'Clock', [field]: value })).toMatchObject({
        code: 'terms_locked',
        field,
      })
    expect(office.edit({ title: 'Clock' })).toMatchObject({ code: 'reason_required' })
    expect(office.view(one).version).toBeUndefined()
    expect(office.correct({ title: 'Clock', openingBid: 100 }).ok).toBe(true)
  })

  it('EDIT5: a lowered reserve that the maximum reaches becomes the price, also after a retraction', () => {
    const office = new Office({ reserve: 1_000 })
    office.accept('ann', 800, 'max', one)
    office.accept('bob', 200, 'max', one)
    office.correct({ reserve: 900 })
    expect(office.view(one)).toMatchObject({ price: 210, reserve: 'not_met' })
    office.correct({ reserve: 500 })
    expect(office.view(one)).toMatchObject({ price: 500, askingBid: 510, reserve: 'met' })
    office.clerk('retract_bid', '1')
    expect(office.view(one)).toMatchObject({ price: 500, bidCount: 1 })
    office.check()
  })

  it('EDIT5: a seller cannot lower the reserve step by step to find the maximum', () => {
    const office = new Office({ reserve: 1_000 })
    office.accept('ann', 800, 'max', one)
    for (const reserve of [990, 980, 970]) expect(office.correct({ reserve }).ok).toBe(true)
    for (const reserve of [960, 700])
      expect(office.correct({ reserve })).toMatchObject({ code: 'limit_exceeded', field: 'reserve' })
    expect(office.correct({ reserve: null }).ok).toBe(true)
    expect(office.view(one)).toMatchObject({ price: 100, reserve: 'none' })
  })

  const hidden: Partial<AuctionTerms>[] = [{ opensAtMs: later }, { format: 'sealed' }, { format: 'vickrey' }]
  it.each(hidden)('EDIT6: replies and events are the same with and without hidden bids (%o)', (terms) => {
    const patches: TermsPatch[] = [
      { openingBid: 600 },
      { reserve: 2_000 },
      { increments: [{ from: 0, step: 77 }] },
      { lotFee: 50 },
      { format: 'english', opensAtMs: later + 1 },
    ]
    const [alone, withBids] = [[], ['ann', 'bob']].map((bidders) => {
      const office = new Office(terms)
      for (const bidder of bidders) office.accept(bidder, 500, 'max', one)
      const seen = patches.map((patch, at) => {
        const { events, outboxCount, replies } = office.apply(
          office.command(patch, { requestId: `edit-${at}` }),
        )
        return { events, outboxCount, replies, view: office.view(one) }
      })
      office.check()
      return seen
    })
    expect(withBids).toEqual(alone)
  })

  it.each(hidden)('EDIT6: a hidden bid stands at its amount, and is void if the fee rises (%o)', (terms) => {
    const office = new Office(terms)
    office.accept('ann', 500, 'max', one)
    office.edit({ lotFee: 50 })
    expect(office.view(one).corrections).toMatchObject([{ voidsBids: true }])
    expect(office.standing('ann', one)).toEqual({ status: 'none', corrected: { isVoid: true, version: 2 } })
    office.accept('ann', 500, 'max', one)
    office.accept('bob', 700, 'max', one)
    office.edit({ openingBid: 700, lotFee: 40 })
    office.runTo(later + 60_000)
    expect(office.view(one)).toMatchObject({ status: 'sold', hammerPrice: 700 })
    expect(office.standing('bob', one).status).toBe('won')
    expect(office.events).toContainEqual(
      expect.objectContaining({ bidderId: 'ann', type: expect.stringMatching(/^(lost|outbid)$/) }),
    )
    office.check()
  })

  it('EDIT6: a bidder whose sealed bid was voided can bid after a change to the reverse format', () => {
    const sale = new Sale()
    sale.enlist()
    sale.auction('a1', { format: 'sealed' })
    sale.accept('ann', 500)
    const edit = {
      type: 'edit_auction',
      subject: 'sam',
      requestId: 'to-reverse',
      auctionId: 'a1',
      operator: false,
    }
    expect(sale.ask({ ...edit, patch: { format: 'reverse', openingBid: 900 } } as never).ok).toBe(true)
    expect(sale.bid('ann', 800)).toMatchObject({ ok: true, you: { status: 'winning', maxBid: 800 } })
  })

  it('EDIT7: from its deadline on, an auction cannot be edited', () => {
    const office = new Office({}, { ...limits, endedAuctionsMax: 0 })
    office.runTo(startMs + 59_999)
    expect(office.pass(1).edit({ title: 'Late' })).toMatchObject({ code: 'auction_closed' })
    office.conduct()
    expect(office.state.auctions.size).toBe(0)
    expect(office.correct({ title: 'Late' })).toMatchObject({ code: 'auction_closed' })
    expect(office.edit({ title: 'A thing' }).ok).toBe(true)
    office.check()
  })

  it.each([
    ['in memory', 10, false],
    ['archived', 0, false],
    ['archived, after a restart', 0, true],
  ])('EDIT8: the number of a withdrawn lot can be used again (%s)', (_name, endedAuctionsMax, restarts) => {
    const office = new Office({ tags: ['art'] }, { ...limits, endedAuctionsMax })
    office.accept('ann', 900, 'max', one)
    expect(office.lot('1', { title: 'Vase' })).toMatchObject({ code: 'auction_exists' })
    takeDirty(office.state)
    office.manage('cancel_auction', 'sam', one)
    if (restarts) office.restart()
    expect(office.lot('1', { title: 'Vase' }, 'abe')).toMatchObject({ code: 'not_the_seller' })
    expect(office.lot('1', { title: 'Vase' }).ok).toBe(true)
    const saved = takeDirty(office.state).filter(({ key }) => key.startsWith(one))
    expect(saved.filter(({ value }) => value === undefined)).toEqual([])
    expect(office.view(one)).toMatchObject({ title: 'Vase', status: 'open', bidCount: 0, version: 2, seq: 5 })
    expect(office.standing('ann', one)).toEqual({ status: 'none' })
    expect(removalOf(office.group.source, one as AuctionId, 1_000)).toBeUndefined()
    const listed = (query: object) => auctionPage(office.state, { ...query, limit: 9 }).auctions.length
    expect([listed({}), listed({ status: 'cancelled' }), listed({ tag: 'art' })]).toEqual([1, 0, 0])
    office.check()
    office.accept('bob', 200, 'max', one)
    office.manage('close_auction', 'sam', one)
    expect(office.view(one)).toMatchObject({ title: 'Vase', status: 'sold', hammerPrice: 100 })
    expect(biddersPage(office.state, one as AuctionId, 0, 9)).toEqual(['bob'])
    expect([listed({}), listed({ status: 'cancelled' })]).toEqual([1, 0])
    office.check()
  })
})

import { describe, expect, it } from 'vitest'
import type { AuctionId } from '../../../../protocol/ids.ts'
import type { Command } from '../../core/domain.ts'
import { lot, Room } from '../../testing/room.ts'
import { startMs } from '../../testing/sale.ts'
import type { AuctionTerms } from '../auctions/commands.ts'
import type { TermsPatch } from '../auctions/edits/patch.ts'
import type { TermsRecorded } from './events.ts'
import { replayAuction } from './replay.ts'

const increments = [{ from: 0, step: 10 }]
const one = lot('1') as AuctionId
const later = startMs + 10_000

class Scene extends Room {
  id = one

  constructor(terms: Partial<AuctionTerms> = {}) {
    super({})
    this.ask({ type: 'open_ledger', seed: 'seed' })
    this.enter('ann', 'bob')
    this.lot('1', { increments, item: '"Signed"', ...terms })
  }

  staff(type: string, more: object = {}) {
    return { type, ...this.by('sam'), operator: false, auctionId: this.id, ...more } as Command
  }

  run(type: string, more: object = {}) {
    expect(this.ask(this.staff(type, more))).toMatchObject({ ok: true })
  }

  correct(patch: TermsPatch = { item: `"${this.nextRequest()}"` }) {
    this.run('edit_auction', { patch, reason: 'Corrected' })
  }

  offer(bidder: string, amount: number, more: object = {}) {
    return this.ask({
      type: 'place_bid',
      ...this.by(bidder),
      auctionId: this.id,
      amount,
      kind: 'max',
      ...more,
    } as Command)
  }

  get dossier() {
    return this.state.past.eventsOf('dossier', this.id)
  }

  versionsOf(type: string) {
    const all = [...this.events.filter((event) => event.type === 'bid_placed'), ...this.dossier]
    return all.filter((event) => event.type === type).map((event) => Object(event).version)
  }

  replay(tamper = (event: object) => event) {
    const all = new Set([...this.dossier, ...this.events])
    const own = [...all].filter((event) => (Object(event).auctionId ?? Object(event).object) === one)
    return replayAuction(this.dossier[0] as TermsRecorded, own.map(tamper) as never)
  }
}

describe('versions in the ledger', () => {
  it('PROOF1: each edit is recorded with its reason, and the replay follows a lowered reserve', () => {
    const scene = new Scene({ reserve: 900 })
    scene.offer('ann', 500)
    scene.correct({ item: '"Unsigned"' })
    scene.correct({ reserve: 400 })
    scene.run('close_auction')
    expect(scene.dossier.filter(({ type }) => type === 'terms_recorded')).toMatchObject([
      { item: '"Signed"', reserve: 900 },
      { item: '"Unsigned"', version: 2, reason: 'Corrected' },
      { reserve: 400, version: 3 },
    ])
    expect(scene.replay()).toMatchObject({ ok: true, status: 'sold', hammerPrice: 400 })
    const change = (fields: object) => (event: object) =>
      Object(event).type === 'terms_recorded' && Object(event).version === 2 ? { ...event, ...fields } : event
    expect(scene.replay(change({ reserve: 950 }))).toMatchObject({
      fault: expect.stringContaining('the reserve'),
    })
    expect(scene.replay(change({ openingBid: 1 }))).toMatchObject({
      fault: expect.stringContaining('openingBid'),
    })
  })

  it('PROOF1: an auction that is created and edited in one log entry keeps both versions', () => {
    const scene = new Scene()
    const terms = { ...scene.state.auctions.get(one)?.terms.asRequested(), title: 'First' }
    scene.apply(
      scene.staff('create_auction', { auctionId: lot('2'), serverId: 's1', terms }),
      scene.staff('edit_auction', { auctionId: lot('2'), patch: { title: 'Second' } }),
    )
    const recorded = scene.state.past
      .eventsOf('dossier', lot('2'))
      .filter((event) => event.type === 'terms_recorded')
    expect(recorded.map(({ title, version }) => [version, title])).toEqual([
      [undefined, 'First'],
      [2, 'Second'],
    ])
  })

  it('PROOF1: the replay starts afresh when a lot number is used again', () => {
    const scene = new Scene()
    scene.offer('ann', 5_000)
    scene.run('cancel_auction')
    scene.lot('1', { increments, openingBid: 300 })
    expect(scene.standing('ann', one)).toEqual({ status: 'none' })
    scene.offer('bob', 400)
    scene.run('close_auction')
    expect(scene.versionsOf('bid_placed')).toEqual([undefined, 2])
    expect(scene.replay()).toMatchObject({ ok: true, bidCount: 1, winner: 'bidder-2', hammerPrice: 300 })
  })
})

describe('binding a bid', () => {
  it('PROOF2: an absentee bid keeps the version under which it was left', () => {
    const scene = new Scene({ opensAtMs: later })
    scene.offer('ann', 200)
    scene.correct()
    scene.offer('bob', 300)
    scene.correct()
    scene.restart().run('open_lot')
    scene.run('place_floor_bid', { paddle: 1, amount: 400 })
    expect(scene.versionsOf('bid_placed')).toEqual([undefined, 2, 3])
    expect(scene.replay()).toMatchObject({ ok: true })
  })

  it('PROOF2: sealed bids, and each offer for units, are opened with their own versions', () => {
    const scene = new Scene()
    scene.id = 'units' as AuctionId
    scene.auction(scene.id, { format: 'multi_unit', formatTerms: { quantity: 3 } })
    scene.offer('ann', 200)
    scene.offer('bob', 200)
    scene.correct()
    scene.offer('bob', 300)
    expect(scene.standing('bob', scene.id).corrected).toEqual({ version: 2, mayWithdraw: true })
    scene.correct()
    scene.restart().run('close_auction')
    expect(scene.versionsOf('bid_unsealed')).toEqual([undefined, 2])
    const { offers } = Object(scene.dossier.findLast(({ type }) => type === 'bid_unsealed'))
    expect(offers.map(({ version }: { version?: number }) => version)).toEqual([undefined, 2])
  })

  it('PROOF2: a bid that names an earlier version is refused and changes nothing', () => {
    const scene = new Scene({ buyNow: 900 })
    scene.correct()
    const refused = { ok: false, code: 'state_changed' }
    expect(scene.offer('ann', 200, { seen: { version: 1 } })).toEqual(refused)
    expect(scene.offer('ann', 200, { seen: { version: 2, conditionsVersion: 2 } })).toEqual(refused)
    const buy = (version: number) =>
      scene.ask({ type: 'buy_now', ...scene.by('ann'), auctionId: one, seen: { version } })
    expect(buy(1)).toEqual(refused)
    expect(buy(2)).toMatchObject({ ok: true })
    expect(scene.versionsOf('bid_placed')).toEqual([2])
  })
})

describe('after a correction', () => {
  it('PROOF4: only then may the leader withdraw the unexecuted part, which leaves no trace until the end', () => {
    const scene = new Scene()
    scene.offer('ann', 900)
    scene.offer('bob', 200)
    expect(scene.withdraw('ann', one)).toMatchObject({ code: 'bid_binding' })
    scene.correct()
    expect(scene.standing('bob', one).corrected).toEqual({ version: 2 })
    expect(scene.withdraw('bob', one)).toMatchObject({ code: 'bid_binding' })
    const before = [scene.view(one), scene.state.group.eventsMade]
    expect(scene.withdraw('ann', one)).toMatchObject({ ok: true, you: { status: 'winning', maxBid: 210 } })
    expect([scene.view(one), scene.state.group.eventsMade]).toEqual(before)
    expect(scene.restart().withdraw('ann', one)).toMatchObject({ code: 'bid_binding' })
    expect(scene.offer('bob', 300)).toMatchObject({ price: 220, you: { status: 'winning' } })
    expect(scene.withdraw('bob', one)).toMatchObject({ code: 'bid_binding' })
    scene.run('close_auction')
    expect(scene.replay()).toMatchObject({ ok: true, winner: 'bidder-2', hammerPrice: 220 })
  })

  it('PROOF4: a withdrawal works during a pause, and a retraction does not undo it', () => {
    const scene = new Scene()
    scene.offer('ann', 500)
    scene.offer('ann', 900)
    scene.correct()
    scene.run('pause_auction')
    expect(scene.withdraw('ann', one)).toMatchObject({ ok: true })
    scene.run('resume_auction')
    scene.run('retract_bid')
    expect(scene.standing('ann', one).maxBid).toBe(100)
    scene.offer('bob', 300)
    scene.run('close_auction')
    expect(scene.replay()).toMatchObject({ ok: true, hammerPrice: 110 })
  })

  it.each([{ opensAtMs: later }, { format: 'sealed' }])(
    'PROOF5: hidden bids change no event or outbox entry (%o)',
    (terms) => {
      const empty = new Scene(terms)
      const hidden = new Scene(terms)
      hidden.offer('ann', 200)
      empty.nextRequest()
      for (const scene of [empty, hidden]) scene.correct()
      expect([hidden.events, hidden.dossier, hidden.outbox()]).toEqual([
        empty.events,
        empty.dossier,
        empty.outbox(),
      ])
      expect(hidden.standing('ann', one).corrected).toEqual({ version: 2, mayWithdraw: true })
      hidden.correct({ format: 'vickrey' })
      expect(hidden.standing('ann', one)).toEqual({ status: 'none', corrected: { version: 3, isVoid: true } })
    },
  )
})

import { expect, test } from 'vitest'
import type { AuctionId } from '../../../../../protocol/ids.ts'
import type { Command } from '../../../core/domain.ts'
import { lot, Room } from '../../../testing/room.ts'
import { splitSecrets, type TermsRecorded } from '../../ledger/events.ts'
import { replayAuction } from '../../ledger/replay.ts'
import type { AuctionTerms } from '../commands.ts'
import type { SaleTerms } from '../sales/commands.ts'

const auctionId = lot('1') as AuctionId

/** Ann leads at 210, with a maximum of 2,500. */
class Scene extends Room {
  constructor(terms: Partial<AuctionTerms> = {}, sale: Partial<SaleTerms> = {}) {
    super({ allowsLowerMaximum: true, ...sale })
    this.ask({ type: 'open_ledger', seed: 'seed' })
    this.enter('ann', 'bob', 'cy')
    this.lot('1', { increments: [{ from: 0, step: 10 }], durationMs: 3_600_000, ...terms })
    this.offer('bob', 200)
    this.offer('ann', 2_500)
  }

  offer(bidder: string, amount: number, id = auctionId) {
    return this.ask({ type: 'place_bid', ...this.by(bidder), auctionId: id, amount, kind: 'max' })
  }

  lower(bidder: string, amount: number) {
    return this.ask({ type: 'lower_maximum', ...this.by(bidder), auctionId, amount })
  }

  run(type: string, more: object = {}) {
    const command = { type, ...this.by('sam'), operator: false, auctionId, ...more } as Command
    expect(this.ask(command)).toMatchObject({ ok: true })
  }

  get dossier() {
    return this.state.past.eventsOf('dossier', auctionId)
  }

  replay(tamper = (event: object) => event) {
    const all = [...new Set([...this.dossier, ...this.events])]
    const own = all.filter((event) => (Object(event).auctionId ?? Object(event).object) === auctionId)
    return replayAuction(this.dossier[0] as TermsRecorded, own.map(tamper) as never)
  }
}

test('LOWER1 LOWER2: the leader lowers a maximum once, and nothing public changes', () => {
  const scene = new Scene()
  const before = scene.view(auctionId)
  const command = { type: 'lower_maximum', ...scene.by('ann'), auctionId, amount: 250 } as const
  const reply = scene.ask(command)
  expect(reply).toMatchObject({ price: 210, you: { status: 'winning', maxBid: 250 } })
  expect(scene.view(auctionId)).toEqual(before)
  expect(scene.restart().ask(command)).toEqual(reply)
  expect(scene.standing('ann', auctionId)).toEqual({ status: 'winning', maxBid: 250, hasLowered: true })

  expect(scene.offer('bob', 300)).toMatchObject({ price: 260, you: { status: 'winning' } })
  scene.offer('ann', 900)
  expect(scene.lower('ann', 400)).toMatchObject({ code: 'bid_binding', field: 'hasLowered' })
})

test('LOWER1: a refusal tells a rival nothing, and does not use up the chance', () => {
  const scene = new Scene()
  for (const amount of [100, 250, 9_000])
    expect(scene.lower('bob', amount)).toEqual({ ok: false, code: 'no_bid' })
  expect(scene.lower('ann', 209)).toMatchObject({ code: 'bid_too_low' })
  expect(scene.lower('ann', 2_500)).toMatchObject({ code: 'bid_too_high' })
  expect(scene.lower('ann', 250.5)).toMatchObject({ code: 'amount_invalid' })
  expect(scene.lower('ann', 210)).toMatchObject({ you: { maxBid: 210 } })
})

test.each([
  ['the sale does not allow it', {}, { allowsLowerMaximum: false }, 'allowsLowerMaximum'],
  [
    'in the soft close',
    { durationMs: 300_000, softClose: { windowMs: 300_000, extensionMs: 1_000 } },
    {},
    'softClose',
  ],
  [
    'after a long extension',
    { durationMs: 5_000, softClose: { windowMs: 5_000, extensionMs: 300_000 } },
    {},
    'softClose',
  ],
  ['in the last two minutes without a soft close', { durationMs: 120_000 }, {}, 'softClose'],
])('LOWER1: a maximum is final: %s', (_, terms, sale, field) => {
  expect(new Scene(terms, sale).lower('ann', 250)).toEqual({ ok: false, code: 'bid_binding', field })
})

test('LOWER2: the amount goes to a rung, a met reserve stays met, and the limit is freed', () => {
  const scene = new Scene({ bidsOnLadder: true, reserve: 500 }, { limit: 3_000 })
  const second = lot('2') as AuctionId
  scene.lot('2')
  expect(scene.offer('ann', 2_000, second)).toMatchObject({ code: 'over_limit' })
  expect(scene.lower('ann', 250)).toMatchObject({ code: 'bid_too_low' })
  expect(scene.lower('ann', 555)).toMatchObject({ you: { maxBid: 550 } })
  expect(scene.offer('ann', 2_000, second)).toMatchObject({ ok: true })
})

test('LOWER2: no correction of bids brings the mistaken amount back', () => {
  const scene = new Scene()
  scene.offer('ann', 3_000)
  scene.lower('ann', 250)
  scene.run('retract_bid')
  expect(scene.standing('ann', auctionId).maxBid).toBe(250)

  scene.offer('cy', 400)
  scene.restart().run('remove_bids', { bidderId: 'bob' })
  scene.run('close_auction')
  expect(scene.replay()).toMatchObject({ ok: true, winner: 'bidder-3', hammerPrice: 260 })
})

test('LOWER3: the ledger keeps the amount secret, and the audit notices another one', () => {
  const scene = new Scene()
  scene.lower('ann', 250)
  scene.offer('bob', 300)
  const recorded = scene.dossier.filter(({ type }) => type === 'maximum_lowered').map(splitSecrets)
  expect(recorded).toMatchObject([{ party: { bidderId: 'ann' }, amount: { amount: 250 } }])
  expect(recorded[0]?.open).not.toHaveProperty('amount')

  expect(scene.replay()).toMatchObject({ ok: true })
  for (const amount of [100, 270])
    expect(scene.replay((event) => ('afterSeq' in event ? { ...event, amount } : event))).toMatchObject({
      ok: false,
    })
})

import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { AuctionId, SaleId } from '../../../../../../protocol/ids.ts'
import { mayCostMore, noCharges } from '../../../../../../protocol/sales/charges.ts'
import type { Command } from '../../../../core/domain.ts'
import { limits } from '../../../../core/limits.ts'
import { buildDraftCommand, draftCommandKinds } from '../../../../testing/drafts.ts'
import { lot, Room, saleId, standard } from '../../../../testing/room.ts'
import { startMs, terms } from '../../../../testing/sale.ts'

const gala = 'gala' as SaleId
const small = { ...limits, publishedLotsPerStep: 2 }

function ask(room: Room, type: string, fields: object) {
  return room.ask({
    type,
    ...room.by('sam'),
    operator: false,
    serverId: 's1',
    ...fields,
  } as unknown as Command)
}

/** The published sale `spring`, and the draft `gala` with lots 1 to `count`. */
function withDraft(count: number, within = small): Room {
  const room = new Room({}, within)
  ask(room, 'create_sale', { saleId: gala, terms: standard, isDraft: true })
  for (let at = 1; at <= count; at++)
    expect(
      ask(room, 'create_auction', { auctionId: `gala:${at}`, terms, private: [['donor', `Dee ${at}`]] }),
    ).toMatchObject({ ok: true })
  return room
}

const privateOf = (room: Room, id: string) => room.state.privates.get(id as AuctionId)

describe('drafts', () => {
  test('DRAFT1 a draft emits only audit events without lot text, mails nobody, and counts towards the limits', () => {
    const room = withDraft(3, { ...small, saleRowsMax: 4 })
    ask(room, 'edit_auction', { auctionId: 'gala:1', patch: { title: 'Secret' }, reason: 'Secret' })
    expect(
      ask(room, 'admit_bidder', { saleId: gala, bidderId: 'ann', status: 'approved', mailThrough: 's1' }),
    ).toMatchObject({ ok: true })
    expect(room.auction('gala:4')).toMatchObject({ code: 'limit_exceeded' })
    expect(room.bid('ann', 100, 'max', 'gala:1')).toMatchObject({ code: 'auction_not_found' })
    expect(new Set(room.typesSince(0))).toEqual(new Set(['act_done']))
    expect(JSON.stringify(room.events)).not.toMatch(/Secret|Dee/)
    expect([room.outbox().length, room.state.auctions.size]).toEqual([0, 0])
    room.check()
  })

  test('BATCH4 a Dutch lot keeps its default duration when the draft gets a closing time', () => {
    const room = withDraft(0)
    const dutch = { ...terms, format: 'dutch', formatTerms: { floor: 10, fallBy: 10, fallEveryMs: 5_000 } }
    ask(room, 'create_auction', { auctionId: 'gala:1', terms: dutch, closesAtMs: startMs + 60_000 })
    ask(room, 'edit_sale', { saleId: gala, patch: { closesAtMs: startMs + 1_000 } })
    ask(room, 'publish_sale', { saleId: gala })
    expect(room.view('gala:1').closesAt).toBe(startMs + terms.durationMs)
  })

  test("DRAFT2 the sale's soft close must be valid, because its lots take it when they are published", () => {
    const patch = { softClose: { windowMs: 5_000, extensionMs: 1.5 } }
    const refused = { code: 'terms_invalid', field: 'softClose' }
    expect(ask(withDraft(1), 'edit_sale', { saleId: gala, patch })).toMatchObject(refused)
  })

  test('DRAFT2 lots swap numbers with their private fields, and a deleted draft leaves no rows', () => {
    const room = withDraft(2)
    room.check()
    const renumber = (from: string, to: string) =>
      ask(room, 'edit_auction', { auctionId: `gala:${from}`, patch: {}, lot: to })
    expect(renumber('1', '2')).toMatchObject({ code: 'auction_exists' })
    for (const [from, to] of [
      ['1', '9'],
      ['2', '1'],
      ['9', '2'],
    ] as const)
      expect(renumber(from, to)).toMatchObject({ auctionId: `gala:${to}` })
    room.check()
    expect(privateOf(room, 'gala:1')).toEqual([['donor', 'Dee 2']])
    expect(ask(room, 'delete_lot', { saleId: gala, lot: '1' })).toMatchObject({ ok: true })
    expect(ask(room, 'remove_sale', { saleId: gala })).toMatchObject({ ok: true })
    expect([room.state.sales.rowCount, room.state.privates.length]).toEqual([0, 0])
    room.check()
  })

  test('DRAFT3 publishing takes bounded steps, and heartbeats finish it after a restart', () => {
    const room = withDraft(5)
    expect(ask(room, 'publish_sale', { saleId: gala })).toMatchObject({ ok: true })
    expect(room.state.auctions.size).toBe(2)
    expect(ask(room, 'edit_auction', { auctionId: 'gala:5', patch: { title: 'x' } })).toMatchObject({
      code: 'state_changed',
    })
    expect(ask(room, 'remove_sale', { saleId: gala })).toMatchObject({ code: 'sale_not_over' })
    room.check()
    expect([1, 2, 3].map(() => room.conduct().replies[0])).toMatchObject([
      { more: true },
      { more: true },
      { more: false },
    ])
    expect(room.view('gala:5').status).toBe('open')
    expect(room.state.sales.get(gala)?.stage).toBeUndefined()
    room.check()
  })

  test('DRAFT3 publishing checks the capacity first, and waits if others use it up', () => {
    const full = withDraft(4, { ...small, auctionsMax: 3 })
    expect(ask(full, 'publish_sale', { saleId: gala })).toMatchObject({ code: 'limit_exceeded' })
    expect(full.state.sales.get(gala)?.stage).toBe('draft')
    const room = withDraft(3, { ...small, auctionsMax: 3 })
    ask(room, 'publish_sale', { saleId: gala })
    room.auction('other')
    expect(ask(room, 'publish_lots', { saleId: gala })).toMatchObject({ code: 'limit_exceeded' })
    expect(room.conduct().replies[0]).toMatchObject({ more: false })
    room.check()
  })
})

test('any order of commands on drafts keeps the state valid, also across restarts and archiving', async () => {
  const step = fc.tuple(fc.nat(draftCommandKinds), fc.nat(1_000))
  const property = fc.property(fc.array(step, { minLength: 150, maxLength: 150 }), (steps) => {
    const room = new Room({}, { ...small, publishedLotsPerStep: 1, endedAuctionsMax: 1 })
    for (const [at, [kind, draw]] of steps.entries())
      if (kind === draftCommandKinds) room.check()
      else room.ask(buildDraftCommand(kind, draw, at))
    room.check()
  })
  await fc.assert(property, { numRuns: 25, endOnFailure: true })
})

describe('editing a sale', () => {
  const edit = (room: Room, patch: object, more = {}) => ask(room, 'edit_sale', { saleId, patch, ...more })

  test('DRAFT4 a bid locks the terms, also after its lot has been archived unsold', () => {
    const room = new Room({}, { ...limits, endedAuctionsMax: 0 })
    room.lot('1', { reserve: 9_000 })
    expect(edit(room, { currency: 'EUR' })).toMatchObject({ ok: true })
    expect(room.view(lot('1')).currency).toBe('EUR')
    room.enter('ann')
    room.accept('ann', 100, 'max', lot('1'))
    room.manage('close_auction', 'sam', lot('1'))
    expect(room.state.auctions.size).toBe(0)
    room.check()
    expect(edit(room, { currency: 'USD' }, { reason: 'Risk' })).toMatchObject({
      code: 'terms_locked',
      field: 'currency',
    })
    expect(edit(room, { title: 'New' })).toMatchObject({ code: 'reason_required' })
    expect(edit(room, { title: 'New', auctioneers: ['cas'] })).toMatchObject({ code: 'reason_required' })
    expect(edit(room, { auctioneers: ['cas'] })).toMatchObject({ ok: true })
    expect(edit(room, { title: 'New' }, { reason: 'Typo' })).toMatchObject({ ok: true })
  })

  test.each([
    ['a higher fee', { charges: { ...noCharges, feePerLot: 900 } }, 10_000],
    ['a lower fee', { charges: noCharges }, 10_000],
    ['a lower limit', { limit: 200 }, 10_000],
  ])('DRAFT5 %s looks the same with and without hidden bids', (_name, patch, exposure) => {
    const [withBids, without] = [true, false].map((hasBids) => {
      const room = new Room({ charges: { ...noCharges, feePerLot: 500 } })
      room.lot('1', { opensAtMs: startMs + 10_000 })
      room.lot('2', { format: 'sealed' })
      room.enter('ann')
      if (hasBids) for (const number of ['1', '2']) room.accept('ann', 5_000, 'max', lot(number))
      const mark = room.events.length
      const reply = edit(room, patch, { requestId: 'edit' })
      if (hasBids) expect(room.paddle('ann')?.exposure).toBe(exposure)
      room.check()
      const events = room.events.slice(mark).filter((event) => !('bidderId' in event))
      return [reply, events, room.view(lot('1')), room.view(lot('2'))]
    })
    expect(withBids).toEqual(without)
  })

  test('charges may cost more if any band, the tax or its basis rises', () => {
    const bands = (...premium: [number, number][]) => ({
      ...noCharges,
      premium: premium.map(([from, basisPoints]) => ({ from, basisPoints })),
    })
    expect(mayCostMore(bands([0, 2_000], [500, 1_000]), bands([0, 2_000], [900, 1_000]))).toBe(true)
    expect(mayCostMore(bands([0, 2_000]), bands([0, 2_000], [900, 1_000]))).toBe(false)
    const taxed = { ...noCharges, taxBasisPoints: 100 }
    expect(mayCostMore({ ...taxed, taxOn: 'premium' }, taxed)).toBe(true)
    expect(mayCostMore(taxed, { ...taxed, taxOn: 'premium' })).toBe(false)
  })
})

describe('private fields', () => {
  test('DRAFT6 they reach no event, survive archiving, and go with the history', () => {
    const room = new Room({}, { ...limits, endedAuctionsMax: 0, privateTotalMax: 400 })
    const applied = room.apply({
      type: 'create_auction',
      ...room.by('sam'),
      serverId: 's1',
      auctionId: 'a1',
      terms,
      private: [['cost', 'Dee']],
    } as unknown as Command)
    expect(ask(room, 'create_auction', { auctionId: 'a2', terms, private: [['cost', '1']] })).toMatchObject({
      code: 'limit_exceeded',
      field: 'private',
    })
    const closed = room.apply({
      type: 'close_auction',
      ...room.by('sam'),
      operator: false,
      auctionId: 'a1' as AuctionId,
    })
    expect(closed.events.map(({ type }) => type)).toContain('auction_archived')
    expect(JSON.stringify([applied.events, closed.events])).not.toContain('Dee')
    room.check()
    expect(privateOf(room, 'a1')).toEqual([['cost', 'Dee']])
    expect(ask(room, 'edit_auction', { auctionId: 'a1', patch: {}, private: [['cost', '2']] })).toMatchObject(
      { ok: true },
    )
    room.check()
    room.ask({
      type: 'configure_house',
      settings: { ...room.state.house.settings, historyForMs: 30 * 86_400_000 },
      features: [],
    } as unknown as Command)
    for (let day = 0; day < 60; day++) room.pass(86_400_000).conduct()
    expect(room.state.auctions.endOfRemoved('a1' as AuctionId)).toBeDefined()
    expect(room.state.privates.length).toBe(0)
    room.check()
  })
})

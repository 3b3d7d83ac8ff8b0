import { describe, expect, it } from 'vitest'
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { Command } from '../../core/domain.ts'
import { featureNumberOf, knownFeatures } from '../../core/features.ts'
import { BillingRoom } from '../../testing/billing.ts'
import { lot, saleId } from '../../testing/room.ts'
import { BooksRow } from './books.ts'
import { findDebt } from './debts.ts'

const charges = {
  premium: [{ from: 0, basisPoints: 2_500 }],
  taxBasisPoints: 2_000,
  taxOn: 'both',
  feePerLot: 0,
} as const

/** A deployment that has not switched on the books, nor the other features named. */
class OldRoom extends BillingRoom {
  constructor(...off: readonly 'ledger'[]) {
    super({ charges })
    const numbers = [...off, 'invoices' as const].map(featureNumberOf)
    this.state.group.features = knownFeatures.filter((one) => !numbers.includes(one))
    this.state.books.row.load(new BooksRow().rowValue())
    this.state.changes.touch(this.state.books.row)
  }

  get upgrading(): Command {
    return { type: 'configure_house', settings: this.state.house.settings, features: knownFeatures }
  }

  /** Returns the number of heartbeats that the derivation took. */
  finish(): number {
    let steps = 0
    for (; !this.state.books.isReady; steps++) this.restart().conduct()
    return steps
  }

  remove(): void {
    expect(this.ask({ type: 'remove_sale', ...this.by('sam'), operator: false, saleId }).ok).toBe(true)
  }

  sellStandalone(count: number): void {
    for (let at = 0; at < count; at++) {
      this.auction(`a${at}`, { buyNow: 900 })
      this.buyNow('cy', `a${at}`)
    }
  }
}

describe('sales of earlier releases', () => {
  it('PURCHASE6: become purchases in steps, with what was undone, and publish nothing again', () => {
    const room = new OldRoom()
    room.sell('1', 'ann')
    const soldAtMs = room.atMs
    room.sell('2', 'bob')
    room.clerk('reopen_lot', '2')
    room.sellStandalone(300)
    const published = room.state.past.eventsOf('sales', '').length
    room.pass(100).ask(room.upgrading)
    expect(room.conduct().replies).toMatchObject([{ more: true }])
    expect(room.finish()).toBe(1)
    expect(room.book().purchases).toMatchObject([
      { via: 'derived', payerId: 'ann', total: 1_500, taxBasisPoints: 2_000, soldAtMs, voided: undefined },
      { payerId: 'bob', voided: { reason: 'The lot was reopened' } },
    ])
    expect(room.live('a299')).toMatchObject([{ payerId: 'cy', total: 900, title: 'A thing' }])
    expect([room.paddle('ann')?.won, room.paddle('bob')?.won]).toEqual([1_000, 0])
    expect(room.state.past.eventsOf('sales', '')).toHaveLength(published)
    room.check()
  })

  it('PURCHASE6: a lot sold in the entry that switches the books on is not missed', () => {
    const room = new OldRoom()
    room.auction('a1', { buyNow: 900 })
    room.apply({ type: 'buy_now', ...room.by('ann'), auctionId: 'a1' } as Command, room.upgrading)
    room.finish()
    expect(room.live('a1')).toHaveLength(1)
  })

  it('PURCHASE6: a lot that is reopened and sold again during the derivation has one live purchase', () => {
    const room = new OldRoom()
    room.sellStandalone(600)
    room.sell('1', 'ann')
    room.ask(room.upgrading)
    room.clerk('reopen_lot', '1')
    room.manage('close_auction', 'sam', lot('1'))
    expect(room.state.books.isReady).toBe(false)
    room.finish()
    expect(room.live()).toMatchObject([{ via: 'hammer', payerId: 'ann' }])
    expect([room.book().purchases.length, room.paddle('ann')?.won]).toEqual([2, 1_000])
  })

  it.each([
    ['the event has them', [], true, { total: 1_500, tax: 250 }],
    ["the sale's terms give them", ['ledger'], false, { total: 1_500, taxBasisPoints: 2_000 }],
    ['nothing says them', ['ledger'], true, { total: 1_000, hasUnknownCharges: true }],
  ] as const)('PURCHASE6: charges when %s', (_, off, isRemoved, expected) => {
    const room = new OldRoom(...off)
    room.sell('1', 'ann')
    if (isRemoved) room.remove()
    room.ask(room.upgrading)
    expect(room.live()).toMatchObject([expected])
    expect(room.live()[0]?.taxBasisPoints === undefined).toBe(isRemoved)
    expect(findDebt(room.state, room.book(), 'ann' as SubjectId) === undefined).toBe(isRemoved)
  })

  it('PURCHASE6: the owner of a reverse auction is the payer', () => {
    const room = new OldRoom()
    room.auction('tender', { format: 'reverse', openingBid: 5_000 })
    room.accept('bob', 4_000, 'exact', 'tender')
    room.manage('close_auction', 'sam', 'tender')
    room.ask(room.upgrading)
    expect(room.live('tender')).toMatchObject([{ payerId: 'sam', payeeId: 'bob', total: 4_000 }])
  })
})

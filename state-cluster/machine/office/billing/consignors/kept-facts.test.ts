import { describe, expect, test } from 'vitest'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { ConsignedRoom, flatRate } from '../../../testing/kept-results.ts'
import { lot, saleId } from '../../../testing/room.ts'

const reprice = (room: ConsignedRoom) =>
  room.ask({ type: 'link_consignors', bookId: saleId, reprice: 'mary' as SubjectId })

/** Mary's first lot sells at 10%, and her second at 20%. */
function sellAtTwoRates(room: ConsignedRoom) {
  room.setConsignor('mary')
  for (const number of ['1', '2']) room.consign(number, 'mary')
  const first = room.hammer('1')
  room.setConsignor('mary', { terms: flatRate(20) })
  return { first, second: room.hammer('2') }
}

describe('a purchase keeps its terms', () => {
  test('CONSIGN3: each replacement inherits them, also after a restart', () => {
    const room = new ConsignedRoom()
    const { first, second } = sellAtTwoRates(room)
    room.enter('bob')
    const lowered = room.correct(first, { price: 99_000 })
    expect(lowered.commission).toBe(9_900)

    room.check()
    expect(room.correct(lowered, { price: 50_000, bidderId: 'bob' }).commission).toBe(5_000)
    expect(room.correct(second, { price: 50_000 }).commission).toBe(10_000)
    expect(room.statement('mary')?.lots.map(({ terms }) => terms)).toEqual([flatRate(10), flatRate(20)])
  })

  test('CONSIGN3: repricing does what its preview shows, and replacements inherit the new terms', () => {
    const room = new ConsignedRoom()
    const { first } = sellAtTwoRates(room)
    expect(room.statement('mary')).toMatchObject({ commission: 30_000, repricing: { commission: 40_000 } })

    reprice(room)
    expect(room.statement('mary')?.commission).toBe(40_000)
    expect(room.statement('mary')?.repricing).toBeUndefined()
    expect(room.correct(first, { price: 50_000 }).commission).toBe(10_000)
  })

  test('CONSIGN3: repricing replaces terms that give the same amount at the present price', () => {
    const room = new ConsignedRoom()
    room.setConsignor('mary')
    room.consign('1', 'mary')
    const sold = room.hammer('1')
    room.setConsignor('mary', { terms: { ...flatRate(10), minimum: 8_000 } })

    reprice(room)
    expect(room.correct(sold, { price: 50_000 }).commission).toBe(8_000)
  })

  test('CONSIGN10: the upgrade changes no amount, and the statement lists what differs', () => {
    const room = new ConsignedRoom().dropKeptResults()
    const wrong = room.correct(sellAtTwoRates(room).first, { price: 99_000 })

    room.switchOnKeptResults()
    expect(room.statement('mary')?.lots).toMatchObject([
      { commission: 19_800, commissionByTerms: 9_900, terms: flatRate(10) },
      { commission: 20_000, terms: flatRate(20) },
    ])
    expect(room.statement('mary')?.lots[1]).not.toHaveProperty('commissionByTerms')
    expect(room.correct(wrong, { price: 98_000 }).commission).toBe(9_800)
  })

  test('CONSIGN10: a sold lot whose code went to somebody else before the upgrade is listed', () => {
    const room = new ConsignedRoom().dropKeptResults()
    room.setConsignor('mary', { code: 'MB' })
    room.consign('1', 'MB')
    room.hammer('1')
    room.setConsignor('mary', { code: 'MBR' })
    room.setConsignor('mark', { code: 'MB' })

    room.switchOnKeptResults()
    expect(room.statement('mary')?.lots).toMatchObject([{ commission: 10_000, namesOther: true }])
  })
})

describe('a lot keeps its consignor', () => {
  function passCodeOn(room: ConsignedRoom): void {
    room.setConsignor('mary', { code: 'MBR' })
    room.setConsignor('mark', { code: 'MB' })
  }

  test.each(['before', 'after'])('CONSIGN9: if it was entered %s the upgrade', (when) => {
    const room = when === 'before' ? new ConsignedRoom().dropKeptResults() : new ConsignedRoom()
    room.consign('1', 'mb')
    room.setConsignor('mary', { code: 'MB' })
    room.switchOnKeptResults()
    room.restart()
    passCodeOn(room)
    room.consign('2', 'MB')
    room.check()

    room.enter('mary')
    expect(room.bid('mary', 100_000, 'max', lot('1'))).toMatchObject({ code: 'related_account' })
    expect([room.hammer('1').consignorId, room.hammer('2').consignorId]).toEqual(['mary', 'mark'])
  })

  test('CONSIGN9: if it sold and lost its code before the upgrade, and is reopened after', () => {
    const room = new ConsignedRoom().dropKeptResults()
    room.setConsignor('mary', { code: 'MB' })
    room.consign('1', 'MB')
    room.hammer('1')
    room.setConsignor('mary', { code: 'MBR' })

    room.switchOnKeptResults()
    room.setConsignor('mark', { code: 'MB' })
    expect(room.clerk('reopen_lot', '1')).toMatchObject({ ok: true })
    room.manage('close_auction', 'sam', lot('1'))
    expect(room.live()).toMatchObject([{ consignorId: 'mary' }])
  })

  test('CONSIGN9: until that field is edited', () => {
    const room = new ConsignedRoom()
    room.setConsignor('mary', { code: 'MB' })
    room.consign('1', 'MB')
    passCodeOn(room)
    room.editPrivate('1', [
      ['consignor', 'MBR'],
      ['location', 'Shelf 4'],
    ])
    expect(room.hammer('1').consignorId).toBe('mary')

    room.editPrivate('1', [['consignor', 'mark']])
    expect(room.live()).toMatchObject([{ consignorId: 'mark' }])
  })

  test('CONSIGN9: when a namesake is added, and when it is listed again', () => {
    const room = new ConsignedRoom()
    room.setConsignor('mary')
    room.consign('1', 'mary')
    room.setConsignor('namesake', { names: ['mary'], code: 'M2' })
    room.manage('close_auction', 'sam', lot('1'))
    room.onBook('relist_auction', { auctionId: lot('1'), newId: 'again', serverId: 's1' })

    expect(room.hammer('1A').consignorId).toBe('mary')
  })

  test('CONSIGN9: when the member of staff who entered the consignor leaves the sale', () => {
    const room = new ConsignedRoom()
    room.setConsignor('mary', { code: 'MB', ownerId: 'abe' as SubjectId })
    room.consign('1', 'MB')
    room.onBook('set_sale_staff', { saleId, staffId: 'abe', jobs: [] })

    expect(room.hammer('1').consignorId).toBe('mary')
  })

  test.each([
    ['sam', 'theirs'],
    ['abe', 'mary'],
  ])('CONSIGN9: if %s adds a private consignor with a code of the house, the lot goes to %s', (owner, id) => {
    const room = new ConsignedRoom()
    room.setConsignor('mary', { code: '101' })
    room.consign('1', '101')
    room.setConsignor('theirs', { code: '101', ownerId: owner as SubjectId })
    room.setConsignor('theirs', { code: '102' })

    expect(room.hammer('1').consignorId).toBe(id)
  })

  test('CONSIGN9: the lot of an erased consignor goes to no namesake', () => {
    const room = new ConsignedRoom()
    room.setConsignor('mary')
    room.consign('1', 'mary')
    room.setConsignor('mary', { names: [] })
    room.setConsignor('namesake', { names: ['mary'] })

    expect(room.hammer('1').consignorId).toBeUndefined()
  })
})

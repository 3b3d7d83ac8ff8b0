import { describe, expect, test } from 'vitest'
import type { AuctionId, SubjectId } from '../../../../../protocol/ids.ts'
import { readConsignorText } from '../../../engine/auctions/sales/drafts/private-fields.ts'
import { ConsignedRoom, flatRate } from '../../../testing/kept-results.ts'
import { lot, saleId } from '../../../testing/room.ts'
import { isRepairingTexts } from './lot-texts.ts'

const readTexts = (room: ConsignedRoom, ...numbers: string[]): (string | undefined)[] =>
  numbers.map((number) => readConsignorText(room.state.privates.get(lot(number) as AuctionId)))

describe("a lot's text names the consignor who is paid", () => {
  test('CONSIGN11: a code stays a code and a name a name, and a removed code becomes the name', () => {
    const room = new ConsignedRoom()
    room.setConsignor('mary', { names: ['Mary Brown'], code: 'MB' })
    room.consign('1', 'mb')
    room.consign('2', 'BROWN, Mary')

    room.setConsignor('mary', { code: 'MBR' })
    expect(readTexts(room, '1', '2')).toEqual(['MBR', 'BROWN, Mary'])
    room.restart()
    room.setConsignor('mary', { names: ['Mary Green', 'Mary Brown'] })
    expect(readTexts(room, '1', '2')).toEqual(['MBR', 'Mary Green'])
    room.setConsignor('mary', { code: undefined as never })
    expect(readTexts(room, '1', '2')).toEqual(['Mary Green', 'Mary Green'])
    room.check()
  })

  test('CONSIGN11: a name that a namesake makes ambiguous becomes the code', () => {
    const room = new ConsignedRoom()
    room.setConsignor('mary', { code: 'M1' })
    room.consign('1', 'mary')
    room.setConsignor('namesake', { names: ['mary'], code: 'M2' })

    expect(readTexts(room, '1')).toEqual(['M1'])
  })

  test("CONSIGN11: a code that finds another consignor after a change of the sale's staff becomes the name", () => {
    const room = new ConsignedRoom()
    room.setConsignor('mary', { code: 'MB', ownerId: 'abe' as SubjectId })
    room.setConsignor('mark', { code: 'MB', ownerId: 'zoe' as SubjectId })
    room.consign('1', 'MB')
    room.onBook('set_sale_staff', { saleId, staffId: 'zoe', jobs: ['manager'] })

    expect(readTexts(room, '1')).toEqual(['mary'])
  })

  test('CONSIGN11: the upgrade repairs the texts of earlier releases in steps, and changes no amount', () => {
    const room = new ConsignedRoom().dropKeptResults()
    room.setConsignor('mary', { code: 'MB' })
    room.consign('1', 'MB')
    room.hammer('1')
    room.setConsignor('mary', { code: 'M1' })
    room.setConsignor('mark', { code: 'MB' })

    room.switchOnKeptResults()
    const numbers = Array.from({ length: 210 }, (_, at) => String(at + 2))
    for (const number of numbers) room.consign(number, 'M1')
    room.consign('300', 'MB')
    room.setConsignor('mary', { code: 'M2' })
    const purchases = structuredClone(room.live())

    room.switchOnFeature('counted_book')
    room.restart()
    room.enter('bob')
    expect(isRepairingTexts(room.state)).toBe(true)
    room.restart()
    room.enter('cy')
    expect(isRepairingTexts(room.state)).toBe(false)

    expect(new Set(readTexts(room, '1', ...numbers))).toEqual(new Set(['M2']))
    expect(readTexts(room, '300')).toEqual(['MB'])
    expect(room.live()).toEqual(purchases)
    expect(room.statement('mary')?.lots[0]).not.toHaveProperty('namesOther')
    room.check()
  })

  test('CONSIGN13: a lot remembers its first text and the latest seven, until the field is edited', () => {
    const room = new ConsignedRoom()
    const findFormerTexts = () => room.state.privates.findFormerTexts(lot('1') as AuctionId)
    room.setConsignor('eve', { code: 'A' })
    room.consign('1', 'A')
    for (const code of 'BCDEFGHIJK') room.setConsignor('eve', { code })
    room.restart()
    expect(findFormerTexts()).toEqual([...'ADEFGHIJ'])

    room.setConsignor('eve', { code: 'J' })
    room.editPrivate('1', [
      ['consignor', 'J'],
      ['shelf', '4'],
    ])
    expect(findFormerTexts()).toEqual([...'ADEFGHIK'])

    room.editPrivate('1', [['consignor', 'A']])
    expect(findFormerTexts()).toBeUndefined()
    room.check()
  })

  test('CONSIGN12: a copy of the entry lets the same lots go, unless they have changed hands since', () => {
    const room = new ConsignedRoom()
    room.setConsignor('eve', { code: '21' })
    room.setConsignor('fay', { code: '30' })
    for (const number of ['1', '2', '3']) room.consign(number, '21')
    for (const number of ['1', '2', '3']) room.hammer(number)
    room.editPrivate('3', [['consignor', '30']])

    const known = room.state.consignors.get('eve' as SubjectId) ?? expect.fail('no entry')
    const leftLotIds = [lot('2'), lot('3')] as AuctionId[]
    const consignor = { ...known, version: 3, code: '12', leftLotIds }
    room.ask({ type: 'set_consignor', consignor, isCopy: true })
    room.setConsignor('dan', { code: '21', terms: flatRate(20) })
    room.ask({ type: 'link_consignors', bookId: saleId })

    expect(readTexts(room, '1', '2', '3')).toEqual(['12', '21', '30'])
    expect(room.live()).toMatchObject([
      { consignorId: 'eve', commission: 10_000 },
      { consignorId: 'dan', commission: 20_000 },
      { consignorId: 'fay' },
    ])
    room.check()
  })
})

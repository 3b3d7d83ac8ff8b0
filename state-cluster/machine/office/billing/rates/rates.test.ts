import { expect, it } from 'vitest'
import { lot } from '../../../testing/room.ts'
import { buildRates, WholeSaleRoom } from '../../../testing/whole-sale.ts'

const listTotals = (room: WholeSaleRoom) => Object.fromEntries(room.live().map((one) => [one.lot, one.total]))

it('RATES1: a higher premium and fee apply only to later bids, and tax applies to all', () => {
  const room = new WholeSaleRoom({ charges: buildRates(10) })
  room.sell('1', 'ann')
  room.lot('2')
  room.accept('ann', 1_000, 'exact', lot('2'))
  room.edit({ charges: buildRates(20, 10, 5) })
  room.restart().sell('3', 'bob')
  room.control('close')
  expect(listTotals(room)).toEqual({ 1: 1_110, 2: 1_110, 3: 1_225 })
  for (const { id: purchaseId } of room.live())
    room.onBook('correct_purchase', { purchaseId, price: 2_000, reason: 'Misheard' })
  expect(listTotals(room)).toEqual({ 1: 2_220, 2: 2_220, 3: 2_445 })
  room.check()
})

it('RATES1: written and room bids keep the premium of their time', () => {
  const room = new WholeSaleRoom({ charges: buildRates(10), mode: 'live' })
  for (const number of ['1', '2', '3']) room.lot(number, { openingBid: 1_000 })
  room.enter('ann')
  room.clerk('enter_written_bid', '1', { paddle: 1, kind: 'written', amount: 5_000 })
  for (const number of ['2', '3']) {
    room.clerk('open_lot', number)
    room.clerk('place_floor_bid', number, { paddle: 0, amount: 1_000 })
    room.edit({ charges: buildRates(20, 10) })
    room.clerk('hammer_lot', number, { paddle: 1 })
  }
  room.control('close')
  expect(listTotals(room)).toEqual({ 1: 1_110, 2: 1_110, 3: 1_220 })
})

it('RATES2: invoices are replaced and sent, and payments move to the new ones', () => {
  const room = new WholeSaleRoom({ charges: buildRates(25, 20) })
  for (const [at, buyer] of ['ann', 'bob', 'cy'].entries()) room.sell(String(at + 1), buyer)
  room.addLine('bob', 'shipping', 100, true)
  room.pay(room.invoice('ann'), 1_300)
  room.invoice('bob')
  room.edit({ charges: buildRates(20, 10) })
  expect(room.invoices()).toMatchObject([
    { balance: -80 },
    { balance: 0 },
    { total: 1_220, balance: 0, recipient: { name: 'ANN' } },
    { total: 1_330, balance: 1_330 },
  ])
  const mailed = room.outbox().flatMap(({ auctionId, kind }) => (kind === 'INVOICE' ? [auctionId] : []))
  for (const { id } of room.invoices().slice(2)) expect(mailed).toContain(id)
  room.check()
})

it('RATES2: a credit on an extra line outlasts a new tax rate', () => {
  const room = new WholeSaleRoom({ charges: buildRates(0, 20) })
  room.enter('ann')
  room.addLine('ann', 'shipping', 1_000, true)
  room.credit(room.invoice('ann'), { amount: 600 })
  room.edit({ charges: buildRates(0, 10) })
  expect(room.invoices().map(({ balance }) => balance)).toEqual([0, 550])
})

it('RATES3: a limit, approval and cards can be required after a bid, which stands', () => {
  const room = new WholeSaleRoom()
  room.lot('1')
  room.enter('ann', 'bob')
  room.accept('ann', 1_000, 'exact', lot('1'))
  room.edit({ limit: 500, requiresCard: true })
  expect(room.refuse('bob', 2_000, 'max', lot('1')).code).toBe('over_limit')
  expect(room.enter('cy')).toMatchObject({ status: 'waiting' })
  room.edit({ requiresCard: null })
  expect(room.paddle('cy')?.status).toBe('approved')
  room.edit({ needsApproval: true })
  expect(room.enter('dee')).toMatchObject({ status: 'waiting' })
  room.control('close')
  expect(room.live()).toMatchObject([{ bidderId: 'ann', price: 1_000 }])
})

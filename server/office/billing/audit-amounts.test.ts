import { afterAll, beforeAll, expect, test } from 'vitest'
import type { CustomerTransferBody } from '../../../protocol/office/billing/customers.ts'
import type { SaleHistoryBody } from '../../../protocol/office/sale-staff.ts'
import { CustomerHouse } from '../../testing/customer-house.ts'

const office = new CustomerHouse()
beforeAll(() => office.start(), 120_000)
afterAll(() => office.close())

const readActs = async ({ path }: { readonly path: string }, act: string) =>
  (await office.send<SaleHistoryBody>(`${path}/history`)).entries.filter((one) => one.act === act)

test("PERMIT9 each sale's History and till have their part of a payment on an account, and of its undoing", async () => {
  const person = await office.addCustomer('Ann')
  const sales = [await office.holdSale([[person, 300]]), await office.holdSale([[person, 500]])] as const
  const account = `/people/${person}/account`
  const { transferId } = await office.send<CustomerTransferBody>(`${account}/payments`, {
    amount: 700,
    method: 'cash',
  })
  const parts = [
    [sales[0], 300],
    [sales[1], 400],
  ] as const
  for (const [sale, amount] of parts) {
    expect(await readActs(sale, 'pay_customer_account')).toMatchObject([
      {
        person,
        personName: 'Ann',
        line: 'Recorded a payment',
        amounts: [{ name: 'amount', before: 0, after: amount }],
      },
    ])
    expect(await office.send(`${sale.path}/till`)).toMatchObject({
      methods: [{ method: 'cash', received: amount }],
    })
  }
  await office.send(`${account}/transfers/${transferId}/undo`, { reason: 'Keyed wrongly' })
  for (const [sale, amount] of parts) {
    expect(await readActs(sale, 'undo_customer_transfer')).toMatchObject([
      { person, amounts: [{ name: 'amount', before: amount, after: 0 }] },
    ])
    expect(await office.send(`${sale.path}/till`)).toMatchObject({ methods: [] })
  }
})

test('PERMIT9 a set-off is in the History of the sale that it draws from, and of the sale that it pays', async () => {
  const dealer = await office.addCustomer('Dealer')
  const person = await office.addCustomer('Bob')
  const sold = await office.holdSale([[dealer, 1_000, 'Bob']])
  const bought = await office.holdSale([[person, 400]])
  await office.send(`/people/${person}/account/set-offs`, {})
  expect(await readActs(sold, 'set_off')).toMatchObject([
    { person, amounts: [{ name: 'paidOut', after: 400 }] },
  ])
  expect(await readActs(bought, 'set_off')).toMatchObject([
    { person, amounts: [{ name: 'amount', after: 400 }] },
  ])
})

test('PERMIT9 a merge names both people, in the History of each sale that it reaches', async () => {
  const kept = (await office.send('/people', { name: 'Cy Kept' })).id
  const duplicateId = (await office.send('/people', { name: 'Cy Twice' })).id
  const sale = await office.holdSale([[duplicateId, 100]])
  await office.send(`/buyers/${kept}/merge`, { duplicateId })
  expect(await readActs(sale, 'merge_people')).toMatchObject([{ object: kept, person: duplicateId }])
})

test("PERMIT9 the close of a whole sale shows what its lots add to each buyer's bill", async () => {
  const { id: saleId } = await office.send('/sales', { title: 'Clocks' })
  const sale = { path: `/sales/${saleId}` }
  await office.send('/people', { name: 'Dee', saleId, paddle: 7 })
  for (const lot of ['1', '2']) {
    const { id } = await office.send(`${sale.path}/lots`, {
      lot,
      title: 'A clock',
      openingBid: 100,
      durationMs: 3_600_000,
    })
    await office.send(`/auctions/${id}/floor-bid`, { paddle: 7, amount: 300 })
  }

  await office.send(`${sale.path}/close`, {})
  expect(await readActs(sale, 'close_sale')).toMatchObject([
    { amounts: [{ name: 'owed7', before: 0, after: 600 }] },
  ])
})

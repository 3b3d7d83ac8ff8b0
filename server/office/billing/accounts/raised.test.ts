/** The overview, the workbook and the letters state the same figure for what a sale has raised. */
import readWorkbook from 'read-excel-file/node'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { TestHouse } from '../../../testing/test-server.ts'

let house: TestHouse
beforeAll(async () => {
  house = await TestHouse.open({ settings: { requestsBurst: 10_000 } })
})
afterAll(() => house.close())

async function send(path: string, body?: object) {
  const { status, text } = await house.ask(path, { token: house.operatorToken, body })
  expect(status, `${path}: ${text}`).toBeLessThan(300)
  return JSON.parse(text)
}

const reason = 'Agreed with the guest'

/** Ann has won a donated basket for 90.00, and pledged 50.00. */
async function openGala() {
  const { id: saleId } = await send('/sales', { title: 'Gala', mode: 'live' })
  const path = `/sales/${saleId}`
  const { id: bidderId } = await send('/people', { name: `Ann of ${saleId}`, saleId, paddle: 1 })
  const lot = { lot: '1', title: 'Basket', openingBid: 100, private: { donor: 'Vine Shop' } }
  await send(`/auctions/${(await send(`${path}/lots`, lot)).id}/paper-result`, { paddle: 1, amount: 90_00 })
  await send(`${path}/donations`, { paddle: 1, amount: 50_00 })

  async function readSheet(name: string) {
    const headers = { authorization: `Bearer ${house.operatorToken}` }
    const response = await fetch(`${house.server.url}${path}/workbook`, { headers })
    const sheets = await readWorkbook(Buffer.from(await response.arrayBuffer()))
    return sheets.find(({ sheet }) => sheet === name)?.data.slice(1) ?? []
  }

  /** The amounts are in cents. */
  async function expectRaised(bids: number, donations: number): Promise<void> {
    const readLetterAmount = async (kind: string) =>
      (await send(`${path}/letters/${kind}`)).recipients[0]?.amount ?? 0
    expect(await send(`${path}/progress`)).toMatchObject({ bids, donations })
    expect((await readSheet('Donors')).map((row) => row[6])).toEqual([bids / 100, donations / 100])
    expect(await readLetterAmount('donors')).toBe(bids)
    expect(await readLetterAmount('buyers')).toBe(bids + donations)
  }

  const issue = async () => `/invoices/${(await send(`${path}/invoices`, {})).invoices.at(-1).id}`
  return { bidderId, expectRaised, issue, path, readSheet, saleId }
}

test('GIVE7: a write-off lowers every figure, and the Donors sheet says which pledges are paid', async () => {
  const { expectRaised, issue, readSheet } = await openGala()
  const readStatus = async () => (await readSheet('Donors'))[1]?.at(-1)
  expect(await readStatus()).toBe('not invoiced')

  const invoice = await issue()
  await send(`${invoice}/payments`, { amount: 20_00, method: 'cash' })
  await expectRaised(90_00, 50_00)
  expect(await readStatus()).toBe('not paid in full')

  await send(`${invoice}/write-off`, { reason })
  await expectRaised(20_00, 0)
  expect(await readStatus()).toBe('written off')

  await send(`${invoice}/payments`, { amount: 120_00, method: 'cash' })
  await expectRaised(90_00, 50_00)
  expect(await readStatus()).toBe('paid')
})

test.each([
  ['a part of the lot', 30_00, 60_00, 50_00],
  ['the lot and a part of the pledge', 100_00, 0, 40_00],
])(
  'GIVE7: a discount of %s counts the same before and after its invoice',
  async (_, amount, bids, donations) => {
    const { bidderId, expectRaised, issue, path } = await openGala()
    await send(`${path}/invoice-lines`, { bidderId, kind: 'discount', amount })
    await expectRaised(bids, donations)

    await issue()
    await expectRaised(bids, donations)
  },
)

test("Winners shows an allowance, and its refund does not hide another guest's debt", async () => {
  const { expectRaised, issue, path, readSheet, saleId } = await openGala()
  const invoice = await issue()
  await send(`${invoice}/payments`, { amount: 140_00, method: 'cash' })
  await send(`${invoice}/credit-notes`, { amount: 30_00, reason })
  await expectRaised(60_00, 50_00)
  expect((await readSheet('Winners'))[0]?.slice(-3)).toEqual(['paid', -30, 60])

  await send('/people', { name: 'Bob', saleId, paddle: 2 })
  await send(`${path}/donations`, { paddle: 2, amount: 45_00 })
  expect(await send(`${path}/totals`)).toMatchObject({ outstanding: 15_00, debts: 45_00 })
  expect(await readSheet('Totals')).toEqual(
    expect.arrayContaining([
      ['Outstanding', 45],
      ['Refunds due', 30],
    ]),
  )
})

test("a discount that waits for a later purchase does not hide another guest's debt", async () => {
  const { path, saleId } = await openGala()
  const { id: bidderId } = await send('/people', { name: 'Cy', saleId, paddle: 2 })
  const pledge = await send(`${path}/donations`, { paddle: 2, amount: 45_00 })
  await send(`${path}/invoice-lines`, { bidderId, kind: 'discount', amount: 40_00 })
  await house.ask(`${path}/donations/${pledge.id}`, { token: house.operatorToken, method: 'DELETE' })

  expect(await send(`${path}/totals`)).toMatchObject({ outstanding: 100_00, debts: 140_00 })
})

import { extractText } from 'unpdf'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { CustomerHistoryBody } from '../../../../protocol/office/billing/customers.ts'
import type { InvoiceBody, InvoicesBody } from '../../../../protocol/office/billing/invoices.ts'
import { CustomerHouse } from '../../../testing/customer-house.ts'

const office = new CustomerHouse()
beforeAll(() => office.start(), 120_000)
afterAll(() => office.close())

const reason = 'Not as described'
const readHistory = async (id: string) =>
  (await office.send<CustomerHistoryBody>(`/people/${id}/account/history`)).entries

async function readPdf(path: string): Promise<string> {
  const { house } = office
  const response = await fetch(`${house.server.url}${path}/pdf`, {
    headers: { authorization: `Bearer ${house.operatorToken}` },
  })
  const { text } = await extractText(new Uint8Array(await response.arrayBuffer()), { mergePages: true })
  return text.replace(/\s+/g, ' ')
}

test('CUSTOMER1: returns, corrections and expenses add to a history and keep its entries', async () => {
  const id = await office.addCustomer('Cleo')
  const buyer = await office.addCustomer('Ann')
  const { invoices, path } = await office.holdSale([
    [buyer, 500, 'Cleo'],
    [buyer, 100, 'Cleo'],
  ])
  const findLine = (price: number) => invoices[0]?.lines.find((line) => line.price === price)?.id
  const statement = `${path}/statements/${id}`
  await office.send(`${statement}/payouts`, { amount: 540, method: 'cash' })
  const before = await readHistory(id)
  await office.send(`/invoices/${invoices[0]?.id}/credit-notes`, { reason, lines: [findLine(100)] })
  await office.send(`/purchases/${findLine(500)}/correction`, { reason, price: 700 })
  const { expenses } = await office.send<{ expenses: { id: string }[] }>(`${statement}/expenses`, {
    description: 'Van',
    amount: 30,
  })
  await office.send(`${statement}/expenses/${expenses[0]?.id}`, undefined, { method: 'DELETE' })
  await office.restart()
  expect(await readHistory(id)).toMatchObject([
    ...before,
    { kind: 'proceeds_changed', reference: '2 · A chair', amount: 90, balance: 90 },
    { kind: 'proceeds_changed', reference: '1 · A chair', amount: -180, balance: -90 },
    { kind: 'expense', reference: 'Van', amount: 30, balance: -60 },
    { kind: 'proceeds_changed', reference: 'Van', amount: -30, balance: -90 },
  ])
  expect(await readPdf(`/people/${id}/account`)).toMatch(/Net proceeds.*Payout.*Change to proceeds.*Expense/)
}, 120_000)

test('CUSTOMER1: invoicing an old purchase keeps the running balances', async () => {
  const id = await office.addCustomer('Bob')
  const { path } = await office.holdSale([[id, 300]], { isInvoiced: false })
  await office.holdSale([[id, 500]])
  expect(await readHistory(id)).toMatchObject([{ balance: 500 }, { kind: 'uninvoiced', balance: 800 }])
  await office.send(`${path}/invoices`, {})
  expect(await readHistory(id)).toMatchObject([{ balance: 500 }, { kind: 'invoice', balance: 800 }])
})

test('a partial credit names the margin scheme, and null takes a lot out of it', async () => {
  const classes = [{ name: 'Art', marginScheme: { goods: 'art', taxBasisPoints: 2_000 } }]
  const { invoices, path } = await office.holdSale([[await office.addCustomer('Dan'), 500]], {
    terms: { charges: { classes } },
  })
  async function reclass(old: InvoiceBody | undefined, chargeClass: string | null) {
    await office.send(`/purchases/${old?.lines[0]?.id}/correction`, { reason, chargeClass, reinvoice: true })
    return (await office.send<InvoicesBody>(`${path}/invoices`)).invoices.at(-1)
  }
  const invoice = await reclass(invoices[0], 'Art')
  const notes = `/invoices/${invoice?.id}/credit-notes`
  await office.send(notes, { reason, amount: 50 })
  const { creditNotes } = await office.send<InvoiceBody>(`/invoices/${invoice?.id}`)
  expect(await readPdf(`${notes}/${creditNotes[0]?.id}`)).toContain('Margin scheme: works of art')
  expect((await reclass(invoice, null))?.lines[0]).not.toHaveProperty('chargeClass')
})

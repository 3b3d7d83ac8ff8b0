/** Law 6 on a receipt for two sales, one of which has a credit note before the observer looks. */
import { expect, test } from 'vitest'
import type { ReceivedMail } from '../support/mail-server.ts'
import type { Scene } from './laws/episode.ts'
import { LastWords } from './laws/last-word.ts'
import type { View } from './stories/view.ts'

const to = 'bob@example.invalid'
const link = 'Open the invoice: http://auction.invalid/#/invoice/clock%3Ai2'
const receipt = {
  to,
  subject: 'Your receipt for Spring, Clock',
  text: `We have put $140.00 towards your bill.\nInvoice INV-1: $50.00\nInvoice INV-2: $90.00\nTotal received: $140.00\nBalance due: $0.00\n\n${link}`,
} as ReceivedMail
const correction = {
  to,
  subject: 'Correction to invoice INV-2: Clock',
  text: `Refund due to you: $90.00\n\n${link}`,
} as ReceivedMail

const invoices = [
  { id: 'spring:i1', saleId: 'spring', number: 'INV-1', total: 5_000, credited: 0, balance: 0 },
  { id: 'clock:i2', saleId: 'clock', number: 'INV-2', total: 9_000, credited: 9_000, balance: -9_000 },
].map((invoice) => ({ ...invoice, bidderId: 'bob', payments: [] }))
const view = {
  invoices,
  people: { bob: { email: to } },
  realSales: [],
  findInvoice: (id: string) => invoices.find((invoice) => invoice.id === id),
  findSale: () => undefined,
  listFamily: () => ['bob'],
} as unknown as View

function listFalseTopics(...mail: ReceivedMail[]): string[] {
  const words = new LastWords().update({ after: view, mail } as unknown as Scene)
  expect(words.size).toBe(2)
  return [...words.values()].flatMap(({ ids, refute, topic }) => (refute(view, ids) ? topic : []))
}

test('the credit note needs a message, and then the receipt still stands for the other sale', () => {
  expect(listFalseTopics(receipt)).toEqual(['bill in clock'])
  expect(listFalseTopics(receipt, correction)).toEqual([])
})

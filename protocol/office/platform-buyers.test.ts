import { expect, test } from 'vitest'
import { completeBuyers } from './platform-buyers.ts'

type Given = { email?: string; phone?: string; postalAddress?: string; buyerNumber?: string }

const complete = (...rows: Given[]) =>
  completeBuyers(
    rows.map(({ buyerNumber, ...buyer }, at) => ({
      lot: String(at + 1),
      hammerPrice: 100,
      buyer: { name: 'Tia Twice', ...buyer },
      ...(buyerNumber && { buyerNumber }),
    })),
  )

const countBuyers = (...given: Given[]) =>
  new Set(complete(...given).rows.map(({ buyer, buyerNumber }) => JSON.stringify([buyer, buyerNumber]))).size

const mill = { postalAddress: '1 Mill Lane' }
const quay = { postalAddress: '2 The Quay' }

test.each<[Given, Given]>([
  [{}, mill],
  [{ email: 'tia@example.org' }, { email: '' }],
  [{ email: 'tia@example.org' }, { phone: '020 7946 0000' }],
  [
    { email: 'tia@example.org', ...mill },
    { email: 'Tia@example.org', ...quay },
  ],
  [
    { buyerNumber: '7', ...mill },
    { buyerNumber: '7', ...quay },
  ],
])('%o and %o are one buyer', (one, other) => {
  expect(countBuyers(one, other)).toBe(1)
})

test.each<[Given, Given]>([
  [mill, quay],
  [{ buyerNumber: '7' }, { buyerNumber: '8', ...mill }],
  [
    { email: 'tia@example.org', buyerNumber: '900' },
    { email: 'twice@example.org', buyerNumber: '900' },
  ],
])('%o and %o are two buyers', (one, other) => {
  expect(countBuyers(one, other)).toBe(2)
})

test('a bare name that fits two buyers gets the details of neither', () => {
  const { rows, unclear } = complete({}, mill, quay)
  expect(rows[0]?.buyer).toEqual({ name: 'Tia Twice' })
  expect([...unclear]).toEqual([0])
})

test('an e-mail address that fits two buyer numbers is given to neither', () => {
  expect(countBuyers({ email: 'tia@example.org' }, { buyerNumber: '1' }, { buyerNumber: '2' })).toBe(3)
})

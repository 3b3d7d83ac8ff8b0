import { expect, test } from 'vitest'
import type { Identity } from './identity.ts'
import { mayOpen } from './page-access.ts'
import { routeOf } from './route.ts'

const holding = (role: string): Identity => ({ token: '', id: 'ann', roles: [role] })

const readers: Readonly<Record<string, Identity | undefined>> = {
  visitor: undefined,
  bidder: holding('bidder'),
  volunteer: { ...holding('seller'), jobsOnly: true },
  bookkeeper: holding('bookkeeper'),
  seller: holding('seller'),
  auditor: holding('auditor'),
  operator: holding('operator'),
}

test.each([
  ['#/sale/gala', 'visitor bidder volunteer bookkeeper seller auditor operator'],
  ['#/projector/gala', 'visitor bidder volunteer bookkeeper seller auditor operator'],
  ['#/invoice/gala:i1', 'bidder volunteer bookkeeper seller auditor operator'],
  ['#/bids', 'bidder'],
  ['#/desk/gala', 'volunteer bookkeeper seller operator'],
  ['#/office/people', 'volunteer bookkeeper seller operator'],
  ['#/sell', 'seller operator'],
  ['#/reports', 'auditor operator'],
  ['#/office/setup', 'operator'],
])('SIGNIN10 %s opens for: %s', (hash, expected) => {
  const admitted = Object.keys(readers).filter((name) => mayOpen(readers[name], routeOf(hash)))
  expect(admitted.join(' ')).toBe(expected)
})

import { expect, it } from 'vitest'
import type { RequestId } from '../../../protocol/ids.ts'
import { hasPriceFallen, listHistory, nameLeadingLine } from './bid-history.ts'

const bid = (seq: number, bidder: string, highBidder: string, price: number) => ({
  seq,
  serverTime: seq,
  bidder,
  highBidder,
  price,
})

it('LIVE15 marks a room bid, but not the maximum that answers it', () => {
  const lines = listHistory([{ ...bid(2, 'paddle-2', 'paddle-1', 110), source: 'room' }])
  expect(lines.map(({ bidder, source }) => [bidder, source])).toEqual([
    ['paddle-2', 'room'],
    ['paddle-1', undefined],
  ])
})

it('shows no bidder at an amount that it did not bid', () => {
  const you = { amount: 130, kind: 'max', requestId: 'r' as RequestId } as const
  const lines = listHistory([
    bid(1, 'paddle-1', 'paddle-1', 50),
    bid(2, 'paddle-2', 'paddle-1', 110),
    bid(3, 'paddle-1', 'paddle-1', 110),
    { ...bid(4, 'paddle-3', 'paddle-1', 140), you },
    { ...bid(5, 'room', 'room', 900), retracted: true },
    bid(7, 'room', 'room', 900),
  ])
  expect(
    lines.map(({ amount, bidder, kind, retracted }) => [bidder, kind, amount, retracted].join(' ').trim()),
  ).toEqual([
    'paddle-1 bid 50',
    'paddle-2 outbid',
    'paddle-1 automatic 110',
    'paddle-1 raised',
    'paddle-3 outbid 130',
    'paddle-1 automatic 140',
    'room bid 900 true',
    'room bid 900',
  ])
})

it.each(['paddle-214', 'paddle-3'])(
  'LIVE3 strikes the automatic bids of a removed leader who became %s',
  (name) => {
    const bids = [
      bid(1, 'paddle-3', 'paddle-3', 50),
      { ...bid(2, 'paddle-1', 'paddle-1', 100), retracted: true as const },
      bid(4, 'paddle-2', name, 160),
      bid(5, 'paddle-1', name, 220),
    ].map((one, at) => ({ ...one, bidCount: at + 1 }))
    const lines = nameLeadingLine(listHistory(bids), { highBidder: 'paddle-1', price: 160 })
    expect(lines.filter(({ kind }) => kind === 'automatic')).toMatchObject([
      { bidder: name, retracted: true },
      { bidder: name, retracted: true },
    ])
  },
)

it('LIVE3 keeps the automatic bid of a leader who got a new number after a rival was struck out', () => {
  const lines = listHistory([
    { ...bid(1, 'paddle-1', 'paddle-1', 100), bidCount: 1 },
    { ...bid(2, 'paddle-3', 'paddle-3', 900), bidCount: 2, retracted: true },
    { ...bid(5, 'paddle-2', 'paddle-214', 160), bidCount: 2 },
  ])
  expect(lines.map(({ retracted }) => retracted)).toEqual([undefined, true, undefined, undefined])
  expect(nameLeadingLine(lines, { highBidder: 'paddle-2', price: 100 })).toEqual(lines)
})

it('a price has fallen only if it is below the last standing bid', () => {
  expect(hasPriceFallen([{ price: 3_000 }, { price: 8_500 }], 3_000)).toBe(true)
  expect(hasPriceFallen([{ price: 3_000 }, { price: 8_500 }], 8_500)).toBe(false)
  expect(hasPriceFallen([{ price: 3_000 }, { price: 8_500, retracted: true }], 3_000)).toBe(false)
  expect(hasPriceFallen([], 3_000)).toBe(false)
})

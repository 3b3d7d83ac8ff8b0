import { expect, test } from 'vitest'
import { playLotTotals } from '../../testing/lot-totals.ts'

test('TIMES6: the buyer is told of each win once, with the exact total', () => {
  const notices = playLotTotals()
    .outbox()
    .filter(({ kind }) => kind === 'WON_AUCTION' || kind.startsWith('WIN_'))
  expect(notices).toMatchObject(Array(4).fill({ kind: 'WON_AUCTION', price: 100_00 }))
})

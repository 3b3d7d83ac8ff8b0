import { expect, test } from 'vitest'
import { readHistoryLine } from './history-lines.ts'

test('PERMIT4 a mark on an order has its own line, and names its lot', () => {
  expect(readHistoryLine('mark_order', ['failed', '12A'])).toEqual({
    line: 'Marked an order as failed',
    lot: '12A',
  })
})

test('an event of an earlier release, which names no mark, keeps the general line', () => {
  expect(readHistoryLine('mark_order')).toEqual({ line: 'Marked an order' })
})

import { expect, test } from 'vitest'
import { readHistoryLine } from './history-lines.ts'
import { operations } from './index.ts'

test('PERMIT4 a mark on an order has its own line, and names its lot', () => {
  expect(readHistoryLine('mark_order', ['failed', '12A'])).toEqual({
    line: 'Marked an order as failed',
    lot: '12A',
  })
})

test('PERMIT4 confirming a parcel’s address is not called packing', () => {
  const readLine = (body: Record<string, string>) =>
    readHistoryLine('mark_order', [operations.markOrder.audit.mark?.read(body) ?? '']).line

  expect(readLine({ status: 'packed' })).toBe('Marked an order as packed')
  expect(readLine({ status: 'packed', addressVersion: 'ann/2' })).toBe('Confirmed a parcel’s new address')
})

test('an event of an earlier release, which names no mark, keeps the general line', () => {
  expect(readHistoryLine('mark_order')).toEqual({ line: 'Marked an order' })
})

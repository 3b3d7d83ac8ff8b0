import { expect, test } from 'vitest'
import { SiteSlots } from './site-slots.ts'

test('SELLER4 posts that time out together halve the slots once, and slow deliveries add none', () => {
  const slots = new SiteSlots()
  expect(slots.count(16, 1_000)).toBe(16)
  for (let count = 0; count < 9; count++) slots.noteTimeout(16, 1_000, 16_000)
  expect(slots.count(8, 16_000)).toBe(8)

  for (let count = 0; count < 100; count++) slots.noteDelivery(8, true, 9_000, 17_000)
  expect(slots.count(8, 17_000)).toBe(8)
  for (let count = 0; count < 16; count++) slots.noteDelivery(8, false, 17_000, 18_000)
  expect(slots.count(8, 18_000)).toBe(9)
})

test('SELLER4 a limit is forgotten once it has not been reached for 30 seconds', () => {
  const slots = new SiteSlots()
  slots.noteRefusal(16, 1_000)
  expect(slots.count(15, 20_000)).toBe(15)
  expect(slots.count(0, 50_000)).toBe(15)
  expect(slots.count(0, 50_001)).toBe(16)
})

import { expect, it } from 'vitest'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { view } from '../../core/testing/frames.ts'
import { describeSchedule, isSilent } from './sale-words.ts'

const sale = (fields: Partial<SaleBody>) => ({ timeZone: 'Asia/Tokyo', ...fields }) as SaleBody
const hourMs = 3_600_000

it("labels the date that matters next, in the sale's time zone", () => {
  const first = view({ opensAt: hourMs })
  expect(describeSchedule(sale({ closesAt: 2 * hourMs }), first, 0)).toMatch(/^Opens: .*1970.*10:00/)
  expect(describeSchedule(sale({ closesAt: 2 * hourMs }), first, hourMs)).toMatch(/^Bidding closes: .*11:00/)
  expect(describeSchedule(sale({}), first, hourMs)).toMatch(/^Opened: /)
})

it('never takes the date of a live sale from its lots, which have none', () => {
  expect(describeSchedule(sale({ mode: 'live' }), view({ opensAt: hourMs }), 0)).toBeUndefined()
})

it('treats a sale without a mode as silent if it has a closing time', () => {
  expect([sale({ closesAt: 1 }), sale({}), sale({ mode: 'live', closesAt: 1 })].map(isSilent)).toEqual([
    true,
    false,
    false,
  ])
})

it('after a failure has moved the lots, a sale shows their new closing time', () => {
  const moved = sale({ closesAt: 2 * hourMs, effectiveClosesAt: 3 * hourMs })
  expect(describeSchedule(moved, undefined, hourMs)).toMatch(/^Bidding closes: .*12:00/)
})

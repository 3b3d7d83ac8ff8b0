import { expect, test } from 'vitest'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { findSaleClock, findSectionClock } from './clock-state.ts'

const nowMs = 1_000_000
const later = nowMs + 60_000
const together = { firstAt: later, lastAt: later }
const counts = { version: '', count: 10, scheduled: 0, open: 10, over: 0, sold: 0, hammer: 0 }
const waiting = { scheduled: 9, open: 0, over: 1, withdrawn: 1 }

test.each([
  [{}, { count: 0, open: 0 }, undefined, { name: 'empty' }],
  [{ opensAt: later }, waiting, together, { name: 'ahead', count: 9, isLive: false }],
  [{}, {}, together, { name: 'closing', isTogether: true, open: 10 }],
  [{}, { front: '4' }, { ...together, lastAt: later + 1 }, { name: 'closing', isTogether: false, next: '4' }],
  [{ pausedAt: nowMs }, {}, undefined, { name: 'paused' }],
  [{}, { open: 0, over: 9 }, undefined, { name: 'paused' }],
  [{ mode: 'live' }, waiting, undefined, { name: 'uncalled', toGo: 9 }],
  [
    { mode: 'live', opensAt: later },
    { scheduled: 9, open: 1, live: { uncalled: '2..10', current: '1' } },
    undefined,
    { name: 'called', lotId: 's:1', toGo: 9 },
  ],
  [{}, { open: 0, over: 10, sold: 7, withdrawn: 1 }, undefined, { name: 'ended', sold: 7, count: 9 }],
])('RUN1 the clock of the sale %j with the lots %j', (terms, lots, closing, expected) => {
  const sale = { id: 's', ...terms } as SaleBody
  expect(findSaleClock(sale, { ...counts, ...lots }, closing, nowMs)).toMatchObject(expected)
})

test('RUN1 a gala’s live section does not count down to the opening of its silent lots', () => {
  const sections = [{ id: 'stage', title: 'Stage', mode: 'live' }]
  const sale = { id: 's', mode: 'silent', opensAt: later, sections } as unknown as SaleBody
  const lots = { count: 3, scheduled: 3, over: 0 }
  expect(findSectionClock(sale, { id: 'stage', ...lots }, nowMs)).toEqual({ name: 'uncalled', toGo: 3 })
  expect(findSectionClock(sale, { id: '~', ...lots, closesAt: later + 1 }, nowMs).name).toBe('ahead')
})

import { expect, test } from 'vitest'
import { describeProgress } from './progress.ts'

const nowMs = 1_800_000_000_000
const minuteMs = 60_000

test.each([
  ['closes soon', { open: 1, closesAt: nowMs + 40 * minuteMs }, 'Lots are closing now'],
  ['closes much later', { open: 1, closesAt: nowMs + 400 * minuteMs }, '1 lot to go'],
  ['has not opened', { scheduled: 1, closesAt: nowMs + 40 * minuteMs }, '1 lot to go'],
  ['is paused', {}, '1 lot to go'],
])('HOME1 after the closing time, a row tells of a last lot that %s', (_, counts, words) => {
  const sale = { closesAt: nowMs - minuteMs }
  const summary = { count: 10, over: 9, open: 0, scheduled: 0, ...counts }
  expect(describeProgress({ sale, summary, lotIds: [] }, nowMs)).toBe(words)
})

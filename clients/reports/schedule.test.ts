import { expect, test } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { Schedule, scheduleTickMs } from './schedule.ts'
import { houseOf, plan, runnerOf } from './testing/fixtures.ts'

test('a schedule waits for the end of a month, retries, and catches up after a restart', async () => {
  const clock = new ManualClock(Date.parse('2025-01-01T00:00:30Z'))
  const runner = runnerOf(houseOf([]), clock)
  const ran: string[] = []
  const open = () =>
    new Schedule({
      ...runner,
      unit: 'month',
      plansOf: (period) => [{ ...plan, ...period }],
      async run({ label }) {
        ran.push(label)
        return label !== '2024-11'
      },
    })
  const schedule = open()
  for (const expected of [['2024-11'], ['2024-11', '2024-12'], [], ['2024-11']]) {
    expect(await schedule.tick()).toBe(1)
    expect(ran.splice(0)).toEqual(expected)
    clock.advance(scheduleTickMs)
  }
  clock.advance(60 * 86_400_000)
  await open().tick()
  expect(ran).toEqual(['2024-11', '2024-12', '2025-01', '2025-02'])
})

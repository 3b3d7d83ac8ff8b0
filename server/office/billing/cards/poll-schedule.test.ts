import { expect, test } from 'vitest'
import { PollSchedule, type Waiting } from './poll-schedule.ts'

function countPolls(schedule: PollSchedule, ticks: number, waiting: Waiting, isComplete = true): number {
  let polls = 0
  for (let tick = 0; tick < ticks; tick++) {
    if (!schedule.tick(waiting)) continue
    schedule.noteResult(isComplete)
    polls++
  }
  return polls
}

test('CARD12 an idle server polls 4,320 times in 30 days', () => {
  expect(countPolls(new PollSchedule(), 172_800, 'nothing')).toBe(4_320)
})

test('CARD12 it polls at every tick while something is undecided, and for a while after activity', () => {
  const schedule = new PollSchedule()
  expect(countPolls(schedule, 100, 'fresh')).toBe(100)
  countPolls(schedule, 100, 'nothing')
  schedule.noteActivity()
  expect(countPolls(schedule, 79, 'nothing')).toBe(40)
})

test('CARD12 an abandoned page or a failing Stripe is polled less often', () => {
  expect(countPolls(new PollSchedule(), 800, 'stale')).toBe(100)
  expect(countPolls(new PollSchedule(), 800, 'fresh', false)).toBe(103)
})

import { describe, expect, test } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import { Scheduler } from '../../../lib/runtime/scheduler.ts'
import { Backlog } from './backlog.ts'

/** Simulates a cluster that completes bids at a given rate, in batches every 5 ms, under a given load. */
function scene() {
  const clock = new ManualClock()
  const backlog = new Backlog(clock, new Scheduler({ clock }).bids)
  let waiting = 0
  let most = 0
  let refused = 0
  const run = (ms: number, { offered, answered }: { offered: number; answered: number }): void => {
    most = 0
    refused = 0
    for (let passed = 0; passed < ms; passed += 5) {
      for (let count = 0; count < offered * 5; count++) {
        if (backlog.isFullFor('ann')) refused += 1
        else {
          backlog.add('ann')
          waiting += 1
        }
      }
      most = Math.max(most, waiting)
      clock.advance(5)
      const count = Math.min(waiting, answered * 5)
      if (count === 0) continue
      waiting -= count
      backlog.remove(Array(count).fill('ann'))
    }
  }
  return { backlog, run, most: () => most, refused: () => refused, waiting: () => waiting }
}

describe('the bids that may wait', () => {
  test('LOAD1: with ten times too many offered, those that wait are answered soon, and as many as ever', () => {
    const { run, most, refused } = scene()
    run(2_000, { offered: 4, answered: 5 })
    expect(refused()).toBe(0)
    run(5_000, { offered: 50, answered: 5 })
    run(5_000, { offered: 50, answered: 5 })
    expect(most()).toBeLessThanOrEqual(5 * 240)
    expect(most()).toBeGreaterThan(5 * 160)
    run(2_000, { offered: 0, answered: 5 })
    run(2_000, { offered: 4, answered: 5 })
    expect(refused()).toBe(0)
  })

  test("LOAD1: one bidder's flood gets no other bidder refused, but many bidders still reach the limit", () => {
    const { backlog, run, waiting } = scene()
    run(5_000, { offered: 50, answered: 5 })
    run(5, { offered: 50, answered: 0 })
    expect(backlog.isFullFor('ann')).toBe(true)

    let others = 0
    while (others < 10_000 && !backlog.isFullFor(`guest-${others}`)) backlog.add(`guest-${others++}`)
    expect(others).toBe(waiting() - 16)
  })

  test('LOAD1: a burst waits instead of being refused, however quiet it was before', () => {
    const { run, refused, waiting } = scene()
    run(60_000, { offered: 0.2, answered: 5 })
    for (let burst = 0; burst < 3; burst++) {
      run(5, { offered: 700, answered: 5 })
      expect(refused()).toBe(0)
      run(1_500, { offered: 1, answered: 5 })
      expect([refused(), waiting()]).toEqual([0, 0])
    }
  })

  test('LOAD1: a few may wait for a house that is very slow', () => {
    const { run, waiting } = scene()
    run(60_000, { offered: 2, answered: 0.2 })
    run(5_000, { offered: 2, answered: 0.2 })
    expect(waiting()).toBeGreaterThanOrEqual(255)
    expect(waiting()).toBeLessThanOrEqual(256)
  })

  test('LOAD2: while no leader answers, bids wait for the next one, and afterwards are not refused for it', () => {
    const { run, refused } = scene()
    run(10_000, { offered: 6, answered: 5 })
    run(1_000, { offered: 0, answered: 5 })
    run(500, { offered: 2, answered: 0 })
    expect(refused()).toBe(0)
    run(2_000, { offered: 2, answered: 5 })
    expect(refused()).toBe(0)
  })

  test('LOAD2: a house that is away for long does not gather bids without end', () => {
    const { run, waiting } = scene()
    run(60_000, { offered: 2, answered: 0 })
    expect(waiting()).toBeLessThanOrEqual(10 * 1_000)
  })

  test('LOAD3: the measure follows the house', () => {
    const { run, most } = scene()
    run(8_000, { offered: 60, answered: 40 })
    run(1_000, { offered: 60, answered: 40 })
    expect(most()).toBeGreaterThan(40 * 160)
    run(20_000, { offered: 60, answered: 4 })
    run(1_000, { offered: 60, answered: 4 })
    expect(most()).toBeLessThan(4 * 260)
  })
})

import { setImmediate as settle } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { SharedRead } from './shared-read.ts'

test.each([0, 1, 2, 3, 4])(
  'reads never overlap, for a caller who comes %i steps after one ends',
  async (steps) => {
    const running: (() => void)[] = []
    const shared = new SharedRead(() => new Promise<void>((end) => running.push(end)))
    const asked = [shared.ask(), shared.ask()]

    running.shift()?.()
    for (let step = 0; step < steps; step++) await Promise.resolve()
    asked.push(shared.ask())
    await settle()
    expect(running).toHaveLength(1)

    while (running.length > 0) {
      running.shift()?.()
      await settle()
    }
    await Promise.all(asked)
  },
)

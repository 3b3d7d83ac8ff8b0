import { expect, it } from 'vitest'
import { view } from '../testing/frames.ts'
import { OwnLots } from './own-lots.ts'

it('BOARD2 a late tick does not bring back a lot that has ended, but its reopening does', () => {
  const listeners = new Map<string, (event: object) => void>()
  const session = { on: listeners.set.bind(listeners) }
  const live = { query: () => ({ subscribe: () => () => undefined }) }
  const sizes: number[] = []
  const running = new OwnLots({ live, session } as never, ({ size }) => sizes.push(size))
  running.start()
  const lot = view({ seq: 2 })
  running.takeFromBoard([lot])

  listeners.get('private')?.({ type: 'lost', auctionId: lot.id, seq: 4 })
  running.takeFromBoard([{ ...lot, seq: 3 }])
  expect(sizes.at(-1)).toBe(0)

  running.takeFromBoard([{ ...lot, seq: 5 }])
  expect(sizes.at(-1)).toBe(1)
})

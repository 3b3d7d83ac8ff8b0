import { expect, it, vi } from 'vitest'
import { view } from '../../core/testing/frames.ts'
import type { LotApp } from '../base/app.ts'
import { RunningBids } from './running-bids.ts'

vi.mock('../base/follow-live.ts', () => ({ followLive: () => () => undefined }))
vi.mock('../base/rehearsal.ts', () => ({ isShownHere: () => true }))

it('BOARD2 a late tick does not bring back a lot that has ended, but its reopening does', () => {
  const listeners = new Map<string, (event: object) => void>()
  const session = { on: listeners.set.bind(listeners) }
  const running = new RunningBids({ identity: { roles: ['bidder'] }, session } as unknown as LotApp)
  const lot = view({ seq: 2 })
  running.takeFromBoard([lot])

  listeners.get('private')?.({ type: 'lost', auctionId: lot.id, seq: 4 })
  running.takeFromBoard([{ ...lot, seq: 3 }])
  expect(running.auctions.value.size).toBe(0)

  running.takeFromBoard([{ ...lot, seq: 5 }])
  expect(running.auctions.value.size).toBe(1)
})

import { expect, test } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { Visitors } from './visitors.ts'

test.each([
  ['a bidder', true, { roles: ['bidder'] }],
  ['an anonymous client', false, undefined],
  ['a token without a role', false, { roles: [] }],
  ['staff', false, { roles: ['seller'] }],
  ['a seller who may bid', false, { roles: ['seller', 'bidder'] }],
  ['an operator who may bid', false, { roles: ['operator', 'bidder'] }],
])('FAIR20 %s ends a wait: %s', (_, isVisitor, caller) => {
  const arrived = new Visitors(new ManualClock())
  arrived.noteArrival(caller)
  const heard = new Visitors(new ManualClock())
  heard.noteFrame(caller, 0)
  expect([arrived.quietMs, heard.quietMs].map(Number.isFinite)).toEqual([isVisitor, isVisitor])
})

test('FAIR20 a frame counts five seconds earlier, so the last sockets of a failing proxy end no hold', () => {
  const clock = new ManualClock()
  const visitors = new Visitors(clock)
  visitors.noteFrame({ roles: ['bidder'] }, clock.monotonicMs())
  clock.advance(1_000)
  expect(visitors.quietMs).toBe(6_000)
})

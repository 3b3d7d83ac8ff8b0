import { range } from 'es-toolkit'
import { expect, test } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { hashBidder } from '../../state-cluster/engine.ts'
import { ServiceWatch } from './service-watch.ts'
import { sampleVisitors, Visitors } from './visitors.ts'

test.each([
  ['a bidder', true, { subject: 'ann', roles: ['bidder'] }],
  ['an anonymous client', false, undefined],
  ['a token without a role', false, { subject: 'ann', roles: [] }],
  ['staff', false, { subject: 'ann', roles: ['seller'] }],
  ['a seller who may bid', false, { subject: 'ann', roles: ['seller', 'bidder'] }],
  ['an operator who may bid', false, { subject: 'ann', roles: ['operator', 'bidder'] }],
])('FAIR21 %s ends a wait: %s', (_, isVisitor, caller) => {
  const arrived = new Visitors(new ManualClock())
  arrived.noteArrival(caller)
  const heard = new Visitors(new ManualClock())
  heard.noteFrame(caller, 0)
  expect([arrived.quietMs, heard.quietMs].map(Number.isFinite)).toEqual([isVisitor, isVisitor])
})

test('FAIR21 a frame counts five seconds earlier, so the last sockets of a failing proxy end no hold', () => {
  const clock = new ManualClock()
  const visitors = new Visitors(clock)
  visitors.noteFrame({ subject: 'ann', roles: ['bidder'] }, clock.monotonicMs())
  clock.advance(1_000)
  expect(visitors.quietMs).toBe(6_000)
})

const identify = (subject: string) => ({ subject, roles: ['bidder'], issuedAtMs: 0 })

test('FAIR19 a heartbeat names up to twenty bidders, each once, and no staff or anonymous client', () => {
  const staff = { subject: 'sam', roles: ['seller', 'bidder'] }
  expect(sampleVisitors([undefined, staff, identify('ann'), identify('ann')])).toEqual([hashBidder('ann')])
  expect(sampleVisitors(range(50).map((at) => identify(`guest-${at}`)))).toHaveLength(20)
})

test('FAIR25 a missing bidder has returned only if their visit is later than the loss', () => {
  const clock = new ManualClock()
  const visitors = new Visitors(clock)
  visitors.rememberVisits()
  clock.advance(2_000)
  visitors.noteArrival(identify('ann'))
  visitors.noteArrival(identify('stranger'))
  visitors.noteFrame(identify('bob'), clock.monotonicMs())
  expect(visitors.listReturned(['ann', 'bob', 'cy'].map(hashBidder), 2_000)).toEqual([hashBidder('ann')])
})

test('FAIR19 polling bidders count as connected, and a stopping server keeps those that it sends away', () => {
  const watch = new ServiceWatch(new ManualClock())
  watch.notePoll(identify('bob'))
  watch.noteDrain([identify('ann'), undefined], 0)
  expect(watch.sampleConnected([])).toEqual(['ann', 'bob'].map(hashBidder))
})

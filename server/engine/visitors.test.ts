import { range } from 'es-toolkit'
import { expect, test } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import type { SubjectId } from '../../protocol/ids.ts'
import { hashBidder } from '../../state-cluster/engine.ts'
import { Standings } from './auth/standings.ts'
import { ServiceWatch } from './service-watch.ts'
import { sampleVisitors, Visitors } from './visitors.ts'

const underFee = { registered: new Map(), houseIds: new Set(['sam' as SubjectId]), hasFee: true }
const standings = Object.assign(new Standings(), { known: underFee })
const both = ['bidder', 'seller']

test.each([
  ['an independent seller who may bid', true, { subject: 'ann', roles: both, standings }],
  ['an independent seller who may not bid', false, { subject: 'ann', roles: ['seller'], standings }],
  ['a marketplace’s own staff', false, { subject: 'sam', roles: both, standings }],
  ['a marketplace’s operator', false, { subject: 'ann', roles: [...both, 'operator'], standings }],
  ['a seller where no fee is set', false, { subject: 'ann', roles: both, standings: new Standings() }],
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

test('FAIR21 the first independent seller after a restart counts once the standings are read', async () => {
  const unread = new Standings()
  const visitors = new Visitors(new ManualClock(), async () => {
    unread.known = underFee
  })
  visitors.noteArrival({ subject: 'ann', roles: both, standings: unread })
  await expect.poll(() => visitors.quietMs).toBe(0)
})

test.each([
  ['broke a second ago', 1006, 1_000, 20],
  ['were closed by a stopping proxy', 1001, 1_000, 20],
  ['broke six seconds ago', 1006, 6_000, 0],
  ['were closed by their clients', 1000, 1_000, 0],
])('FAIR19 bidders whose sockets %s, with code %i', (_, code, agoMs, count) => {
  const clock = new ManualClock()
  const watch = new ServiceWatch(clock)
  for (const at of range(30)) watch.noteClose(identify(`guest-${at}`), code)
  clock.advance(agoMs)
  expect(watch.sampleConnected([])).toHaveLength(count)

  watch.noteDrain([], 0)
  expect(watch.sentAway?.bidders ?? []).toHaveLength(count)
})

test('FAIR12 a planned stop does not wait for one phone that has just dropped out', () => {
  const watch = new ServiceWatch(new ManualClock())
  watch.noteClose(identify('bob'), 1006)
  watch.noteDrain([identify('ann')], 0)
  expect(watch.sentAway?.bidders).toEqual([hashBidder('ann')])
})

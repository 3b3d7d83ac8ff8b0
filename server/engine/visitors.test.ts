import { chunk, range } from 'es-toolkit'
import { expect, test, vi } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { hashBidder } from '../../state-cluster/engine.ts'
import { ServiceWatch } from './service-watch.ts'
import { Visitors } from './visitors.ts'

test.each([
  ['a bidder', true, { subject: 'ann', roles: ['bidder'] }],
  ['a bidder who also sells', true, { subject: 'ann', roles: ['seller', 'bidder'] }],
  ['an anonymous client', false, undefined],
  ['a token without a role', false, { subject: 'ann', roles: [] }],
  ['a seller who may not bid', false, { subject: 'ann', roles: ['seller'] }],
  ['invited staff who may bid', false, { subject: 'staff:sam', roles: ['seller', 'bidder'] }],
  ['an operator who may bid', false, { subject: 'ann', roles: ['operator', 'bidder'] }],
])('FAIR21 %s ends a wait: %s', (_, isBidder, caller) => {
  const arrived = new Visitors(new ManualClock())
  arrived.noteArrival(caller)
  const heard = new Visitors(new ManualClock())
  heard.noteFrame(caller, 0)
  expect([arrived.quietMs, heard.quietMs].map(Number.isFinite)).toEqual([isBidder, isBidder])
})

test('FAIR21 a frame counts five seconds earlier, so the last sockets of a failing proxy end no hold', () => {
  const clock = new ManualClock()
  const visitors = new Visitors(clock)
  visitors.noteFrame({ subject: 'ann', roles: ['bidder'] }, clock.monotonicMs())
  clock.advance(1_000)
  expect(visitors.quietMs).toBe(6_000)
})

const identify = (subject: string) => ({ subject, roles: ['bidder'], issuedAtMs: 0 })

const sortHashes = (subjects: readonly string[]): number[] => subjects.map(hashBidder).sort((x, y) => x - y)
const nameGuests = (count: number, prefix = 'guest'): string[] => range(count).map((at) => `${prefix}-${at}`)
const sample = (subjects: readonly string[]): readonly number[] =>
  new ServiceWatch(new ManualClock()).sampleConnected(subjects.map(identify))

test('FAIR19 a heartbeat names each bidder once, and no staff or anonymous client', () => {
  const staff = { subject: 'staff:sam', roles: ['seller', 'bidder'] }
  const connected = [undefined, staff, identify('ann'), identify('ann')]
  expect(new ServiceWatch(new ManualClock()).sampleConnected(connected)).toEqual([hashBidder('ann')])
})

test('FAIR19 a heartbeat names the 200 bidders with the smallest hashes, whoever came first', () => {
  const guests = nameGuests(1_000)
  expect(sample(guests)).toEqual(sortHashes(guests).slice(0, 200))
  expect(sample(guests.toReversed())).toEqual(sample(guests))
})

test('FAIR19 until the group takes a sample, a heartbeat names the first twenty, also at a planned stop', () => {
  const guests = nameGuests(72)
  const first = guests.slice(0, 20).map(hashBidder)
  const watch = new ServiceWatch(new ManualClock())
  expect(watch.sampleConnected(guests.map(identify), false)).toEqual(first)

  watch.noteDrain(guests.map(identify), 0)
  expect(watch.sampleConnected([], false)).toEqual(first)
})

test.each([72, 300, 3_000])('FAIR19 no third of a room of %i is half of its sample', (size) => {
  for (const room of range(40)) {
    const guests = nameGuests(size, `room-${room}`)
    const sampled = new Set(sample(guests))
    for (const third of chunk(guests, size / 3))
      expect(third.filter((guest) => sampled.has(hashBidder(guest))).length).toBeLessThan(sampled.size / 2)
  }
})

test.each([
  [60, 90],
  [30, 30],
])('FAIR19 with 30 bidders connected and %i just dropped, a heartbeat names %i', (dropped, count) => {
  const watch = new ServiceWatch(new ManualClock())
  for (const subject of nameGuests(dropped, 'venue')) watch.noteClose(identify(subject), 1006)
  expect(watch.sampleConnected(nameGuests(30).map(identify))).toHaveLength(count)
})

test('FAIR16 a lost bidder is back while their socket answers or they poll', () => {
  const clock = new ManualClock()
  const watch = new ServiceWatch(clock)
  const connect = (subject: string) => {
    const heardMs = clock.monotonicMs()
    return { identity: identify(subject), isOpen: true, heardMs, isPinged: false, ping: vi.fn() }
  }
  const silent = connect('ann')
  watch.notePoll(identify('bob'))
  clock.advance(2_000)
  const stranger = connect('stranger')
  const sockets = [silent, connect('cy'), stranger]
  watch.notePoll(identify('di'))
  watch.noteRequest(identify('ed'))

  const missing = ['ann', 'bob', 'cy', 'di', 'ed'].map(hashBidder)
  expect(watch.listReturned(sockets, missing, 1_000)).toEqual(['cy', 'di'].map(hashBidder))
  expect(silent.ping).toHaveBeenCalledOnce()

  clock.advance(3_000)
  silent.heardMs = clock.monotonicMs()
  expect(watch.listReturned(sockets, missing, 4_000)).toEqual(['ann', 'di'].map(hashBidder))
  expect(stranger.ping).not.toHaveBeenCalled()
})

test('FAIR19 polling bidders count as connected, and a stopping server keeps those that it sends away', () => {
  const watch = new ServiceWatch(new ManualClock())
  watch.notePoll(identify('bob'))
  watch.noteDrain([identify('ann'), undefined], 0)
  expect(watch.sampleConnected([])).toEqual(sortHashes(['ann', 'bob']))
})

test.each([
  ['broke a second ago', 1006, 1_000, 30],
  ['were closed by a stopping proxy', 1001, 1_000, 30],
  ['were abandoned by their clients', 4000, 1_000, 30],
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

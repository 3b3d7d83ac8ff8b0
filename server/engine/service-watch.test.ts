import { range } from 'es-toolkit'
import { describe, expect, test } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { Scheduler } from '../../lib/runtime/scheduler.ts'
import { hashBidder } from '../../state-cluster/engine.ts'
import type { Identity } from './auth/auth.ts'
import { toTokenSubject } from './auth/caller.ts'
import { Backlog } from './limits/backlog.ts'
import { ServiceWatch, type SocketProgress } from './service-watch.ts'

const identify = (name: string, issuedAtMs = 0): Identity => ({
  subject: toTokenSubject(name),
  roles: ['bidder'],
  issuedAtMs,
  expiresAtMs: Number.MAX_SAFE_INTEGER,
  isOwn: true,
})
const ann = identify('ann')

/** A server whose recovery has just begun. */
class Bench {
  readonly clock = new ManualClock()
  readonly watch = new ServiceWatch(this.clock)
  troubleAtMs: number | undefined = this.clock.nowMs()

  connect(
    person: Identity | undefined,
    progress: SocketProgress,
    waitedMs = 0,
  ): { progress: SocketProgress } {
    const socket = { progress }
    this.watch.noteSocket(person, () => socket.progress, waitedMs)
    return socket
  }

  /** Sends a heartbeat each second, after `act`. Returns how many of them said that the server is not serving. */
  countHeld(seconds: number, act?: (second: number) => void): number {
    return range(seconds).filter((second) => {
      this.clock.advance(1_000)
      act?.(second)
      this.watch.review(this.troubleAtMs)
      return this.watch.findWaitReason(this.clock.monotonicMs()) !== undefined
    }).length
  }
}

describe('a returning room', () => {
  test('FAIR15 holds lots until its last guest is served', () => {
    const bench = new Bench()
    const sockets = range(90).map((at) => bench.connect(identify(`guest-${at}`), 'waiting'))
    expect(
      bench.countHeld(90, (second) => Object.assign(sockets[second] ?? {}, { progress: 'served' })),
    ).toBe(90)
    expect(bench.countHeld(60)).toBeLessThan(2)
  })

  test('FAIR15 also waits while its tokens are verified', () => {
    const bench = new Bench()
    expect(bench.countHeld(60, (second) => bench.connect(identify(`guest-${second}`), 'served', 5_000))).toBe(
      60,
    )
  })

  test.each<[string, (bench: Bench, name: string) => unknown]>([
    ['anonymous sockets', (bench) => bench.connect(undefined, 'waiting', 5_000)],
    ['fresh accounts', (bench, name) => bench.connect(identify(name, bench.clock.nowMs()), 'waiting', 5_000)],
    ['people who cannot bid', (bench, name) => bench.connect({ ...identify(name), roles: [] }, 'waiting')],
    ['one person’s further sockets', (bench) => bench.connect(ann, 'waiting', 5_000)],
  ])('FAIR15 %s hold nothing', (_, connect) => {
    const bench = new Bench()
    bench.connect(ann, 'served')
    expect(bench.countHeld(100, (second) => range(30).map((at) => connect(bench, `${second}-${at}`)))).toBe(0)
  })

  test('FAIR15 one person’s reconnects hold nothing', () => {
    const bench = new Bench()
    let socket = bench.connect(ann, 'served')
    const reconnect = (second: number): void => {
      if (second % 5 !== 1) return
      socket.progress = 'closed'
      socket = bench.connect(ann, 'waiting', 5_000)
    }
    expect(bench.countHeld(100, reconnect)).toBe(0)
  })

  test('FAIR15 a bidder who is never served counts once, and one who asks for nothing does not', () => {
    const bench = new Bench()
    bench.connect(ann, 'waiting')
    bench.connect(identify('bob'), 'silent')
    expect(bench.countHeld(100)).toBe(2)
  })

  test('FAIR15 without a failure, a crowd holds nothing', () => {
    const bench = new Bench()
    bench.troubleAtMs = undefined
    for (const at of range(100)) bench.connect(identify(`guest-${at}`), 'waiting')
    expect(bench.countHeld(10)).toBe(0)
  })
})

describe('an overload', () => {
  function fill({ clock, watch }: Bench, nameBidder: (at: number) => string): Backlog {
    const backlog = new Backlog(clock, new Scheduler({ clock }).bids, (bidder) => watch.noteRefusal(bidder))
    for (const at of range(10_000)) backlog.add(nameBidder(at))
    return backlog
  }

  test('FAIR15 holds lots while an ordinary bidder retries, but not for ever', () => {
    const bench = new Bench()
    const backlog = fill(bench, (at) => `guest-${at}`)
    expect(bench.countHeld(200, () => backlog.noteRefusal(ann, () => undefined))).toBe(65)
  })

  test('FAIR15 accounts that are newer than the overload hold nothing', () => {
    const bench = new Bench()
    const { clock, watch } = bench
    watch.noteRefusal(ann)
    bench.countHeld(2)
    expect(
      bench.countHeld(100, (second) => watch.noteRefusal(identify(`new-${second}`, clock.nowMs()))),
    ).toBe(0)
  })

  test('FAIR15 a refusal is reported even if the next heartbeat is late', () => {
    const { clock, watch } = new Bench()
    const sentMs = clock.monotonicMs()
    watch.noteRefusal(ann)
    clock.advance(4_000)
    expect(watch.findWaitReason(sentMs)).toBe('busy')
  })
})

test('HTTP34 a request counts as a client for five minutes, but only a bidder’s', () => {
  const { clock, watch } = new Bench()
  watch.noteRequest({ ...ann, roles: ['operator'] })
  expect(watch.hasHttpClients).toBe(false)

  watch.noteRequest(ann)
  clock.advance(300_000)
  expect(watch.hasHttpClients).toBe(true)
  clock.advance(1)
  expect(watch.hasHttpClients).toBe(false)
})

describe('a planned stop', () => {
  test('FAIR12 does not wait for a bidder without a session', () => {
    const { watch } = new Bench()
    watch.noteRequest(ann)
    watch.noteDrain([], 5_000)
    expect(watch.sentAway).toBeUndefined()
  })

  test('FAIR12 sends away each bidder once, with or without a socket', () => {
    const { watch } = new Bench()
    watch.notePoll(identify('bob'))
    watch.noteDrain([ann, ann, undefined], 5_000)
    expect(watch.sentAway?.bidders.toSorted()).toEqual(['ann', 'bob'].map(hashBidder).toSorted())
  })

  test('FAIR12 a bidder has arrived once they are served, on a server that was already running', () => {
    const bench = new Bench()
    bench.connect(identify('earlier'), 'served')
    bench.countHeld(10)
    bench.connect(ann, 'served')
    bench.connect(identify('bob'), 'waiting')
    expect(bench.watch.listArrivals(0)).toEqual([])

    bench.countHeld(1)
    expect(bench.watch.listArrivals(1_000)).toEqual([hashBidder('ann')])
    expect(bench.watch.listArrivals(12_000)).toEqual([])
  })
})

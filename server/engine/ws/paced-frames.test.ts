import { describe, expect, test } from 'vitest'
import type { ClientFrame } from '../../../protocol/socket/client-frames.ts'
import { ownPacedFramesMax, PacedFrames, pacedFramesMax } from './paced-frames.ts'
import type { SocketSession } from './socket-session.ts'
import { TaskScheduler } from './task-scheduler.ts'

class Bench {
  readonly handled: { readonly name: string; readonly id: unknown; readonly receivedAtMs: number }[] = []
  readonly closed: string[] = []
  readonly #deferred: (() => void)[] = []
  readonly frames = new PacedFrames(
    new TaskScheduler((work) => this.#deferred.push(work)),
    (session, { id }) => this.handled.push({ name: session.id, id, receivedAtMs: session.receivedAtMs }),
  )

  /** A session that sends so many frames at once, numbered from 0; each arrives at its number. */
  flood(id: string, count: number, type: ClientFrame['type'] = 'subscribe'): SocketSession {
    const close = (code: number): void => {
      this.closed.push(`${id} ${code}`)
      this.frames.leave(session)
    }
    const session = { id, close, isOpen: true } as unknown as SocketSession
    for (let at = 0; at < count; at++) {
      session.receivedAtMs = at
      this.frames.take(session, { type, id: at } as ClientFrame)
    }
    return session
  }

  turn(): void {
    this.#deferred.shift()?.()
  }
}

describe('LOAD7 frames that are no bids or orders', () => {
  test('a turn handles a few, in their order; other sessions have their turns, and bids do not wait', () => {
    const bench = new Bench()
    bench.flood('flood', 1_000)
    bench.flood('ann', 1, 'sync_time')
    const first = bench.handled.length
    expect(first).toBeLessThan(100)
    bench.flood('bob', 1, 'place_bid')
    expect(bench.handled.slice(first)).toMatchObject([{ name: 'bob' }])
    bench.turn()
    expect(bench.handled.map(({ name }) => name)).toContain('ann')
    for (let turn = 0; turn < 20; turn++) bench.turn()
    expect(bench.handled.filter(({ name }) => name === 'flood')).toEqual(
      Array.from({ length: 1_000 }, (_, id) => ({ name: 'flood', id, receivedAtMs: id })),
    )
  })

  test('those of a session that has ended are not handled', () => {
    const bench = new Bench()
    Object.assign(bench.flood('flood', 1_000), { isOpen: false })
    const { length } = bench.handled
    for (let turn = 0; turn < 20; turn++) bench.turn()
    expect(bench.handled).toHaveLength(length)
  })

  test('while too many wait, a session that adds many is closed, and one that has ended leaves room', () => {
    const bench = new Bench()
    bench.flood('first', 100)
    const flood = bench.flood('flood', pacedFramesMax - 100)
    bench.flood('ann', ownPacedFramesMax)
    bench.flood('eve', ownPacedFramesMax + 1)
    expect(bench.closed).toEqual(['eve 1013'])
    bench.frames.leave(flood)
    bench.flood('bob', 1_000)
    for (let turn = 0; turn < 30; turn++) bench.turn()
    expect(bench.closed).toHaveLength(1)
    expect(new Set(bench.handled.map(({ name }) => name))).toEqual(new Set(['first', 'ann', 'bob']))
  })
})

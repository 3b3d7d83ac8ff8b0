import { setImmediate as settle } from 'node:timers/promises'
import { describe, expect, test } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import { Scheduler } from '../../../lib/runtime/scheduler.ts'
import { unlimitedMemory } from '../limits/socket-memory.ts'
import type { SocketSession } from './socket-session.ts'
import {
  ownWaitingFramesMax,
  WaitingFrames,
  waitingBytesMax,
  waitingFramesBesideBidsMax,
  waitingFramesMax,
} from './waiting-frames.ts'

class Scene {
  readonly clock = new ManualClock()
  readonly handled: { readonly name: string; readonly id: number; readonly receivedAtMs: number }[] = []
  readonly closed: string[] = []
  readonly scheduler = new Scheduler({ clock: this.clock })
  readonly #frames = new WaitingFrames<number>(this.scheduler, this.clock, (session, id) => {
    this.handled.push({ name: session.id, id, receivedAtMs: session.receivedAtMs })
    this.clock.advance(this.frameMs)
  })
  /** How long it takes to handle a frame. */
  frameMs = 0

  constructor() {
    // Other work is waiting, so frames must wait too.
    this.scheduler.openQueue().add('other', () => undefined)
  }

  /** A socket that sends so many frames at once, numbered from 0. Each arrives at its number. */
  flood(id: string, count: number, bytes = 50): SocketSession {
    const close = (code: number): void => {
      this.closed.push(`${id} ${code}`)
      this.#frames.leave(session)
    }
    const session = {
      id,
      close,
      memory: unlimitedMemory,
      isOpen: true,
      holder: { key: 'venue' },
    } as unknown as SocketSession
    for (let at = 0; at < count; at++) this.send(session, at, bytes)
    return session
  }

  send(session: SocketSession, atMs: number, bytes = 50): void {
    session.receivedAtMs = atMs
    this.#frames.take(session, atMs, bytes)
  }
}

describe('LOAD7 waiting frames', () => {
  test('keep their order and arrival times, and a flood does not hold up a socket at the same address', async () => {
    const scene = new Scene()
    scene.flood('flood', 1_000)
    scene.flood('ann', 1)
    await settle()

    expect(scene.handled.findIndex(({ name }) => name === 'ann')).toBe(16)
    expect(scene.handled.filter(({ name }) => name === 'flood')).toEqual(
      Array.from({ length: 1_000 }, (_, id) => ({ name: 'flood', id, receivedAtMs: id })),
    )
  })

  test('of a socket that has had a turn do not wait for a crowd of new sockets', async () => {
    const scene = new Scene()
    scene.frameMs = 1
    scene.flood('ann', 2, 2_000)
    for (let guest = 0; guest < 100; guest++) scene.flood(`guest-${guest}`, 1, 2_000)

    await expect.poll(() => scene.handled.length).toBe(102)
    expect(scene.handled.findLastIndex(({ name }) => name === 'ann')).toBeLessThan(3)
  })

  test('close a flood at the limit, which makes no room for the next flood within a second', async () => {
    const scene = new Scene()
    scene.flood('flood', waitingFramesMax + 1)
    scene.flood('ann', ownWaitingFramesMax)
    scene.flood('eve', ownWaitingFramesMax + 1)
    scene.clock.advance(1_000)
    scene.flood('bob', 1_000)

    expect(scene.closed).toEqual(['flood 1013', 'eve 1013'])
    await expect.poll(() => scene.handled.length).toBe(ownWaitingFramesMax + 1_000)
  })

  test('close a flood sooner during bidding, but no socket with few frames', () => {
    const scene = new Scene()
    scene.scheduler.bids.begin()
    scene.flood('first', waitingFramesBesideBidsMax)
    scene.flood('ann', ownWaitingFramesMax)
    scene.flood('eve', ownWaitingFramesMax + 1)
    expect(scene.closed).toEqual(['eve 1013'])
  })

  test('are limited in bytes too', () => {
    const scene = new Scene()
    scene.flood('large', 2, waitingBytesMax / 2)
    scene.flood('ann', 1)
    scene.flood('eve', 2)
    expect(scene.closed).toEqual(['eve 1013'])
  })
})

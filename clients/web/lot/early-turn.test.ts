import { afterEach, expect, it, vi } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { readClientFrame } from '../../../protocol/socket/client-frames.ts'
import { Session } from '../../core/index.ts'
import { FakeTransport } from '../../core/testing/fake-transport.ts'
import { subscribed } from '../../core/testing/frames.ts'
import { askForEarlyTurn } from './early-turn.ts'

const lotId = 'a1' as AuctionId

afterEach(() => vi.useRealTimers())

it.each([
  ['a lot that waits asks once', {}, [true]],
  ['a current lot does not', { isAnswered: true }, []],
  ['a page that was left does not', { hasLeft: true }, []],
  ['an older server is not asked', { canReadLive: false }, []],
])('LOAD7 an early turn: %s', (_, given, validFrames) => {
  const { canReadLive, hasLeft, isAnswered } = {
    canReadLive: true,
    hasLeft: false,
    isAnswered: false,
    ...given,
  }
  vi.useFakeTimers()
  const transport = new FakeTransport()
  const ports = { transport, clock: new ManualClock(), random: () => 0.5, newId: () => 'r' }
  const session = new Session({ url: 'http://127.0.0.1:8080', ...ports })
  session.lot(lotId).subscribe(() => undefined)
  const leave = askForEarlyTurn(session, lotId)
  vi.runAllTimers()

  const socket = transport.last
  socket.accept()
  socket.push({
    type: 'hello',
    version: 1,
    sessionId: 's',
    serverTime: 1,
    heartbeatMs: 15_000,
    ...(canReadLive && { canReadLive }),
  })
  if (isAnswered) socket.push(subscribed(socket.sentOf('subscribe')[0]?.id ?? 0))
  if (hasLeft) leave()
  vi.runAllTimers()

  expect(socket.sentOf('sync_reads').map((frame) => readClientFrame(frame).ok)).toEqual(validFrames)
})

/** Frames for a whole crowd, on a socket whose section has an event waiting. */
import { range } from 'es-toolkit'
import { expect, test, vi } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import type { GroupId, RequestId, SubjectId } from '../../../protocol/ids.ts'
import { readBodyLengthMax } from '../../../protocol/limits.ts'
import { encodeServerFrame } from '../../../protocol/socket/encode.ts'
import { FakeCarrier } from '../../testing/fake-carrier.ts'
import { MemoryCluster } from '../../testing/memory-cluster.ts'
import { openAuction, sessionOn } from '../../testing/sessions.ts'
import { ReadSender, type SenderContext } from '../live/read-sender.ts'
import type { Reader } from '../live/reader.ts'
import { streamOf } from '../streams/stream-pages.ts'
import { Sections } from './sections.ts'
import { StreamReaders } from './stream-readers.ts'
import { TaskScheduler } from './task-scheduler.ts'

const group = 0 as GroupId
const bytesMax = 2 * readBodyLengthMax
const pause = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

async function openWatcher() {
  const clock = new ManualClock()
  const cluster = new MemoryCluster(clock)
  const auctionId = await openAuction(cluster, 'a')
  const socket = new FakeCarrier(bytesMax, { dropped: vi.fn(), drained: vi.fn(), closed: vi.fn() }).socket()
  const session = sessionOn(socket, {
    bufferedBytesMax: bytesMax,
    queuedBytesMax: bytesMax,
    defer: queueMicrotask,
    closing: vi.fn(),
  })

  const publish = vi.fn()
  const context = { publish, afterTurn: vi.fn(), afterSweep: vi.fn(), settleDropped: vi.fn() }
  const sections = new Sections({ ...context, sectionSockets: 128 })
  const section = sections.seat(false)
  session.section = section
  session.subscriptions.set(auctionId, {} as never)

  function holdEvent(): void {
    const frame = encodeServerFrame({ type: 'refresh', auctionId })
    sections.add(section, { auctionId, seq: 2, topic: 'a', frame, isJson: true }, 1)
  }
  return { auctionId, clock, cluster, holdEvent, publish, sections, session, socket }
}

test("FLOW13 a stream's event waits for its section's turn", async () => {
  const { auctionId, cluster, holdEvent, publish, sections, session, socket } = await openWatcher()
  const readers = new StreamReaders({
    clusterFor: () => cluster,
    pause,
    sleep: pause,
    readFailed: vi.fn(),
    sweeps: new TaskScheduler(setImmediate),
  })
  cluster.subscribe(group, (batch) => readers.deliver(batch))
  const stream = streamOf(cluster, { kind: 'auction', id: auctionId }, undefined)
  await readers.follow(session, 1, { name: 'auction/a', stream, after: undefined })
  await pause()

  holdEvent()
  const bid = { subject: 'ann' as SubjectId, requestId: 'r' as RequestId, auctionId, amount: 1000 }
  await cluster.propose(group, { type: 'place_bid', kind: 'max', ...bid })
  await pause()
  expect(publish).not.toHaveBeenCalled()
  expect(socket.received.map(({ type }) => type)).toEqual(['stream_subscribed'])

  sections.sweep()
  await pause()
  expect(socket.received.at(-1)).toMatchObject({ type: 'stream_event' })
})

test('FRESH5 changes that wait for their turn go no faster than the socket takes them', async () => {
  const { clock, holdEvent, sections, session, socket } = await openWatcher()
  const context = { clock, tokens: { isOver: () => false }, queue: { waitForTurn: pause } }
  const sender = new ReadSender(session, context as unknown as SenderContext, {} as never)
  const readers = new Set<Reader>()
  for (const id of range(7))
    readers.add({ id, isAnswered: true, read: { readers }, lacks: () => true } as unknown as Reader)

  socket.isReading = false
  holdEvent()
  const body = 'x'.repeat(readBodyLengthMax)
  for (const reader of readers)
    sender.send(reader, { status: 200, version: 'v2', body, possiblyStale: false })
  sections.sweep()
  await pause()
  expect(socket.closeCode).toBeUndefined()
  expect(session.isOpen).toBe(true)

  await vi.waitFor(
    () => {
      socket.read()
      session.drained(0)
      clock.advance(50)
      expect(socket.received.map(({ readId }) => readId)).toEqual(range(7))
    },
    { interval: 1, timeout: 30_000 },
  )
})

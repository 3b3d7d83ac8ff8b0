import { expect, it } from 'vitest'
import { TransportError } from '../../lib/wire/errors.ts'
import type { GroupId } from '../../protocol/ids.ts'
import type { SnapshotSource } from '../peers/peer-transport.ts'
import { type Message, newConfState, newMessage } from '../raft/index.ts'
import { encodeBytes, eventBlockKey, incomingEventRange } from '../storage/layout.ts'
import { MemoryDisk } from '../storage/memory-store.ts'
import type { StoreWrite } from '../storage/store.ts'
import { writeOfNewState } from './applied-state.ts'
import { SnapshotArrival } from './snapshot-arrival.ts'
import { decodeQuestion } from './snapshot-questions.ts'
import { SnapshotTransfer } from './snapshot-transfer.ts'

const groupId = 0 as GroupId
const member = 2
const streamCount = 4_000

const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

function blockOf(stream: number): StoreWrite {
  const key = eventBlockKey(groupId, { kind: 1, key: `stream-${stream}` }, 0)
  return { key, value: encodeBytes(key, Uint8Array.of(0, stream % 256)) }
}

it('SNAP7: a transfer whose connection breaks again and again gets through its history', async () => {
  const leader = new MemoryDisk().open()
  await leader.commit([writeOfNewState(groupId, { index: 9, term: 1, confState: newConfState([1, member]) })])
  await leader.commit(Array.from({ length: streamCount }, (_, at) => blockOf(at)))
  const follower = new MemoryDisk().open()
  const failed = (error: Error): never => {
    throw error
  }
  const arrival = new SnapshotArrival({ store: follower, groupId, pause: settled, failed })
  let transferCount = 0
  let offerCount = 0
  let isStored = false
  let end = (): void => undefined

  /** The connection breaks after the blocks of two offers were sent, the last of which are not stored. */
  async function carry(message: Message, source: SnapshotSource): Promise<void> {
    transferCount += 1
    const sink = arrival.receive(message.snapshot as NonNullable<Message['snapshot']>)
    let offersHere = 0
    for await (const page of source) {
      if ('question' in page) {
        if (typeof decodeQuestion(page.question) === 'object') offersHere += 1
        page.answered((await sink?.answer(page.question)) ?? new Uint8Array())
      } else if (offersHere === 2) {
        offerCount += offersHere
        const error = new TransportError('closed', 'the connection broke')
        sink?.abort(error)
        throw error
      } else await sink?.write(page)
    }
    offerCount += offersHere
    await sink?.finish()
  }

  const transfer = new SnapshotTransfer({
    store: leader,
    groupId,
    transport: { sendSnapshot: (_groupId, message, source) => carry(message, source) },
    members: () => new Map(),
    firstIndex: () => 10,
    resumeTicks: 30,
    refusedTicks: 10,
    pause: settled,
    isNew: () => false,
    note: () => undefined,
    sent: (_nodeId, stored) => {
      isStored = stored
      end()
    },
    failed,
  })
  for (let tries = 0; !isStored && tries < 20; tries++) {
    const ended = new Promise<void>((resolve) => {
      end = resolve
    })
    transfer.send(newMessage('MsgSnap', member))
    await ended
  }
  expect(isStored).toBe(true)
  expect([...follower.range(incomingEventRange(groupId))]).toHaveLength(streamCount)
  // Eight offers hold all streams. One of each transfer that broke comes again.
  expect([transferCount, offerCount]).toEqual([8, 15])
})

import { beforeEach, expect, it } from 'vitest'
import { TransportError } from '../../lib/wire/errors.ts'
import type { GroupId } from '../../protocol/ids.ts'
import type { SnapshotSource } from '../peers/peer-transport.ts'
import { newConfState, newMessage } from '../raft/index.ts'
import { MemoryDisk } from '../storage/memory-store.ts'
import type { Store } from '../storage/store.ts'
import { writeOfNewState } from './applied-state.ts'
import { SnapshotTransfer } from './snapshot-transfer.ts'

const groupId = 0 as GroupId
const member = 2
const resumeTicks = 30
const refusedTicks = 10

/** A transfer that the test ends. */
interface Stream {
  readonly arrived: () => void
  readonly failed: (error: TransportError) => void
}

let store: Store
let openViews: number
let streams: Stream[]
let transfer: SnapshotTransfer
let reports: boolean[]

const settled = () => new Promise((resolve) => setImmediate(resolve))

/** The member answers the first question, and takes the snapshot up with it. */
async function takeUp(source: SnapshotSource): Promise<void> {
  for await (const page of source) {
    if (!('question' in page)) continue
    page.answered(new Uint8Array())
    return
  }
}

beforeEach(async () => {
  store = new MemoryDisk().open()
  await store.commit([writeOfNewState(groupId, { index: 9, term: 1, confState: newConfState([1, member]) })])
  openViews = 0
  streams = []
  reports = []
  transfer = new SnapshotTransfer({
    store: {
      view() {
        openViews += 1
        const view = store.view()
        const close = (): void => {
          openViews -= 1
          view.close()
        }
        return { get: (key) => view.get(key), range: (range) => view.range(range), close }
      },
    },
    groupId,
    transport: {
      async sendSnapshot(_groupId, _message, source) {
        if (streams.length === 0) await takeUp(source)
        await new Promise<void>((arrived, failed) => streams.push({ arrived, failed }))
      },
    },
    members: () => new Map(),
    firstIndex: () => 10,
    resumeTicks,
    refusedTicks,
    pause: settled as () => Promise<void>,
    isNew: () => false,
    note: () => undefined,
    sent: (_nodeId, isStored) => void reports.push(isStored),
    failed: (error) => {
      throw error
    },
  })
})

it.each([
  ['before', [1, 0]],
  ['after', [0, 1]],
] as const)(
  'SNAP7: a leader that was elected again, and is refused %s its first transfer ends, keeps nothing',
  async (_when, order) => {
    transfer.send(newMessage('MsgSnap', member))
    await settled()
    transfer.elected()
    transfer.send(newMessage('MsgSnap', member))
    await settled()
    expect([streams.length, openViews]).toEqual([2, 1])
    for (const at of order) {
      if (at === 0) streams[at]?.arrived()
      else streams[at]?.failed(new TransportError('snapshot_refused', 'not now'))
      await settled()
    }
    transfer.expire(resumeTicks + 1)
    expect(openViews).toBe(0)
  },
)

it('SNAP5: a late rejection brings no second snapshot while the member installs the first', async () => {
  transfer.send(newMessage('MsgSnap', member))
  await settled()
  streams[0]?.arrived()
  await settled()
  transfer.send(newMessage('MsgSnap', member))
  await settled()
  expect([streams.length, reports]).toEqual([1, [true]])
  expect(transfer.sentTo(member)).toEqual({ index: 9, isUnderWay: true })

  // The leader probes the member again, which has lost what it stored.
  transfer.expire(refusedTicks)
  expect(reports).toEqual([true, false])
  transfer.send(newMessage('MsgSnap', member))
  await settled()
  expect(streams).toHaveLength(2)
})

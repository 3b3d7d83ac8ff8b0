import { range } from 'es-toolkit'
import { expect, test } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import type { GroupId, ServerId } from '../../../protocol/ids.ts'
import { hashBidder, lostBiddersMin } from '../../../state-cluster/engine.ts'
import { checkMs } from './room-sample.ts'
import { RoomWatch } from './room-watch.ts'

class Phone {
  state: 'awake' | 'silent' | 'closed' = 'awake'
  identity = { subject: 'guest', roles: ['bidder'] }
  closeCode: number | undefined
  isPinged = false
  pingCount = 0

  get isOpen(): boolean {
    return this.state !== 'closed'
  }

  ping(): void {
    this.pingCount += 1
    this.isPinged = this.state !== 'awake'
  }
}

/** Times are in ms from the close, so they are negative before it. */
class Evening {
  readonly #clock = new ManualClock()
  readonly #closeMs = this.#clock.nowMs() + 125_000
  readonly phones: Phone[]
  /** When losses were noticed that are large enough to hold the sale. */
  readonly losses: number[] = []
  /** Those of them that name their bidders, and so begin a hold. */
  readonly awaited: number[] = []
  /** The hashes of all bidders who were reported. */
  readonly reported = new Set<number>()
  isSendingAway = false

  constructor(size: number) {
    this.phones = range(size).map(() => new Phone())
    // The order of ids has nothing to do with the order in which guests leave.
    const bidders = range(size).map((at) => String((at * 3_089) % size))
    const room = {
      saleId: 'gala',
      dueMs: this.#closeMs,
      recoveryMs: 30_000,
      lotCount: 10,
      bidders,
    }
    const propose = async (_: GroupId, report: { bidders: number; noticedMs: number; hashes?: number[] }) => {
      for (const hash of report.hashes ?? []) this.reported.add(hash)
      if (report.hashes) this.awaited.push(report.noticedMs - this.#closeMs)
      if (report.bidders >= lostBiddersMin) this.losses.push(report.noticedMs - this.#closeMs)
      return { ok: true, type: 'conducted', more: false }
    }
    new RoomWatch({
      cluster: { read: async () => [room], propose } as never,
      clock: this.#clock,
      logger: { warn: () => undefined },
      serverId: 's1' as ServerId,
      groupId: 0 as GroupId,
      findSockets: (id) => [this.phones[Number(id)] as Phone],
      countSockets: () => size,
      readNextDueMs: () => this.#closeMs,
      isSendingAway: () => this.isSendingAway,
      fault: (error) => expect.unreachable(String(error)),
    }).start()
  }

  async runUntil(ms: number): Promise<void> {
    while (this.#clock.nowMs() < this.#closeMs + ms) {
      this.#clock.advance(checkMs)
      await Promise.resolve()
    }
  }

  async change(atMs: number, state: Phone['state'], phones = this.phones): Promise<void> {
    await this.runUntil(atMs)
    for (const phone of phones) phone.state = state
  }
}

const rooms = [20, 100, 5_000].flatMap((size) =>
  (['closed', 'silent'] as const).map((state) => ({ size, state })),
)

test.each(rooms)(
  'FAIR17 $size sockets that are $state together are reported once, in time',
  async ({ size, state }) => {
    const evening = new Evening(size)
    await evening.change(-8_000, state)
    await evening.runUntil(30_000)

    expect(evening.losses).toHaveLength(1)
    expect(evening.losses[0]).toBeLessThanOrEqual(-8_000 + (state === 'closed' ? 250 : 3_000))
  },
)

test.each(rooms)(
  'FAIR17 $size guests who lock their phones over a minute move no close ($state)',
  async ({ size, state }) => {
    const evening = new Evening(size)
    for (const [at, phone] of evening.phones.entries())
      await evening.change(-65_000 + (60_000 * at) / size, state, [phone])
    await evening.runUntil(0)
    expect(evening.losses).toEqual([])
  },
)

test.each([
  [100, 50, 0],
  [100, 51, 1],
  [25, 19, 0],
  [5_000, 2_000, 0],
  [5_000, 3_000, 1],
])('FAIR17 in a room of %i, the loss of %i counts %i times', async (size, lost, times) => {
  const evening = new Evening(size)
  await evening.change(-8_000, 'silent', evening.phones.slice(0, lost))
  await evening.runUntil(0)
  expect(evening.losses).toHaveLength(times)
})

test('FAIR17 phones that were locked earlier neither make a loss nor hide one', async () => {
  const evening = new Evening(100)
  await evening.change(-125_000, 'silent', evening.phones.slice(0, 70))
  await evening.change(-8_000, 'closed')
  await evening.runUntil(0)
  expect(evening.losses).toEqual([-7_750])
})

test.each([
  [-122_000, []],
  [-105_000, [-104_750]],
])('FAIR17 a loss counts only in the last two minutes: %i ms', async (atMs, losses) => {
  const evening = new Evening(100)
  await evening.change(atMs, 'closed')
  await evening.runUntil(0)
  expect(evening.losses).toEqual(losses)
  expect(evening.awaited).toEqual(losses)
})

test.each([
  [{ closeCode: 1000 }, 0],
  [{ closeCode: 1005 }, 0],
  [{ closeCode: 1001 }, 1],
  [{ closeCode: 4000 }, 1],
  [{ identity: { subject: 'guest', roles: ['bidder', 'seller'] } }, 1],
  [{ identity: { subject: 'olga', roles: ['bidder', 'operator'] } }, 0],
])('FAIR17 a room that closes its sockets with %j is lost %i times', async (fields, times) => {
  const evening = new Evening(100)
  for (const phone of evening.phones) Object.assign(phone, fields)
  await evening.change(-40_000, 'closed')
  await evening.runUntil(0)
  expect(evening.losses).toHaveLength(times)
})

test('FAIR17 bidders whom the server sends away are not lost', async () => {
  const evening = new Evening(100)
  await evening.change(-8_000, 'closed')
  evening.isSendingAway = true
  await evening.runUntil(0)
  expect(evening.losses).toEqual([])
})

test('FAIR17 only a sample is pinged, and only near the close', async () => {
  const evening = new Evening(5_000)
  const countPinged = () => evening.phones.filter(({ pingCount }) => pingCount > 0).length
  await evening.runUntil(-120_000)
  expect(countPinged()).toBe(0)
  await evening.runUntil(0)
  expect(countPinged()).toBe(200)
})

test('FAIR17 the sample has the smallest hashes, and the first sockets to fail do not stand for it', async () => {
  const evening = new Evening(1_000)
  await evening.change(-8_000, 'closed', evening.phones.slice(0, 700))
  await evening.change(-7_000, 'closed')
  await evening.runUntil(0)

  const hashes = range(1_000).map((at) => hashBidder(String(at)))
  expect(evening.reported).toEqual(new Set(hashes.sort((x, y) => x - y).slice(0, 200)))
  expect(new Set(evening.losses)).toEqual(new Set([-7_750]))
})

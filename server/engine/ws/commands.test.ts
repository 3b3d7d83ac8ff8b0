import { describe, expect, test } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import { createMetrics } from '../../../lib/runtime/metrics.ts'
import { Scheduler } from '../../../lib/runtime/scheduler.ts'
import type { AuctionId, RequestId } from '../../../protocol/ids.ts'
import type { Added, Batch, BatchOutcome, Reply } from '../../../state-cluster/index.ts'
import { Backlog } from '../limits/backlog.ts'
import { Tally } from '../limits/tally.ts'
import { serverMetrics } from '../metrics.ts'
import { type BidFrame, bidAnswer } from './bids.ts'
import { Commands } from './commands.ts'
import type { SocketSession } from './socket-session.ts'

/** A batch that the test settles. */
class OpenBatch implements Batch {
  count = 0
  settle: (outcome: BatchOutcome) => void = () => undefined
  readonly outcome = new Promise<BatchOutcome>((resolve) => {
    this.settle = resolve
  })

  add(): this {
    this.count += 1
    return this
  }
}

const auctionId = 'lot' as AuctionId
const accepted = (seq: number): Reply => ({
  ok: true,
  type: 'bid',
  auctionId,
  seq,
  price: seq * 100,
  askingBid: seq * 100 + 50,
  you: { status: 'winning' },
})
const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

function scene() {
  const clock = new ManualClock()
  const faults: unknown[] = []
  const pending = new Tally(clock)
  const metrics = serverMetrics(createMetrics({ withProcess: false }), {
    sockets: () => 0,
    subscriptions: () => 0,
    ready: () => true,
  })
  const charges: number[] = []
  const context = {
    clientLimits: { worked: (_bidder: unknown, bids: number) => void charges.push(bids) },
    clock,
    metrics,
    pending,
    backlog: new Backlog(clock, new Scheduler({ clock }).bids),
    fault: (error: unknown) => faults.push(error),
  }
  const commands = new Commands(context)
  const answer = bidAnswer(context)
  const answers: Record<string, unknown>[] = []
  const session = {
    identity: { subject: 'ann' },
    holder: { key: 'ann' },
    commandCount: 0,
    send: (frame: { json(): string }) => answers.push(JSON.parse(frame.json())),
    closeIfDismissed: () => undefined,
  } as unknown as SocketSession
  const bid = (id: number): BidFrame => ({
    type: 'place_bid',
    id,
    auctionId,
    amount: 500,
    requestId: `r${id}` as RequestId,
  })
  const wait = (id: number, added: Added): void => commands.wait(session, bid(id), added, answer)
  return { answers, charges, faults, pending, session, wait }
}

describe('bids that wait for their outcome', () => {
  test('RATE19 a bid that found the archive busy is charged to its bidder', async () => {
    const { charges, wait } = scene()
    const batch = new OpenBatch()
    wait(1, batch.add())
    wait(2, batch.add())
    batch.settle([accepted(1), { ok: false, code: 'outcome_unknown', isBusy: true }])
    await settled()
    expect(charges).toEqual([10])
  })

  test('LINK15: each bid of a batch is answered by its place in it, beside the commands of others', async () => {
    const { answers, session, wait } = scene()
    const first = new OpenBatch()
    const second = new OpenBatch()
    wait(1, first.add())
    first.add()
    wait(3, first.add())
    wait(4, second.add())
    wait(5, first.add())
    expect(session.commandCount).toBe(4)
    first.settle([accepted(1), { ok: true, type: 'done' }, { ok: false, code: 'bid_too_low' }, accepted(4)])
    await settled()
    expect(answers.map(({ type, replyTo, seq }) => [type, replyTo, seq])).toEqual([
      ['bid_accepted', 1, 1],
      ['bid_rejected', 3, undefined],
      ['bid_accepted', 5, 4],
    ])
    expect(session.commandCount).toBe(1)
    second.settle('unknown')
    await settled()
    expect(answers[3]).toMatchObject({ type: 'error', replyTo: 4, code: 'outcome_unknown' })
    expect(session.commandCount).toBe(0)
  })

  test('LINK15: an outcome that is known at once is answered at once', () => {
    const { answers, session, wait } = scene()
    wait(1, 'overloaded')
    wait(2, { ok: false, code: 'terms_invalid' })
    expect(answers).toMatchObject([
      { type: 'error', replyTo: 1, code: 'overloaded' },
      { type: 'bid_rejected', replyTo: 2, code: 'terms_invalid' },
    ])
    expect(session.commandCount).toBe(0)
  })

  test('LOAD4: a dismissed socket may close only after its response has been sent', async () => {
    const { answers, session, wait } = scene()
    const seen: number[][] = []
    session.closeIfDismissed = () => void seen.push([answers.length, session.commandCount])
    const batch = new OpenBatch()
    wait(1, batch.add())
    batch.settle([accepted(1)])
    await settled()
    expect(seen).toEqual([[1, 0]])
  })

  test('SESSION10 a bid whose answer fails is answered internal, and the others of its batch as usual', async () => {
    const { answers, faults, session, wait } = scene()
    const batch = new OpenBatch()
    for (const id of [1, 2, 3]) wait(id, batch.add())
    batch.settle([accepted(1), { ok: true, type: 'done' }, accepted(3)])
    await settled()
    expect(answers.map(({ type, code }) => [type, code])).toEqual([
      ['bid_accepted', undefined],
      ['error', 'internal'],
      ['bid_accepted', undefined],
    ])
    expect([faults.length, session.commandCount]).toEqual([1, 0])
  })
})

import { describe, expect, it } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { silentLogger } from '../../lib/runtime/logger.ts'
import { Consumer } from './consumer.ts'
import type { Delivery, ReceivedMessage } from './delivery.ts'
import { DeliveryQueues } from './delivery-queues.ts'
import { outgoingMessage } from './message.ts'
import type { HeldMessage } from './queue.ts'
import { bidNotification } from './testing/messages.ts'

type Verdict = Awaited<ReturnType<Delivery['deliver']>>

/** Lets pending promise callbacks run. */
const settle = () => new Promise((resolve) => setImmediate(resolve))
const delivered: Verdict = { settled: true, outcome: 'delivered' }

const held = (position: number, buyer: string, receives = 1): HeldMessage => ({
  message: outgoingMessage(bidNotification(position, buyer, `http://${buyer}`)),
  receives,
  handle: `${position}`,
})

/** A consumer whose queue and receivers do as the test says. */
function consuming(verdictOf: (message: ReceivedMessage) => Verdict | Promise<Verdict>, messagesMax = 100) {
  const clock = new ManualClock()
  const attempts: string[] = []
  const notices: string[] = []
  /** The resolvers of pending polls. */
  const polls: ((batch: readonly HeldMessage[]) => void)[] = []
  const delivery: Delivery = {
    isSettled: () => false,
    async deliver(message, stop) {
      attempts.push(`${message.deduplicationId} ${message.receives}`)
      const stopped = new Promise<Verdict>((resolve) =>
        stop.addEventListener('abort', () => resolve({ settled: false, retryInMs: 0, detail: 'stopped' })),
      )
      return await Promise.race([verdictOf(message), stopped])
    },
  }
  const parts = { clock, logger: silentLogger }
  const consumer = new Consumer({
    ...parts,
    visibilityTimeoutS: 30,
    random: () => 0,
    lines: new DeliveryQueues({ ...parts, delivery, deliveriesMax: 4, messagesMax, leavesOnFault: true }),
    queue: {
      receive: (_, stop) =>
        new Promise((resolve, reject) => {
          polls.push(resolve)
          stop.addEventListener('abort', () => reject(new Error('aborted')))
        }),
      async remove(handles) {
        notices.push(`remove ${handles}`)
        await settle()
      },
      hide: async (handles, forS) => void notices.push(`hide ${handles} for ${forS}`),
    },
  })
  const give = async (...batch: readonly HeldMessage[]): Promise<void> => {
    polls.shift()?.(batch)
    await settle()
  }
  /** Advances time past the delay during which the consumer lets messages accumulate. */
  const gather = async (): Promise<void> => {
    for (let ms = 0; ms < 60; ms += 20) {
      clock.advance(20)
      await settle()
    }
  }
  return { attempts, clock, consumer, gather, give, polls, notices }
}

describe('notifications from the queue', () => {
  it('NOTE28 come and are removed together, those of a buyer in order, and attempts go on from those before', async () => {
    const { attempts, consumer, gather, give, polls, notices } = consuming(() => delivered)
    await settle()
    expect(polls).toHaveLength(2)
    await give(held(1, 'ana', 3), held(2, 'ben'), held(3, 'ana'), held(4, 'cem'))
    expect(attempts).toEqual(['0-1-ana 3', '0-2-ben 1', '0-4-cem 1', '0-3-ana 1'])
    expect(notices).toHaveLength(1)
    expect(polls).toHaveLength(1)
    await gather()
    // The first was removed at once, and the others together.
    expect(notices.flatMap((line) => line.replace('remove ', '').split(',')).sort()).toEqual([
      '1',
      '2',
      '3',
      '4',
    ])
    expect(notices).toHaveLength(2)
    expect(polls).toHaveLength(2)
    await consumer.stop(0)
  })

  it('NOTE14 stay hidden for as long as that takes, and are shown again by a stop', async () => {
    const { clock, consumer, give, notices } = consuming(() => new Promise(() => undefined))
    await settle()
    await give(held(1, 'ana'), held(2, 'ben'))
    for (let beat = 0; beat < 2; beat++) {
      clock.advance(10_000)
      await settle()
    }
    expect(notices).toEqual(['hide 1,2 for 30', 'hide 1,2 for 30'])
    const stopping = consumer.stop(0)
    clock.advance(0)
    await stopping
    expect(notices.slice(2).sort()).toEqual(['hide 1 for 0', 'hide 2 for 0'])
    expect(clock.timerCount).toBe(0)
  })

  it('NOTE9 go back as a line when a dead letter cannot be written, so that the queue writes it in the end', async () => {
    const { attempts, consumer, gather, give, notices } = consuming(() =>
      Promise.reject(new Error('access denied')),
    )
    await settle()
    await give(held(1, 'ana'), held(2, 'ana'))
    await gather()
    expect(attempts).toEqual(['0-1-ana 1'])
    expect(notices).toEqual(['hide 1 for 15', 'hide 2 for 15'])
    await consumer.stop(0)
  })

  it('NOTE28 with too many, lines that wait for their next attempt go back to the queue until then', async () => {
    const later: Verdict = { settled: false, retryInMs: 45_000, detail: 'later' }
    const { clock, consumer, gather, give, polls, notices } = consuming(() => later, 3)
    await settle()
    await give(held(1, 'ana'), held(2, 'ana'))
    clock.advance(5_000)
    expect(notices).toEqual([])
    await give(held(3, 'ana'))
    await gather()
    expect(notices).toEqual(['hide 1 for 40', 'hide 2,3 for 40'])
    expect(polls).toHaveLength(2)
    await consumer.stop(0)
  })

  it('NOTE28 the same where they fail only after there are too many', async () => {
    const fails: ((verdict: Verdict) => void)[] = []
    const { consumer, gather, give, notices, polls } = consuming(
      () => new Promise((resolve) => fails.push(resolve)),
      2,
    )
    await settle()
    await give(held(1, 'ana'), held(2, 'ben'))
    await gather()
    expect(polls).toHaveLength(1)
    fails[0]?.({ settled: false, retryInMs: 45_000, detail: 'later' })
    await settle()
    expect(notices).toEqual(['hide 1 for 45'])
    expect(polls).toHaveLength(2)
    fails[1]?.(delivered)
    await settle()
    await consumer.stop(0)
  })
})

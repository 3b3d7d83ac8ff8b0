/** Contract tests that every implementation of the bus interface (`bus.ts`) must pass. */
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { type Envelope, fullType } from '../schema/events.ts'
import type { Bus, Consumer } from './bus.ts'

const created = fullType('OrderCreated')
const prepared = fullType('OrderPrepared')
export const testSubscriptions = { payments: [created], delivery: [created, prepared] }
export const patience = { timeout: 100_000 }

export const eventOf = (number: number, type = created): Envelope => ({
  source: 'orders',
  subject: 'order',
  number,
  type,
  atMs: 1_700_000_000_000,
  data: Buffer.from([number, 0, 255]),
})

/** `make` must create an empty bus with the consumers `payments` and `delivery`. */
export function busContract(name: string, make: () => Promise<Bus>): void {
  describe(`a bus: ${name}`, () => {
    const carryAll = async (bus: Bus, events: readonly Envelope[]): Promise<void> => {
      for (const channel of bus.channels) await channel.carry(events)
    }
    function consumer(bus: Bus, own: Partial<Consumer> = {}): Envelope[] {
      const got: Envelope[] = []
      const hears = (type: string): boolean => type === created
      const receive = async (events: readonly Envelope[]): Promise<void> => void got.push(...events)
      onTestFinished(bus.consume({ name: 'payments', hears, receive, ...own }))
      return got
    }

    test('BUS1 a consumer gets the types that it hears, whole and in their order', async () => {
      const bus = await make()
      const got = consumer(bus)
      const others = consumer(bus, { name: 'delivery', hears: (type) => type === prepared })
      await carryAll(bus, [eventOf(1), eventOf(2, prepared), eventOf(3)])
      await vi.waitFor(() => expect(got.map(({ number }) => number)).toEqual([1, 3]), patience)
      await vi.waitFor(() => expect(others).toHaveLength(1), patience)
      expect({ ...got[1], data: [...(got[1]?.data ?? [])] }).toEqual({ ...eventOf(3), data: [3, 0, 255] })
    })

    test("BUS1 an order's events keep their order across types", async () => {
      const bus = await make()
      consumer(bus)
      const got = consumer(bus, { name: 'delivery', hears: () => true })
      await carryAll(bus, [eventOf(1), eventOf(2, prepared), eventOf(3)])
      await vi.waitFor(() => expect(got.map(({ number }) => number)).toEqual([1, 2, 3]), patience)
    })

    test('BUS2 what a consumer did not commit comes again', async () => {
      const bus = await make()
      consumer(bus, { name: 'delivery' })
      const got: number[] = []
      let faults = 2
      consumer(bus, {
        async receive(events) {
          if (faults-- > 0) throw new Error('no disk')
          got.push(...events.map(({ number }) => number))
        },
      })
      const send = async () => await carryAll(bus, [eventOf(1), eventOf(2)])
      // The sender retries until the events are stored durably.
      await vi.waitFor(send, patience)
      await vi.waitFor(() => expect(new Set(got)).toEqual(new Set([1, 2])), patience)
    })

    test('BUS3 what comes while a consumer is away is there when it is back', async () => {
      const bus = await make()
      consumer(bus, { name: 'delivery' })
      const isSafe = await carryAll(bus, [eventOf(1)]).then(
        () => true,
        () => false,
      )
      const got = consumer(bus)
      if (!isSafe) await carryAll(bus, [eventOf(1)])
      await vi.waitFor(() => expect(got).toHaveLength(1), patience)
    })
  })
}

/**
 * A bus without a broker: batches go from the outbox into the consumer's transaction.
 *
 * For services of one process. What a consumer that is away has not got stays in the outbox of the sender.
 * Invariant: one channel for each consumer, so that one that is away delays nobody else.
 */
import { type Bus, type Channel, type Consumer, ConsumerAway } from './bus.ts'

export function directBus(consumers: readonly string[]): Bus {
  const running = new Map<string, Consumer>()
  const channels = consumers.map(
    (name): Channel => ({
      name,
      async carry(events) {
        const consumer = running.get(name)
        if (consumer === undefined) throw new ConsumerAway(name)
        const heard = events.filter(({ type }) => consumer.hears(type))
        if (heard.length > 0) await consumer.receive(heard)
      },
    }),
  )
  return {
    channels,
    consume(consumer) {
      running.set(consumer.name, consumer)
      return () => {
        if (running.get(consumer.name) === consumer) running.delete(consumer.name)
      }
    },
  }
}

/**
 * A bus without a broker, for services in one process. Batches go straight from the outbox into the
 * consumer's transaction.
 *
 * While a consumer is down, its events stay in the sender's outbox. Each consumer has its own channel, so it
 * does not delay the others.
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

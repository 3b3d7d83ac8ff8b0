/**
 * The direct bus between processes: batches are posted to each consumer's inbox.
 *
 * Invariant: the consumer answers 200 only after its commit. Until then the events stay in the sender's outbox.
 * Source: docs/internals/spec.md BUS1 to BUS3.
 */
import { CallError } from '../kit/http-client.ts'
import { RequestError } from '../kit/http-server.ts'
import type { Peer } from '../kit/peers.ts'
import { decodeBatch, UnreadableEvent } from '../schema/events.ts'
import { type Bus, type Channel, type Consumer, ConsumerAway, type Subscriptions } from './bus.ts'
import { contentType, messagesOf } from './message.ts'

export class HttpBus implements Bus {
  readonly channels: readonly Channel[]
  readonly #running = new Map<string, Consumer>()

  /** `peers` has a client for each consumer, by name. */
  constructor(peers: ReadonlyMap<string, Peer>, subscriptions: Subscriptions) {
    this.channels = [...peers].map(([name, client]) => ({
      name,
      async carry(events) {
        const wanted = events.filter(({ type }) => subscriptions[name]?.includes(type))
        for (const { body, headers } of messagesOf(wanted)) {
          const call = { path: `/${name}/events`, headers: { ...headers, 'Content-Type': contentType }, body }
          const { status, text } = await client.call({ method: 'POST', ...call })
          if (status !== 200) throw new CallError(`${name} answered ${status}: ${text.slice(0, 200)}`)
        }
      },
    }))
  }

  consume(consumer: Consumer): () => void {
    this.#running.set(consumer.name, consumer)
    return () => void this.#running.delete(consumer.name)
  }

  /** Handles the body of `POST /NAME/events`. */
  async accept(name: string, body: Buffer): Promise<void> {
    const consumer = this.#running.get(name)
    if (consumer === undefined) throw new ConsumerAway(name)
    try {
      await consumer.receive(decodeBatch(body).filter(({ type }) => consumer.hears(type)))
    } catch (error) {
      throw error instanceof UnreadableEvent ? new RequestError(400, error.message) : error
    }
  }
}

/**
 * The bus on Apache Pulsar: one topic of events, with a key-shared subscription for each service.
 *
 * A message's key is a hash of its orders' ids, so the events of one order reach one process, in order.
 * Pulsar keeps a message only for existing subscriptions, so publishers create them all first.
 * Invariant: a batch counts as carried after the broker's receipt, and a message is acknowledged after the consumer's commit,
 * or once the dead-letter topic has stored it. Source: docs/guides/integrate.md; docs/internals/spec.md BUS1 to BUS6.
 */
import { createHash } from 'node:crypto'
import { groupBy } from 'es-toolkit'
import type { Logger } from '../../../lib/runtime/logger.ts'
import { Loop } from '../../../lib/runtime/loop.ts'
import { decodeBatch, type Envelope, UnreadableEvent } from '../schema/events.ts'
import type { Bus, Consumer } from './bus.ts'
import { contentType, type Message, messagesOf } from './message.ts'
import {
  bodyBytesMax,
  ConsumerSocket,
  declareSubscription,
  ProducerSocket,
  type PulsarAccess,
  type Received,
  readBacklog,
  type Subscription,
} from './pulsar-api.ts'

export interface PulsarOptions extends PulsarAccess {
  /** The services for which the broker must keep events. */
  readonly consumers: readonly string[]
  readonly random: () => number
  readonly logger: Logger
}

/** More keys would spread events over more processes, but in smaller messages. Changing it would reorder waiting events. */
const keyCount = 16
const eventsTopic = 'martillo-events'
const commands: Subscription = { topic: 'martillo-commands', name: 'orders', type: 'Shared' }
const deadLetters: Subscription = { topic: 'martillo-dead', name: 'operator', type: 'Shared' }

const toSubscription = (name: string): Subscription => ({ topic: eventsTopic, name, type: 'Key_Shared' })
const toKey = ({ subject }: Envelope): number =>
  createHash('sha256').update(subject).digest().readUInt8() % keyCount

/** Handles messages, and resolves with those that cannot be decoded. */
type Handle = (messages: readonly Received[]) => Promise<ReadonlyMap<Received, UnreadableEvent>>

/** Halves the batch until every message fits in a frame. */
function pack(events: readonly Envelope[]): readonly Message[] {
  const messages = messagesOf(events)
  if (events.length === 1 || messages.every(({ body }) => body.length <= bodyBytesMax)) return messages
  const half = Math.floor(events.length / 2)
  return [...pack(events.slice(0, half)), ...pack(events.slice(half))]
}

export class PulsarBus implements Bus {
  readonly channels = [{ name: 'Pulsar', carry: (events: readonly Envelope[]) => this.#carry(events) }]
  readonly #options: PulsarOptions
  readonly #producers = new Map<string, { readonly socket: ProducerSocket; readonly ready: Promise<void> }>()
  #isClosed = false

  constructor(options: PulsarOptions) {
    this.#options = options
  }

  consume(consumer: Consumer): () => void {
    return this.#subscribe(toSubscription(consumer.name), async (messages) => {
      const unreadable = new Map<Received, UnreadableEvent>()
      const events = messages.flatMap((message) => {
        try {
          return decodeBatch(message.body).filter(({ type }) => consumer.hears(type))
        } catch (error) {
          if (!(error instanceof UnreadableEvent)) throw error
          unreadable.set(message, error)
          return []
        }
      })
      if (events.length > 0) await consumer.receive(events)
      return unreadable
    })
  }

  consumeCommands(handle: (body: Uint8Array) => Promise<void>): () => void {
    return this.#subscribe(commands, async (messages) => {
      const unreadable = new Map<Received, UnreadableEvent>()
      const outcomes = await Promise.allSettled(messages.map(({ body }) => handle(body)))
      for (const [at, outcome] of outcomes.entries()) {
        if (outcome.status === 'fulfilled') continue
        if (!(outcome.reason instanceof UnreadableEvent)) throw outcome.reason
        unreadable.set(messages[at] as Received, outcome.reason)
      }
      return unreadable
    })
  }

  async countDeadLetters(): Promise<number> {
    // This creates the topic, so a 404 from the admin API is never mistaken for an empty topic.
    await this.#openProducer(deadLetters.topic, [deadLetters])
    return await readBacklog(this.#options, deadLetters)
  }

  close(): void {
    this.#isClosed = true
    for (const { socket } of this.#producers.values()) socket.close()
  }

  #subscribe(subscription: Subscription, handle: Handle): () => void {
    const { clock, logger, random } = this.#options
    let socket: ConsumerSocket | undefined
    const turn = async (): Promise<boolean> => {
      try {
        socket ??= new ConsumerSocket(this.#options, subscription)
        await socket.opened
        const messages = await socket.take()
        for (const [message, error] of await handle(messages))
          await this.#sendDeadLetter(subscription, message, error)
        for (const message of messages) socket.acknowledge(message)
        return true
      } catch (error) {
        // The broker then delivers the messages again, in order, perhaps to a process that can commit them.
        socket?.close()
        socket = undefined
        throw error
      }
    }
    const onFault = (error: unknown): void =>
      logger.warn('after_sale_waits', { service: subscription.name, part: subscription.topic, error })
    const loop = new Loop({ clock, random, idleMs: 0, turn, onFault })
    return () => {
      void loop.stop()
      socket?.close()
    }
  }

  async #sendDeadLetter({ name, topic }: Subscription, message: Received, error: Error): Promise<void> {
    const { body, messageId } = message
    const producer = await this.#openProducer(deadLetters.topic, [deadLetters])
    // Pulsar's binary protocol allows larger messages than its WebSocket API.
    const parts = Math.ceil(body.length / bodyBytesMax) || 1
    const origin = { topic, subscription: name, messageId, reason: error.message }
    for (let at = 0; at < parts; at++)
      await producer.send({
        body: body.subarray(at * bodyBytesMax, (at + 1) * bodyBytesMax),
        properties: { ...origin, part: `${at + 1}/${parts}` },
      })
    this.#options.logger.error('after_sale_dead_letter', { service: name, queue: deadLetters.topic, error })
  }

  async #carry(events: readonly Envelope[]): Promise<void> {
    const producer = await this.#openProducer(eventsTopic, this.#options.consumers.map(toSubscription))
    await Promise.all(
      Object.entries(groupBy(events, toKey)).map(async ([key, group]) => {
        // One at a time, so that no message overtakes one that the broker refused.
        for (const { body, headers } of pack(group))
          await producer.send({ key, body, properties: { ...headers, 'content-type': contentType } })
      }),
    )
  }

  /** Reuses the topic's socket while it is open. A new socket may reach a new broker, so it declares the subscriptions again. */
  async #openProducer(topic: string, subscriptions: readonly Subscription[]): Promise<ProducerSocket> {
    if (this.#isClosed) throw new Error('the bus is closed')
    let producer = this.#producers.get(topic)
    if (producer === undefined || producer.socket.failure !== undefined) {
      const socket = new ProducerSocket(this.#options, topic)
      const ready = socket.opened.then(async () => {
        await Promise.all(subscriptions.map((one) => declareSubscription(this.#options, one)))
      })
      ready.catch((error: Error) => socket.close(error))
      producer = { socket, ready }
      this.#producers.set(topic, producer)
    }
    await producer.ready
    return producer.socket
  }
}

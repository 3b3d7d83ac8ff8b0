/**
 * The bus on RabbitMQ: one topic exchange, and a quorum queue for each consumer.
 *
 * Publishers declare every queue, so events wait for a consumer that has never run. The routing key is the event type.
 * Commands have their own exchange and queue, both called `martillo.commands`.
 * Invariant: a batch counts as carried after the broker's confirm, and a message is acknowledged after the consumer's commit.
 * A message that cannot be decoded moves to the dead-letter queue. Source: docs/guides/integrate.md; docs/internals/spec.md BUS1 to BUS5.
 */
import { type AsyncMessage, type Channel, Connection, ConsumerStatus } from 'rabbitmq-client'
import { Backoff } from '../../../lib/runtime/backoff.ts'
import { type Clock, sleep } from '../../../lib/runtime/clock.ts'
import type { Logger } from '../../../lib/runtime/logger.ts'
import { withDeadline } from '../../../lib/runtime/services.ts'
import { commandType, decodeBatch, type Envelope, UnreadableEvent } from '../schema/events.ts'
import type { Bus, Consumer, Subscriptions } from './bus.ts'
import { contentType, messageBytesMax, messagesOf } from './message.ts'

export interface AmqpOptions {
  readonly url: string
  readonly subscriptions: Subscriptions
  /** Also the prefix of queue names. Default: `martillo`. */
  readonly exchange?: string
  readonly clock: Clock
  readonly random: () => number
  readonly logger: Logger
}

/** How many messages are handled concurrently, so that a backlog of small messages shares transactions. */
const prefetchCount = 32
/** RabbitMQ's guide to publisher confirms expects a few hundred milliseconds under load. Consumers drop duplicates. */
const confirmMs = 15_000
/** Half of RabbitMQ 4's default delivery limit of 20. */
const renewAfterDeliveries = 10
const quorum = { 'x-queue-type': 'quorum' } as const

type Receive = (body: unknown) => Promise<void>

interface Publisher {
  readonly connection: Connection
  readonly channel: Promise<Channel>
}

export class AmqpBus implements Bus {
  readonly channels = [{ name: 'RabbitMQ', carry: (events: readonly Envelope[]) => this.#carry(events) }]
  readonly #options: AmqpOptions
  readonly #exchange: string
  #publisher: Publisher | undefined

  constructor(options: AmqpOptions) {
    this.#options = options
    this.#exchange = options.exchange ?? 'martillo'
  }

  consume(consumer: Consumer): () => void {
    const { name } = consumer
    return this.#subscribe(name, this.#exchange, this.#options.subscriptions[name] ?? [], async (body) => {
      if (!Buffer.isBuffer(body) || body.length > messageBytesMax)
        throw new UnreadableEvent(`a message must be ${contentType} of at most ${messageBytesMax} bytes`)
      await consumer.receive(decodeBatch(body).filter(({ type }) => consumer.hears(type)))
    })
  }

  consumeCommands(handle: (body: Uint8Array) => Promise<void>): () => void {
    // The client library parses a body whose content type is text or JSON.
    return this.#subscribe('commands', `${this.#exchange}.commands`, [commandType], (body) =>
      handle(Buffer.isBuffer(body) ? body : Buffer.from(JSON.stringify(body ?? null))),
    )
  }

  #subscribe(
    service: string,
    exchange: string,
    routingKeys: readonly string[],
    receive: Receive,
  ): () => void {
    const stopping = new AbortController()
    const report = (error: unknown): void => {
      if (!stopping.signal.aborted)
        this.#options.logger.warn('after_sale_waits', { service, part: 'RabbitMQ', error })
    }
    // A broker that is short of disk blocks connections that publish. Consumers must keep draining it, so they have their own.
    const connection = this.#connect(service).on('error', report)
    const queueOptions = this.#queueOf(service)
    const { queue } = queueOptions
    const topology = {
      exchanges: [{ exchange, type: 'topic', durable: true }],
      queueBindings: routingKeys.map((routingKey) => ({
        exchange,
        queue,
        routingKey,
      })),
    }
    const reader = connection.createConsumer(
      { queue, queueOptions, ...topology, qos: { prefetchCount }, requeue: true },
      async (message) =>
        (await this.#renew(queue, message))
          ? ConsumerStatus.ACK
          : await this.#deliver(service, () => receive(message.body), stopping.signal),
    )
    reader.on('error', report)
    return () => {
      stopping.abort()
      reader.close().catch(report)
      // The broker redelivers what was not acknowledged.
      connection.unsafeDestroy()
    }
  }

  async countDeadLetters(): Promise<number> {
    const { messageCount } = await this.#withPublisher((channel) =>
      channel.queueDeclare({ queue: `${this.#exchange}.dead`, passive: true }),
    )
    return messageCount
  }

  close(): void {
    this.#publisher?.connection.unsafeDestroy()
    this.#publisher = undefined
  }

  #connect(name: string): Connection {
    const timing = { heartbeat: 10, acquireTimeout: 5_000, retryLow: 200, retryHigh: 2_000 }
    const { url } = this.#options
    return new Connection({
      url,
      connectionName: `martillo ${name}`,
      frameMax: 131_072,
      noDelay: true,
      ...timing,
    })
  }

  #queueOf(consumer: string) {
    const deadLetters = {
      'x-dead-letter-exchange': '',
      'x-dead-letter-routing-key': `${this.#exchange}.dead`,
    }
    return { queue: `${this.#exchange}.${consumer}`, durable: true, arguments: { ...quorum, ...deadLetters } }
  }

  #openPublisher(): Publisher {
    const connection = this.#connect('publisher')
    connection.on('connection.blocked', (reason) =>
      this.#options.logger.warn('after_sale_broker_blocked', { reason }),
    )
    const channel = new Promise<Channel>((resolve, reject) => {
      connection.on('error', reject)
      this.#declare(connection).then(resolve, reject)
    })
    return { connection, channel }
  }

  async #declare(connection: Connection): Promise<Channel> {
    const exchange = this.#exchange
    const channel = await connection.acquire()
    await channel.confirmSelect()
    await channel.exchangeDeclare({ exchange, type: 'topic', durable: true })
    await channel.queueDeclare({ queue: `${exchange}.dead`, durable: true, arguments: quorum })
    for (const [consumer, types] of Object.entries(this.#options.subscriptions)) {
      const { queue } = await channel.queueDeclare(this.#queueOf(consumer))
      for (const routingKey of types) await channel.queueBind({ exchange, queue, routingKey })
    }
    return channel
  }

  async #carry(events: readonly Envelope[]): Promise<void> {
    const exchange = this.#exchange
    await this.#withPublisher(async (channel) => {
      for (const { body, headers, type } of messagesOf(events))
        await channel.basicPublish({ exchange, routingKey: type, durable: true, contentType, headers }, body)
    })
  }

  /**
   * Every restart of a consumer counts as a delivery of the messages that it held, and RabbitMQ 4 dead-letters them after 20.
   * Raising that limit would need new queues, so a message that nears it is replaced by a copy, which counts from zero.
   * Resolves with true once the broker has confirmed the copy.
   */
  async #renew(queue: string, message: AsyncMessage): Promise<boolean> {
    const { 'x-delivery-count': deliveries = 0, ...headers } = message.headers ?? {}
    if (Number(deliveries) < renewAfterDeliveries || !Buffer.isBuffer(message.body)) return false
    return await this.#withPublisher((channel) =>
      channel.basicPublish({ routingKey: queue, durable: true, contentType, headers }, message.body),
    ).then(
      () => true,
      () => false,
    )
  }

  async #withPublisher<Value>(use: (channel: Channel) => Promise<Value>): Promise<Value> {
    this.#publisher ??= this.#openPublisher()
    const publisher = this.#publisher
    try {
      return await withDeadline({
        work: publisher.channel.then(use),
        deadlineMs: confirmMs,
        what: "the broker's confirm",
        clock: this.#options.clock,
      })
    } catch (error) {
      // Otherwise every retry would add to the send buffer of a blocked connection.
      if (this.#publisher === publisher) this.close()
      throw error
    }
  }

  /** Retries in place: a requeue would count against the queue's delivery limit. */
  async #deliver(
    service: string,
    receive: () => Promise<void>,
    signal: AbortSignal,
  ): Promise<ConsumerStatus> {
    const { clock, logger, random } = this.#options
    const backoff = new Backoff({ baseMs: 50, maxMs: 2_000 }, random)
    for (let attempt = 1; !signal.aborted; attempt++)
      try {
        await receive()
        return ConsumerStatus.ACK
      } catch (error) {
        if (error instanceof UnreadableEvent) {
          logger.error('after_sale_dead_letter', {
            service,
            queue: `${this.#exchange}.dead`,
            error,
          })
          return ConsumerStatus.DROP
        }
        if (attempt === 1) logger.warn('after_sale_waits', { service, part: 'queue', error })
        await sleep(clock, backoff.nextMs(), signal)
      }
    return ConsumerStatus.REQUEUE
  }
}

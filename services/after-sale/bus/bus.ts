/**
 * How events get from the outbox of one service to the others: a port.
 *
 * A channel is one way on which events are safe by themselves: to one consumer, or to a broker that has them on its disk.
 * Invariant: a batch is carried once everybody behind the channel has it committed. Events may come twice, and those of
 * several channels in any order; consumers take both.
 */
import type { Envelope } from '../schema/events.ts'

export interface Channel {
  readonly name: string
  /** Rejects where they are not safe yet; the sender then repeats the whole batch. */
  carry(events: readonly Envelope[]): Promise<void>
}

export interface Consumer {
  readonly name: string
  /** Also of types that it does not know: it has to say that it cannot handle them. */
  hears(type: string): boolean
  /** Resolves once they are committed. */
  receive(events: readonly Envelope[]): Promise<void>
}

/** The full event types that each consumer needs, by consumer name. */
export type Subscriptions = Readonly<Record<string, readonly string[]>>

export interface Bus {
  readonly channels: readonly Channel[]
  /** Until the returned function is called. */
  consume(consumer: Consumer): () => void
  /** The number of messages in the dead-letter queue, if the bus has one. */
  countDeadLetters?(): Promise<number>
}

export class ConsumerAway extends Error {
  readonly code = 'consumer_away'
  readonly retryable = true
  constructor(name: string) {
    super(`${name} is not running`)
    this.name = 'ConsumerAway'
  }
}

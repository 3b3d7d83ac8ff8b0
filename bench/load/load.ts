/**
 * Controls a load generator process from a benchmark. Send it one command at a time. It exits with the
 * benchmark.
 */
import { join } from 'node:path'
import { Child } from '../child.ts'
import type { TimedBid } from './delivery.ts'
import type {
  BidOrder,
  BidReport,
  CancelReport,
  ConnectOrder,
  CountReport,
  EndsReport,
  GatherOrder,
  LoseOrder,
  Order,
  QuoteOrder,
  ReturnReport,
  SaleroomOrder,
  StrangersOrder,
  TradeOrder,
  TradeReport,
  TradersOrder,
  WatchOrder,
} from './orders.ts'

const processFile = join(import.meta.dirname, 'process.ts')

export class LoadProcess {
  readonly #child: Child

  private constructor(child: Child) {
    this.#child = child
  }

  static async start(): Promise<LoadProcess> {
    const [child] = await Child.start(processFile)
    return new LoadProcess(child)
  }

  async connect(order: Omit<ConnectOrder, 'order'>): Promise<void> {
    await this.#child.ask({ order: 'connect', ...order } satisfies Order)
  }

  /** Starts one watcher, which measures how late it sees bids. */
  async watch(order: Omit<WatchOrder, 'order'>): Promise<void> {
    await this.#child.ask({ order: 'watch', ...order } satisfies Order)
  }

  /** Starts many watchers, which count the events they receive. */
  async gather(order: Omit<GatherOrder, 'order'>): Promise<void> {
    await this.#child.ask({ order: 'gather', ...order } satisfies Order)
  }

  async probe(watchers: number): Promise<void> {
    await this.#child.ask({ order: 'probe', watchers } satisfies Order)
  }

  /**
   * Counts the events that the watchers receive during `work`, after waiting for earlier events to arrive.
   */
  async countDuring<Result>(work: () => Promise<Result>): Promise<readonly [Result, CountReport]> {
    await this.settle()
    const result = await work()
    return [result, await this.#child.ask<CountReport>({ order: 'count' } satisfies Order)]
  }

  /** Waits for the events in flight. Returns when a sample of the watchers saw each bid since the last wait. */
  async settle(): Promise<readonly TimedBid[]> {
    return await this.#child.ask<readonly TimedBid[]>({ order: 'settle' } satisfies Order)
  }

  async ends(count: number): Promise<EndsReport> {
    return await this.#child.ask<EndsReport>({ order: 'ends', count } satisfies Order)
  }

  /** Bids for the given time, and returns a report. */
  async bid(order: Omit<BidOrder, 'order'>): Promise<BidReport> {
    return await this.#child.ask<BidReport>({ order: 'bid', ...order } satisfies Order)
  }

  async connectTraders(order: Omit<TradersOrder, 'order'>): Promise<void> {
    await this.#child.ask({ order: 'traders', ...order } satisfies Order)
  }

  async trade(order: Omit<TradeOrder, 'order'>): Promise<TradeReport> {
    return await this.#child.ask<TradeReport>({ order: 'trade', ...order } satisfies Order)
  }

  /** Cancels leftover orders. Call it between rounds of `trade` if there may have been refusals. */
  async clear(): Promise<void> {
    await this.#child.ask({ order: 'clear' } satisfies Order)
  }

  async quote(order: Omit<QuoteOrder, 'order'>): Promise<void> {
    await this.#child.ask({ order: 'quote', ...order } satisfies Order)
  }

  async cancel(): Promise<CancelReport> {
    return await this.#child.ask<CancelReport>({ order: 'cancel' } satisfies Order)
  }

  async seat(order: Omit<SaleroomOrder, 'order'>): Promise<void> {
    await this.#child.ask({ order: 'seat', ...order } satisfies Order)
  }

  async lose(order: Omit<LoseOrder, 'order'>): Promise<ReturnReport> {
    return await this.#child.ask<ReturnReport>({ order: 'lose', ...order } satisfies Order)
  }

  /** Starts clients that flood the server until `stop`. */
  async beginStrangers(order: Omit<StrangersOrder, 'order'>): Promise<void> {
    await this.#child.ask({ order: 'strangers', ...order } satisfies Order)
  }

  stop(): void {
    this.#child.stop()
  }
}

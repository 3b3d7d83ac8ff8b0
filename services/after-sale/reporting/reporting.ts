/**
 * Reporting: records every event in its own database, and sums them up.
 *
 * It publishes nothing, so no order waits for it. An event that it cannot decode is recorded with the reason.
 * Invariant: an event is counted once, however often and in whatever order it arrives. Source: docs/internals/spec.md AFTER22.
 */
import type { OrderTotalsBody } from '../../../protocol/office/after-sale.ts'
import type { Bus } from '../bus/bus.ts'
import { bigints, texts } from '../kit/columns.ts'
import { Database, DatabaseError } from '../kit/database.ts'
import { liveMarksTable } from '../kit/live-mark.ts'
import type { Migration } from '../kit/migrations.ts'
import { type Envelope, type Facts, factsIn, shortType, UnreadableEvent } from '../schema/events.ts'

/** Only OrderCreated and OrderAmended have `currency` and `total`. */
const tables: Migration = `
  create table events (
    order_id text collate "C" not null,
    source text collate "C" not null,
    number int not null,
    type text not null,
    at_ms bigint not null,
    detail text,
    currency text,
    total bigint,
    primary key (order_id, source, number)
  );
  create index events_created on events (at_ms) where total is not null`

/** Follows the id of a payment in Stripe's test mode, in `detail`. */
const testMark = ' (test)'

export class Reporting {
  readonly #writer: Database
  readonly reader: Database
  #leave: () => void = () => undefined

  private constructor(url: string) {
    this.#writer = new Database({ url, migrations: [tables, liveMarksTable] })
    this.reader = new Database({ url, migrations: [tables, liveMarksTable] })
  }

  /** Starts even if the database is down. Rejects if a newer version wrote it. */
  static async start(url: string, bus: Bus): Promise<Reporting> {
    const reporting = new Reporting(url)
    await reporting.#writer.rows('select 1').catch((error: unknown) => {
      if (!(error instanceof DatabaseError)) throw error
    })
    reporting.#leave = bus.consume({
      name: 'reporting',
      hears: () => true,
      receive: (events) => reporting.#record(events),
    })
    return reporting
  }

  /**
   * For orders created from `from` up to but excluding `to` (epoch ms): how many reached each event, and their latest value.
   * Orders with a test payment are left out.
   */
  async totals(from: number, to: number): Promise<OrderTotalsBody['totals']> {
    return await this.reader.rows(
      `select created.currency, step.type as event, count(*) as orders, sum(latest.total)::text as total
       from events created,
         lateral (select distinct type from events where order_id = created.order_id) step,
         lateral (select total from events where order_id = created.order_id and total is not null order by number desc limit 1) latest
       where created.total is not null and created.type = 'OrderCreated' and created.at_ms >= $1 and created.at_ms < $2
         and not exists (select from events paid
           where paid.order_id = created.order_id and paid.type = 'PaymentTaken' and paid.detail like $3)
       group by 1, 2 order by 1, 3 desc, 2`,
      [from, to, `pi%${testMark}`],
    )
  }

  async stop(): Promise<void> {
    this.#leave()
    await Promise.all([this.#writer.close(), this.reader.close()])
  }

  async #record(events: readonly Envelope[]): Promise<void> {
    const facts = events.map(factsOf)
    const orders = events.map(({ type }, at) =>
      ['OrderCreated', 'OrderAmended'].includes(shortType(type) ?? '') ? facts[at]?.order : undefined,
    )
    await this.#writer.insertOnce(
      `insert into events select unnest($1::text[]), unnest($2::text[]), unnest($3::bigint[]), unnest($4::text[]),
         unnest($5::bigint[]), unnest($6::text[]), unnest($7::text[]), unnest($8::bigint[])`,
      [
        texts(events, (event) => event.subject),
        texts(events, (event) => event.source),
        bigints(events, (event) => event.number),
        texts(events, (event) => shortType(event.type) ?? event.type),
        bigints(events, (event) => event.atMs),
        texts(facts, findDetail),
        texts(orders, (order) => order?.currency ?? null),
        bigints(orders, (order) => order?.total ?? null),
      ],
    )
  }
}

function findDetail({
  paymentId,
  paymentMode,
  reason,
  refundId,
  stockPlace,
  trackingNumber,
}: Facts): string | null {
  if (paymentMode === 'test') return paymentId + testMark
  return reason || paymentId || refundId || stockPlace || trackingNumber || null
}

function factsOf(event: Envelope): Facts {
  const known = shortType(event.type)
  try {
    return known === undefined ? {} : factsIn(known, event)
  } catch (error) {
    if (!(error instanceof UnreadableEvent)) throw error
    return { reason: error.message }
  }
}

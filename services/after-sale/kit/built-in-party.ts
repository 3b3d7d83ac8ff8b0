/**
 * A built-in stand-in for the payment provider, warehouse and carrier. It only records requests in a
 * database.
 *
 * It is used for trial deployments and for chaos tests, in which `decide` refuses or delays requests. The
 * first reply to an idempotency key is stored, and every retry gets the same reply.
 */
import type { Clock } from '../../../lib/runtime/clock.ts'
import { bigints, jsons, texts } from './columns.ts'
import { Database } from './database.ts'
import type { Migration } from './migrations.ts'
import type { Party, Reply, Request } from './party.ts'

const tables: Migration = `
  create table acts (
    key text primary key,
    order_id text not null,
    state text not null,
    reply json not null,
    amount bigint not null,
    at_ms bigint not null
  )`

export interface BuiltInPartyOptions {
  readonly url: string
  readonly clock: Clock
  readonly decide: (request: Request) => Reply
}

export class BuiltInParty implements Party {
  readonly #database: Database
  readonly #options: BuiltInPartyOptions

  constructor(options: BuiltInPartyOptions) {
    this.#options = options
    this.#database = new Database({ url: options.url, migrations: [tables] })
  }

  async ask(requests: readonly Request[]): Promise<readonly Reply[]> {
    const { clock, decide } = this.#options
    const replies = requests.map(decide)
    const acts = requests
      .map((request, at) => ({ request, reply: replies[at] as Reply }))
      .filter(({ reply }) => reply.answer !== 'unknown')
    const areNew = await this.#database.insertOnce(
      `insert into acts select unnest($1::text[]), unnest($2::text[]), unnest($3::text[]), unnest($4::json[]),
         unnest($5::bigint[]), $6`,
      [
        texts(acts, ({ request }) => request.key),
        texts(acts, ({ request }) => request.orderId),
        texts(acts, ({ request }) => request.state),
        jsons(acts, ({ reply }) => JSON.stringify(reply)),
        bigints(acts, ({ request }) => request.facts.order?.total ?? 0),
        clock.nowMs(),
      ],
    )
    if (areNew) return replies
    const keys = requests.map(({ key }) => key)
    const kept = await this.#database.rows<{ readonly key: string; readonly reply: Reply }>(
      'select key, reply from acts where key = any($1)',
      [keys],
    )
    const byKey = new Map(kept.map(({ key, reply }) => [key, reply]))
    return keys.map((key) => byKey.get(key) ?? { answer: 'unknown' })
  }

  async close(): Promise<void> {
    await this.#database.close()
  }
}

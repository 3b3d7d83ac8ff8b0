/**
 * A fake server with a table of bills, and a report runner, for tests. Its pages have the shape of `GET
 * /exports/bills` and can be of any size.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import { exportTables, type TableRecord } from '../../../protocol/operating/export-tables.ts'
import { periodAt } from '../calendar.ts'
import { buyers } from '../contents/buyers.ts'
import { csv } from '../formats/csv.ts'
import type { Plan, Runner } from '../run.ts'
import { SourceCache } from '../source-cache.ts'
import type { House } from '../writer.ts'

type Bill = TableRecord<'bills'>

/** A Sunday. */
export const soldMs = Date.parse('2024-11-17T18:00:00Z')

export const plan: Plan = { ...periodAt('month', soldMs), report: buyers, format: csv, terms: {}, feeds: [] }

const usual: Bill = {
  time: soldMs,
  what: 'sold',
  auction: 'lot-1',
  seller: 'sam',
  buyer: 'ann',
  quantity: 1,
  currency: 'USD',
  hammerPrice: 10_000,
  title: 'A clock',
  premium: 2_500,
  tax: 500,
  fee: 100,
  taxPercent: '4',
  purchase: undefined,
  payer: undefined,
  payee: undefined,
  consignor: undefined,
  commission: undefined,
}

/** `onPage` gets the index of the page's first row, and may throw. */
export function houseOf(
  bills: readonly Partial<Bill>[],
  pageSize = 700,
  onPage?: (from: number) => void,
): House {
  const columns = Object.keys(exportTables.bills)
  return {
    async read(_, { after = '0' }) {
      const end = Number(after) + pageSize
      onPage?.(Number(after))
      return {
        columns,
        rows: bills
          .slice(Number(after), end)
          .map((bill) => Object.values({ ...usual, ...bill }).map((value) => value ?? null)),
        head: { group: 0, timeline: 1, position: bills.length },
        ...(end < bills.length && { next: String(end) }),
        waitedMs: 0,
        serverTime: Date.now(),
      }
    },
    checkpoint: async ({ position }) => `checkpoint of ${position}`,
  }
}

/** Creates a runner with a temporary folder that is removed after the test. */
export function runnerOf(house: House, clock = systemClock): Runner {
  const folder = mkdtempSync(join(tmpdir(), 'martillo-reports-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  return {
    house,
    clock,
    folder,
    cache: new SourceCache(folder, clock),
    signal: new AbortController().signal,
    onStatus: () => undefined,
  }
}

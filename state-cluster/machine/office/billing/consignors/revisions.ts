/**
 * Works out what has changed in a statement since the consignor last got a different one.
 *
 * Source: docs/internals/spec.md TAX6.
 */
import {
  count,
  integer,
  list,
  message,
  optional,
  text,
  type ValueOf,
  word,
} from '../../../../../lib/wire/codec.ts'
import { type ChargedTax, countShownTax } from '../../../engine/auctions/sales/charge-classes.ts'
import type { Book, Purchase } from '../book.ts'

const signed = integer(Number.MIN_SAFE_INTEGER)
const change = message('change', {
  kind: word({ lot: 1, expense: 2 }),
  lot: optional(text()),
  description: text(),
  before: signed,
  after: signed,
})
type Change = ValueOf<typeof change>

/** The fields mean the same as in protocol/office/billing/consignors.ts. */
export const revisionView = message('revision', {
  version: count,
  previousAt: count,
  previousDue: signed,
  changes: list(change),
})

export interface Snapshot {
  readonly atMs: number
  readonly due: number
  /** `amount` is the price less commission and tax. */
  readonly lots: readonly { readonly purchaseId: string; readonly amount: number }[]
  readonly expenses: readonly {
    readonly description: string
    readonly amount: number
    readonly tax?: ChargedTax
  }[]
}

export function keepSnapshot(all: Snapshot[], snapshot: Snapshot): void {
  const spell = (one: Snapshot | undefined): string => JSON.stringify([one?.lots, one?.expenses])
  if (all.length === 0 || spell(all.at(-1)) !== spell(snapshot)) all.push(snapshot)
}

function listChanges(book: Book, snapshots: Readonly<Record<'before' | 'after', Snapshot>>): Change[] {
  const changes = new Map<string, Change>()
  for (const side of ['before', 'after'] as const) {
    const add = (key: string, about: Omit<Change, 'before' | 'after'>, amount: number): void => {
      const known = changes.get(key) ?? { ...about, before: 0, after: 0 }
      changes.set(key, { ...known, [side]: known[side] + amount })
    }
    for (const { amount, purchaseId } of snapshots[side].lots) {
      const { auctionId, lot, title } = book.purchase(purchaseId) as Purchase
      add(auctionId, { kind: 'lot', ...(lot && { lot }), description: title }, amount)
    }
    for (const { amount, description, tax } of snapshots[side].expenses)
      add(` ${description}`, { kind: 'expense', description }, -amount - countShownTax(tax))
  }
  return [...changes.values()].filter(({ after, before }) => before !== after)
}

/** `snapshots` ends with the statement as it is now. Returns `undefined` for its first version. */
export function findRevision(
  book: Book,
  snapshots: readonly Snapshot[],
): ValueOf<typeof revisionView> | undefined {
  let revision: ValueOf<typeof revisionView> | undefined
  for (const [at, after] of snapshots.slice(1).entries()) {
    const before = snapshots[at] as Snapshot
    const changes = listChanges(book, { before, after })
    if (changes.length > 0)
      revision = {
        version: (revision?.version ?? 1) + 1,
        previousAt: before.atMs,
        previousDue: before.due,
        changes,
      }
  }
  return revision
}

/** The clearing account, through which set-offs pass from one book to another. Source: docs/internals/spec.md BACKUP12. */
import {
  type Codec,
  count,
  list,
  message,
  number,
  optional,
  pair,
  record,
  text,
} from '../../../../../lib/wire/codec.ts'
import type { GroupId } from '../../../../../protocol/ids.ts'
import type { DomainState } from '../../../core/domain.ts'
import { allBookKeys } from '../../../core/keys.ts'
import { readOfGroup } from '../../../core/read.ts'
import type { Book } from '../book.ts'
import type { BookId } from '../ids.ts'

/** A read opens no further book after this many events, because each book may come from the disk. */
const eventsPerRead = 5_000

function measure(event: Book['events'][number]): number {
  if (!('method' in event) || event.method !== 'set_off') return 0
  const sign = event.type === 'payment_undone' || event.type === 'payout_undone' ? -1 : 1
  return sign * (event.kind === 'refund' || event.kind === 'payout' ? -event.amount : event.amount)
}

/** The amount of each book from `from` on that has one, with its currency. */
export function listClearing(
  { books, past }: DomainState,
  from = '',
  eventsMax = Number.POSITIVE_INFINITY,
): { readonly amounts: [string, number][]; readonly next?: string } {
  const amounts: [string, number][] = []
  let events = 0
  // No id has a character below the space.
  for (let id = past.keyFrom('billing', from); id !== undefined; id = past.keyFrom('billing', `${id} `)) {
    if (events >= eventsMax) return { amounts, next: id }
    const book = books.getAny(id as BookId)
    const amount = book.events.reduce((sum, event) => sum + measure(event), 0)
    if (amount !== 0) amounts.push([book.header.currency, amount])
    events += book.events.length
  }
  return { amounts }
}

/** Sums the amounts by currency, and leaves out those that come to zero. */
export function sumClearing(
  amounts: readonly (readonly [string, number])[],
): { currency: string; amount: number }[] {
  const sums = new Map<string, number>()
  for (const [currency, amount] of amounts) sums.set(currency, (sums.get(currency) ?? 0) + amount)
  return [...sums].filter(([, amount]) => amount !== 0).map(([currency, amount]) => ({ currency, amount }))
}

export const clearing = readOfGroup({
  code: 729,
  args: record('clearing', { groupId: count as Codec<GroupId>, from: text() }),
  answer: message('clearing', { amounts: list(pair(text(), number)), next: optional(text()) }),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: () => allBookKeys,
  run: ({ state }, { from }) => listClearing(state, from, eventsPerRead),
})

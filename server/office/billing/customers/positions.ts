/**
 * Reads open positions from all groups, and turns them into items and balances.
 *
 * A group that cannot be read fails the whole read, so a missing part never looks like a balance of zero.
 * Source: docs/reference/spec.md CUSTOMER1, CUSTOMER3.
 */
import { groupBy } from 'es-toolkit'
import type { CustomerBalance, OpenItem } from '../../../../protocol/billing/customers.ts'
import { formatLocalDate } from '../../../../protocol/calendar.ts'
import type { GroupId, SubjectId } from '../../../../protocol/ids.ts'
import {
  type BillingBookView,
  type Cluster,
  ClusterError,
  type PositionView,
  reads,
} from '../../../../state-cluster/index.ts'
import { may, type Principal } from '../../../engine/access/policy.ts'
import { capSum, markCapped } from '../capped-sums.ts'
import { readPages } from '../read-pages.ts'

export type Side = 'invoices' | 'statement'

/** An invoice, the uninvoiced purchases or the statement of one person in one book. */
export interface Item
  extends Pick<OpenItem, 'kind' | 'amount' | 'invoiceId' | 'number'>,
    Pick<PositionView, 'personId' | 'disclosure'> {
  readonly book: BillingBookView
  readonly side: Side
  /** When it is due or, if it has no due date, when it arose. */
  readonly atMs: number
}

export const mayRead = (who: Principal, { book, side }: Pick<Item, 'book' | 'side'>): boolean =>
  may(who, side === 'invoices' ? 'money.read' : 'statements.read', book)

function listItems(book: BillingBookView, position: PositionView): Item[] {
  const { disclosure, invoices, personId, statement, statementAtMs, uninvoiced, uninvoicedAtMs } = position
  const about = { book, personId, disclosure, side: 'invoices' } as const
  const items: Item[] = [
    ...invoices.map(
      ({ balance: amount, dueAtMs: atMs, id: invoiceId, number }): Item => ({
        ...about,
        kind: 'invoice',
        amount,
        atMs,
        invoiceId,
        number,
      }),
    ),
    { ...about, kind: 'uninvoiced', amount: capSum(BigInt(uninvoiced)), atMs: uninvoicedAtMs },
    { ...about, kind: 'statement', side: 'statement', amount: statement, atMs: statementAtMs },
  ]
  return items.filter(({ amount }) => amount !== 0)
}

/** The open items of `personIds`, or everybody's, oldest first. Rejects with `ClusterError`. */
export async function readItems(
  cluster: Cluster,
  wanted: { readonly personIds?: readonly SubjectId[]; readonly except?: string } = {},
): Promise<Item[]> {
  const readGroup = (groupId: GroupId) =>
    readPages((after?: string) =>
      cluster.read(reads.openPositions, { groupId, ...wanted, after: after ?? '' }),
    )
  const pages = (await Promise.all(cluster.groups.map(readGroup))).flat()
  if (pages.some(({ isReady }) => !isReady))
    throw new ClusterError('unavailable', 'earlier sales are still being entered in the accounts')
  return pages
    .flatMap(({ books }) => books)
    .flatMap(({ book, positions }) => positions.flatMap((position) => listItems(book, position)))
    .sort((one, other) => one.atMs - other.atMs)
}

export const sumAmounts = (items: readonly { readonly amount: number }[]): number =>
  capSum(items.reduce((sum, { amount }) => sum + BigInt(amount), 0n))

export const isDebt = ({ amount }: Pick<Item, 'amount'>): boolean => amount > 0

export const splitByCurrency = (items: readonly Item[]): [string, Item[]][] =>
  Object.entries(groupBy(items, ({ book }) => book.currency)).sort(([one], [other]) => (one < other ? -1 : 1))

export function sumBalance([currency, items]: readonly [string, readonly Item[]]): CustomerBalance {
  const owed = sumAmounts(items.filter(isDebt))
  const credit = 0 - sumAmounts(items.filter((one) => !isDebt(one)))
  return { currency, owed, credit, balance: owed - credit, ...markCapped({ owed, credit }) }
}

export const hasDueDate = (item: Item): boolean => isDebt(item) && item.kind !== 'uninvoiced'

/** Returns a function that counts the calendar days since an item was due. */
export function createAgeCounter(nowMs: number, timeZone: string): (item: Item) => number {
  // Every zone's offset is a whole number of quarter hours, and most invoices of a sale fall within one.
  const days = new Map<number, number>()
  const findDay = (atMs: number): number => {
    const quarter = Math.floor(atMs / 900_000)
    const day = days.get(quarter) ?? Date.parse(formatLocalDate(atMs, timeZone)) / 86_400_000
    days.set(quarter, day)
    return day
  }
  return (item) => (hasDueDate(item) ? Math.max(0, findDay(nowMs) - findDay(item.atMs)) : 0)
}

/**
 * Reads open positions from all groups, and turns them into items and balances.
 *
 * A group that cannot be read fails the whole read, so a missing part never looks like a balance of zero.
 * Source: docs/internals/spec.md CUSTOMER1, CUSTOMER3.
 */

import { groupBy } from 'es-toolkit'
import { readPages } from '../../../../lib/runtime/read-pages.ts'
import type { GroupId, SubjectId } from '../../../../protocol/ids.ts'
import { addCapped } from '../../../../protocol/money.ts'
import type { CustomerBalance, OpenItem } from '../../../../protocol/office/billing/customers.ts'
import { type Position, toPlainPosition } from '../../../../protocol/office/billing/position-terms.ts'
import { formatLocalDate } from '../../../../protocol/values/calendar.ts'
import {
  type BillingBookView,
  type Cluster,
  ClusterError,
  type PositionView,
  reads,
} from '../../../../state-cluster/index.ts'
import { may, type Principal } from '../../../engine/access/policy.ts'
import { capSum, markCapped } from '../capped-sums.ts'
import { readEnteredBySeller } from '../unagreed-debts.ts'

export type Side = 'invoices' | 'statement'

/** An invoice, the uninvoiced purchases or the statement of one person in one book. */
export interface Item
  extends Pick<OpenItem, 'kind' | 'amount' | 'invoiceId' | 'number' | 'waiting' | 'carried' | 'withheld'>,
    Pick<PositionView, 'personId' | 'disclosure'> {
  readonly book: BillingBookView
  readonly side: Side
  /** When it is due or, if it has no due date, when it arose. */
  readonly atMs: number
}

/** A sum of one person in one book that is in no balance: a write-off, or a deposit that is due back. */
export type SideAmount = Pick<Item, 'book' | 'side' | 'personId' | 'disclosure' | 'amount'>

export const mayRead = (who: Principal, { book, side }: Pick<Item, 'book' | 'side'>): boolean =>
  may(who, side === 'invoices' ? 'money.read' : 'statements.read', book)

function listItems(book: BillingBookView, position: PositionView): Item[] {
  const { disclosure, invoices, personId, statement, statementAtMs, uninvoiced, uninvoicedAtMs } = position
  const about = { book, personId, disclosure, side: 'invoices' } as const
  const items: Item[] = [
    ...invoices.map(
      ({ balance: amount, dueAtMs: atMs, id: invoiceId, number, waiting, withheld }): Item => ({
        ...about,
        kind: 'invoice',
        amount,
        atMs,
        invoiceId,
        number,
        ...(waiting && { waiting }),
        ...(withheld && { withheld }),
      }),
    ),
    {
      ...about,
      kind: 'uninvoiced',
      amount: capSum(BigInt(uninvoiced)),
      atMs: uninvoicedAtMs,
      ...(position.carried && { carried: Math.min(position.carried, uninvoiced) }),
      ...(position.uninvoicedWaiting && { waiting: position.uninvoicedWaiting }),
    },
    { ...about, kind: 'statement', side: 'statement', amount: statement, atMs: statementAtMs },
  ]
  return items.filter(({ amount }) => amount !== 0)
}

interface Wanted {
  readonly personIds?: readonly SubjectId[]
  readonly except?: string
}

export const readItems = async (cluster: Cluster, wanted: Wanted = {}): Promise<Item[]> =>
  (await readAccounts(cluster, wanted)).items

/** The open items of `personIds`, or everybody's, oldest first, their write-offs and their deposits. Rejects with `ClusterError`. */
export async function readAccounts(
  cluster: Cluster,
  wanted: Wanted,
): Promise<{
  readonly items: Item[]
  readonly writeOffs: SideAmount[]
  readonly writtenOffInvoices: SideAmount[]
  readonly deposits: SideAmount[]
}> {
  const readGroup = (groupId: GroupId) =>
    readPages((after?: string) =>
      cluster.read(reads.openPositions, { groupId, ...wanted, after: after ?? '' }),
    )
  const pages = (await Promise.all(cluster.groups.map(readGroup))).flat()
  if (pages.some(({ isReady }) => !isReady))
    throw new ClusterError('unavailable', 'earlier sales are still being entered in the accounts')
  const books = pages.flatMap((page) => page.books)
  const items = books
    .flatMap(({ book, positions }) => positions.flatMap((position) => listItems(book, position)))
    .sort((one, other) => one.atMs - other.atMs)
  const listBeside = (field: 'writtenOff' | 'writtenOffInvoices' | 'depositToRefund'): SideAmount[] =>
    books.flatMap(({ book, positions }) =>
      positions.flatMap(({ disclosure, personId, [field]: amount }): SideAmount[] =>
        amount === undefined ? [] : [{ book, side: 'invoices', personId, disclosure, amount }],
      ),
    )
  return {
    items,
    writeOffs: listBeside('writtenOff'),
    writtenOffInvoices: listBeside('writtenOffInvoices'),
    deposits: listBeside('depositToRefund'),
  }
}

export const sumAmounts = (items: readonly { readonly amount: number }[]): number =>
  capSum(items.reduce((sum, { amount }) => sum + BigInt(amount), 0n))

export const isDebt = ({ amount }: Pick<Item, 'amount'>): boolean => amount > 0

/** The books in which an open item has a debt without consent. A payment there cannot choose its invoice, so the whole book counts. */
export async function listUnagreedBooks(cluster: Cluster, items: readonly Item[]): Promise<Set<string>> {
  const bookIds = new Set<string>()
  for (const { book, invoiceId, personId } of items.filter((one) => isDebt(one) && one.side === 'invoices')) {
    const entries = await readEnteredBySeller(cluster, book, personId)
    if (entries.some((entry) => entry.invoiceId === invoiceId)) bookIds.add(book.id)
  }
  return bookIds
}

const sumParts = (items: readonly Item[], part: 'carried' | 'waiting' | 'withheld'): number =>
  items.reduce((sum, item) => addCapped(sum, item[part] ?? 0), 0)

/** An item without the debt that waits for staff, or the credit that waits for a bank. */
export function omitWaiting(item: Item): Item {
  const { amount, waiting = 0, withheld = 0 } = item
  return { ...item, amount: isDebt(item) ? Math.max(0, amount - waiting) : amount + withheld }
}

/** A customer's position in one currency. What one sale owes them counts against what they owe in another. */
export function sumPosition(items: readonly Item[], writeOffs: readonly SideAmount[]): Position {
  const net = sumAmounts(items.map(omitWaiting))
  const withheld = sumParts(items, 'withheld')
  const waiting = sumAmounts(items) + withheld - net
  return { ...toPlainPosition(net, sumAmounts(writeOffs)), waiting, ...(withheld > 0 && { withheld }) }
}

export const splitByCurrency = <One extends Pick<Item, 'book'>>(items: readonly One[]): [string, One[]][] =>
  Object.entries(groupBy(items, ({ book }) => book.currency)).sort(([one], [other]) => (one < other ? -1 : 1))

export function sumBalance([currency, items]: readonly [string, readonly Item[]]): CustomerBalance {
  const owed = sumAmounts(items.filter(isDebt))
  const credit = 0 - sumAmounts(items.filter((one) => !isDebt(one)))
  const carried = sumParts(items, 'carried')
  const waiting = sumParts(items, 'waiting')
  const withheld = sumParts(items, 'withheld')
  return {
    currency,
    owed,
    credit,
    balance: owed - credit,
    unmet: Math.max(0, owed - waiting - carried),
    ...(waiting > 0 && { waiting }),
    ...(carried > 0 && { carried }),
    ...(withheld > 0 && { withheld }),
    ...markCapped({ owed, credit }),
  }
}

export const hasDueDate = (item: Item): boolean => isDebt(item) && item.kind !== 'uninvoiced'

/** Returns a function that counts the calendar days since an item was due. */
export function createAgeCounter(nowMs: number, timeZone: string): (item: Item) => number {
  // Every zone's offset is a whole number of quarter hours, and most invoices of a sale fall within one.
  const days = new Map<number, number>()
  const findDay = (atMs: number): number => {
    const quarter = Math.floor(atMs / 900_000)
    return days.getOrInsertComputed(quarter, () => Date.parse(formatLocalDate(atMs, timeZone)) / 86_400_000)
  }
  return (item) => (hasDueDate(item) ? Math.max(0, findDay(nowMs) - findDay(item.atMs)) : 0)
}

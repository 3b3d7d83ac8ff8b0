/** The list of debtors, and the warnings about debts on other records. Source: docs/internals/spec.md CUSTOMER7, CUSTOMER8. */

import { TimeoutError, withTimeout } from 'es-toolkit'
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { DebtorsBody } from '../../../../protocol/office/billing/customers.ts'
import type { OtherDebts } from '../../../../protocol/office/billing/other-debts.ts'
import { isPractice } from '../../../../protocol/sales/practice.ts'
import {
  type BillingBookView,
  type Cluster,
  ClusterError,
  type SaleView,
} from '../../../../state-cluster/index.ts'
import { isStaff, may } from '../../../engine/access/policy.ts'
import type { Call } from '../../../engine/http/route.ts'
import { pickContact } from '../../directory/contacts.ts'
import { type ResolvedPerson, resolvePeople } from '../../directory/resolved-person.ts'
import { describeDeposits } from '../due-deposits.ts'
import { readIssuer, readRecipients } from '../invoice-reader.ts'
import { addItemCashier } from '../item-cashiers.ts'
import { readOperatorIds, readSameSeller } from '../same-seller.ts'
import { discloseThrough } from './account.ts'
import {
  createAgeCounter,
  type Item,
  isDebt,
  mayRead,
  omitWaiting,
  readAccounts,
  readItems,
  type SideAmount,
  splitByCurrency,
  sumAmounts,
  sumBalance,
} from './positions.ts'
import { readUninvoicedItems } from './uninvoiced-items.ts'

/** The desk of one sale must not wait for the group of another. */
const warningTimeoutMs = 2_000

function splitByCustomer<One extends Pick<Item, 'personId'>>(
  items: readonly One[],
  customers: ReadonlyMap<SubjectId, ResolvedPerson>,
): Map<SubjectId, One[]> {
  const split = new Map<SubjectId, One[]>()
  for (const item of items) {
    const id = customers.get(item.personId)?.id as SubjectId
    if (split.get(id)?.push(item) === undefined) split.set(id, [item])
  }
  return split
}

export async function readDebtors(call: Call, nowMs: number): Promise<DebtorsBody> {
  const { cluster, identity } = call
  const open = await readAccounts(cluster, {})
  const items = (await addItemCashier(call, open.items)).filter((item) => mayRead(identity, item))
  const deposits = open.deposits.filter((deposit) => mayRead(identity, deposit))
  const customers = splitByCustomer(
    items,
    await resolvePeople(
      cluster,
      items.map(({ personId }) => personId),
    ),
  )
  const people = await readRecipients(cluster, [...customers.keys()], true)
  const countDays = createAgeCounter(nowMs, (await readIssuer(cluster)).timeZone)
  const sumAged = (part: [string, Item[]]) => ({
    ...sumBalance(part),
    byAge: [0, 1, 2, 3, 4].map((band) =>
      sumAmounts(
        part[1].filter((one) => isDebt(one) && Math.min(4, Math.ceil(countDays(one) / 30)) === band),
      ),
    ),
  })
  const rows = [...customers].flatMap(([personId, own]) => {
    const customer = { personId, ...pickContact(discloseThrough(call, own, people.get(personId))) }
    return splitByCurrency(own).map((part) => ({ customer, part, owes: part[1].some(isDebt) }))
  })
  const owing = rows.filter(({ owes }) => owes)
  return {
    debtors: owing
      .map(({ customer, part }) => ({
        ...customer,
        ...sumAged(part),
        daysOverdue: part[1].reduce((most, one) => Math.max(most, countDays(one)), 0),
      }))
      .sort((one, other) => other.daysOverdue - one.daysOverdue || other.owed - one.owed),
    totals: splitByCurrency(owing.flatMap(({ part }) => part[1])).map(sumAged),
    inCredit: rows
      .filter(({ owes }) => !owes)
      .map(({ customer, part }) => ({ ...customer, ...sumBalance(part) })),
    ...(deposits.length > 0 && { deposits: await describeDeposits(call, deposits) }),
    ...(await readUninvoicedItems(call)),
  }
}

type Sale = SaleView | BillingBookView
type Row = { readonly bidderId: SubjectId } | { readonly consignorId: SubjectId }

interface Scope {
  /** A record that is less than the buyer's whole bill does not show what was written off in its own sale. */
  readonly withOwnWriteOffs?: boolean
}

const findPerson = (row: Row): SubjectId => ('bidderId' in row ? row.bidderId : row.consignorId)

/** The payers whom nobody should ask for money, because the seller owes them at least as much as they owe. Rejects with `ClusterError`. */
export async function findCovered(
  cluster: Cluster,
  book: BillingBookView,
  payerIds: readonly SubjectId[],
): Promise<Set<SubjectId>> {
  if (payerIds.length === 0 || isPractice(book.id)) return new Set()
  const [customers, operatorIds] = await Promise.all([
    resolvePeople(cluster, payerIds),
    readOperatorIds(cluster),
  ])
  // Only credit that this seller can set off counts. An invited seller cannot reach the rest of the house's.
  const sellerIds = operatorIds.includes(book.sellerId) ? operatorIds : [book.sellerId]
  const items = (await readItems(cluster, { personIds: [...customers.keys()] })).filter(
    (item) => item.book.currency === book.currency && sellerIds.includes(item.book.sellerId),
  )
  const accounts = splitByCustomer(items, customers)
  return new Set(
    payerIds.filter((id) => {
      const own = accounts.get(customers.get(id)?.id as SubjectId) ?? []
      return (
        own.some((item) => isDebt(item) && item.book.id === book.id) && sumAmounts(own.map(omitWaiting)) <= 0
      )
    }),
  )
}

async function findOtherDebts(
  { cluster, identity }: Call,
  sale: Sale,
  rows: readonly Row[],
  { withOwnWriteOffs = false }: Scope,
): Promise<(OtherDebts | undefined)[]> {
  const customers = await resolvePeople(cluster, rows.map(findPerson))
  // A consignor's purchases in this very sale are not on their statement.
  const isBuyers = rows.every((row) => 'bidderId' in row)
  const except = isBuyers && !withOwnWriteOffs && { except: sale.id }
  const { items, writeOffs } = await readAccounts(cluster, { personIds: [...customers.keys()], ...except })
  const open = items
    .map(omitWaiting)
    .filter((item) => isDebt(item) && !(item.book.id === sale.id && (isBuyers || item.side === 'statement')))
  if (open.length + writeOffs.length === 0) return []

  // This week's cashier had no job last week, but works for the same seller.
  const hasSameSeller = await readSameSeller(cluster, sale)
  const isKnown = (debt: SideAmount): boolean => hasSameSeller(debt.book) || mayRead(identity, debt)
  const owing = splitByCustomer(open.filter(isKnown), customers)
  const forgone = splitByCustomer(writeOffs.filter(isKnown), customers)
  const listAmounts = (debts: readonly (SideAmount & Pick<Item, 'carried'>)[] = []) =>
    splitByCurrency(may(identity, 'money.read', sale) ? debts : []).map(([currency, part]) => {
      const carried = sumAmounts(part.map((one) => ({ amount: one.carried ?? 0 })))
      return { currency, amount: sumAmounts(part), ...(carried > 0 && { carried }) }
    })
  return rows.map((row): OtherDebts | undefined => {
    const personId = customers.get(findPerson(row))?.id as SubjectId
    const debts = owing.get(personId)
    const writtenOff = forgone.get(personId)
    if (debts === undefined && writtenOff === undefined) return undefined
    return {
      status: 'owing',
      amounts: listAmounts(debts),
      ...(writtenOff && { writtenOff: listAmounts(writtenOff) }),
    }
  })
}

/** Adds `otherDebts` to a sale's paddles, buyers, invoices, payment problems or statements, if the caller is one of its staff. */
export async function addOtherDebts<One extends Row>(
  call: Call,
  sale: Sale,
  rows: readonly One[],
  scope: Scope = {},
): Promise<(One & { otherDebts?: OtherDebts })[]> {
  if (rows.length === 0 || isPractice(sale.id) || !isStaff(call.identity, sale)) return [...rows]
  const found = await withTimeout(() => findOtherDebts(call, sale, rows, scope), warningTimeoutMs).catch(
    (error: unknown) => {
      if (!(error instanceof ClusterError || error instanceof TimeoutError)) throw error
      return rows.map((): OtherDebts => ({ status: 'unknown', amounts: [] }))
    },
  )
  return rows.map((row, at) => {
    const otherDebts = found[at]
    return otherDebts === undefined ? row : { ...row, otherDebts }
  })
}

/** Finds the customer whom a request names, with the part of their account that the caller may see. Source: docs/internals/spec.md CUSTOMER3. */

import { omit } from 'es-toolkit'
import { isId, type SubjectId } from '../../../../protocol/ids.ts'
import type { CustomerEntry, CustomerHistoryBody } from '../../../../protocol/office/billing/customers.ts'
import type { RecipientBody } from '../../../../protocol/office/billing/invoices.ts'
import type { Cluster } from '../../../../state-cluster/index.ts'
import { seesAllPayers } from '../../../engine/access/policy.ts'
import { owns } from '../../../engine/auth/caller.ts'
import { problemAnswer } from '../../../engine/http/answers.ts'
import { identityOf } from '../../../engine/http/call-parts.ts'
import type { Call } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { maySeePerson } from '../../directory/person-access.ts'
import { type PersonBook, readPersonBooks, readRecentRows } from '../../directory/person-books.ts'
import { type ResolvedPerson, resolvePerson } from '../../directory/resolved-person.ts'
import { capSum } from '../capped-sums.ts'
import { disclose, readRecipients } from '../invoice-reader.ts'
import { addItemCashier } from '../item-cashiers.ts'
import { type Entry, type Placed, readEntries, readEntriesIn, sortEntries } from './entries.ts'
import { type Item, mayRead, readAccounts, type SideAmount } from './positions.ts'

export interface Customer {
  readonly personId: SubjectId
  readonly person: ResolvedPerson
  readonly details: RecipientBody
  readonly items: readonly Item[]
  readonly writeOffs: readonly SideAmount[]
  /** `writeOffs` without those of statements. */
  readonly writtenOffInvoices: readonly SideAmount[]
  readonly deposits: readonly SideAmount[]
  /** Keeps the records that the caller may see. */
  readonly filterShown: <One extends Placed>(records: readonly One[]) => Promise<One[]>
}

/** As much of a person's details as any of these records shows to the caller. A statement shows at least the name. */
export function discloseThrough(
  call: Call,
  records: readonly Placed[],
  details: RecipientBody | undefined,
): RecipientBody {
  const shown: RecipientBody = {}
  for (const { disclosure, personId: bidderId, side } of records)
    Object.assign(
      shown,
      disclose(
        call,
        { bidderId, disclosure: side === 'statement' && disclosure === 'id' ? 'name' : disclosure },
        details,
      ),
    )
  return shown
}

export async function findCustomer(call: Call): Promise<Customer | undefined> {
  const { cluster, params } = call
  const identity = identityOf(call)
  if (!isId(params['id'])) return undefined
  const person = await resolvePerson(cluster, params['id'] as SubjectId)
  const personId = person.id
  const isOwn = owns(identity, personId)
  const isShown = (record: Placed): boolean => mayRead(identity, record) || (isOwn && !record.book.isDraft)
  const filterShown: Customer['filterShown'] = async (records) =>
    (await addItemCashier(call, records)).filter(isShown)
  const open = await readAccounts(cluster, { personIds: person.ids })
  const items = await filterShown(open.items)
  const deposits = open.deposits.filter(isShown)
  const unsettled = [...items, ...deposits]
  const details = (await readRecipients(cluster, [personId], unsettled.length > 0)).get(personId)
  const customer = {
    personId,
    person,
    items,
    writeOffs: await filterShown(open.writeOffs),
    writtenOffInvoices: await filterShown(open.writtenOffInvoices),
    deposits,
    filterShown,
  }
  if (isOwn || (details && (seesAllPayers(identity) || (await maySeePerson(cluster, identity, personId)))))
    return { ...customer, details: details ?? {} }
  const records = unsettled.length > 0 ? unsettled : await filterShown(await readEntries(cluster, person))
  return records.length === 0 ? undefined : { ...customer, details: discloseThrough(call, records, details) }
}

export async function withCustomer(
  call: Call,
  use: (customer: Customer) => Promise<HttpAnswer>,
): Promise<HttpAnswer> {
  const customer = await findCustomer(call)
  return customer === undefined
    ? problemAnswer('not_found', { detail: 'you have no such customer' })
    : use(customer)
}

export async function readHistory(
  cluster: Cluster,
  { filterShown, person }: Customer,
): Promise<CustomerEntry[]> {
  return addBalances(await filterShown(await readEntries(cluster, person)))
}

/**
 * The end of `readHistory`, from about `count` books. The books that it leaves out add up to zero, so the balances are right for
 * every entry after their last change.
 */
export async function readRecentHistory(
  cluster: Cluster,
  customer: Customer,
  count: number,
): Promise<CustomerHistoryBody> {
  async function readShown({ bookId, personIds }: PersonBook): Promise<Entry[]> {
    const records = personIds.map((personId) => ({ bookId, personId }))
    return await customer.filterShown(await readEntriesIn(cluster, records))
  }

  const books = await readPersonBooks(cluster, customer.person)
  // Other people's payments also change a book, so the latest books may have only early entries of this customer.
  for (let opened = count; ; opened *= 2) {
    const { omittedUntilMs, rows } = await readRecentRows(books, opened, readShown)
    const all = addBalances(sortEntries(rows))
    if (omittedUntilMs === undefined) return { entries: all }
    const entries = all.filter(({ at, kind }) => at > omittedUntilMs || kind === 'uninvoiced')
    if (entries.length >= count) return { entries, hasEarlier: true }
  }
}

function addBalances(entries: readonly Entry[]): CustomerEntry[] {
  const balances = new Map<string, bigint>()
  return entries.map((entry) => {
    const { currency, id: bookId, title } = entry.book
    const balance = (balances.get(currency) ?? 0n) + BigInt(entry.amount)
    balances.set(currency, balance)
    return {
      ...omit(entry, ['atMs', 'book', 'disclosure', 'leg', 'personId', 'side']),
      at: entry.atMs,
      bookId,
      title,
      currency,
      amount: capSum(BigInt(entry.amount)),
      balance: capSum(balance),
    }
  })
}

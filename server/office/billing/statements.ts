/**
 * Reads consignors' statements, for routes, documents and exports. Every amount comes from the book.
 *
 * Source: docs/reference/billing.md, "Consignors".
 */

import { readPages } from '../../../lib/runtime/read-pages.ts'
import { type AuctionId, isId, type SaleId, type SubjectId } from '../../../protocol/ids.ts'
import {
  type CommittedStatement,
  commitToStatement,
  listCommittedExpenses,
} from '../../../protocol/ledger/statement.ts'
import type {
  StatementBody,
  StatementLot,
  StatementsBody,
  UnmatchedBody,
} from '../../../protocol/office/billing/consignors.ts'
import type { BuyerExportBody } from '../../../protocol/office/personal-data.ts'
import { placeOfLot } from '../../../protocol/sales/lots.ts'
import {
  type BillingBookView,
  type Cluster,
  type ConsignorAccountView,
  type NamingLot,
  reads,
} from '../../../state-cluster/index.ts'
import { theServer } from '../../engine/access/policy.ts'
import type { Identity } from '../../engine/auth/auth.ts'
import { owns } from '../../engine/auth/caller.ts'
import { readBookRecords } from '../directory/account-use.ts'
import { compareNames, copyRegister, readConsignors } from '../directory/consignor-register.ts'
import { pickDetails, readPeople } from '../directory/contacts.ts'
import type { ResolvedPerson } from '../directory/resolved-person.ts'
import { findHiddenConsignors, findScope } from './consignor-scope.ts'

type Viewer = Identity | typeof theServer

/**
 * Links the purchases whose consignor was entered after the hammer, and returns the sold lots that remain unlinked. Call it
 * before reading commission from a book's purchases. `reprice` also applies that consignor's current terms to their lots.
 */
export async function linkConsignors(
  cluster: Cluster,
  bookId: string,
  reprice?: SubjectId,
): Promise<{ readonly unlinked: NamingLot[]; readonly unnamed: string[] }> {
  const groupId = cluster.groupOf(bookId as AuctionId)
  await copyRegister(cluster, groupId)
  const readUnlinked = () =>
    readPages((after: number = 0) => cluster.read(reads.unlinkedPurchases, { bookId, after }))
  let pages = await readUnlinked()
  if (reprice !== undefined || pages.some(({ canLink }) => canLink)) {
    for (let hasMore = true; hasMore;) {
      const reply = await cluster.propose(groupId, {
        type: 'link_consignors',
        bookId,
        ...(reprice && { reprice }),
      })
      hasMore = reply.ok && reply.type === 'consignors_partly_linked'
    }
    pages = await readUnlinked()
  }
  const unnamed = pages
    .flatMap((page) => page.unnamed ?? [])
    .sort((one, other) => byLot({ lot: one }, { lot: other }))
  return { unlinked: pages.flatMap(({ lots }) => lots), unnamed }
}

export async function readAccount(
  cluster: Cluster,
  bookId: string,
  consignorId: SubjectId,
): Promise<ConsignorAccountView | undefined> {
  return (await cluster.read(reads.consignorAccounts, { bookId, consignorId, after: 0 })).accounts[0]
}

/** What the ledger has committed to, or `undefined` if the statement is not settled or has changed since. */
export function findCommitted(
  { currency, id: saleId }: BillingBookView,
  account: ConsignorAccountView,
): CommittedStatement | undefined {
  const { consignorId, due, settlement } = account
  if (settlement === undefined) return undefined
  const statement = {
    saleId,
    consignorId,
    currency,
    lots: account.lots.map(({ auctionId, commission, price, purchaseId }) => ({
      auctionId,
      purchaseId,
      price,
      commission,
    })),
    expenses: listCommittedExpenses(account.expenses, account.tax ?? 0),
    due,
  }
  return commitToStatement(settlement.salt, statement) === settlement.commitment ? statement : undefined
}

const byLot = (one: { readonly lot?: string }, other: { readonly lot?: string }): number => {
  const [a = '', b = ''] = [one, other].map(({ lot }) => lot && placeOfLot(lot))
  return a < b ? -1 : Number(a > b)
}

function describeAccount(
  book: BillingBookView,
  account: ConsignorAccountView,
  unsold: readonly NamingLot[],
): Omit<StatementBody, 'name'> {
  const { expenses, lots, payouts, settlement, ...totals } = account
  const rows: StatementLot[] = lots.map((lot) => ({ ...lot, status: 'sold' }))
  // A lot can be sold between the two reads.
  const soldIds = new Set(lots.map(({ auctionId }) => auctionId))
  for (const { auctionId, isPending, lot, outcome, title } of unsold)
    if (!soldIds.has(auctionId))
      rows.push({
        auctionId,
        ...(lot && { lot }),
        title,
        status: 'unsold',
        ...(outcome && { outcome }),
        ...(isPending && { isPending }),
        price: 0,
        commission: 0,
        isPaid: false,
      })
  return {
    ...totals,
    saleId: book.id as SaleId,
    saleTitle: book.title,
    currency: book.currency,
    lots: rows.sort(byLot),
    expenses: expenses.map(({ amount, atMs: at, by, description, id, tax }) => ({
      ...(tax && { tax }),
      id,
      description,
      amount,
      by,
      at,
    })),
    payouts: payouts.map(({ amount, atMs: at, by, id, kind, method, received, reference }) => ({
      ...(received?.day && { paidOn: received.day }),
      id,
      kind,
      amount,
      method,
      reference,
      by,
      at,
    })),
    ...(settlement && { settledAt: settlement.atMs }),
    ...(settlement && findCommitted(book, account) === undefined && { isChanged: true }),
  }
}

function listUnmatched(lots: readonly NamingLot[]): UnmatchedBody[] {
  const byText = new Map<string, { readonly first: NamingLot; readonly numbers: Set<string> }>()
  for (const one of lots.toSorted(byLot)) {
    const entry = byText.getOrInsertComputed(one.text, () => ({ first: one, numbers: new Set() }))
    entry.numbers.add(one.lot ?? one.auctionId)
  }
  return [...byText.values()].map(({ first: { matches, text }, numbers }) => ({
    text,
    lots: [...numbers],
    ...(matches.length > 1 && { isAmbiguous: true }),
    ...(matches.length === 1 && { isTooLarge: true }),
  }))
}

const isEmpty = ({ expenses, lots, payouts, settledAt }: StatementBody): boolean =>
  lots.length + expenses.length + payouts.length === 0 && settledAt === undefined

/** To a viewer who may not read its consignor, a lot names nobody. */
async function describeAsUnmatched(
  cluster: Cluster,
  { auctionId, lot, title }: Pick<NamingLot, 'auctionId' | 'lot' | 'title'>,
): Promise<NamingLot> {
  const fields = (await cluster.read(reads.staffTerms, { auctionId }))?.private ?? []
  const [, text = ''] = fields.find(([heading]) => heading.toLowerCase() === 'consignor') ?? []
  return { auctionId, ...(lot && { lot }), title, text: text.trim(), matches: [], isSold: false }
}

async function assemble(
  cluster: Cluster,
  book: BillingBookView,
  viewer: Viewer,
  only?: SubjectId,
): Promise<StatementsBody> {
  const bookId = book.id
  const { unlinked, unnamed } = await linkConsignors(cluster, bookId)
  const wanted = { bookId, ...(only && { consignorId: only }) }
  const lotPages = await readPages((after?: string) =>
    cluster.read(reads.unsoldLots, { ...wanted, ...(after && { after }) }),
  )
  const accountPages = await readPages((after: number = 0) =>
    cluster.read(reads.consignorAccounts, { ...wanted, after }),
  )
  const accounts = new Map(accountPages.flatMap((page) => page.accounts).map((one) => [one.consignorId, one]))
  const unsold = new Map<SubjectId, NamingLot[]>()
  for (const lot of lotPages.flatMap(({ lots }) => lots)) {
    const [id, other] = lot.matches
    if (id === undefined || other !== undefined) unlinked.push(lot)
    else if (unsold.get(id)?.push(lot) === undefined) unsold.set(id, [lot])
  }
  const named = [...new Set([...accounts.keys(), ...unsold.keys()])]
  const hidden = viewer === theServer ? new Set() : await findHiddenConsignors(cluster, viewer, book, named)
  const ids = named.filter((id) => !hidden.has(id))
  for (const id of named.filter((one) => hidden.has(one)))
    for (const lot of [...(accounts.get(id)?.lots ?? []), ...(unsold.get(id) ?? [])])
      unlinked.push(await describeAsUnmatched(cluster, lot))
  const [consignors, people, scope] = await Promise.all([
    readConsignors(cluster, ids),
    readPeople(cluster, ids, true),
    viewer === theServer ? undefined : findScope(cluster, viewer, book),
  ])
  const details = new Map(
    people
      // An erased consignor's details are kept only to settle the balance.
      .filter(({ id, isRetained }) => !isRetained || (accounts.get(id)?.balance ?? 0) !== 0)
      .map((person) => [person.id, pickDetails(person)]),
  )
  const statements = consignors.flatMap((consignor) => {
    const {
      code,
      id,
      names: [name = ''],
      terms,
    } = consignor
    const isManaged = scope?.includes(consignor) ?? true
    const statement: StatementBody = {
      terms,
      ...describeAccount(
        book,
        accounts.get(id) ?? { ...emptyAccount, consignorId: id },
        unsold.get(id) ?? [],
      ),
      ...((isManaged || owns(viewer, id)) && details.get(id)),
      name,
      ...(code !== undefined && { code }),
    }
    // Staff can ask for an empty statement, in order to add an expense to it.
    return isEmpty(statement) && !(id === only && isManaged) ? [] : [statement]
  })
  return {
    statements: statements.sort(compareNames),
    unmatched: listUnmatched(unlinked),
    ...(unnamed.length > 0 && ids.length + unlinked.length > 0 && { withoutConsignor: unnamed }),
    openLots: lotPages.reduce((sum, { open }) => sum + open, 0),
  }
}

const emptyAccount = {
  lots: [],
  expenses: [],
  payouts: [],
  sold: 0,
  commission: 0,
  expenseTotal: 0,
  due: 0,
  paidOut: 0,
  balance: 0,
}

/**
 * All statements of a book, by name. The caller has checked that `viewer` is its staff. Contact details are included for the
 * consignors whom the viewer manages, or for all if the server itself reads. Rejects with `ClusterError`.
 */
export function readStatements(
  cluster: Cluster,
  book: BillingBookView,
  viewer: Viewer,
): Promise<StatementsBody> {
  return assemble(cluster, book, viewer)
}

/** One statement, or `undefined`. The caller has checked that `viewer` may read it. Rejects with `ClusterError`. */
export async function readStatement(
  cluster: Cluster,
  book: BillingBookView,
  consignorId: string,
  viewer: Viewer,
): Promise<StatementBody | undefined> {
  if (!isId(consignorId)) return undefined
  return (await assemble(cluster, book, viewer, consignorId as SubjectId)).statements[0]
}

/** What is stored about a person as a consignor, for the export of their personal data. */
export async function exportConsignor(
  cluster: Cluster,
  person: ResolvedPerson,
): Promise<BuyerExportBody['consignor']> {
  const [consignor] = await readConsignors(cluster, [person.id])
  if (consignor === undefined) return undefined
  const statements: StatementBody[] = []
  for (const { bookId, personId } of await readBookRecords(cluster, person)) {
    const { book } = await cluster.read(reads.billingBook, { bookId })
    const statement = book && !book.isDraft && (await readStatement(cluster, book, personId, theServer))
    if (statement && !isEmpty(statement)) statements.push(statement)
  }
  const {
    code,
    names: [name = ''],
    terms: commission,
  } = consignor
  return { name, ...(code !== undefined && { code }), commission, statements }
}

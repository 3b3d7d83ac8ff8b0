/**
 * Lists the invitations, invoices, receipts, statements and letters of one person.
 *
 * The books say when each became due, and the person's record what was decided about it then. Only a pause and the failures
 * that are still open come from the notifier. Source: docs/internals/spec.md NOTICE9.
 */

import type { Permission } from '../../../protocol/http/permissions.ts'
import { type AuctionId, isId, type SaleId, type SubjectId } from '../../../protocol/ids.ts'
import type { MailStatus } from '../../../protocol/office/mail.ts'
import { isMailKind, messageRules } from '../../../protocol/office/mail-kinds.ts'
import type { PersonMessage } from '../../../protocol/office/person-overview.ts'
import { type Cluster, type MessageRecord, type PersonView, reads } from '../../../state-cluster/index.ts'
import { may, seesAllPayers } from '../../engine/access/policy.ts'
import { findHomeId } from '../../engine/auth/link-scope.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'
import { readPeople } from '../directory/contacts.ts'
import { maySeePerson } from '../directory/person-access.ts'
import { readPersonBooks, sortLatestFirst } from '../directory/person-books.ts'
import { type ResolvedPerson, resolvePerson } from '../directory/resolved-person.ts'

const messagesListed = 100

/** Each kind is shown to those who may read its document. */
const permissions = {
  INVOICE: 'money.read',
  RECEIPT: 'money.read',
  REMINDER: 'invoices.issue',
  THANKS: 'invoices.issue',
  STATEMENT: 'statements.read',
} as const satisfies Record<string, Permission>

type Status = PersonMessage['status']
type Failure = MailStatus['failures'][number]

interface Due extends Omit<PersonMessage, 'status'> {
  /** As in its record. */
  readonly about: string | undefined
  readonly seq?: number | undefined
}

interface Delivery {
  /** Epoch ms. Present while the mail server refuses the account. */
  readonly pausedSinceMs: number | undefined
  listFailures(): Promise<readonly Failure[]>
}

async function listInvitations(call: Call, person: PersonView | undefined): Promise<Due[]> {
  const { cluster, identity } = call
  if (person?.invitations === undefined) return []
  if (!(await maySeePerson(cluster, identityOf(call), person.id))) return []

  const found: Due[] = []
  for (const { atMs: at, saleId } of person.invitations) {
    const sale = saleId && (await cluster.read(reads.sale, { saleId: saleId as SaleId }))
    if (!may(identity, 'paddles.read', sale)) continue
    found.push({
      kind: 'INVITATION',
      at,
      about: saleId,
      ...(sale && { bookId: sale.id, title: sale.terms.title }),
    })
  }
  return found
}

async function listOfBook({ cluster, identity }: Call, bookId: string, personId: SubjectId): Promise<Due[]> {
  const { book } = await cluster.read(reads.billingBook, { bookId })
  if (book === undefined || !may(identity, 'money.read', book)) return []

  const found: Due[] = []
  const messages = await cluster.read(reads.bookMessages, { bookId, personId })
  for (const { amount, atMs: at, invoiceId, kind, seq } of messages.slice(-messagesListed)) {
    if (!may(identity, permissions[kind], book)) continue
    const invoice = invoiceId ? await cluster.read(reads.invoice, { bookId, invoiceId }) : undefined
    found.push({
      kind,
      at,
      bookId,
      title: book.title,
      ...(invoice && { invoiceId: invoice.id, number: invoice.number }),
      ...(amount !== undefined && { amount, currency: book.currency }),
      about: kind === 'INVOICE' ? invoiceId : bookId,
      seq,
    })
  }
  return found
}

async function listDue(call: Call, resolved: ResolvedPerson, person: PersonView | undefined): Promise<Due[]> {
  const invitations = await listInvitations(call, person)
  const books = await readPersonBooks(call.cluster, resolved)
  const ofBooks: Due[] = []
  for (const { bookId, changedAtMs, personIds } of sortLatestFirst(books)) {
    if (ofBooks.filter(({ at }) => at > changedAtMs).length >= messagesListed) break
    for (const personId of personIds) ofBooks.unshift(...(await listOfBook(call, bookId, personId)))
  }

  // A receipt comes after the invoice of the same moment.
  return [...invitations, ...ofBooks]
    .reverse()
    .sort((one, other) => other.at - one.at)
    .slice(0, messagesListed)
}

/** A document can be sent several times, so a record belongs to the latest such message before it. `due` is newest first. */
function findRecorded(
  due: readonly Due[],
  { about, atMs, isText, kind, seq }: MessageRecord,
): Due | undefined {
  const alike = due.filter((one) => !isText && one.kind === kind && one.about === about && one.seq === seq)
  // The record's time may come from the clock of another group.
  return alike.find(({ at }) => at <= atMs) ?? alike.at(-1)
}

/** The other messages that the rules for independent sellers dropped. They can show who has bid. */
async function listDrops(
  { cluster, identity }: Call,
  records: readonly MessageRecord[],
): Promise<PersonMessage[]> {
  if (!seesAllPayers(identity)) return []

  const found: PersonMessage[] = []
  for (const { about = '', atMs: at, fate: status, isText, kind } of records) {
    if (!isMailKind(kind) || messageRules[kind].isSecret) continue
    if (status !== 'seller_not_chosen' && status !== 'seller_limit') continue
    const bookId = findHomeId(about)
    const title = await readTitle(cluster, bookId)
    found.push({ kind, at, bookId, ...(title && { title }), ...(isText && { byText: isText }), status })
  }
  return found
}

async function readTitle(cluster: Cluster, homeId: string): Promise<string | undefined> {
  const sale = await cluster.read(reads.sale, { saleId: homeId as SaleId })
  return sale?.terms.title ?? (await cluster.read(reads.auction, { auctionId: homeId as AuctionId }))?.title
}

/** A failure names only a kind and a person, so it is matched with the latest such message before it. `due` is newest first. */
function matchFailures(due: readonly Due[], failures: readonly Failure[]): Map<Due, Status> {
  const failed = new Map<Due, Status>()
  for (const { at, kind, retrying } of failures) {
    const message = due.find((one) => one.kind === kind && one.at <= at && !failed.has(one))
    if (message !== undefined) failed.set(message, retrying ? 'waiting' : 'failed')
  }
  return failed
}

/** `delivery` is `undefined` if no mail server is configured. Rejects with `ClusterError`. */
export async function listPersonMessages(
  call: Call,
  delivery: Delivery | undefined,
): Promise<PersonMessage[]> {
  const { cluster, params } = call
  if (!isId(params['id'])) return []
  const resolved = await resolvePerson(cluster, params['id'] as SubjectId)
  const [person] = await readPeople(cluster, [resolved.id])
  const due = await listDue(call, resolved, person)
  const records = await cluster.read(reads.messageRecords, { buyerId: resolved.id })
  // Records come oldest first, so the latest fate of a message stays.
  const fates = new Map(records.map((record) => [findRecorded(due, record), record.fate]))

  const failures = due.length === 0 ? [] : await delivery?.listFailures()
  const failed = matchFailures(due, failures?.filter(({ buyerId }) => resolved.has(buyerId)) ?? [])

  function findStatus(message: Due): Status {
    // A payer without a record has neither an address nor a place for a fate.
    const fate = failed.get(message) ?? fates.get(message) ?? (person ? 'not_recorded' : 'no_address')
    const isPaused = message.at >= (delivery?.pausedSinceMs ?? Number.POSITIVE_INFINITY)
    return fate === 'queued' && isPaused ? 'waiting' : fate
  }

  const listed = due.map((message) => {
    const { about: _about, seq: _seq, ...shown } = message
    return { ...shown, status: findStatus(message) }
  })
  const unlisted = records.filter((record) => findRecorded(due, record) === undefined)
  const drops = await listDrops(call, unlisted)
  return [...listed, ...drops].sort((one, other) => other.at - one.at).slice(0, messagesListed)
}

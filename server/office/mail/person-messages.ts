/**
 * Lists the invitations, invoices, receipts, statements and letters of one person.
 *
 * The state records when each became due, but not its delivery. So a message's status follows from the failures that
 * are known, and from the settings as they are now.
 */

import type { Permission } from '../../../protocol/http/permissions.ts'
import { isId, type SaleId, type SubjectId } from '../../../protocol/ids.ts'
import type { MailStatus } from '../../../protocol/office/mail.ts'
import { findMailObstacle, stopsAfterRefusal } from '../../../protocol/office/mail-kinds.ts'
import type { PersonMessage } from '../../../protocol/office/person-overview.ts'
import { mayReceiveTexts } from '../../../protocol/office/text-kinds.ts'
import { type Cluster, type PersonView, reads } from '../../../state-cluster/index.ts'
import { may } from '../../engine/access/policy.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'
import { readPeople } from '../directory/contacts.ts'
import { maySeePerson } from '../directory/person-access.ts'
import { readPersonBooks, sortLatestFirst } from '../directory/person-books.ts'
import { type ResolvedPerson, resolvePerson } from '../directory/resolved-person.ts'
import { mayLeaveSale } from './practice-mail.ts'

const messagesListed = 100

/** Each kind is shown to those who may read its document. */
const permissions: Readonly<Record<Exclude<PersonMessage['kind'], 'INVITATION'>, Permission>> = {
  INVOICE: 'money.read',
  RECEIPT: 'money.read',
  REMINDER: 'invoices.issue',
  THANKS: 'invoices.issue',
  STATEMENT: 'statements.read',
}

type Status = PersonMessage['status']
type Failure = MailStatus['failures'][number]

interface Due extends Omit<PersonMessage, 'status'> {
  /** Its invoice was issued while the payer had no e-mail address. */
  readonly lackedAddress?: boolean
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
    found.push({ kind: 'INVITATION', at, ...(sale && { bookId: sale.id, title: sale.terms.title }) })
  }
  return found
}

async function listOfBook({ cluster, identity }: Call, bookId: string, personId: SubjectId): Promise<Due[]> {
  const { book } = await cluster.read(reads.billingBook, { bookId })
  if (book === undefined || !may(identity, 'money.read', book)) return []

  const found: Due[] = []
  const messages = await cluster.read(reads.bookMessages, { bookId, personId })
  for (const { amount, atMs: at, invoiceId, kind } of messages.slice(-messagesListed)) {
    if (!may(identity, permissions[kind], book)) continue
    const invoice = invoiceId ? await cluster.read(reads.invoice, { bookId, invoiceId }) : undefined
    found.push({
      kind,
      at,
      bookId,
      title: book.title,
      ...(invoice && { invoiceId: invoice.id, number: invoice.number }),
      ...(amount !== undefined && { amount, currency: book.currency }),
      lackedAddress: invoice?.bidderId === personId && invoice.recipient?.email === undefined,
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

/** Says why a message of this kind would not reach the person. */
async function findObstacle(
  cluster: Cluster,
  person: PersonView | undefined,
  { at, bookId, kind }: Due,
): Promise<Status | undefined> {
  if (person?.email === undefined) return 'no_address'
  if (!(await mayLeaveSale(cluster, bookId, person))) return 'practice'
  if (person.isAddressRefused && stopsAfterRefusal(kind) && at >= (person.bouncedAtMs ?? 0)) return 'failed'
  // An invitation is refused while there is an obstacle, so a listed one had none.
  const obstacle = kind === 'INVITATION' ? undefined : findMailObstacle(person, kind)
  return obstacle === 'removed' ? 'no_address' : obstacle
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
  if (due.length === 0) return []

  const failures = (await delivery?.listFailures())?.filter(({ buyerId }) => resolved.has(buyerId))
  const failed = matchFailures(due, failures ?? [])

  async function findStatus(message: Due): Promise<Status> {
    if (message.kind === 'INVITATION' && mayReceiveTexts(person)) return failed.get(message) ?? 'queued'
    if (delivery === undefined) return 'no_mail'
    const obstacle = failed.get(message) ?? (await findObstacle(cluster, person, message))
    if (obstacle !== undefined) return obstacle
    if (message.lackedAddress) return 'address_added'
    return message.at >= (delivery.pausedSinceMs ?? Number.POSITIVE_INFINITY) ? 'waiting' : 'queued'
  }

  return await Promise.all(
    due.map(async (message) => {
      const { lackedAddress: _, ...shown } = message
      return { ...shown, status: await findStatus(message) }
    }),
  )
}

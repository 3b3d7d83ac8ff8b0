/**
 * GET /sales/:id/history: a sale's part of the audit log, with the names that the log itself must not contain.
 *
 * Source: docs/internals/spec.md PERMIT9.
 */

import { isUndefined, omitBy, uniq } from 'es-toolkit'
import type { HttpQueryOf } from '../../../protocol/http/http-queries.ts'
import type { AuctionId, SaleId, SubjectId } from '../../../protocol/ids.ts'
import type { HistoryEntry, SaleHistoryBody } from '../../../protocol/office/sale-staff.ts'
import { amountsAct, readHistoryLine } from '../../../protocol/operations/history-lines.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import {
  type BillingBookView,
  bookIdOfRecord,
  reads,
  type StreamEvent,
} from '../../../state-cluster/index.ts'
import { mayReadHoldReason, seesAllPayers } from '../../engine/access/policy.ts'
import { findHomeId } from '../../engine/auth/link-scope.ts'
import { jsonAnswer } from '../../engine/http/answers.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../engine/http/route.ts'
import { placesFrom } from '../../engine/streams/stream-pages.ts'
import { findScope } from '../billing/consignor-scope.ts'
import { readPurchases } from '../billing/find-book.ts'
import { readConsignors } from '../directory/consignor-register.ts'
import { findErased, readPeople } from '../directory/contacts.ts'
import { filterVisiblePeople } from '../directory/person-access.ts'
import { readStaffNames } from '../directory/staff-names.ts'

type Act = Extract<StreamEvent, { readonly type: 'act_done' }> & { readonly position: number }

/** The log has the acts of all sales of a group, so a request searches only this many pages of it. */
const readsPerRequest = 20
const actsPerRead = 500

const holdAct = 'hold_purchase'

export const historyHandlers = {
  async listSaleHistory(call, _, book) {
    const { acts, next } = await readActs(call, book.id)
    const entries = await describeActs(call, book, joinAmounts(acts))
    return jsonAnswer(200, {
      currency: book.currency,
      entries,
      ...(next !== undefined && { next: String(next) }),
    } satisfies SaleHistoryBody)
  },
} satisfies Partial<Handlers>

async function readActs(
  { cluster, query }: Call<HttpQueryOf<'saleHistory'>>,
  saleId: string,
): Promise<{ readonly acts: Act[]; readonly next?: number }> {
  const groupId = cluster.groupOf(saleId as AuctionId)
  const stream = { kind: 'house', key: '' } as const
  const sale = query.after === 0 && (await cluster.read(reads.sale, { saleId: saleId as SaleId }))
  const [start] = sale ? await placesFrom(cluster, { ...stream, groups: [groupId] }, sale.madeMs) : []
  let after = start?.position ?? query.after
  const acts: Act[] = []
  for (let count = 0; count < readsPerRequest; count++) {
    const events =
      (await cluster.read(reads.stream, { ...stream, groupId, after, limit: actsPerRead }))?.events ?? []
    if (events.length === 0) return { acts }
    for (const { event, position } of events) {
      if (
        event.type === 'act_done' &&
        (event.home ?? findHomeId(event.object?.split('/')[0] ?? '')) === saleId
      ) {
        // A full page still takes the amounts of one of its acts.
        if (acts.length >= query.limit && findOwner(acts, event) < 0) return { acts, next: after }
        acts.push({ ...event, position })
      }
      after = position
    }
  }
  return { acts, next: after }
}

/** The index of the act whose amounts this event has, or -1. */
const findOwner = (acts: readonly Act[], note: Pick<Act, 'act' | 'actor' | 'request'>): number =>
  note.act === amountsAct
    ? acts.findIndex(({ actor, request }) => actor === note.actor && request === note.request)
    : -1

/** Moves the amounts of a `note_amounts` into the first act of the same request. */
function joinAmounts(acts: readonly Act[]): Act[] {
  const joined: Act[] = []
  for (const one of acts) {
    const at = findOwner(joined, one)
    if (at < 0) joined.push(one)
    else joined[at] = { ...one, ...joined[at] }
  }
  return joined
}

/** Staff can put any id into a request, so an act alone does not entitle them to that person's name. */
async function readNames(
  call: Call,
  book: BillingBookView,
  ids: readonly SubjectId[],
): Promise<Map<SubjectId, string>> {
  const { cluster } = call
  const caller = identityOf(call)
  const visible = seesAllPayers(caller) ? ids : [...(await filterVisiblePeople(cluster, caller, ids))]
  const names = await readStaffNames(cluster)
  for (const { id, name } of await readPeople(cluster, visible)) names.set(id, name)
  const scope = await findScope(cluster, caller, book)
  for (const one of await readConsignors(cluster, ids))
    if (one.names[0] !== undefined && scope.includes(one)) names.set(one.id, one.names[0])
  return names
}

async function describeActs(
  call: Call,
  book: BillingBookView,
  acts: readonly Act[],
): Promise<HistoryEntry[]> {
  const { cluster } = call
  const people = uniq(acts.flatMap(({ person }) => person ?? []))
  const names = await readNames(call, book, people)
  const erased = await findErased(
    cluster,
    people.filter((id) => !names.has(id)),
  )
  const records = uniq(acts.flatMap(({ object = '' }) => (bookIdOfRecord(object) === book.id ? object : [])))
  const invoices = new Map<string, string>()
  for (const invoiceId of records) {
    const invoice = await cluster.read(reads.invoice, { bookId: book.id, invoiceId })
    if (invoice !== undefined) invoices.set(invoiceId, invoice.number)
  }
  const purchases = records.length > invoices.size ? await readPurchases(cluster, { bookId: book.id }) : []
  const lots = new Map(purchases.map(({ id, lot }) => [id, lot]))
  const seesHoldReasons = mayReadHoldReason(call.identity, book)
  return acts.map(({ act, actor, amounts, atMs, fields, object = '', person, position, reason }) => {
    const { line, lot } = readHistoryLine(act, fields)
    const known = {
      actor,
      amounts,
      fields,
      person,
      reason: act === holdAct && !seesHoldReasons ? undefined : reason,
      object: object || undefined,
      line,
      actorName: actor && names.get(actor),
      personName: person && names.get(person),
      isPersonErased: (person && erased.has(person)) || undefined,
      lot: lot ?? lots.get(object) ?? lotOfId(object as AuctionId)?.number,
      // An act on a paddle has the object `SALE/NUMBER`.
      paddle: Number(object.split('/')[1]) || undefined,
      invoice: invoices.get(object),
    }
    return { id: String(position), at: atMs, act, ...(omitBy(known, isUndefined) as Partial<HistoryEntry>) }
  })
}

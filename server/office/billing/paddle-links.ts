/** Links people in a sale, undoes that, and joins the paddles of one person. Source: docs/internals/spec.md COUPLE1 to COUPLE7. */

import { isId, type SaleId, type SubjectId } from '../../../protocol/ids.ts'
import type { LinkBody } from '../../../protocol/office/billing/links.ts'
import type { PreviewBody } from '../../../protocol/office/billing/previews.ts'
import { belongsTo } from '../../../protocol/sales/practice.ts'
import {
  type BillingBookView,
  type Cluster,
  type Command,
  type Rejected,
  type Reply,
  reads,
} from '../../../state-cluster/index.ts'
import { subjectOf } from '../../engine/auth/caller.ts'
import { jsonAnswer, rejectionAnswer } from '../../engine/http/answers.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import { newRequestId } from '../../engine/http/derived-ids.ts'
import type { Call, Handlers } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { readJoinedSales } from '../directory/account-use.ts'
import { explainLinkRefusal, refuseLinking } from '../directory/link-rules.ts'
import { maySeePerson } from '../directory/person-access.ts'
import type { ResolvedPerson } from '../directory/resolved-person.ts'
import { readActPreview } from './act-preview.ts'
import { onBook } from './find-book.ts'
import { type InvoiceSender, issueReplacements, withBilledPayers } from './mail-invoices.ts'
import { proposeInSteps } from './resale.ts'

type Context = Pick<InvoiceSender, 'config'>
type Link = Omit<Extract<Command, { readonly type: 'link_paddles' }>, 'type'>

/** Calling it again finishes a link or a merge that was interrupted. */
export const linkPaddles = (cluster: Cluster, link: Link): Promise<Reply> =>
  proposeInSteps(cluster, { type: 'link_paddles', ...link })

const refuse = (reply: Rejected): HttpAnswer =>
  rejectionAnswer(reply, { details: { [reply.code]: explainLinkRefusal(reply) } })

/** Runs `change`, and invoices these people's bills again if it has credited an invoice of theirs. */
export async function withNewInvoices(
  { config }: Context,
  call: Call,
  bookId: string,
  personIds: readonly SubjectId[],
  change: () => Promise<Reply>,
): Promise<Reply> {
  const { cluster } = call
  const payerIds = await withBilledPayers(cluster, bookId, personIds)
  async function countCreditNotes(): Promise<number> {
    const accounts = await cluster.read(reads.payerAccounts, { bookId, payerIds })
    return accounts.flatMap(({ invoices }) => invoices.flatMap(({ creditNotes }) => creditNotes)).length
  }
  const before = await countCreditNotes()
  const reply = await change()
  if (reply.ok && (await countCreditNotes()) > before)
    for (const payerId of payerIds)
      await issueReplacements(
        { cluster, config },
        bookId,
        { payerId, by: subjectOf(identityOf(call)) },
        payerIds,
      )
  return reply
}

export function linkHandlers(context: Context) {
  return {
    async linkPeople(call, { bidderId, dryRun, withId: intoId }, book) {
      const { cluster } = call
      if (bidderId === intoId) return refuse({ ok: false, code: 'terms_invalid', field: 'into' })
      const { intoPaddle, paddle, ...moved } = await cluster.read(reads.linkPreview, {
        bookId: book.id,
        bidderId,
        intoId,
      })
      if (intoPaddle === undefined) return refuse({ ok: false, code: 'not_admitted' })
      // A paddle discloses its holder to the staff of the sale.
      const mayAdd = async () =>
        belongsTo(bidderId, book.id) && (await maySeePerson(cluster, identityOf(call), bidderId))
      if (paddle === undefined && !(await mayAdd()))
        return refuse({ ok: false, code: 'not_admitted', field: 'bidderId' })
      if (!dryRun) {
        const link = () => linkPaddles(cluster, { ...onBook(call, book), bidderId, intoId })
        const reply = await withNewInvoices(context, call, book.id, [bidderId, intoId], link)
        if (!reply.ok) return refuse(reply)
      }
      const shown = dryRun && {
        preview: await readActPreview(call, book.id, { act: 'link', bidderId, withId: intoId }),
      }
      return jsonAnswer(200, { paddle: intoPaddle, ...moved, ...shown } satisfies LinkBody)
    },
    async unlinkPerson(call, _, book) {
      const { cluster, params } = call
      const named = params['subject'] as SubjectId
      const paddle = isId(named)
        ? await cluster.read(reads.paddle, { saleId: book.id as SaleId, bidderId: named })
        : undefined
      if (paddle === undefined) return refuse({ ok: false, code: 'not_admitted', field: 'bidderId' })
      const { linkedTo, linkedWith = [] } = paddle
      // Either name splits a couple.
      const bidderId = (linkedTo === undefined && linkedWith.length === 1 && linkedWith[0]) || named
      const unlink = () => proposeInSteps(cluster, { type: 'unlink_paddle', ...onBook(call, book), bidderId })
      const reply = await withNewInvoices(context, call, book.id, [named, ...linkedWith], unlink)
      if (!reply.ok) return refuse(reply)
      const { created, voided } = reply as Extract<Reply, { readonly type: 'purchases_changed' }>
      return jsonAnswer(200, { voided, created })
    },
  } satisfies Partial<Handlers>
}

/** Takes a person who is being erased off every shared paddle, so that no partner's bill goes to nobody. */
export async function endLinks(context: Context, call: Call, person: ResolvedPerson): Promise<void> {
  const personId = person.id
  const { cluster } = call
  const subject = subjectOf(identityOf(call))
  for (const { id: saleId } of await readJoinedSales(cluster, person)) {
    const { linkedTo, linkedWith = [] } =
      (await cluster.read(reads.paddle, { saleId, bidderId: personId })) ?? {}
    for (const bidderId of linkedTo === undefined ? linkedWith : [personId])
      await withNewInvoices(context, call, saleId, [personId, ...linkedWith], () =>
        proposeInSteps(cluster, {
          type: 'unlink_paddle',
          subject,
          requestId: newRequestId(),
          operator: true,
          bookId: saleId,
          bidderId,
        }),
      )
  }
}

interface Join {
  readonly from: number
  readonly into: number
  readonly reason: string
}

const readHolders = ({ cluster }: Call, book: BillingBookView, { from, into }: Join) =>
  Promise.all([from, into].map((number) => cluster.read(reads.paddleHolder, { bookId: book.id, number })))

/**
 * Plans the merge that joins two paddles with their bids. Resolves with `undefined` if only purchases can move, which `merge_paddles`
 * then does: the caller may not link these people, or that command has a refusal to give.
 */
async function planJoin(
  call: Call,
  book: BillingBookView,
  request: Join,
): Promise<Link | Rejected | undefined> {
  const { cluster } = call
  const [from, into] = await readHolders(call, book, request)
  if (from === undefined || into?.status !== 'approved' || request.from === request.into) return undefined
  // A merge would pass the block on to the paddle that is kept.
  if (from.status === 'blocked') return undefined
  const merge = {
    ...onBook(call, book),
    bidderId: from.bidderId,
    intoId: into.bidderId,
    isMerge: true,
    reason: request.reason,
  } as const
  const refusal = await refuseLinking(cluster, identityOf(call), merge)
  if (refusal === undefined) return merge
  if (refusal.field === 'own') return refusal
  const isLeading = (from.publicExposure ?? 0) > from.won
  return isLeading ? { ok: false, code: 'state_changed', field: 'leading' } : undefined
}

/** Resolves with `undefined` if only purchases can move. */
export async function joinWithBids(
  context: Context,
  call: Call,
  book: BillingBookView,
  request: Join,
): Promise<Reply | undefined> {
  const merge = await planJoin(call, book, request)
  if (merge === undefined || 'ok' in merge) return merge
  const payerIds = [merge.bidderId, merge.intoId]
  return withNewInvoices(context, call, book.id, payerIds, () => linkPaddles(call.cluster, merge))
}

export async function previewJoin(
  call: Call,
  book: BillingBookView,
  request: Join,
): Promise<PreviewBody | Rejected> {
  const [from, into] = await readHolders(call, book, request)
  if (from === undefined || into === undefined) return { ok: false, code: 'not_admitted', field: 'paddle' }
  if (request.from === request.into) return { ok: false, code: 'terms_invalid', field: 'into' }

  const merge = await planJoin(call, book, request)
  if (merge !== undefined && 'ok' in merge) return merge
  const act = merge === undefined ? 'move_purchases' : 'merge'
  return await readActPreview(call, book.id, { act, bidderId: from.bidderId, withId: into.bidderId })
}

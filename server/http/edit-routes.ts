/**
 * PATCH /auctions/:id, which edits an auction or a lot.
 *
 * Source: docs/reference/protocol.md, "Editing".
 */
import { assert } from '../../lib/runtime/assert.ts'
import type { HttpBodyOf } from '../../protocol/http-bodies.ts'
import { type AuctionId, isId } from '../../protocol/ids.ts'
import { lotOfId } from '../../protocol/lots.ts'
import { type Command, reads } from '../../state-cluster/index.ts'
import { hasRole } from '../auth/auth.ts'
import { wireView } from '../frames.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from './answers.ts'
import { buildPatch } from './auction-terms.ts'
import { identityOf, propose, requestOf } from './call-parts.ts'
import type { Call, Handlers } from './route.ts'
import type { RouteContext } from './routes.ts'

type EditContext = Pick<RouteContext, 'cluster' | 'config' | 'dueAt'>

export function editHandlers(context: EditContext) {
  return { editAuction: (call, body) => editAuction(context, call, body) } satisfies Partial<Handlers>
}

async function editAuction(
  { cluster, config, dueAt }: EditContext,
  call: Call,
  { lot, reason, version, ...changes }: HttpBodyOf<'editAuction'>,
): Promise<HttpAnswer> {
  const id = call.params['id']
  if (!isId(id)) return problemAnswer('auction_not_found')
  const auctionId = id as AuctionId
  if (lot !== undefined && lot !== lotOfId(auctionId)?.number)
    return problemAnswer('terms_locked', {
      detail: 'lot cannot be changed: only the lots of a draft sale can be renumbered',
    })
  const identity = identityOf(call)
  const before =
    changes.increments === null ? await call.cluster.read(reads.auction, { auctionId }) : undefined
  const command: Command = {
    type: 'edit_auction',
    subject: identity.subject,
    ...requestOf(call),
    operator: hasRole(identity, 'operator'),
    auctionId,
    patch: buildPatch(changes, before?.currency ?? config.defaultCurrency),
    ...(version !== undefined && { version }),
    ...(reason !== undefined && { reason }),
  }
  const reply = await propose(cluster, cluster.groupOf(auctionId), command, call.span)
  if (!reply.ok) return rejectionAnswer(reply)
  const view = await call.cluster.read(reads.auction, { auctionId })
  assert(view !== undefined, 'an auction that a reply named can be read')
  if (view.status === 'scheduled' || view.status === 'open')
    dueAt(auctionId, view.status === 'scheduled' ? view.opensAt : view.closesAt)
  return jsonAnswer(200, wireView(view))
}

/**
 * PATCH /auctions/:id, which edits an auction or a lot.
 *
 * Source: docs/reference/protocol.md, "Editing".
 */

import { assert } from '../../../lib/runtime/assert.ts'
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { type Cluster, type Command, reads } from '../../../state-cluster/engine.ts'
import { chooseBookGuard, guardBook } from '../access/book-guard.ts'
import { markEdit } from '../access/listed-as.ts'
import { readChanged } from '../access/sale-access.ts'
import { actsForHouse } from '../auth/auth.ts'
import type { ServerConfig } from '../config.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../http/answers.ts'
import { actorOf, identityOf, propose } from '../http/call-parts.ts'
import type { Call, Handlers } from '../http/route.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import { buildPatch, buildPrivate } from './auction-terms.ts'
import { keepLotConsignor } from './kept-consignor.ts'

interface EditContext {
  readonly cluster: Cluster
  readonly config: ServerConfig
  readonly dueAt: (auctionId: AuctionId, atMs: number) => void
}

export function editHandlers(context: EditContext) {
  return { editAuction: (call, body) => editAuction(context, call, body) } satisfies Partial<Handlers>
}

async function editAuction(
  { cluster, config, dueAt }: EditContext,
  call: Call,
  { changesConsignor, lot, reason, version, voidWrittenBids, ...changes }: HttpBodyOf<'editAuction'>,
): Promise<HttpAnswer> {
  const auctionId = call.params['id'] as AuctionId
  const before = changes.increments === null ? await readChanged(call, auctionId) : undefined
  const caller = identityOf(call)
  const stored = actsForHouse(caller) ? undefined : await cluster.read(reads.staffTerms, { auctionId })
  const saleId = lotOfId(auctionId)?.saleId
  const sale = saleId && (await cluster.read(reads.sale, { saleId }))
  const given = buildPrivate(changes)
  const kept = changesConsignor ? undefined : await keepLotConsignor(cluster, auctionId, given.private)
  const command: Command = {
    type: 'edit_auction',
    ...actorOf(call),
    auctionId,
    patch: buildPatch(changes, before?.currency ?? config.defaultCurrency),
    ...(version !== undefined && { version }),
    ...(reason !== undefined && { reason }),
    ...(lot !== undefined && lot !== lotOfId(auctionId)?.number && { lot }),
    ...(kept ?? given),
    ...markEdit(caller, stored),
    ...guardBook(await chooseBookGuard(call, sale), voidWrittenBids),
  }
  const reply = await propose(cluster, cluster.groupOf(auctionId), command, call.span)
  if (!reply.ok) return rejectionAnswer(reply)
  assert(reply.type === 'auction', 'the reply to an edit names the auction')
  const view = await readChanged(call, reply.auctionId)
  if (view === undefined) return problemAnswer('auction_not_found')
  if (!view.draft && (view.status === 'scheduled' || view.status === 'open'))
    dueAt(auctionId, view.status === 'scheduled' ? view.opensAt : view.closesAt)
  return jsonAnswer(200, view)
}

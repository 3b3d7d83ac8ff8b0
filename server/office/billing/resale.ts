/**
 * Proposes corrections, offers and relistings. The HTTP routes call these functions, and so can a background job.
 *
 * Source: docs/internals/spec.md RESALE4 to RESALE8.
 */

import type { AuctionId, RequestId, ServerId, SubjectId } from '../../../protocol/ids.ts'
import type { RelistRequest } from '../../../protocol/office/billing/resale.ts'
import { offerDurationMsDefault, purchasesPerStep } from '../../../protocol/office/billing/resale-terms.ts'
import {
  bookIdOfRecord,
  type Cluster,
  type Command,
  type OfferView,
  type Rejected,
  type Reply,
  reads,
} from '../../../state-cluster/index.ts'
import { propose } from '../../engine/http/call-parts.ts'
import { auctionIdOf, requestIdOf } from '../../engine/http/derived-ids.ts'

type BookCommand = Extract<Command, { readonly bookId: string; readonly operator: boolean }>
type Sender = Pick<BookCommand, 'ageMs' | 'bookId' | 'operator' | 'requestId' | 'subject'>

const send = (cluster: Cluster, command: BookCommand): Promise<Reply> =>
  propose(cluster, cluster.groupOf(command.bookId as AuctionId), command)

/** A request id that follows from other values, so that a retry uses the same one. */
const deriveRequestId = (...parts: readonly (string | number)[]): RequestId =>
  requestIdOf(parts.join(' ')) as RequestId

/** Repeats a command that corrects a limited number of purchases, until it has corrected them all. */
export async function proposeInSteps(
  cluster: Cluster,
  command: Extract<
    Command,
    { readonly type: 'link_paddles' | 'unlink_paddle' | 'merge_paddles' | 'set_tax_exempt' }
  >,
): Promise<Reply> {
  const voided: string[] = []
  const created: string[] = []
  for (let step = 0; ; step++) {
    const reply = await send(cluster, {
      ...command,
      requestId: deriveRequestId('step', step, command.requestId),
    })
    if (!reply.ok || reply.type !== 'purchases_changed') return reply
    voided.push(...reply.voided)
    created.push(...reply.created)
    if (reply.created.length < purchasesPerStep) return { ...reply, voided, created }
  }
}

/** An id for a new standalone auction in the old one's group, so that one command can change both. */
function findIdInGroup(cluster: Cluster, { requestId, subject }: Sender, old: AuctionId): AuctionId {
  for (let attempt = 0; ; attempt++) {
    const id = auctionIdOf(subject, deriveRequestId('relist', attempt, requestId))
    if (cluster.groupOf(id) === cluster.groupOf(old)) return id
  }
}

export function relistAuction(
  cluster: Cluster,
  sender: Sender,
  { auctionId, serverId }: { readonly auctionId: AuctionId; readonly serverId: ServerId },
  { reserve, ...changes }: RelistRequest,
): Promise<Reply> {
  return send(cluster, {
    type: 'relist_auction',
    ...sender,
    ...changes,
    auctionId,
    serverId,
    newId: findIdInGroup(cluster, sender, auctionId),
    ...(reserve === null ? { dropsReserve: true } : reserve !== undefined && { reserve }),
  } as BookCommand)
}

export async function readOffer(
  cluster: Pick<Cluster, 'read'>,
  offerId: string,
  nowMs: number,
): Promise<OfferView | undefined> {
  const bookId = bookIdOfRecord(offerId)
  return bookId === undefined
    ? undefined
    : (await cluster.read(reads.bookOffers, { bookId, offerId, nowMs }))[0]
}

/** The sender of an automatic step. It has the rights of the book's seller, and a request id that names the step. */
async function actAsSeller(
  cluster: Cluster,
  bookId: string,
  ...step: readonly (string | number)[]
): Promise<Sender & { readonly isAutomatic: true }> {
  const { book } = await cluster.read(reads.billingBook, { bookId })
  return {
    bookId,
    subject: book?.sellerId as SubjectId,
    operator: false,
    requestId: deriveRequestId(...step),
    isAutomatic: true,
  }
}

/**
 * Offers the lot of an unpaid purchase to whoever would have won without its buyer. If that purchase already has an offer, it
 * is returned in its current state instead. Resolves with `undefined` if there is nobody to offer it to, or the offer is refused.
 */
export async function offerSecondChance(
  cluster: Cluster,
  purchaseId: string,
  { expiresInMs, nowMs }: { readonly expiresInMs: number; readonly nowMs: number },
): Promise<OfferView | undefined> {
  const purchase = await cluster.read(reads.purchase, { purchaseId })
  if (purchase === undefined) return undefined
  const { auctionId, bookId } = purchase
  const offers = await cluster.read(reads.bookOffers, { bookId, auctionId, nowMs })
  const known = offers.find(({ replaces }) => replaces === purchaseId)
  if (known !== undefined) return known
  const winner = (await cluster.read(reads.secondChance, { bookId, purchaseId, nowMs }))?.winner
  if (winner === undefined) return undefined
  const { bidderId, price, quantity } = winner
  const reply = await send(cluster, {
    type: 'offer_lot',
    auctionId,
    bidderId,
    price,
    quantity,
    expiresInMs,
    replaces: purchaseId,
    ...(await actAsSeller(cluster, bookId, 'second chance', purchaseId, price)),
    reason: 'Automatic: the payment was refused',
  })
  return reply.ok && reply.type === 'offer' ? await readOffer(cluster, reply.offerId, nowMs) : undefined
}

/** Voids an unpaid purchase and lists its lot again. Resolves with the new auction's id, which is the same for a repeat. */
export async function relistUnpaid(
  cluster: Cluster,
  purchaseId: string,
  durationMs: number,
): Promise<AuctionId | Rejected> {
  const purchase = await cluster.read(reads.purchase, { purchaseId })
  const view = purchase && (await cluster.read(reads.auction, { auctionId: purchase.auctionId }))
  if (purchase === undefined || view === undefined) return { ok: false, code: 'auction_not_found' }
  const reply = await relistAuction(
    cluster,
    await actAsSeller(cluster, purchase.bookId, 'relist', purchaseId, durationMs),
    { auctionId: view.id, serverId: view.owner },
    { replaces: purchaseId, durationMs, reason: 'Automatic: the payment was refused' },
  )
  return reply.ok ? (reply as Extract<Reply, { readonly type: 'auction' }>).auctionId : reply
}

/** Voids a purchase as an automatic step. Does nothing if it is void already. */
export async function voidAsSeller(cluster: Cluster, purchaseId: string, reason: string): Promise<void> {
  const bookId = bookIdOfRecord(purchaseId)
  if (bookId === undefined) return
  const sender = await actAsSeller(cluster, bookId, 'void', purchaseId)
  await send(cluster, { type: 'cancel_purchase', ...sender, purchaseId, reason })
}

/** Gives the lot of an unpaid purchase to a bidder who has agreed to a price elsewhere. Resolves with the accepted offer's id. */
export async function sellToBidder(
  cluster: Cluster,
  purchaseId: string,
  { bidderId, price }: { readonly bidderId: SubjectId; readonly price: number },
): Promise<string | undefined> {
  const purchase = await cluster.read(reads.purchase, { purchaseId })
  if (purchase === undefined) return undefined
  const { auctionId, bookId } = purchase
  const reply = await send(cluster, {
    type: 'offer_lot',
    auctionId,
    bidderId,
    price,
    replaces: purchaseId,
    isAccepted: true,
    ...(await actAsSeller(cluster, bookId, 'sell', purchaseId, price)),
    expiresInMs: offerDurationMsDefault,
    reason: 'Automatic: the payment was refused',
  })
  return reply.ok && reply.type === 'offer' ? reply.offerId : undefined
}

/** Answers an offer for the bidder who received it. If the bidder may no longer buy the lot, the offer is withdrawn. */
export async function answerAsBidder(
  cluster: Cluster,
  offerId: string,
  { accept, bidderId }: { readonly bidderId: SubjectId; readonly accept: boolean },
): Promise<void> {
  const bookId = bookIdOfRecord(offerId)
  if (bookId === undefined) return
  const requestId = deriveRequestId('answer', offerId, String(accept))
  const sender = { bookId, subject: bidderId, operator: false, requestId }
  const reply = await send(cluster, { type: 'answer_offer', ...sender, offerId, accept })
  if (reply.ok || reply.code === 'state_changed') return
  await send(cluster, {
    type: 'withdraw_offer',
    ...(await actAsSeller(cluster, bookId, 'withdraw', offerId)),
    offerId,
  })
}

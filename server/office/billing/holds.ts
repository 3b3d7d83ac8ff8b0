/** Lets staff hold or release a sold lot. Source: docs/internals/spec.md AFTER40, AFTER41. */
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import type { PurchaseReleaseBody } from '../../../protocol/office/billing/holds.ts'
import { type BillingBookView, bookIdOfRecord, type Rejected, reads } from '../../../state-cluster/index.ts'
import { jsonAnswer, problemAnswer } from '../../engine/http/answers.ts'
import { invalid } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { readFarDisputes } from './far-disputes.ts'
import { sendToBook } from './find-book.ts'
import { resaleRefusal } from './resale-causes.ts'

type ReleaseRequest = HttpBodyOf<'releasePurchase'>

function explainReleaseRefusal(reply: Rejected): HttpAnswer {
  if (reply.code === 'terms_invalid')
    return invalid('otherPurchaseIds: the lots must all belong to one buyer')
  if (reply.code === 'balance_changed')
    return problemAnswer('state_changed', {
      detail: 'nothing was released, because the holds or the amount have changed',
    })
  return reply.code === 'state_changed' ? goneAnswer() : resaleRefusal(reply)
}

const goneAnswer = (): HttpAnswer =>
  problemAnswer('state_changed', { detail: 'the purchase is void or corrected, or its lot is lost' })

/** The lots that a request names, with the disputes in other sales that hold them. */
async function readReach({ cluster }: Call, bookId: string, purchaseId: string, request: ReleaseRequest) {
  const { allLots, otherPurchaseIds: otherIds } = request
  const lot = await cluster.read(reads.soldLot, { bookId, purchaseId, withPosition: false })
  const farDisputes = await readFarDisputes(cluster, lot ?? {})
  return {
    ...(otherIds && { otherIds }),
    ...(allLots && { isForAllLots: true as const }),
    ...(farDisputes.length > 0 && { farDisputes }),
  }
}

export async function releasePurchase(
  call: Call,
  request: ReleaseRequest,
  book: BillingBookView,
): Promise<HttpAnswer> {
  const { cluster } = call
  const { dryRun, expectedAmount: amount, holds, otherPurchaseIds, reason, released = true } = request

  const purchaseId = call.params['id'] ?? ''
  const purchase = await cluster.read(reads.purchase, { purchaseId })
  if (purchase === undefined) return problemAnswer('not_found')
  const foreignId = otherPurchaseIds?.find((id) => bookIdOfRecord(id) !== book.id)
  if (foreignId !== undefined) return invalid('otherPurchaseIds: the lots must all be from one sale')

  const reach = await readReach(call, book.id, purchaseId, request)
  const readPlan = async () => {
    const plan = await cluster.read(reads.releasePlan, { bookId: book.id, purchaseId, ...reach })
    return plan && { ...plan, currency: book.currency }
  }
  const answer = { purchaseId, bidderId: purchase.bidderId, released }
  if (dryRun) {
    const plan = await readPlan()
    if (plan !== undefined) return jsonAnswer(200, { ...answer, ...plan } satisfies PurchaseReleaseBody)
    return problemAnswer('state_changed', {
      detail: "a purchase is void or corrected, or is not this buyer's",
    })
  }

  const reply = await sendToBook(call, book, 'release_purchase', {
    purchaseId,
    isReleased: released,
    ...reach,
    ...(reason !== undefined && { reason }),
    ...(holds && { holds }),
    ...(amount !== undefined && { amount }),
  })
  if (!reply.ok) return explainReleaseRefusal(reply)
  return jsonAnswer(200, { ...answer, ...(await readPlan()) } satisfies PurchaseReleaseBody)
}

export async function holdPurchase(
  call: Call,
  { held = true, ...why }: HttpBodyOf<'holdPurchase'>,
  book: BillingBookView,
): Promise<HttpAnswer> {
  if (held && why.reason === undefined) return invalid('reason: say why the lot must wait')

  const purchaseId = call.params['id'] ?? ''
  const reply = await sendToBook(call, book, 'hold_purchase', { purchaseId, isHeld: held, ...why })
  if (!reply.ok && reply.code === 'state_changed')
    return problemAnswer('state_changed', {
      detail:
        'it is too late: the lot has left or the carrier has been asked for it, or the purchase is void or corrected',
    })
  if (!reply.ok) return resaleRefusal(reply)

  const purchase = await call.cluster.read(reads.purchase, { purchaseId })
  return jsonAnswer(200, { purchaseId, bidderId: purchase?.bidderId, held })
}

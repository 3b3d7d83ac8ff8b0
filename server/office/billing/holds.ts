/** Lets staff hold or release a sold lot. Source: docs/internals/spec.md AFTER34, AFTER39. */
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import { type BillingBookView, reads } from '../../../state-cluster/index.ts'
import { featureOffAnswer, isFeatureOn } from '../../engine/access/features.ts'
import { jsonAnswer, problemAnswer } from '../../engine/http/answers.ts'
import { invalid } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { sendToBook } from './find-book.ts'
import { resaleRefusal } from './resale-causes.ts'

export async function releasePurchase(
  call: Call,
  { released = true, ...why }: HttpBodyOf<'releasePurchase'>,
  book: BillingBookView,
): Promise<HttpAnswer> {
  if (!(await isFeatureOn(call.cluster, 'lot_handovers'))) return featureOffAnswer('lot_handovers')
  const purchaseId = call.params['id'] ?? ''
  const reply = await sendToBook(call, book, 'release_purchase', { purchaseId, isReleased: released, ...why })
  if (!reply.ok && reply.code === 'state_changed')
    return problemAnswer('state_changed', { detail: 'the purchase is void or corrected, or its lot is lost' })
  if (!reply.ok) return resaleRefusal(reply)

  const purchase = await call.cluster.read(reads.purchase, { purchaseId })
  return jsonAnswer(200, { purchaseId, bidderId: purchase?.bidderId, released })
}

export async function holdPurchase(
  call: Call,
  { held = true, ...why }: HttpBodyOf<'holdPurchase'>,
  book: BillingBookView,
): Promise<HttpAnswer> {
  if (!(await isFeatureOn(call.cluster, 'held_lots'))) return featureOffAnswer('held_lots')
  if (held && why.reason === undefined) return invalid('reason: say why the lot must wait')

  const purchaseId = call.params['id'] ?? ''
  const reply = await sendToBook(call, book, 'hold_purchase', { purchaseId, isHeld: held, ...why })
  if (!reply.ok && reply.code === 'state_changed')
    return problemAnswer('state_changed', {
      detail: 'the purchase is void or corrected, or its lot has left or is with the carrier',
    })
  if (!reply.ok) return resaleRefusal(reply)

  const purchase = await call.cluster.read(reads.purchase, { purchaseId })
  return jsonAnswer(200, { purchaseId, bidderId: purchase?.bidderId, held })
}

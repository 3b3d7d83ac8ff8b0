/** Swaps the paddles of two guests, and previews what could move with them. Source: docs/internals/spec.md GUEST9. */

import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import type { SwapBody } from '../../../protocol/office/billing/links.ts'
import { type BillingBookView, type Rejected, reads } from '../../../state-cluster/index.ts'
import { may } from '../../engine/access/policy.ts'
import { jsonAnswer, rejectionAnswer } from '../../engine/http/answers.ts'
import type { Call, Handlers } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { readActPreview } from './act-preview.ts'
import { sendToBook } from './find-book.ts'
import { withNewInvoices } from './paddle-links.ts'

type Swap = HttpBodyOf<'swapPaddles'>

const readPreview = ({ cluster }: Call, { id: bookId }: BillingBookView, { paddle, withPaddle }: Swap) =>
  cluster.read(reads.swapPreview, { bookId, paddle, withPaddle })

/** Whoever may not move the staff's entries must not leave them with the wrong guest either. */
export async function needsRightToCorrect(call: Call, swap: Swap, book: BillingBookView): Promise<boolean> {
  const { entries = [] } = (await readPreview(call, book, swap)) ?? {}
  return swap.move.length > 0 || entries.some(({ isSinceArrival }) => isSinceArrival)
}

const explain = (reply: Rejected): HttpAnswer =>
  rejectionAnswer(reply, {
    details: {
      terms_invalid: 'choose two different paddles',
      not_admitted:
        reply.field === 'paddle'
          ? 'nobody in this sale has one of these numbers'
          : 'a guest who would get an entry needs an approved paddle',
      state_changed:
        reply.field === 'bid'
          ? 'a lot would not take the bid from the other guest: leave that bid out, and remove it afterwards'
          : 'an entry has changed, or cannot move: preview the swap again',
      over_limit: 'one of the guests would exceed their limit: raise it first',
    },
  })

export function swapHandlers(context: Parameters<typeof withNewInvoices>[0]) {
  return {
    async swapPaddles(call, swap, book) {
      const { dryRun, ...fields } = swap
      if (swap.paddle === swap.withPaddle) return explain({ ok: false, code: 'terms_invalid' })
      let preview = await readPreview(call, book, swap)
      if (preview !== undefined && !dryRun) {
        const send = () => sendToBook(call, book, 'swap_paddles', fields)
        const reply = await withNewInvoices(context, call, book.id, [preview.bidderId, preview.withId], send)
        if (!reply.ok) return explain(reply)
        preview = await readPreview(call, book, swap)
      }
      if (preview === undefined) return explain({ ok: false, code: 'not_admitted', field: 'paddle' })
      const { bidderId, withId } = preview
      const entries = may(call.identity, 'purchases.correct', book) ? preview.entries : []
      const shown = dryRun && {
        preview: await readActPreview(call, book.id, { act: 'swap', bidderId, withId, move: swap.move }),
      }
      return jsonAnswer(200, { bidderId, withId, entries, ...shown } satisfies SwapBody)
    },
  } satisfies Partial<Handlers>
}

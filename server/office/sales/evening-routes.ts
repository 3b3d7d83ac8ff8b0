/** The handlers for a sale's announcement and projector. Source: docs/internals/spec.md EVENING1 to EVENING3. */

import type { SaleId } from '../../../protocol/ids.ts'
import type { EveningBody } from '../../../protocol/office/evening.ts'
import { looksLikeDemo } from '../../../protocol/sales/demo.ts'
import type { Command, SaleView } from '../../../state-cluster/index.ts'
import { findSale } from '../../engine/access/sale-access.ts'
import type { ServerConfig } from '../../engine/config.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../engine/http/answers.ts'
import { actorOf, propose } from '../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { markOperatorsMail } from '../mail/seller-notices.ts'
import { groupOf } from './routes.ts'

export function eveningHandlers(config: Pick<ServerConfig, 'smtpUrl'>) {
  return {
    showEvening: (_call, _, sale) => show(sale),
    async announceSale(call, { email: byMail, ...body }, { id: saleId }) {
      if (byMail && config.smtpUrl === undefined)
        return problemAnswer('field_invalid', { detail: 'email must be false, because e-mail is not set up' })
      const mark = byMail && markOperatorsMail(call)
      return await change(call, { type: 'announce_sale', ...actorOf(call), saleId, byMail, ...body, ...mark })
    },
    endAnnouncement: (call, _, { id: saleId }) =>
      change(call, { type: 'end_announcement', ...actorOf(call), saleId }),
    switchProjector: (call, { screen }, { id: saleId }) =>
      change(call, { type: 'switch_projector', ...actorOf(call), saleId, screen }),
  } satisfies Partial<Handlers>
}

function show(sale: SaleView): HttpAnswer {
  const { announcement, projector = 'totals' } = sale.evening ?? {}
  const isDemo = looksLikeDemo({ sellerId: sale.sellerId, coverUrl: sale.terms.coverPicture?.url })
  const always = { projector, ...(isDemo && { demo: true as const }) }
  if (announcement === undefined) return jsonAnswer(200, always satisfies EveningBody)
  const { atMs: at, lot, text, untilMs: until } = announcement
  return jsonAnswer(200, {
    announcement: { text, at, until, ...(lot && { lot }) },
    ...always,
  } satisfies EveningBody)
}

async function change(call: Call, command: Command & { readonly saleId: SaleId }): Promise<HttpAnswer> {
  const reply = await propose(call.cluster, groupOf(call.cluster, command.saleId), command, call.span)
  if (!reply.ok)
    return rejectionAnswer(reply, { details: { state_changed: 'the sale is not published yet' } })
  const sale = await findSale(call, command.saleId)
  return sale === undefined ? problemAnswer('sale_not_found') : show(sale)
}

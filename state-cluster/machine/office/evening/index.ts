/**
 * The domain that addresses the room: announce_sale, end_announcement and switch_projector.
 *
 * Replies: sale · sale_not_found · not_the_seller · state_changed (a draft) · terms_invalid, checked in this order.
 * Events: act_done; for announce_sale also announced, and those of its mail.
 * Source: docs/reference/spec.md EVENING1 to EVENING3.
 */
import type { ApplyContext, Domain, Rejected, Reply, RequestRules } from '../../core/domain.ts'
import { isWithin } from '../../core/limits.ts'
import { refuse } from '../../core/refuse.ts'
import type { Evening } from '../../engine/auctions/sales/evening.ts'
import { publishSaleAct } from '../../engine/auctions/sales/sale-acts.ts'
import type { Sale } from '../../engine/auctions/sales/sales.ts'
import { headerOfSale } from '../billing/book.ts'
import { mailAnnouncement } from '../billing/letters/send.ts'
import * as commands from './commands.ts'

type EveningCommand = commands.AnnounceSale | commands.EndAnnouncement | commands.SwitchProjector

/** Completes a command's definition. `change` returns the sale's new state. */
function define<C extends EveningCommand>(
  content: RequestRules<C>['content'],
  change: (sale: Sale, command: C, context: ApplyContext) => Evening | Rejected,
) {
  function run(context: ApplyContext, command: C): Reply {
    const sale = context.state.sales.getFor(command.saleId, command)
    if (sale === undefined) return refuse('sale_not_found')
    if (!sale.hasStaff(command)) return refuse('not_the_seller')
    if (sale.stage === 'draft') return refuse('state_changed')
    const changed = change(sale, command, context)
    if ('ok' in changed) return changed
    sale.evening = changed
    context.state.changes.touch(sale)
    publishSaleAct(context, command.type, command)
    return { ok: true, type: 'sale', saleId: sale.id }
  }
  const request: RequestRules<C> = {
    content,
    isOwnRow: false,
    lastReply: () => undefined,
    noteLast: () => undefined,
    // An old retry must not bring back what the room was told earlier.
    wasNeverAccepted: () => false,
  }
  return { run, request, feature: () => 'whole_gala' as const }
}

function announce(sale: Sale, command: commands.AnnounceSale, context: ApplyContext): Evening | Rejected {
  const { atMs, state } = context
  const { byMail, forMs, saleId, subject: by, text } = command
  if (
    !isWithin(text.length, 1, state.limits.announcementLengthMax) ||
    !isWithin(forMs, 1, state.limits.extendMsMax)
  )
    return refuse('terms_invalid')
  const last = sale.evening?.announcement
  const wasMailed = last?.isMailed === true && last.text === text && atMs < last.untilMs
  context.publish({ type: 'announced', saleId, atMs, number: '', kind: 'note', text })
  if (byMail && !wasMailed) {
    const guests = sale.paddles
      .filter(({ bidderId, main }) => main.status === 'approved' && !state.sales.blockOf(bidderId))
      .map(({ bidderId }) => bidderId)
    const book = state.books.open(saleId, () => headerOfSale(sale))
    mailAnnouncement(context, book, { subject: shorten(text), text, by }, guests)
  }
  const announcement = { text, atMs, untilMs: atMs + forMs }
  return {
    ...sale.evening,
    announcement: { ...announcement, ...((byMail || wasMailed) && { isMailed: true }) },
  }
}

const subjectLength = 70

function shorten(text: string): string {
  const characters = [...text]
  return characters.length > subjectLength ? `${characters.slice(0, subjectLength).join('')}…` : text
}

export const evenings: Domain = {
  name: 'evenings',
  firstCode: 608,
  commands: [
    {
      ...commands.announceSale,
      ...define<commands.AnnounceSale>(
        ({ byMail, forMs, saleId, text }) => [saleId, text, forMs, byMail],
        announce,
      ),
    },
    {
      ...commands.endAnnouncement,
      ...define<commands.EndAnnouncement>(
        ({ saleId }) => [saleId],
        ({ evening: { announcement: _, ...rest } = {} }) => rest,
      ),
    },
    {
      ...commands.switchProjector,
      ...define<commands.SwitchProjector>(
        ({ saleId, screen }) => [saleId, screen],
        ({ evening }, { screen }) => ({ ...evening, projector: screen }),
      ),
    },
  ],
}

/**
 * The domain that addresses the room: announce_sale, end_announcement and switch_projector.
 *
 * Replies: sale · sale_not_found · not_the_seller · state_changed (a draft) · terms_invalid, checked in this order.
 * Events: act_done; for announce_sale also announced, and those of its mail.
 * Source: docs/internals/spec.md EVENING1 to EVENING3.
 */

import { added, count, flag, id, mark, text } from '../../../../lib/wire/codec.ts'
import type { SaleId } from '../../../../protocol/ids.ts'
import { type ByType, declareCommand, runOnce } from '../../core/command.ts'
import type { ApplyContext, CommandOf, Domain, Rejected, Reply } from '../../core/domain.ts'
import { isWithin } from '../../core/limits.ts'
import { refuse } from '../../core/refuse.ts'
import { requested, resent } from '../../core/requested.ts'
import { type Evening, screen } from '../../engine/auctions/sales/evening.ts'
import { publishSaleAct } from '../../engine/auctions/sales/sale-acts.ts'
import type { Sale } from '../../engine/auctions/sales/sales.ts'
import { headerOfSale } from '../billing/book.ts'
import { mailAnnouncement } from '../billing/letters/send.ts'

const byStaff = { ...requested, operator: flag, saleId: id<SaleId>() }

/** Checks the sender, and stores what `change` returns. */
function changeEvening(
  context: ApplyContext,
  command: CommandOf<'announce_sale' | 'end_announcement' | 'switch_projector'>,
  change: (sale: Sale) => Evening | Rejected,
): Reply {
  const sale = context.state.sales.getFor(command.saleId, command)
  if (sale === undefined) return refuse('sale_not_found')
  if (!sale.hasStaff(command)) return refuse('not_the_seller')
  if (sale.stage === 'draft') return refuse('state_changed')
  const changed = change(sale)
  if ('ok' in changed) return changed
  context.state.sales.setEvening(sale, changed)
  publishSaleAct(context, command.type, command)
  return { ok: true, type: 'sale', saleId: sale.id }
}

// An old retry of these commands is never run, because it would bring back what the room was told earlier.
const announceSaleCommand = declareCommand('announce_sale', 608, {
  ...byStaff,
  text: text(),
  forMs: count,
  byMail: flag,
  ...resent,
  isByOperator: added(mark),
}).as({
  request: runOnce(({ byMail, forMs, saleId, text }) => [saleId, text, forMs, byMail]),
  run: (context, command) => changeEvening(context, command, (sale) => announce(sale, command, context)),
})

const endAnnouncementCommand = declareCommand('end_announcement', 609, { ...byStaff, ...resent }).as({
  request: runOnce(({ saleId }) => [saleId]),
  run: (context, command) =>
    changeEvening(context, command, ({ evening: { announcement: _, ...rest } = {} }) => rest),
})

const switchProjectorCommand = declareCommand('switch_projector', 610, { ...byStaff, screen, ...resent }).as({
  request: runOnce(({ saleId, screen }) => [saleId, screen]),
  run: (context, command) =>
    changeEvening(context, command, ({ evening }) => ({ ...evening, projector: command.screen })),
})

function announce(
  sale: Sale,
  command: CommandOf<'announce_sale'>,
  context: ApplyContext,
): Evening | Rejected {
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
      .filter((paddle) => paddle.person === paddle || !state.group.has('own_records'))
      .map(({ bidderId }) => bidderId)
    const book = state.books.open(saleId, () => headerOfSale(sale))
    mailAnnouncement(context, book, { subject: shorten(text), text, by }, guests, command.isByOperator)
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

const commands = [announceSaleCommand, endAnnouncementCommand, switchProjectorCommand] as const

declare module '../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
}

export const evenings: Domain = { name: 'evenings', firstCode: 608, commands }

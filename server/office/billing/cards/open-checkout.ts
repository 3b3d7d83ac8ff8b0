/** Opens Stripe's page for an invoice or a whole bill, for a signed-in payer and for a pay link alike. */

import type { SubjectId } from '../../../../protocol/ids.ts'
import type { InvoiceBody } from '../../../../protocol/office/billing/invoices.ts'
import { subjectOf } from '../../../engine/auth/caller.ts'
import type { ServerConfig } from '../../../engine/config.ts'
import type { Call } from '../../../engine/http/route.ts'
import type { MailLinks } from '../../mail/mail-links.ts'
import type { Cards } from './cards.ts'
import { CardRefusal } from './stripe-link.ts'

export interface CardContext {
  readonly config: ServerConfig
  readonly mailLinks: MailLinks
  /** Undefined if no mail server is configured. */
  readonly mailer: unknown
  /** Undefined without a Stripe key. */
  readonly cards: Cards | undefined
}

export interface CheckoutOptions {
  /** Where the payer goes afterwards. Default: the invoice's pay page. */
  readonly backPath?: string | undefined
  readonly wholeBill?: boolean | undefined
  /** A part of a shared bill. */
  readonly amount?: number | undefined
  /** Default: the caller. */
  readonly paidBy?: SubjectId | undefined
}

export function requireOwedToUs(invoice: InvoiceBody): InvoiceBody {
  if (invoice.payeeId === undefined) return invoice
  throw new CardRefusal('other', 'this invoice is owed to a supplier, whom a card payment would not reach')
}

/** Without a public URL, a browser returns to the address by which it came. Only that browser is sent there. */
export function findBaseUrl({ config, mailLinks }: CardContext, { request }: Call): string {
  const origin = request.header('origin')
  if (config.publicUrl !== undefined || !/^https?:/.test(origin) || !URL.canParse(origin))
    return mailLinks.baseUrl
  const url = new URL(origin)
  const isOwn =
    request.header('sec-fetch-site') === 'same-origin' ||
    [request.header('host'), request.header('x-forwarded-host')].includes(url.host)
  return isOwn ? url.origin : mailLinks.baseUrl
}

export function openCheckout(
  context: CardContext,
  { collector, link }: Cards,
  call: Call,
  invoice: InvoiceBody,
  { amount, backPath, paidBy = subjectOf(call.identity), wholeBill }: CheckoutOptions = {},
): Promise<string> {
  const path = backPath ?? `${context.mailLinks.buildPayPath(invoice.id)}?check`
  return link.forRequest(async () => {
    if (amount !== undefined && invoice.sharedWith === undefined)
      throw new CardRefusal('amount', 'only a shared bill can be paid in parts: leave out amount')

    // A partner who pays a shared bill is named on the receipt.
    const by = invoice.sharedWith?.find((partnerId) => partnerId === paidBy)
    const how = { by, isWholeBill: wholeBill || undefined, part: amount }
    return await collector.openCheckout(invoice, findBaseUrl(context, call) + path, how)
  })
}

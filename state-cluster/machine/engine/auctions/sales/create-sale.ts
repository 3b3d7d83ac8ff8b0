/**
 * create_sale: creates a sale. Its lots are added afterwards, as auctions.
 *
 * Input: seller, sale id, terms. Replies: sale · terms_invalid · sale_exists · limit_exceeded, checked in this order.
 * Events: none.
 *
 * Source: docs/internals/spec.md SALE1, CHARGE3.
 */

import { added, id, mark } from '../../../../../lib/wire/codec.ts'
import type { SaleId } from '../../../../../protocol/ids.ts'
import { isAmount } from '../../../../../protocol/money.ts'
import { chargesFault } from '../../../../../protocol/sales/charges.ts'
import { declareCommand } from '../../../core/command.ts'
import type { CommandOf, Reply } from '../../../core/domain.ts'
import { isWithin, type Limits, limits } from '../../../core/limits.ts'
import { refuse } from '../../../core/refuse.ts'
import { requested, resent } from '../../../core/requested.ts'
import { publishCreation } from '../../house/acts.ts'
import { listedAs } from '../commands.ts'
import { softCloseFault } from '../terms.ts'
import { recordConditions } from '../versions.ts'
import { type SaleTerms, saleTerms } from './commands.ts'
import { modeFault } from './live/terms.ts'
import { Sale } from './sales.ts'
import { scheduleFault } from './schedule.ts'
import { refusePastSection } from './sections/edit-sections.ts'
import { sectionsFault } from './sections/terms.ts'

type CreateSale = CommandOf<'create_sale'>

/** Returns a validation error (the field and what it must be), or `undefined` if the terms are valid. */
export function saleFault(terms: SaleTerms, within: Limits = limits): string | undefined {
  const { auctioneers, charges, closesEveryMs, currency, deposit, limit, place, title } = terms
  for (const [name, text] of Object.entries({ title, place }))
    if (text !== undefined && (text.length === 0 || text.length > within.titleLengthMax))
      return `${name} must have 1 to ${within.titleLengthMax} characters`
  if (!/^[A-Z]{3}$/.test(currency)) return 'currency must be three capital letters (ISO 4217)'
  if (limit !== undefined && !isAmount(limit)) return 'limit must be an amount (minor units)'
  if (closesEveryMs !== undefined && !isWithin(closesEveryMs, within.closesEveryMsMin, within.softCloseMsMax))
    return `closesEveryMs must be ${within.closesEveryMsMin} to ${within.softCloseMsMax} ms`
  if (
    deposit !== undefined &&
    !(isAmount(deposit.least) && deposit.least > 0 && isWithin(deposit.multiple, 1, 1_000))
  )
    return 'deposit must have least (an amount of at least 1, in minor units) and multiple (an integer from 1 to 1000)'
  if (auctioneers.length + (terms.staff?.length ?? 0) > within.auctioneersMax)
    return `auctioneers must be at most ${within.auctioneersMax}`
  const fault = chargesFault(charges)
  return fault === undefined
    ? (modeFault(terms) ??
        scheduleFault(terms, within) ??
        softCloseFault(terms.softClose, within) ??
        sectionsFault(terms, within))
    : `charges: ${fault}`
}

export const createSaleCommand = declareCommand('create_sale', 112, {
  ...requested,
  /** The server derives it from subject and request id, so a retry names the same sale and group. */
  saleId: id<SaleId>(),
  terms: saleTerms,
  ...resent,
  isDraft: added(mark),
  listedAs,
}).as({
  request: {
    content: ({ isDraft, saleId, terms }) => [saleId, saleTerms.encode(terms), ...(isDraft ? [true] : [])],
    isOwnRow: false,
    // A retry is recognised by the sale id.
    lastReply: () => undefined,
    noteLast: () => undefined,
    // A sale can be removed, and an old retry must not create it again.
    wasNeverAccepted: () => false,
    isMade: ({ sales }, { saleId }) => sales.get(saleId) !== undefined,
  },
  run(context, command) {
    const { atMs, state } = context
    const { saleId, subject, terms } = command
    const { limits, sales } = state
    if (saleId.includes(':') || saleFault(terms, limits) !== undefined) return refuse('terms_invalid')
    const known = sales.get(saleId)
    const made: Reply = { ok: true, type: 'sale', saleId }
    if (known !== undefined) return isSame(known, subject, terms) ? made : refuse('sale_exists')
    // A removed sale's book still has the id.
    if (state.office.hasBook(state, saleId)) return refuse('sale_exists')
    const isOver = command.isDraft === undefined && (terms.closesAtMs ?? Number.POSITIVE_INFINITY) <= atMs
    if (isOver) return { ok: false, code: 'terms_invalid', field: 'closesAt' }
    const past = command.isDraft ? undefined : refusePastSection(terms, atMs)
    if (past !== undefined) return past
    if (sales.size >= limits.salesMax) return refuse('limit_exceeded')
    sales.add(
      new Sale(saleId, {
        sellerId: subject,
        madeMs: atMs,
        terms,
        ...(command.isDraft && { stage: 'draft' }),
        ...(command.listedAs && { listedAs: command.listedAs }),
      }),
    )
    publishCreation(context, command.isDraft ? { ...command, type: 'create_draft' } : command, saleId)
    if (!command.isDraft) recordConditions(context, sales.get(saleId) as Sale)
    return made
  },
})

function isSame(sale: Sale, subject: CreateSale['subject'], terms: SaleTerms): boolean {
  const text = (one: SaleTerms): string => JSON.stringify(saleTerms.encode(one))
  return sale.sellerId === subject && text(sale.terms) === text(terms)
}

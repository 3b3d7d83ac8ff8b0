/** The words in which an auction house differs from a fundraiser. Call these while rendering, when the organisation is known. */
import type { ProgressBody } from '../../../protocol/office/billing/giving.ts'
import { isSaleroom } from '../base/organisation.ts'
import { fillPattern, findPattern, t } from '../base/text.ts'

/** Each pair shares its gender and its article, so the sentence around it stays correct. */
const houseTerms = new Map([
  ['guest', 'bidder'],
  ['guests', 'bidders'],
  ['Guest', 'Bidder'],
  ['Guests', 'Bidders'],
  ['invitado', 'postor'],
  ['invitados', 'postores'],
  ['Invitados', 'Postores'],
])

/** Like `t`, for a text about guests, whom an auction house calls bidders. The values stay as they are. */
export function tGuests(parts: TemplateStringsArray, ...values: readonly (string | number)[]): string {
  const pattern = findPattern(parts)
  const own = isSaleroom() ? pattern.replace(/\p{L}+/gu, (word) => houseTerms.get(word) ?? word) : pattern
  return fillPattern(own, values)
}

/** A saleroom's total is not sold while it still includes the bids on open lots. */
export function nameTotal({ lotCounts }: Pick<ProgressBody, 'lotCounts'> = {}): string {
  if (!isSaleroom()) return t`Total raised`
  return lotCounts?.open === 0 ? t`Total sold` : t`Sold and bid so far`
}

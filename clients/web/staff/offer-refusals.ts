/** Says why a person cannot be offered a lot. The general sentences for these codes address the bidder. */
import { ProblemError } from '../../core/index.ts'
import { InputError } from '../base/errors.ts'
import { t } from '../base/text.ts'

const sentences: Readonly<Record<string, string>> = {
  bidder_blocked: t`This bidder is blocked.`,
  not_admitted: t`This bidder has no approved paddle in this sale.`,
  over_limit: t`The price is over this bidder’s limit. Raise the limit, or take a larger deposit.`,
  own_auction: t`This bidder is the seller.`,
  related_account: t`This bidder is linked to the lot’s consignor.`,
  limit_exceeded: t`This lot has had too many offers.`,
}

export const describeOfferRefusal = (code: string): string =>
  sentences[code] ?? t`This lot cannot be offered at this price.`

/** Rethrows the failure of an offer, in words for staff if there are any. */
export function explainOfferFailure(error: unknown): never {
  const sentence = error instanceof ProblemError ? sentences[error.problem.code] : undefined
  throw sentence === undefined ? error : new InputError(sentence)
}

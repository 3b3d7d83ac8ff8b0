/**
 * Validates a seller's terms: the range of each field, and whether the fields are consistent.
 *
 * Servers check the request's shape first. Each format's `termsFault` adds its own checks. Terms that pass
 * must never break an invariant later.
 *
 * Source: docs/internals/spec.md AUCTION1, BUYER3.
 */
import { ownTermsFault } from '../../../../protocol/auctions/formats.ts'
import { multiplierMax } from '../../../../protocol/auctions/multiplier.ts'
import { incrementTableFault, isAmount } from '../../../../protocol/money.ts'
import { isWithin, type Limits, limits } from '../../core/limits.ts'
import { areTags } from '../buyers/tags.ts'
import { type AuctionTerms, bySchedule, type SoftClose } from './commands.ts'
import { formatOf, formats } from './formats/registry.ts'

export function softCloseFault(softClose: SoftClose | undefined, limits: Limits): string | undefined {
  if (softClose === undefined) return undefined
  const { windowMs, extensionMs, limit } = softClose
  const isValid =
    isWithin(windowMs, 1, limits.softCloseMsMax) &&
    isWithin(extensionMs, 1, limits.softCloseMsMax) &&
    (limit === undefined || isWithin(limit, 0, Number.MAX_SAFE_INTEGER))
  return isValid
    ? undefined
    : `softClose must have windowMs and extensionMs from 1 to ${limits.softCloseMsMax}, and a limit from 0`
}

/**
 * Returns a validation error (the field's name in the public protocol and what it must be), or `undefined` if
 * the terms are valid. The result depends only on the terms, so servers and the state machine agree.
 */
export function termsFault(terms: AuctionTerms, within: Limits = limits): string | undefined {
  const { title, tags, item, currency, durationMs, opensAtMs, softClose } = terms
  if (title.length === 0 || title.length > within.titleLengthMax)
    return `title must have 1 to ${within.titleLengthMax} characters`
  if (!/^[A-Z]{3}$/.test(currency)) return 'currency must be three capital letters (ISO 4217)'
  if (!areTags(tags, within.tagsPerAuctionMax, within))
    return `tags must be sorted, each once, at most ${within.tagsPerAuctionMax} of up to ${within.tagLengthMax} characters`
  if (item !== undefined && item.length > within.itemLengthMax)
    return `item must have at most ${within.itemLengthMax} characters`
  const fault = amountsFault(terms)
  if (fault !== undefined) return fault
  if (durationMs !== bySchedule && !isWithin(durationMs, 1, within.durationMsMax))
    return `durationMs must be an integer from 1 to ${within.durationMsMax}`
  if (opensAtMs !== undefined && !isWithin(opensAtMs, 0, within.opensAtMsMax))
    return `opensAt must be an integer from 0 to ${within.opensAtMsMax}`
  const softFault = softCloseFault(softClose, within)
  if (softFault !== undefined) return softFault
  if (terms.hidesReserve && (terms.reserve === undefined || terms.buyNow !== undefined))
    return 'reserveVisibility must be left out if there is no reserve, or if there is a buyNow, which would reveal the reserve'
  if (terms.isLive && terms.format !== 'english')
    return 'format must stay english in a lot that the auctioneer calls'
  if (terms.closingGroup !== undefined && terms.format !== 'english')
    return 'closingGroup must be left out, unless the format is english'
  const { fee, related = [] } = terms.lotTerms ?? {}
  if (related.length > within.relatedMax) return `related must be at most ${within.relatedMax} accounts`
  if (fee !== undefined && !isAmount(fee)) return 'lotFee must be an integer from 0 to 2^53-1 (minor units)'
  const format = formatOf(terms.format, terms.formatTerms)
  return format === undefined
    ? `format must be one of ${formats.map(({ name }) => name).join(', ')}`
    : (ownTermsFault(format.name, terms.formatTerms) ?? format.termsFault(terms))
}

function amountsFault({
  openingBid,
  reserve,
  buyNow,
  increments,
  multiplier,
}: AuctionTerms): string | undefined {
  for (const [name, amount] of Object.entries({ openingBid, reserve, buyNow }))
    if (amount !== undefined && !isAmount(amount))
      return `${name} must be an integer from 0 to 2^53-1 (minor units)`
  if (multiplier !== undefined && !isWithin(multiplier, 2, multiplierMax))
    return `multiplier must be an integer from 2 to ${multiplierMax}, or be left out`
  const fault = incrementTableFault(increments)
  return fault === undefined ? undefined : `increments must be a table: ${fault}`
}

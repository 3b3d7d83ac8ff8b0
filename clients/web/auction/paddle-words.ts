/**
 * What a reader may do in a sale, and what to do next. Pure.
 * Invariant: every status of a paddle has a line, and each line that keeps a reader from bidding says what changes that.
 * Source: spec PADDLE1 to PADDLE4, PADDLE7.
 */
import type { AuctionView, Standing } from '../../../protocol/auctions/auction-view.ts'
import { computeBidWithin, computeLotTotal } from '../../../protocol/auctions/multiplier.ts'
import type { Amount } from '../../../protocol/money.ts'
import type { PaddleBody, SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { money } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { isAwaited, isSecret } from '../base/words.ts'
import type { StandingLine } from './standing.ts'

/** Whether the paddle waits for its bidder to save a card. */
export const lacksCard = ({ requiresCard }: SaleBody, { card, status }: PaddleBody): boolean =>
  requiresCard === true && status === 'waiting' && card === undefined

/**
 * Whether the holder of a paddle that staff issued has yet to accept the conditions. A sale without a mode may be on a
 * deployment that cannot record an acceptance.
 */
export const lacksAcceptance = ({ conditions, mode }: SaleBody, { accepted, status }: PaddleBody): boolean =>
  conditions !== undefined && mode !== undefined && status === 'approved' && accepted === undefined

/** Whether buyers pay anything in addition to the hammer price. */
export const hasCharges = ({ charges: { classes, feePerLot, premium, taxBasisPoints } }: SaleBody): boolean =>
  classes !== undefined ||
  feePerLot > 0 ||
  taxBasisPoints > 0 ||
  premium.some(({ basisPoints }) => basisPoints > 0)

const cardWords = t`This sale requires a saved card.`

export function paddleLine(sale: SaleBody, paddle: PaddleBody | null): StandingLine {
  if (paddle === null)
    return {
      tone: 'plain',
      title: t`You need a paddle to bid`,
      text: sale.requiresCard
        ? cardWords
        : sale.needsApproval
          ? t`The seller must approve each bidder in this sale, so request your paddle early.`
          : sale.deposit === undefined
            ? t`A paddle is your bidder number for this sale. Once you have one, you can bid straight away.`
            : depositWords(sale),
    }
  const name = t`Paddle ${paddle.paddle}`
  switch (paddle.status) {
    case 'waiting':
      return {
        tone: 'stale',
        title: t`${name} is awaiting approval`,
        text: lacksCard(sale, paddle)
          ? cardWords
          : t`The seller is reviewing your request. The decision will appear here.`,
      }
    case 'approved':
      if (lacksAcceptance(sale, paddle))
        return { tone: 'stale', title: name, text: t`Please accept the conditions of sale to continue.` }
      return { tone: 'good', title: t`${name} is ready to use`, text: limitWords(sale, paddle) }
    case 'refused':
      return {
        tone: 'bad',
        title: t`${name} was refused`,
        text: t`You cannot bid in this sale. If you think this is a mistake, contact the organiser.`,
      }
    case 'blocked':
      return {
        tone: 'bad',
        title: t`${name} is blocked`,
        text: t`You can no longer bid. Your earlier bids stand unless staff remove them. Please contact the organiser.`,
      }
  }
}

/** What a bidder pays before it bids, where the sale asks for that. */
function depositWords({ currency, deposit }: SaleBody): string {
  if (deposit === undefined) return ''
  const least = money(deposit.least, currency)
  return t`This sale requires a deposit of at least ${least}. You can then bid up to ${deposit.multiple} times your deposit. Ask the organiser how to pay.`
}

function limitWords(sale: SaleBody, { deposit, exposure, limit, won }: PaddleBody): string {
  const amount = (minor: Amount): string => money(minor, sale.currency)
  // A limit of its own needs no deposit.
  if (limit === 0 && deposit !== undefined) return depositWords(sale)
  const wins = won === 0 ? '' : t` Won so far: ${amount(won)}.`
  if (limit === undefined) return t`You can bid on any open lot.${wins}`
  return t`Your limit is ${amount(limit)}, and you have ${amount(Math.max(0, limit - exposure))} left.${wins}`
}

/**
 * The highest bid on a lot that the bidder's limit allows, as things are; `undefined`: there is no limit. Its own bid on
 * the lot does not count against a new one.
 */
export function roomFor(
  { exposure, limit }: PaddleBody,
  auction: AuctionView,
  { maxBid = 0, status }: Standing,
): Amount | undefined {
  if (limit === undefined) return undefined
  const isCounted = status === 'winning' || isSecret(auction) || isAwaited(auction)
  return computeBidWithin(
    auction,
    Math.max(0, limit - exposure + (isCounted ? computeLotTotal(auction, maxBid) : 0)),
  )
}

/**
 * What a reader may do in a sale, and what to do next. Pure.
 * Invariant: every status of a paddle has a line, and each line that keeps a reader from bidding says what changes that.
 * Source: spec PADDLE1 to PADDLE4, PADDLE7.
 */
import type { AuctionView, Standing } from '../../../protocol/auction-view.ts'
import type { Amount } from '../../../protocol/money.ts'
import type { PaddleBody, SaleBody } from '../../../protocol/sale-answers.ts'
import { money } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { isAwaited, isSecret } from '../base/words.ts'
import type { StandingLine } from '../lot/standing.ts'

export function paddleLine(sale: SaleBody, paddle: PaddleBody | null): StandingLine {
  if (paddle === null)
    return {
      tone: 'plain',
      title: t`You need a paddle to bid`,
      text: sale.needsApproval
        ? t`The seller approves each bidder of this sale, so ask in time.`
        : sale.deposit === undefined
          ? t`It is a number that is yours in this sale. You can bid at once.`
          : depositWords(sale),
    }
  const name = t`Paddle ${paddle.paddle}`
  switch (paddle.status) {
    case 'waiting':
      return {
        tone: 'stale',
        title: t`${name} waits for approval`,
        text: t`The seller decides who may bid. You see the answer here as soon as there is one.`,
      }
    case 'approved':
      return { tone: 'good', title: t`${name} is yours`, text: limitWords(sale, paddle) }
    case 'refused':
      return {
        tone: 'bad',
        title: t`${name} was refused`,
        text: t`You cannot bid in this sale. If that is a mistake, ask the seller, ${sale.sellerId}: a refusal can be changed.`,
      }
    case 'blocked':
      return {
        tone: 'bad',
        title: t`${name} is blocked`,
        text: t`You cannot bid any more; bids that you have made stand. Ask the seller, ${sale.sellerId}, why.`,
      }
  }
}

/** What a bidder pays before it bids, where the sale asks for that. */
function depositWords({ currency, deposit, sellerId }: SaleBody): string {
  if (deposit === undefined) return ''
  const least = money(deposit.least, currency)
  return t`This sale asks for a deposit of at least ${least}. You may then bid up to ${deposit.multiple} times what you have paid. Ask the seller, ${sellerId}, how to pay it.`
}

function limitWords(sale: SaleBody, { deposit, exposure, limit, won }: PaddleBody): string {
  const amount = (minor: Amount): string => money(minor, sale.currency)
  // A limit of its own needs no deposit.
  if (limit === 0 && deposit !== undefined) return depositWords(sale)
  const wins = won === 0 ? '' : t` Won so far: ${amount(won)}.`
  if (limit === undefined) return t`You can bid on every lot.${wins}`
  return t`Of your limit of ${amount(limit)}, ${amount(Math.max(0, limit - exposure))} is left.${wins}`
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
  return Math.max(0, limit - exposure + (isCounted ? maxBid : 0))
}

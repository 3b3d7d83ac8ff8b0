/** Lists the terms of an auction as names and values. A term that does not apply has no row. */
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { showsRanks } from '../../../protocol/auctions/formats.ts'
import { asBidOn } from '../../../protocol/auctions/lot-prices.ts'
import { chargesOn } from '../../../protocol/sales/charges.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { isEnded } from '../../core/index.ts'
import { chargesInWords } from '../auction/bill-words.ts'
import { bidMoney, unitMoney } from '../base/bid-money.ts'
import { countdown } from '../base/countdown.ts'
import { money } from '../base/money-text.ts'
import { plural, t } from '../base/text.ts'
import type { TermRow } from '../base/ui/terms.tsx'
import { momentInWords, unitsOf } from '../base/words.ts'

export function listTerms(auction: AuctionView, sale?: SaleBody): TermRow[] {
  const charges = sale && chargesOn(sale.charges, auction.lotFee, auction.chargeClass)
  const { currency, extensions } = auction
  const rows: (TermRow | undefined)[] = [
    ...formatRows(auction),
    [t`Opening bid`, bidMoney(auction.openingBid, asBidOn(auction))],
    isEnded(auction) ? undefined : [t`Next bid from`, bidMoney(auction.askingBid, auction)],
    auction.buyNow === null ? undefined : [t`Buy now`, bidMoney(auction.buyNow, auction)],
    auction.lotFee === undefined ? undefined : [t`Fee per lot`, money(auction.lotFee, currency)],
    ...timeRows(auction, sale?.timeZone),
    showsRanks(auction) ? [t`Bidders see`, t`Their own rank, but no prices`] : undefined,
    ...hiddenRows(auction),
    extensions === 0 || auction.closingGroup !== undefined
      ? undefined
      : [t`Extended`, plural(extensions, { one: t`once`, other: t`${extensions} times` })],
    charges && [t`Additional charges`, chargesInWords({ ...charges, classes: [] }, currency)],
  ]
  return rows.filter((row) => row !== undefined)
}

function timeRows(auction: AuctionView, timeZone: string | undefined): (TermRow | undefined)[] {
  const { closesAt, live, opensAt, softClose, status } = auction
  if (live) return [[t`Live auction`, t`The auctioneer opens this lot and brings the hammer down`]]
  return [
    [status === 'scheduled' ? t`Opens` : t`Opened`, momentInWords(opensAt, timeZone)],
    [isEnded(auction) ? t`Scheduled close` : t`Closes`, momentInWords(closesAt, timeZone)],
    softClose && [t`Soft close`, softCloseWords(softClose)],
  ]
}

function formatRows(auction: AuctionView): TermRow[] {
  const { format, formatTerms, schedule } = auction
  if (schedule !== undefined) {
    const { floor, step, stepMs } = schedule
    return [
      [
        t`Price falls`,
        t`By ${unitMoney(step, auction)} every ${stepMs / 1_000} s, down to ${bidMoney(floor, auction)}`,
      ],
    ]
  }
  if (format === 'reverse') return [[t`Who wins`, t`The lowest bid`]]
  const units = unitsOf(auction)
  const prices: Readonly<Record<string, string>> = {
    sealed: t`Your own bid`,
    pay_as_bid: t`Your own bid`,
    vickrey: t`The second-highest bid`,
    uniform: t`The lowest winning bid`,
    highest_losing: t`The highest losing bid`,
  }
  const price = prices[units === undefined ? format : String(formatTerms?.['pricing'] ?? 'uniform')]
  const rows: TermRow[] = price === undefined ? [] : [[t`If you win, you pay`, price]]
  return units === undefined ? rows : [[t`Units`, String(units)], ...rows]
}

function softCloseWords({ anyBid, extensionMs, windowMs }: NonNullable<AuctionView['softClose']>): string {
  const last = spanInWords(windowMs)
  const more = spanInWords(extensionMs)
  return anyBid === true
    ? t`A bid in the last ${last} resets the time left to ${more}`
    : t`A new price or leader in the last ${last} resets the time left to ${more}`
}

/** The rows for an auction whose bids stay secret from the server until their bidders reveal them. */
function hiddenRows({ currency, formatTerms = {} }: AuctionView): TermRow[] {
  const { deposit, revealForMs } = formatTerms
  if (typeof revealForMs !== 'number') return []
  const rows: TermRow[] = [
    [
      t`Bids`,
      t`Hidden from everyone, including the auction house; bidders must reveal them within ${spanInWords(revealForMs)} of closing`,
    ],
  ]
  return typeof deposit === 'number'
    ? [...rows, [t`Not revealed`, t`The bid is void and ${money(deposit, currency)} is forfeited`]]
    : rows
}

/** Formats a duration in words. Zero becomes `moment`. */
export function spanInWords(ms: number): string {
  const { urgency, words } = countdown(ms)
  return urgency === 'over' ? t`moment` : words
}

/**
 * Formats durations, auctions and events for the terminal. Control characters are removed from
 * user-supplied text, such as titles and aliases, so that it cannot control the terminal.
 */
import type { AuctionView, Standing } from '../../protocol/auctions/auction-view.ts'
import { asBidOn, type PricedLot } from '../../protocol/auctions/lot-prices.ts'
import type { PriceSchedule } from '../../protocol/auctions/price-schedule.ts'
import { noDeadlineMs, uncalledAtMs } from '../../protocol/sales/sale-modes.ts'
import type { PrivateEventFrame, PublicEventFrame } from '../../protocol/socket/server-frames.ts'
import { withHiddenReplaced } from '../../protocol/values/visible-text.ts'
import { askingBidAt, findStanding } from '../core/index.ts'
import { formatAmount, formatBid } from './amounts.ts'
import { describeStanding } from './standing.ts'

/** Puts text on one line, without control or invisible characters. */
export function plain(text: string): string {
  return withHiddenReplaced(text, () => '�')
}

/** Shortens text to at most `length` characters, with an ellipsis if it was cut. */
export function clip(text: string, length: number): string {
  const characters = [...text]
  return characters.length <= length ? text : `${characters.slice(0, length - 1).join('')}…`
}

/** The name, if the reader may see it, and the id that other commands take. */
export function bidderText({
  bidderId,
  name,
}: {
  readonly bidderId: string
  readonly name?: string
}): string {
  return name === undefined ? bidderId : `${clip(plain(name), 40)} (${bidderId})`
}

/** Formats `name  value` pairs, one per line. */
export function facts(pairs: readonly (readonly [string, string])[]): string {
  const width = Math.max(...pairs.map(([name]) => name.length))
  return pairs.map(([name, value]) => `${name.padEnd(width)}  ${value}`).join('\n')
}

/** The two largest units, as `1d 4h`, `3m 20s`, `8s`. */
export function durationText(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1000))
  const parts = [
    [Math.floor(seconds / 86_400), 'd'],
    [Math.floor(seconds / 3_600) % 24, 'h'],
    [Math.floor(seconds / 60) % 60, 'm'],
    [seconds % 60, 's'],
  ] as const
  const from = parts.findIndex(([count]) => count > 0)
  if (from === -1) return '0s'
  return parts
    .slice(from, from + 2)
    .filter(([count], at) => at === 0 || count > 0)
    .map(([count, unit]) => `${count}${unit}`)
    .join(' ')
}

/** UTC, to the second, as `2026-11-20 18:00:00Z`. */
export function momentText(atMs: number): string {
  if (atMs === uncalledAtMs) return 'when called'
  if (atMs === noDeadlineMs) return 'at the hammer'
  return `${new Date(atMs).toISOString().slice(0, 19).replace('T', ' ')}Z`
}

/** The status of an auction with its time, as `open, closes in 3m 20s`. */
export function statusText(view: AuctionView, nowMs: number): string {
  switch (view.status) {
    case 'scheduled':
      if (view.showsAdvanceBids) return 'scheduled, takes advance bids until called'
      if (view.live) return 'scheduled, opens when called'
      return `scheduled, opens in ${durationText(view.opensAt - nowMs)}`
    case 'open':
      if (view.live) return 'open until the hammer'
      if (view.revealing === true)
        return `closed for new bids, ${durationText(Math.max(0, view.closesAt - nowMs))} left to reveal bids`
      return view.closesAt > nowMs
        ? `open, closes in ${durationText(view.closesAt - nowMs)}`
        : 'open, closing now'
    case 'sold':
      return `sold to ${plain(view.winner ?? '?')} for ${formatBid(view.hammerPrice ?? 0, view)}${view.onPaper ? ' (on paper)' : ''}`
    case 'paused':
    case 'passed':
    case 'cancelled':
      return view.status
  }
}

/** Describes a falling price, such as `by 0.50 every 5s, to 10.00`. */
function fallsText({ floor, step, stepMs }: PriceSchedule, money: (amount: number) => string): string {
  const every = stepMs % 1_000 === 0 ? durationText(stepMs) : `${stepMs}ms`
  return `by ${money(step)} every ${every}, to ${money(floor)}`
}

const reserveWords = { none: 'none', not_met: 'not met', met: 'met' } as const

/** Formats an auction's public details, one per line. */
export function auctionText(view: AuctionView, nowMs: number): string {
  const money = (amount: number): string => formatBid(amount, asBidOn(view))
  const you = view.you && ownText(view.you, view, money)
  return facts([
    ['auction', view.id],
    ['title', plain(view.title)],
    ['status', statusText(view, nowMs)],
    [
      'price',
      view.price === null
        ? 'no bid yet'
        : `${formatBid(view.price, view)} by ${plain(view.highBidder ?? '?')}`,
    ],
    ['asking bid', money(askingBidAt(view, nowMs))],
    ...(view.schedule === undefined || view.status !== 'open'
      ? []
      : [['falls', fallsText(view.schedule, money)] as const]),
    ['bids', String(view.bidCount)],
    ['opening bid', money(view.openingBid)],
    ['reserve', reserveWords[view.reserve]],
    ...(view.closingGroup === undefined ? [] : [['closing group', view.closingGroup] as const]),
    ...(view.lotFee === undefined ? [] : [['fee', formatAmount(view.lotFee, view.currency)] as const]),
    ...(view.buyNow === null ? [] : [['buy now', money(view.buyNow)] as const]),
    ['opens', momentText(view.opensAt)],
    [
      'closes',
      `${momentText(view.closesAt)}${view.extensions === 0 ? '' : ` (extended ${view.extensions} times)`}`,
    ],
    ...(view.tags.length === 0 ? [] : [['tags', view.tags.map(plain).join(', ')] as const]),
    ['seller', view.sellerId],
    ...(view.ranking ?? []).map(
      ({ amount, bidder }, at) => [`number ${at + 1}`, `${money(amount)} by ${plain(bidder)}`] as const,
    ),
    ...(you === undefined ? [] : [['you', you] as const]),
  ])
}

/**
 * Describes a bidder's private event, such as `outbid at 12.50`. Without the lot, amounts are in minor
 * units.
 */
export function ownEventText(event: PrivateEventFrame, lot: PricedLot | undefined): string {
  const money = (amount: number): string => (lot === undefined ? String(amount) : formatBid(amount, lot))
  switch (event.type) {
    case 'reveal_due':
      return `bids are closed; reveal yours until ${momentText(event.closesAt)}`
    case 'terms_corrected':
      return `${event.what === 'lot' ? 'the lot was' : 'the conditions of sale were'} corrected after your bid`
    case 'ranked':
      return `ranked ${event.you.rank}`
    case 'offer_made':
      return `offered ${money(event.price)} by ${plain(event.bidder)}, ranked ${event.rank}`
    case 'won':
      // Staff may have corrected the units or the total since the bidding.
      return lot?.multiplier && event.total !== undefined
        ? `won ${event.quantity} for ${formatAmount(event.total, lot.currency)}`
        : `won at ${money(event.price)}`
    case 'outbid':
    case 'lost':
      return describeStanding(event.type, undefined, money(event.price))
    case 'leading':
      return describeStanding('winning', undefined, money(event.price))
  }
}

/** Says whether the reader leads, was outbid or has won. Returns `undefined` for a reader without a bid. */
export function standingText(view: AuctionView): string | undefined {
  const { allocations, currency, outcome, price, you } = view
  const at = price === null ? '' : ` at ${formatBid(price, view)}`
  if (outcome?.type === 'won') {
    const total = formatAmount(outcome.total, currency)
    const units = `${outcome.quantity} ${outcome.quantity === 1 ? 'unit' : 'units'}`
    return allocations === undefined && outcome.quantity === 1
      ? `won at ${total}`
      : `won ${units} for ${total}`
  }
  if (outcome?.type === 'outbid') return `lost${at}`
  if (outcome !== undefined)
    return you?.maxBid === undefined ? undefined : `did not win: the lot is ${outcome.type}`

  if (you === undefined || you.status === 'none') return findStanding(view) === 'bid' ? 'have bid' : undefined
  return describeStanding(you.status, view, price === null ? undefined : formatBid(price, view))
}

function ownText(
  { maxBid, rank, status }: Standing,
  view: AuctionView,
  money: (amount: number) => string,
): string | undefined {
  const standing = status === 'none' ? undefined : describeStanding(status, view)
  const limit = maxBid === undefined ? '' : `, up to ${money(maxBid)}`
  if (rank !== undefined && maxBid !== undefined)
    return `${standing === undefined ? '' : `${standing}, `}ranked ${rank}, with ${money(maxBid)}`
  return standing && standing + limit
}

/** Describes a public event in one line. */
export function eventText(event: PublicEventFrame, lot: PricedLot): string {
  const money = (amount: number): string => formatBid(amount, lot)
  const what = (): string => {
    switch (event.type) {
      case 'bid_placed': {
        const leads =
          event.bidder === event.highBidder ? 'leads' : `immediately outbid by ${plain(event.highBidder)}`
        const reserve = event.reserve === 'not_met' ? ', reserve not met' : ''
        return `${plain(event.bidder)} ${leads} at ${money(event.price)}, asking ${money(event.askingBid)}${reserve}`
      }
      case 'auction_opened':
        return `opened, closes ${momentText(event.closesAt)}`
      case 'auction_extended':
        return `extended (${event.reason.replace('_', ' ')}), closes ${momentText(event.closesAt)}`
      case 'auction_paused':
        return 'paused'
      case 'auction_resumed':
        return `resumed, closes ${momentText(event.closesAt)}`
      case 'reveal_started':
        return `closed for new bids; bidders reveal theirs until ${momentText(event.closesAt)}`
      case 'bids_opened': {
        const { bidCount, forfeited = 0, unrevealed } = event
        const opened = `${bidCount} sealed ${bidCount === 1 ? 'bid' : 'bids'} opened`
        if (unrevealed === undefined) return opened
        return `${opened}, ${unrevealed} not revealed${forfeited === 0 ? '' : ` (forfeits ${formatAmount(forfeited, lot.currency)})`}`
      }
      case 'auction_sold':
        return `sold to ${plain(event.winner)} for ${money(event.hammerPrice)}`
      case 'bid_retracted': {
        if (event.renamed) return `the leader is now known as ${plain(event.bidder)}`
        const price = event.price === undefined ? 'no bid' : money(event.price)
        const what = event.seqs
          ? `bids removed (${event.seqs.length})`
          : `the last bid of ${plain(event.bidder)} was retracted`
        return `${what}: ${price}, asking ${money(event.askingBid)}`
      }
      case 'lot_reopened':
        return event.opensAt ? 'restored, and not open yet' : `reopened, closes ${momentText(event.closesAt)}`
      case 'auction_edited': {
        const reason = event.correction?.reason
        return `edited to version ${event.version}: ${plain(event.fields.join(', ') || 'private terms')}${reason ? ` (${plain(reason)})` : ''}`
      }
      case 'asking_bid_set':
        return `asking ${money(event.askingBid)}`
      case 'auction_passed':
        return 'passed: nobody won it'
      case 'auction_cancelled':
        return 'cancelled'
    }
  }
  return `${momentText(event.serverTime)}  #${event.seq}  ${what()}`
}

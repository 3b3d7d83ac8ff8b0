/** Puts the events of a receipt into words: their names, their fields and their values. */
import type { PricedLot } from '../../../protocol/auctions/lot-prices.ts'
import type { LedgerEvent } from '../../../protocol/ledger/entry.ts'
import { bidMoney } from '../base/bid-money.ts'
import { money } from '../base/money-text.ts'
import { locale, t } from '../base/text.ts'

/** Evidence is quoted across time zones, and bids differ by milliseconds. */
export const utc = (ms: number): string =>
  String(new Date(ms).toJSON()).replace('T', ' ').replace('Z', ' UTC')

const eventNames = new Map([
  ['bid_placed', t`Bid placed`],
  ['bid_unsealed', t`Sealed bid opened`],
  ['terms_recorded', t`Terms of the lot`],
  ['conditions_recorded', t`Conditions of sale`],
  ['maximum_lowered', t`Maximum lowered`],
  ['limits_applied', t`Spending limits applied`],
  ['auction_sold', t`Sold`],
  ['auction_passed', t`Unsold`],
  ['auction_cancelled', t`Cancelled`],
])

const fieldNames = new Map([
  ['amount', t`Amount`],
  ['askingBid', t`Asking bid`],
  ['auctionId', t`Auction`],
  ['basisPoints', t`Rate`],
  ['bidCount', t`Bids`],
  ['bidder', t`Bidder`],
  ['bidderId', t`Account`],
  ['buyNow', t`Buy-now price`],
  ['bidsOnLadder', t`Bids go in steps`],
  ['charges', t`Charges`],
  ['currency', t`Currency`],
  ['durationMs', t`Duration`],
  ['extensionMs', t`Extension`],
  ['feePerLot', t`Fee per lot`],
  ['format', t`Format`],
  ['formatTerms', t`Terms of the format`],
  ['hammerPrice', t`Hammer price`],
  ['highBidder', t`Leading bidder`],
  ['kind', t`Kind of bid`],
  ['lotFee', t`Fee per lot`],
  ['multiplier', t`Units`],
  ['openingBid', t`Opening bid`],
  ['premium', t`Buyer’s premium`],
  ['price', t`Price`],
  ['quantity', t`Units`],
  ['requestId', t`Request`],
  ['reserve', t`Reserve`],
  ['saleId', t`Sale`],
  ['seq', t`Event number`],
  ['softClose', t`Late bids`],
  ['taxBasisPoints', t`Tax`],
  ['taxOn', t`Tax applies to`],
  ['title', t`Title`],
  ['total', t`Total`],
  ['windowMs', t`Within the last`],
  ['winner', t`Winner`],
])

const choices = new Map([
  ['kind max', t`Up to this amount`],
  ['kind exact', t`Exactly this amount`],
  ['reserve none', t`None shown`],
  ['reserve met', t`Reserve met`],
  ['reserve not_met', t`Reserve not met`],
  ['taxOn hammer', t`Hammer price`],
  ['taxOn premium', t`Buyer’s premium`],
  ['taxOn both', t`Hammer price and premium`],
])

/** These are for one unit of a lot, except in the events of the books, which hold totals. */
const prices = [
  'amount',
  'price',
  'askingBid',
  'hammerPrice',
  'openingBid',
  'buyNow',
  'reserve',
  'floor',
  'fallBy',
]
const totals = ['total', 'lotFee', 'feePerLot', 'deposit', 'from', 'low', 'high']
const biddingEvents =
  /^(auction_|bid_|asking_|maximum_|terms_recorded|lot_(reopened|changed)|(outbid|leading|won|lost)$)/

/** Writes a name that has no entry above, such as `fallEveryMs` or `multi_unit`, as English words. */
function spellOut(name: string): string {
  const words = name
    .replace(/(Ms|BasisPoints)$/, '')
    .replace(/[A-Z]/g, ' $&')
    .replaceAll('_', ' ')
  return words.charAt(0).toUpperCase() + words.slice(1).toLowerCase()
}

export const nameEvent = (type: string): string => eventNames.get(type) ?? spellOut(type)
export const nameField = (name: string): string => fieldNames.get(name) ?? spellOut(name)

const durationUnits = [
  ['day', 86_400_000],
  ['hour', 3_600_000],
  ['minute', 60_000],
] as const

export function formatDuration(ms: number): string {
  const [unit, unitMs] = durationUnits.find(([, size]) => ms > 0 && ms % size === 0) ?? ['second', 1_000]
  return (ms / unitMs).toLocaleString(locale, { style: 'unit', unit, unitDisplay: 'long' })
}

/** The event that a value belongs to, and the lot that gives its amounts their currency. */
export interface ValueSource {
  readonly event: LedgerEvent
  readonly lot: PricedLot | undefined
}

function describeNumber(name: string, value: number, { event, lot }: ValueSource): string {
  if (/^(closes|opens)At$|AtMs$/.test(name)) return utc(value)
  if (name.endsWith('Ms')) return formatDuration(value)
  if (/basisPoints$/i.test(name)) return `${(value / 100).toLocaleString(locale)}%`
  if (!prices.includes(name) && !totals.includes(name)) return String(value)

  if (lot === undefined) return t`${value} minor units`
  const isPerUnit = prices.includes(name) && biddingEvents.test(event.type)
  return isPerUnit ? bidMoney(value, lot) : money(value, lot.currency)
}

export function describeValue(name: string, value: unknown, source: ValueSource): string {
  if (typeof value === 'number') return describeNumber(name, value, source)
  if (typeof value === 'boolean') return value ? t`Yes` : t`No`
  if (typeof value === 'string')
    return name === 'format' ? spellOut(value) : (choices.get(`${name} ${value}`) ?? value)
  if (Array.isArray(value)) return value.map((one) => describeValue(name, one, source)).join('; ')

  const parts = Object.entries(Object(value)).map(([part, one]) => [
    nameField(part),
    describeValue(part, one, source),
  ])
  return parts.flatMap(([label, text]) => (text === '' ? [] : `${label}: ${text}`)).join(', ')
}

function quoteFact(value: unknown): string {
  if (typeof value !== 'object' || value === null) return String(value)
  if (Array.isArray(value)) return value.map(quoteFact).join('; ')
  return Object.entries(value)
    .map(([name, one]) => `${name}: ${quoteFact(one)}`)
    .join(', ')
}

/** A member of a lot's `item`. The seller names all but the estimate, so their names say nothing about their units. */
export const describeFact = (name: string, value: unknown, source: ValueSource): string =>
  `${name}: ${name === 'estimate' ? describeValue(name, value, source) : quoteFact(value)}`

/** The currency and the number of units that an event states, if it states a currency. */
export function readPricing(event: LedgerEvent | undefined): PricedLot | undefined {
  if (typeof event?.['currency'] !== 'string') return undefined
  return { currency: event['currency'], multiplier: Number(event['multiplier'] ?? 1) }
}

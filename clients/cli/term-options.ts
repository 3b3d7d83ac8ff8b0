/**
 * The options that give the terms of an auction, shared by `martillo auction create` and `martillo auction edit`.
 */
import type { Command } from 'commander'
import { systemClock } from '../../lib/runtime/clock.ts'
import { auctionFormats } from '../../protocol/auctions/formats.ts'
import type { HttpRequestOf } from '../../protocol/http/http-bodies.ts'
import { readJson } from '../../protocol/socket/json.ts'
import { collect } from './buyer.ts'
import { usageFailure } from './failure.ts'
import { readOwnTerms, withOwnTermOptions } from './own-terms.ts'
import { clip } from './text.ts'
import { readAmount, readDuration, readIncrements, readMoment } from './values.ts'

export interface TermOptions {
  readonly title?: string
  readonly opening?: string
  readonly duration?: string
  readonly currency?: string
  readonly opensAt?: string
  readonly reserve?: string
  readonly hideReserve?: true
  readonly buyNow?: string
  readonly tag?: readonly string[]
  readonly softClose?: string
  readonly increments?: string
  readonly bidsOnLadder?: true
  readonly format?: string
  readonly item?: string
}

/** Lists the auction formats with their descriptions, for the help text. */
const formatsText = Object.entries(auctionFormats)
  .map(([name, { words }]) => `${name}: ${words}`)
  .join('; ')

/** Adds every option except `--title`, which only a new auction requires. */
export function withTermOptions(
  command: Command,
  defaults: Pick<TermOptions, 'duration' | 'format' | 'opening'> = {},
): Command {
  return withOwnTermOptions(
    command
      .option('--opening <amount>', 'opening bid, e.g. 12.50', defaults.opening)
      .option(
        '--duration <duration>',
        'how long bidding stays open, e.g. 90s, 10m, 1h30m, 7d',
        defaults.duration,
      )
      .option(
        '--currency <code>',
        "ISO 4217 currency code, e.g. EUR; a new auction has the house's by default",
      )
      .option(
        '--opens-at <moment>',
        'opening time, e.g. +10m or 2026-11-20T18:00:00Z (include the time zone); a new auction opens now by default',
      )
      .option('--reserve <amount>', 'reserve price: the item is not sold for less')
      .option('--hide-reserve', 'do not show that there is a reserve, or whether it is met')
      .option('--buy-now <amount>', 'price at which a bidder can buy the item immediately')
      .option(
        '--tag <tag>',
        "a tag; buyers' interests match the words of the tags and the title; repeatable",
        collect,
      )
      .option(
        '--soft-close <window[:extension[:any]]>',
        'extend the auction when a bid in the last WINDOW changes the price or the leader, e.g. 1m or 1m:2m; with 1m:2m:any, every bid extends it',
      )
      .option(
        '--increments <table>',
        "custom bid increments, e.g. 0:0.50,100:5,1000:2.5%; default: the server's increments",
      )
      .option(
        '--bids-on-ladder',
        'allow only prices on the increment steps; a maximum between two steps is rounded down',
      )
      .option('--format <name>', formatsText, defaults.format)
      .option('--item <json>', 'item details, as JSON'),
  )
}

/**
 * Parses `WINDOW[:EXTENSION[:any]]`, such as `1m:2m`. The extension defaults to the window. With `:any`,
 * every bid extends.
 */
function readSoftClose(text: string): { windowMs: number; extensionMs: number; anyBid?: true } {
  const [window, extension, any, ...rest] = text.split(':')
  if (window === undefined || rest.length > 0 || (any !== undefined && any !== 'any'))
    throw usageFailure(`not a soft close: ${text} (write it as 1m, 1m:2m or 1m:2m:any)`)
  const times = { windowMs: readDuration(window), extensionMs: readDuration(extension ?? window) }
  return any === undefined ? times : { ...times, anyBid: true }
}

function readItem(text: string): NonNullable<HttpRequestOf<'createAuction'>['item']> | null {
  const read = readJson(text)
  if (read.ok) return read.value as ReturnType<typeof readItem>
  if (read.code === 'too_deep') throw usageFailure(`--item is nested too deeply: ${read.message}`)
  throw usageFailure(`not JSON: ${clip(text, 60)} (write --item as '{"year": 1968}')`)
}

/** Reads the terms that were given. Amounts are in units of `currency`. */
export function readTerms(
  options: TermOptions,
  currency: string,
): Partial<Omit<HttpRequestOf<'createAuction'>, 'tags'> & { tags: string[] }> {
  const { bidsOnLadder, buyNow, duration, format, hideReserve, increments, item, opening, opensAt } = options
  const { reserve, softClose, tag, title } = options
  if (!/^[A-Z]{3}$/.test(currency)) throw usageFailure(`not a currency: ${currency} (write it as EUR)`)
  return {
    ...(title !== undefined && { title }),
    ...(options.currency !== undefined && { currency }),
    ...(tag !== undefined && { tags: [...tag] }),
    ...(opening !== undefined && { openingBid: readAmount(opening, currency) }),
    ...(duration !== undefined && { durationMs: readDuration(duration) }),
    ...(opensAt !== undefined && { opensAt: readMoment(opensAt, systemClock.nowMs()) }),
    ...(reserve !== undefined && { reserve: readAmount(reserve, currency) }),
    ...(hideReserve && { reserveVisibility: 'hidden' }),
    ...(buyNow !== undefined && { buyNow: readAmount(buyNow, currency) }),
    ...(softClose !== undefined && { softClose: readSoftClose(softClose) }),
    ...(increments !== undefined && { increments: readIncrements(increments, currency) }),
    ...(bidsOnLadder && { bidsOnLadder }),
    ...(format !== undefined && { format }),
    ...readOwnTerms({ ...options }, currency),
    ...(item !== undefined && { item: readItem(item) }),
  }
}

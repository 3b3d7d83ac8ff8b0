/**
 * Converts the form for a new auction into auction terms or validation errors.
 *
 * It checks the protocol's ranges, so the server refuses only what the browser cannot know. The functions are
 * pure, and take the time as an argument.
 */

import { type FormatName, factsOfFormat } from '../../../protocol/auctions/formats.ts'
import type { HttpRequestOf } from '../../../protocol/http/http-bodies.ts'
import {
  durationMsMax,
  itemLengthMax,
  softCloseMsMax,
  tagLengthMax,
  tagsPerAuctionMax,
  titleLengthMax,
} from '../../../protocol/limits.ts'
import { digitsOf } from '../../../protocol/money.ts'
import { type LocalMoment, localMoment } from '../base/local-moment.ts'
import { typedAmount } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { tagsOf } from '../base/words.ts'

type Terms = HttpRequestOf<'createAuction'>

const durationUnits = { minutes: 60_000, hours: 3_600_000, days: 86_400_000 } as const
type DurationUnit = keyof typeof durationUnits

/** The formats that need no terms of their own. */
export const sellFormats = [
  'english',
  'reverse',
  'sealed',
  'vickrey',
] as const satisfies readonly FormatName[]
export type SellFormat = (typeof sellFormats)[number]

/** The fields as typed. Amounts are in major units, such as euros. */
export interface SellFields {
  readonly format: SellFormat
  /** What suppliers see of each other in a reverse auction. */
  readonly visibility: 'price' | 'rank'
  readonly title: string
  readonly description: string
  /** Separated by commas. */
  readonly tags: string
  readonly currency: string
  readonly openingBid: string
  readonly duration: string
  readonly durationUnit: DurationUnit
  /** A `datetime-local` value. Empty means immediately. */
  readonly opensAt: string
  /** Empty means no reserve. */
  readonly reserve: string
  readonly buyNow: string
  readonly hasSoftClose: boolean
  /** Minutes. */
  readonly softCloseWindow: string
  readonly softCloseExtension: string
}

export const freshFields: SellFields = {
  format: 'english',
  visibility: 'price',
  title: '',
  description: '',
  tags: '',
  currency: 'EUR',
  openingBid: '',
  duration: '30',
  durationUnit: 'minutes',
  opensAt: '',
  reserve: '',
  buyNow: '',
  hasSoftClose: true,
  softCloseWindow: '2',
  softCloseExtension: '2',
}

type SellFaults = { readonly [Field in keyof SellFields]?: string }

export type SellRead =
  { readonly ok: true; readonly terms: Terms } | { readonly ok: false; readonly faults: SellFaults }

const daysMax = durationMsMax / durationUnits.days

/** Reads the whole form. `localTime` reads a `datetime-local` value in the reader's zone. */
export function readSellForm(
  fields: SellFields,
  nowMs: number,
  localTime: (text: string) => LocalMoment = localMoment,
): SellRead {
  const faults: { -readonly [Field in keyof SellFields]?: string } = {}
  const { currency, format } = fields
  const isFalling = factsOfFormat(format).direction === 'falling'
  const isSealed = factsOfFormat(format).isSealed === true

  const title = fields.title.trim()
  if (title === '') faults.title = t`Enter a title.`
  else if (title.length > titleLengthMax) faults.title = t`Use up to ${titleLengthMax} characters.`

  const tags = tagsOf(fields.tags)
  if (tags.length > tagsPerAuctionMax) faults.tags = t`Use up to ${tagsPerAuctionMax} tags.`
  else if (tags.some((tag) => tag.length > tagLengthMax))
    faults.tags = t`Each tag can have up to ${tagLengthMax} characters.`

  const description = fields.description.trim()
  const item = description === '' ? {} : { item: { description } }
  if (JSON.stringify(item).length > itemLengthMax - 16) faults.description = t`The description is too long.`

  const amount = (field: 'openingBid' | 'reserve' | 'buyNow'): number | undefined => {
    const text = fields[field].trim()
    if (text === '') return undefined
    const read = typedAmount(text, currency)
    if (read.ok) return read.amount
    faults[field] = read.doubt ?? amountWords(currency)
    return undefined
  }
  const openingBid = amount('openingBid')
  if (fields.openingBid.trim() === '') faults.openingBid = t`Enter an opening bid.`
  const reserve = amount('reserve')
  if (reserve !== undefined && openingBid !== undefined) {
    if (isFalling ? reserve > openingBid : reserve < openingBid)
      faults.reserve = isFalling
        ? t`The reserve cannot be higher than the opening bid.`
        : t`The reserve cannot be lower than the opening bid.`
  }
  const buyNow = amount('buyNow')
  if (buyNow !== undefined && format !== 'english')
    faults.buyNow = t`Buy now is only available in English (ascending) auctions.`
  else if (buyNow !== undefined && buyNow < Math.max(openingBid ?? 0, reserve ?? 0))
    faults.buyNow = t`The buy-now price cannot be lower than the opening bid or the reserve.`
  else if (buyNow === 0) faults.buyNow = t`Enter a price above zero, or leave this field empty.`

  const durationMs = spanMs(fields.duration, durationUnits[fields.durationUnit])
  if (durationMs === undefined) faults.duration = t`Enter a whole number, 1 or more.`
  else if (durationMs > durationMsMax) faults.duration = t`The maximum is ${daysMax} days.`

  const opening = fields.opensAt === '' ? undefined : localTime(fields.opensAt)
  const opensAt = opening?.ok === true ? opening.atMs : undefined
  if (opening?.ok === false) faults.opensAt = opening.fault
  else if (opensAt !== undefined && opensAt <= nowMs) faults.opensAt = t`Choose a time in the future.`

  const windowMs = softCloseSpan('softCloseWindow')
  const extensionMs = softCloseSpan('softCloseExtension')
  function softCloseSpan(field: 'softCloseWindow' | 'softCloseExtension'): number | undefined {
    // In a sealed auction, an extension would reveal that someone has bid.
    if (!fields.hasSoftClose || isSealed) return undefined
    const ms = spanMs(fields[field], durationUnits.minutes)
    if (ms === undefined) faults[field] = t`Enter a whole number of minutes, 1 or more.`
    else if (ms > softCloseMsMax) faults[field] = t`The maximum is one day.`
    return ms
  }

  if (Object.keys(faults).length > 0 || openingBid === undefined || durationMs === undefined)
    return { ok: false, faults }
  return {
    ok: true,
    terms: {
      title,
      tags,
      ...(format !== 'english' && { format }),
      ...(format === 'reverse' &&
        fields.visibility === 'rank' && { formatTerms: { visibility: fields.visibility } }),
      currency,
      openingBid,
      durationMs,
      ...item,
      ...(opensAt === undefined ? {} : { opensAt }),
      ...(reserve === undefined ? {} : { reserve }),
      ...(buyNow === undefined ? {} : { buyNow }),
      ...(windowMs === undefined || extensionMs === undefined
        ? {}
        : { softClose: { windowMs, extensionMs } }),
    },
  }
}

function amountWords(currency: string): string {
  const digits = digitsOf(currency)
  return digits === 0
    ? t`Enter a whole amount in ${currency}.`
    : t`Enter an amount in ${currency} with up to ${digits} decimal places.`
}

function spanMs(text: string, unitMs: number): number | undefined {
  return /^\d{1,7}$/.test(text.trim()) && Number(text) >= 1 ? Number(text) * unitMs : undefined
}

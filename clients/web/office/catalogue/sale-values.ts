/** Converts a sale to the text of its fields, and edited fields to a request. */

import type { HttpRequestOf } from '../../../../protocol/http/http-bodies.ts'
import { formatPercent } from '../../../../protocol/sales/charges.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import {
  findSaleKind,
  findSaleMode,
  isCalledKind,
  type SaleKind,
} from '../../../../protocol/sales/sale-kinds.ts'
import { t } from '../../base/text.ts'
import { FieldError } from '../../base/ui/form.tsx'
import {
  formatAmountField,
  formatTimeField,
  readAmountField,
  readPercent,
  readTimeField,
} from '../../staff/typed-values.ts'
import { formatBands, readBands } from './bands.tsx'
import { type ClassValues, formatClass, readClasses } from './class-values.ts'
import { formatIncrements, readIncrements } from './increments.ts'
import type { Pair } from './lot-values.ts'

export const kindNames: Readonly<Record<SaleKind, string>> = {
  silent: t`Silent auction`,
  live: t`Live auction`,
  timed: t`Timed auction`,
}

export const saleLabels = {
  kind: t`Kind of sale`,
  coverPicture: t`Cover picture`,
  videoUrl: t`Video address`,
  increments: t`Increments`,
  title: t`Title`,
  place: t`Venue`,
  description: t`Description`,
  conditions: t`Conditions of sale`,
  collection: t`Where to collect`,
  showsCollection: t`Show this to everybody before the sale`,
  opensAt: t`Bidding opens`,
  closesAt: t`First lot closes`,
  timeZone: t`Time zone`,
  every: t`Seconds between lots`,
  softClose: t`Soft close (seconds)`,
  extendsAlone: t`A late bid extends only its own lot`,
  refusesImplausibleBids: t`Also refuse implausible bids`,
  currency: t`Currency`,
  premium: t`Buyer’s premium (%)`,
  tiers: t`Tiers`,
  tax: t`Tax (%)`,
  taxOn: t`Tax applies to`,
  fee: t`Fee per lot`,
  commissionTax: t`Tax charged to consignors (%)`,
  taxesFee: t`Tax the fee per lot`,
  classes: t`Charge classes`,
  limit: t`Limit per bidder`,
  needsApproval: t`Approve each bidder`,
  allowsLowerMaximum: t`Bidders may lower a mistaken maximum`,
  showsAdvanceBids: t`Show bids before the sale`,
  consignorsMayBid: t`Consignors may bid on their own lots`,
  requiresCard: t`Require a saved card`,
} as const

interface OtherValues {
  readonly classes: readonly ClassValues[]
  readonly kind: SaleKind
  readonly coverPicture: NonNullable<SaleBody['coverPicture']> | null
  readonly increments: readonly Pair[]
  readonly extendsAlone: boolean
  readonly showsCollection: boolean
  readonly refusesImplausibleBids: boolean
  readonly taxesFee: boolean
  readonly needsApproval: boolean
  readonly allowsLowerMaximum: boolean
  readonly showsAdvanceBids: boolean
  readonly consignorsMayBid: boolean
  readonly requiresCard: boolean
  readonly tiers: readonly Pair[]
}
export type SaleText = Exclude<keyof typeof saleLabels, keyof OtherValues>
export type SaleValues = Readonly<Record<SaleText, string>> & OtherValues

export type SaleTerms = Omit<
  SaleBody,
  'id' | 'sellerId' | 'version' | 'conditionsVersion' | 'lots' | 'paddles'
>
type SaleChanges = HttpRequestOf<'editSale'>

/** `defaultZone` applies to a sale that has no time zone of its own. */
export function formatSale(sale: SaleTerms, defaultZone: string): SaleValues {
  const { charges, currency, timeZone = defaultZone } = sale
  const { rate, tiers } = formatBands(charges.premium, currency)
  return {
    kind: findSaleKind(sale),
    coverPicture: sale.coverPicture ?? null,
    videoUrl: sale.videoUrl ?? '',
    increments: formatIncrements(sale.increments ?? [], currency),
    title: sale.title,
    place: sale.place ?? '',
    description: sale.description ?? '',
    conditions: sale.conditions ?? '',
    collection: sale.collection ?? '',
    showsCollection: sale.showsCollection === true,
    opensAt: formatTimeField(sale.opensAt, timeZone),
    closesAt: formatTimeField(sale.closesAt, timeZone),
    timeZone,
    every: String((sale.closesEveryMs ?? 0) / 1_000),
    softClose: String((sale.softClose?.windowMs ?? 0) / 1_000),
    extendsAlone: sale.extendsAlone === true,
    refusesImplausibleBids: sale.refusesImplausibleBids === true,
    currency,
    premium: rate,
    tiers,
    tax: formatPercent(charges.taxBasisPoints),
    taxOn: charges.taxOn,
    commissionTax: formatPercent(charges.commissionTaxBasisPoints ?? 0),
    taxesFee: charges.taxesFee === true,
    classes: (charges.classes ?? []).map((one) => formatClass(one, currency)),
    fee: formatAmountField(charges.feePerLot || undefined, currency),
    limit: formatAmountField(sale.limit, currency),
    needsApproval: sale.needsApproval,
    allowsLowerMaximum: sale.allowsLowerMaximum === true,
    showsAdvanceBids: sale.showsAdvanceBids === true,
    consignorsMayBid: sale.consignorsMayBid === true,
    requiresCard: sale.requiresCard === true,
  }
}

/** Whether any of these fields was edited. */
type Has = (...names: readonly (keyof SaleValues)[]) => boolean

/** Returns the fields to send for `changes`. `null` removes a field. Throws a `FieldError` for the first wrong field. */
export function readSaleChanges(
  values: SaleValues,
  changes: Partial<SaleValues>,
  nowMs: number,
): SaleChanges {
  const has: Has = (...names) => names.some((name) => name in changes)
  const patch: SaleChanges = {}
  if (values.title.trim() === '') throw new FieldError('title', t`Enter a title.`)
  if (has('title')) patch.title = values.title.trim()
  for (const name of ['place', 'description', 'conditions', 'collection'] as const)
    if (has(name)) patch[name] = values[name].trim() || null
  if (has('kind')) patch.mode = findSaleMode(values.kind) ?? null
  if (has('coverPicture')) patch.coverPicture = values.coverPicture
  if (has('videoUrl')) patch.videoUrl = readVideoUrl(values.videoUrl)
  Object.assign(patch, isCalledKind(values.kind) ? readStart(values, has) : readSchedule(values, has, nowMs))
  for (const name of [
    'extendsAlone',
    'refusesImplausibleBids',
    'showsAdvanceBids',
    'showsCollection',
  ] as const)
    if (has(name)) patch[name] = values[name] || null
  if (has('currency')) patch.currency = values.currency
  if (
    has('premium', 'tiers', 'tax', 'taxOn', 'fee', 'classes', 'commissionTax', 'taxesFee') ||
    (has('currency') && (values.tiers.length + values.classes.length > 0 || values.fee !== ''))
  ) {
    patch.charges = {
      feePerLot: readAmountField('fee', values.fee, values.currency) ?? 0,
      premium: readBands('premium', values.premium, values.tiers, values.currency),
      taxBasisPoints: readPercent('tax', values.tax, 4),
      taxOn: values.taxOn as SaleBody['charges']['taxOn'],
      commissionTaxBasisPoints: readPercent('commissionTax', values.commissionTax, 4),
      classes: readClasses(values.classes, values.currency),
      ...((values.taxesFee || has('taxesFee')) && { taxesFee: values.taxesFee }),
    }
  }
  if (has('limit', 'currency')) patch.limit = readAmountField('limit', values.limit, values.currency)
  if (has('increments') || (has('currency') && values.increments.length > 0))
    patch.increments = readIncrements(values.increments, values.currency) as NonNullable<
      SaleChanges['increments']
    > | null
  if (has('needsApproval')) patch.needsApproval = values.needsApproval
  if (has('allowsLowerMaximum')) patch.allowsLowerMaximum = values.allowsLowerMaximum || null
  if (has('consignorsMayBid')) patch.consignorsMayBid = values.consignorsMayBid || null
  if (has('requiresCard')) patch.requiresCard = values.requiresCard || null
  return patch
}

function readSchedule(values: SaleValues, has: Has, nowMs: number): SaleChanges {
  const patch: SaleChanges = {}
  if (has('opensAt', 'closesAt', 'timeZone', 'kind')) {
    const opensAt = readTimeField('opensAt', values.opensAt, values.timeZone)
    const closesAt = readTimeField('closesAt', values.closesAt, values.timeZone)
    if (closesAt === null ? has('closesAt', 'kind') : closesAt <= nowMs)
      throw new FieldError('closesAt', t`Choose a time in the future.`)
    if (closesAt !== null && opensAt !== null && closesAt <= opensAt)
      throw new FieldError('closesAt', t`Choose a time after bidding opens.`)
    patch.timeZone = values.timeZone
    if (has('opensAt', 'timeZone')) patch.opensAt = opensAt
    if (has('closesAt', 'timeZone')) patch.closesAt = closesAt
  }
  if (has('every')) patch.closesEveryMs = readSeconds('every', values.every)
  if (has('softClose')) {
    const windowMs = readSeconds('softClose', values.softClose)
    patch.softClose = windowMs === null ? null : { windowMs, extensionMs: windowMs }
  }
  return patch
}

/** A live sale has a start, but the auctioneer closes its lots. */
function readStart({ opensAt, timeZone }: SaleValues, has: Has): SaleChanges {
  return {
    ...(has('opensAt', 'timeZone') && { timeZone, opensAt: readTimeField('opensAt', opensAt, timeZone) }),
    ...(has('kind') && { closesAt: null, closesEveryMs: null, softClose: null }),
  }
}

function readVideoUrl(text: string): string | null {
  if (text.trim() === '') return null
  const url = URL.canParse(text) ? new URL(text) : undefined
  if (url === undefined || !/^https?:$/.test(url.protocol) || url.username || url.password)
    throw new FieldError('videoUrl', t`Enter a public address that starts with https:// or http://.`)
  url.hash = ''
  return url.href
}

/** Converts a field typed in seconds to milliseconds. Returns null if the field is empty or zero. */
function readSeconds(name: string, text: string): number | null {
  if (!/^\d*$/.test(text.trim()) || Number(text) > 86_400)
    throw new FieldError(name, t`Enter a whole number of seconds, at most 86400.`)
  return Number(text) * 1_000 || null
}

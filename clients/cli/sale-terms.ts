/** The options that set a sale's terms, shared by `sale create` and `sale edit`. */
import type { Command } from 'commander'
import type { HttpRequestOf } from '../../protocol/http/http-bodies.ts'
import type { SubjectId } from '../../protocol/ids.ts'
import {
  type Charges,
  noCharges,
  type PremiumBand,
  parsePercent,
  taxBases,
} from '../../protocol/sales/charges.ts'
import { type SaleMode, saleModes } from '../../protocol/sales/sale-modes.ts'
import { collect } from './buyer.ts'
import { readDepositTerms } from './deposit.ts'
import { usageFailure } from './failure.ts'
import { type TimeOptions, withTimeOptions } from './sale-times.ts'
import { readSmallTextFile } from './text-file.ts'
import { readAmount, readDuration, readIncrements } from './values.ts'

export interface SaleOptions extends TimeOptions {
  readonly mode?: string
  readonly increments?: string
  readonly coverPicture?: string
  readonly video?: string
  readonly place?: string
  readonly description?: string
  readonly conditions?: string
  readonly conditionsFile?: string
  readonly premium?: string
  readonly tax?: string
  readonly taxOn?: string
  readonly fee?: string
  readonly limit?: string
  readonly approval?: true
  readonly requiresCard?: true
  readonly closesEvery?: string
  readonly extendsAlone?: true
  readonly showsAdvanceBids?: true
  readonly auctioneer?: readonly string[]
  readonly deposit?: string
}

type SaleTerms = Partial<
  Omit<HttpRequestOf<'createSale'>, 'auctioneers' | 'currency' | 'draft' | 'needsApproval' | 'title'>
> &
  Pick<HttpRequestOf<'editSale'>, 'auctioneers' | 'needsApproval'>

export function withSaleOptions(command: Command): Command {
  return withTimeOptions(
    command
      .option('--mode <mode>', 'silent (lots close by the clock) or live (the auctioneer calls each lot)')
      .option(
        '--shows-advance-bids',
        'live lots take public bids before they are called; default: secret bids',
      )
      .option('--increments <table>', 'increments of the lots, e.g. 0:5,100:10; default: those of the mode')
      .option('--cover-picture <address>', 'https address of a picture, or the path of an uploaded one')
      .option('--video <address>', 'WHEP or HLS address of the video')
      .option('--place <text>', 'where the sale takes place')
      .option('--description <text>', 'introduces the sale to bidders')
      .option('--conditions <text>', 'conditions of sale')
      .option('--conditions-file <file>', 'text file with the conditions of sale')
      .option('--premium <parts>', "the buyer's premium, e.g. 25% or 0:26%,8000:20%")
      .option('--tax <part>', 'tax rate, e.g. 20% or 8.875%')
      .option('--tax-on <what>', `${taxBases.join(', ')}; default: both`)
      .option('--fee <amount>', 'fixed fee per lot')
      .option('--limit <amount>', 'the most that a bidder may owe, unless they have an individual limit')
      .option(
        '--deposit <amount:times>',
        'minimum deposit and multiplier, e.g. 500:10: bidders pay at least 500 and may owe 10 times their deposit',
      )
      .option('--approval', 'require approval before a bidder can bid')
      .option('--requires-card', 'require a saved card before a bidder can bid')
      .option(
        '--closes-every <duration>',
        'minimum time between lot closings; without --extends-alone, a soft close postpones all later lots',
      )
      .option('--extends-alone', 'a late bid extends only its own lot and the closing group of that lot')
      .option('--auctioneer <subject>', 'user who may run the lots as auctioneer; repeatable', collect),
  )
}

/** Returns the terms that the options set, except for the times. Charges that no option names are taken from `charges`. */
export function readSaleTerms(options: SaleOptions, currency: string, charges = noCharges): SaleTerms {
  const { approval, auctioneer, closesEvery, conditionsFile, deposit, description, limit, place } = options
  if (!/^[A-Z]{3}$/.test(currency)) throw usageFailure(`not a currency: ${currency} (write it as EUR)`)
  if (conditionsFile !== undefined && options.conditions !== undefined)
    throw usageFailure('give either --conditions or --conditions-file')
  const conditions = conditionsFile === undefined ? options.conditions : readSmallTextFile(conditionsFile)
  const namesCharges = (options.premium ?? options.tax ?? options.taxOn ?? options.fee) !== undefined
  return {
    ...(options.mode !== undefined && { mode: readMode(options.mode) }),
    ...(options.increments !== undefined && { increments: readIncrements(options.increments, currency) }),
    ...(options.coverPicture !== undefined && { coverPicture: { url: options.coverPicture } }),
    ...(options.video !== undefined && { videoUrl: options.video }),
    ...(place !== undefined && { place }),
    ...(description !== undefined && { description }),
    ...(conditions !== undefined && { conditions }),
    ...(namesCharges && { charges: readCharges(options, currency, charges) }),
    ...(limit !== undefined && { limit: readAmount(limit, currency) }),
    ...(deposit !== undefined && { deposit: readDepositTerms(deposit, currency) }),
    ...(approval && { needsApproval: true }),
    ...(options.requiresCard && { requiresCard: true }),
    ...(closesEvery !== undefined && { closesEveryMs: readDuration(closesEvery) }),
    ...(options.extendsAlone && { extendsAlone: true }),
    ...(options.showsAdvanceBids && { showsAdvanceBids: true }),
    ...(auctioneer !== undefined && { auctioneers: auctioneer as SubjectId[] }),
  }
}

function readMode(text: string): SaleMode {
  const mode = saleModes.find((one) => one === text)
  if (mode === undefined) throw usageFailure(`invalid value for --mode: ${text} (${saleModes.join(', ')})`)
  return mode
}

/** `25%` or `13.5%` as hundredths of a percent. */
function readPart(text: string, decimalsMax = 2): number {
  const basisPoints = text.endsWith('%') ? parsePercent(text.slice(0, -1), decimalsMax) : undefined
  if (basisPoints === undefined)
    throw usageFailure(
      `not a percentage: ${text} (write it as 25% or 13.5%, with up to ${decimalsMax} decimals)`,
    )
  return basisPoints
}

/** `25%`, or by bands `0:26%,8000:20%`. */
export function readPremium(text: string, currency: string): PremiumBand[] {
  if (!text.includes(':')) return [{ from: 0, basisPoints: readPart(text) }]
  return text.split(',').map((band) => {
    const [from = '', part = ''] = band.split(':')
    return { from: readAmount(from, currency), basisPoints: readPart(part) }
  })
}

function readCharges({ fee, premium, tax, taxOn }: SaleOptions, currency: string, before: Charges) {
  const basis = taxBases.find((one) => one === (taxOn ?? before.taxOn))
  if (basis === undefined) throw usageFailure(`invalid value for --tax-on: ${taxOn} (${taxBases.join(', ')})`)
  return {
    premium: premium === undefined ? [...before.premium] : readPremium(premium, currency),
    taxBasisPoints: tax === undefined ? before.taxBasisPoints : readPart(tax, 4),
    taxOn: basis,
    feePerLot: fee === undefined ? before.feePerLot : readAmount(fee, currency),
  }
}

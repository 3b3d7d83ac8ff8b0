/**
 * Computes what a buyer pays on top of the hammer price: premium, tax and a fee per lot.
 *
 * Servers, clients and invoices all use this code, so a buyer pays exactly the amount that was shown. Every
 * part is an exact integer in minor units. Premium and tax are each rounded once, half up.
 * Source: docs/internals/spec.md CHARGE1 to CHARGE4; docs/reference/protocol.md, "Sales".
 */
import { type Amount, amountMax, isAmount } from '../money.ts'

/** The premium rate for the part of the hammer price between `from` and the start of the next band. */
export interface PremiumBand {
  readonly from: Amount
  /** Hundredths of a percent, 0 to 10,000. */
  readonly basisPoints: number
}

export const taxBases = ['hammer', 'premium', 'both'] as const

/** The kinds of goods that a margin-scheme invoice must name. */
export const marginGoods = ['second_hand', 'art', 'antiques'] as const

/** The house owes tax on its premium and commission together, and no document shows that tax. */
export interface MarginScheme {
  readonly goods: (typeof marginGoods)[number]
  readonly taxBasisPoints: number
  /** Raises the premium and the commission by this rate. Otherwise their rates already include it. */
  readonly addsTax?: true
}

/** An untaxed charge on the hammer price that the house collects for somebody else, such as a resale royalty. */
export interface Levy {
  readonly name: string
  readonly bands: readonly PremiumBand[]
  /** The lowest hammer price that bears the levy. The bands still count from 0. */
  readonly threshold?: Amount
  readonly cap?: Amount
}

/** Replaces the sale's tax for the lots that name it. Under a margin scheme, its three rates are 0. */
export interface ChargeClass {
  readonly name: string
  readonly hammerTaxBasisPoints: number
  readonly premiumTaxBasisPoints: number
  readonly commissionTaxBasisPoints: number
  readonly marginScheme?: MarginScheme
  readonly levy?: Levy
}

export interface Charges {
  /** Bands in ascending order, the first starting at 0. An empty list means no premium. */
  readonly premium: readonly PremiumBand[]
  /** Hundredths of a percent, 0 to 10,000, with up to two decimals: 887.5 is 8.875%. */
  readonly taxBasisPoints: number
  /** The amount on which the tax is charged. */
  readonly taxOn: (typeof taxBases)[number]
  /** The fee for a lot that has no fee of its own. */
  readonly feePerLot: Amount
  /** The tax on consignors' expenses, and on the commission of lots without a class. */
  readonly commissionTaxBasisPoints?: number
  readonly classes?: readonly ChargeClass[]
  /** The fee bears the sale's rate of tax, or the rate that the lot's class has for the premium. */
  readonly taxesFee?: boolean
}

/** The charges of one lot. */
export interface LotCharges extends Charges {
  readonly lotClass?: ChargeClass
}

export const noCharges: Charges = { premium: [], taxBasisPoints: 0, taxOn: 'both', feePerLot: 0 }

/** Bands of a premium or a commission. */
export const premiumBandsMax = 16
/** Charge classes of a sale. */
export const chargeClassesMax = 16
/** The name of a charge class. */
export const classNameLengthMax = 40
/** A rate, in basis points. */
export const basisPointsMax = 10_000

/** All in minor units of the sale's currency. */
export interface Bill {
  readonly hammer: Amount
  readonly premium: Amount
  readonly tax: Amount
  readonly fee: Amount
  /** The part of `fee` that is a levy. */
  readonly levy?: Amount
  readonly total: Amount
}

const isPart = (points: number): boolean =>
  Number.isSafeInteger(points) && points >= 0 && points <= basisPointsMax

/** A tax rate as an integer. Exact for every rate that `isTaxRate` accepts. */
const toMillionths = (basisPoints: number): number => Math.round(basisPoints * 100)

export const isTaxRate = (points: number): boolean =>
  points >= 0 && points <= basisPointsMax && toMillionths(points) / 100 === points

/** Writes basis points as a percentage without the sign: 887.5 becomes `8.875`. Dividing by 100 would not always be exact. */
export const formatPercent = (basisPoints: number): string => String(toMillionths(basisPoints) / 10_000)

/** Reads a percentage without the sign, with up to `decimalsMax` (at most 4) decimals, as basis points. */
export function parsePercent(text: string, decimalsMax: number): number | undefined {
  const [, whole, decimals = ''] = /^(\d{1,3})(?:\.(\d+?)0*)?$/.exec(text) ?? []
  if (whole === undefined || decimals.length > decimalsMax) return undefined
  return Number(whole + decimals.padEnd(4, '0')) / 100
}

/** Whether some hammer price could cost more under `after` than under `before`. It errs towards yes. */
export function mayCostMore(before: Charges, after: Charges): boolean {
  const rateAt = ({ premium }: Charges, price: Amount): number =>
    premium.filter(({ from }) => from <= price).pop()?.basisPoints ?? 0
  const taxesMore =
    after.taxBasisPoints > before.taxBasisPoints ||
    (after.taxBasisPoints > 0 && after.taxOn !== before.taxOn && before.taxOn !== 'both')
  return (
    taxesMore ||
    (after.taxesFee === true && before.taxesFee !== true) ||
    after.feePerLot > before.feePerLot ||
    [...before.premium, ...after.premium].some(({ from }) => rateAt(after, from) > rateAt(before, from))
  )
}

export const findClass = (charges: Charges | undefined, name: string | undefined): ChargeClass | undefined =>
  charges?.classes?.find((one) => one.name === name)

/** The rate by which tax raises a lot's commission. */
export function findCommissionTax(charges: Charges | undefined, className: string | undefined): number {
  const lotClass = findClass(charges, className)
  if (lotClass?.marginScheme?.addsTax) return lotClass.marginScheme.taxBasisPoints
  return (lotClass ?? charges)?.commissionTaxBasisPoints ?? 0
}

/** Returns the charges for one lot, whose own fee and class replace the sale's fee and tax. */
export function chargesOn(charges: Charges, lotFee: Amount | undefined, className?: string): LotCharges {
  const lotClass = findClass(charges, className)
  const own = lotFee === undefined ? charges : { ...charges, feePerLot: lotFee }
  return lotClass === undefined ? own : { ...own, lotClass }
}

/** Two names of classes that differ only in case or spacing mean the same class to a person. */
export const foldClassName = (name: string): string => name.toLowerCase().replace(/[\s_-]+/g, '')

function classFault({ levy, marginScheme, name, ...rates }: ChargeClass): string | undefined {
  const own = [rates.hammerTaxBasisPoints, rates.premiumTaxBasisPoints, rates.commissionTaxBasisPoints]
  if ([name, levy?.name ?? name].some((one) => foldClassName(one) === '' || one.length > classNameLengthMax))
    return `names have 1 to ${classNameLengthMax} characters`
  if (![...own, marginScheme?.taxBasisPoints ?? 0].every(isTaxRate))
    return `a tax rate is from 0 to ${basisPointsMax} hundredths of a percent, with up to two decimals`
  if (marginScheme && own.some((rate) => rate > 0))
    return 'a margin scheme allows no separate tax on the hammer price, premium or commission'
  if (levy === undefined) return undefined
  if (![levy.threshold ?? 0, levy.cap ?? 0].every(isAmount))
    return 'threshold and cap are amounts in minor units'
  return chargesFault({ ...noCharges, premium: levy.bands })?.replace('premium', 'levy')
}

function taxRulesFault({ classes = [], commissionTaxBasisPoints = 0 }: Charges): string | undefined {
  if (!isTaxRate(commissionTaxBasisPoints))
    return `commissionTaxBasisPoints is a number from 0 to ${basisPointsMax} with up to two decimals`
  if (classes.length > chargeClassesMax) return `classes has at most ${chargeClassesMax} entries`
  const names = classes.map(({ name }) => foldClassName(name))
  for (const [at, one] of classes.entries()) {
    const fault = names.indexOf(names[at] ?? '') < at ? 'another class has this name' : classFault(one)
    if (fault !== undefined) return `classes.${at}: ${fault}`
  }
  return undefined
}

/** Returns the validation error, or `undefined` if the charges are valid. */
export function chargesFault(charges: Charges): string | undefined {
  const { feePerLot, premium, taxBasisPoints } = charges
  if (premium.length > premiumBandsMax) return `premium has at most ${premiumBandsMax} bands`
  let previous = -1
  for (const { basisPoints, from } of premium) {
    if (!isAmount(from) || !isPart(basisPoints))
      return `premium has bands {from, basisPoints} in minor units and hundredths of a percent up to ${basisPointsMax}`
    if (previous === -1 && from !== 0) return 'the first band of the premium starts at 0'
    if (from <= previous) return 'the bands of the premium rise strictly'
    previous = from
  }
  if (!isTaxRate(taxBasisPoints))
    return `taxBasisPoints is a number from 0 to ${basisPointsMax} with up to two decimals (hundredths of a percent)`
  return isAmount(feePerLot) ? taxRulesFault(charges) : 'feePerLot is an amount in minor units'
}

/** Converts a sum of amounts times basis points to minor units, rounding half up. */
function rounded(tenThousandths: bigint): bigint {
  return (tenThousandths + 5_000n) / 10_000n
}

/** Computes the tax on an amount that is not negative, in minor units, rounding half up. */
export function computeTax(taxed: bigint, taxBasisPoints: number): bigint {
  return (taxed * BigInt(toMillionths(taxBasisPoints)) + 500_000n) / 1_000_000n
}

/** Computes the tax that an amount includes, rounding half up: 70 of 420 at 20%. The amount must not be negative. */
export function computeIncludedTax(gross: bigint, taxBasisPoints: number): bigint {
  const rate = BigInt(toMillionths(taxBasisPoints))
  return (2n * gross * rate + 1_000_000n + rate) / (2n * (1_000_000n + rate))
}

/** Applies each band's rate to its part of the price, and rounds the sum once. The result never exceeds the price. */
export function applyBands(bands: readonly PremiumBand[], price: Amount): Amount {
  let parts = 0n
  bands.forEach(({ basisPoints, from }, at) => {
    const until = Math.min(price, bands[at + 1]?.from ?? price)
    if (until > from) parts += BigInt(until - from) * BigInt(basisPoints)
  })
  return Number(rounded(parts))
}

const computeLevy = ({ bands, cap = amountMax, threshold = 0 }: Levy, hammer: Amount): Amount =>
  hammer < threshold ? 0 : Math.min(cap, applyBands(bands, hammer))

/** Computes what a lot costs its buyer. Returns `undefined` if the total exceeds the largest amount. */
export function billOf(charges: LotCharges, hammer: Amount): Bill | undefined {
  const { lotClass } = charges
  const price = BigInt(hammer)
  let premium = BigInt(applyBands(charges.premium, hammer))
  if (lotClass?.marginScheme?.addsTax) premium += computeTax(premium, lotClass.marginScheme.taxBasisPoints)
  const taxedFee = BigInt(charges.taxesFee ? charges.feePerLot : 0)
  const tax = lotClass
    ? computeTax(price, lotClass.hammerTaxBasisPoints) +
      computeTax(premium + taxedFee, lotClass.premiumTaxBasisPoints)
    : computeTax(
        { hammer: price, premium, both: price + premium }[charges.taxOn] + taxedFee,
        charges.taxBasisPoints,
      )
  const levy = lotClass?.levy ? computeLevy(lotClass.levy, hammer) : 0
  const total = price + premium + tax + BigInt(charges.feePerLot) + BigInt(levy)
  if (total > BigInt(amountMax)) return undefined
  return {
    hammer,
    premium: Number(premium),
    tax: Number(tax),
    fee: charges.feePerLot + levy,
    ...(levy > 0 && { levy }),
    total: Number(total),
  }
}

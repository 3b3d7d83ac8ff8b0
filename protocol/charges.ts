/**
 * What a buyer pays beside the hammer price: premium, tax and a fee.
 *
 * That is a premium, tax, and a fee for each lot of a sale.
 * House, clients and invoices compute with this one function, so that nobody pays another amount than it saw.
 *
 * Invariant: every part is an exact integer in minor units; premium and tax are each rounded once, half a unit up.
 * Source: docs/reference/spec.md CHARGE1 to CHARGE4; docs/reference/protocol.md, "Sales".
 */
import { type Amount, amountMax, isAmount } from './money.ts'

/** From this part of the hammer price on the premium is so much of it, until the next band begins. */
export interface PremiumBand {
  readonly from: Amount
  /** Hundredths of a percent, 0 to 10,000. */
  readonly basisPoints: number
}

export const taxBases = ['hammer', 'premium', 'both'] as const

export interface Charges {
  /** In rising order, the first from 0; none: no premium. */
  readonly premium: readonly PremiumBand[]
  /** Hundredths of a percent, 0 to 10,000. */
  readonly taxBasisPoints: number
  /** Of what the tax is a part. */
  readonly taxOn: (typeof taxBases)[number]
  /** Of a lot that has none of its own. */
  readonly feePerLot: Amount
}

export const noCharges: Charges = { premium: [], taxBasisPoints: 0, taxOn: 'both', feePerLot: 0 }

export const premiumBandsMax = 16
export const basisPointsMax = 10_000

/** All in minor units of the sale's currency. */
export interface Bill {
  readonly hammer: Amount
  readonly premium: Amount
  readonly tax: Amount
  readonly fee: Amount
  readonly total: Amount
}

const isPart = (points: number): boolean =>
  Number.isSafeInteger(points) && points >= 0 && points <= basisPointsMax

/** Whether some hammer price could cost more under `after` than under `before`. It errs towards yes. */
export function mayCostMore(before: Charges, after: Charges): boolean {
  const rateAt = ({ premium }: Charges, price: Amount): number =>
    premium.findLast(({ from }) => from <= price)?.basisPoints ?? 0
  const taxesMore =
    after.taxBasisPoints > before.taxBasisPoints ||
    (after.taxBasisPoints > 0 && after.taxOn !== before.taxOn && before.taxOn !== 'both')
  return (
    taxesMore ||
    after.feePerLot > before.feePerLot ||
    [...before.premium, ...after.premium].some(({ from }) => rateAt(after, from) > rateAt(before, from))
  )
}

/** The charges on one lot, which may have a fee of its own in the place of that of the sale. */
export function chargesOn(charges: Charges, lotFee: Amount | undefined): Charges {
  return lotFee === undefined ? charges : { ...charges, feePerLot: lotFee }
}

/** Why these are no charges, or `undefined` when they are. */
export function chargesFault({ feePerLot, premium, taxBasisPoints }: Charges): string | undefined {
  if (premium.length > premiumBandsMax) return `premium has at most ${premiumBandsMax} bands`
  let previous = -1
  for (const { basisPoints, from } of premium) {
    if (!isAmount(from) || !isPart(basisPoints))
      return `premium has bands {from, basisPoints} in minor units and hundredths of a percent up to ${basisPointsMax}`
    if (previous === -1 && from !== 0) return 'the first band of the premium starts at 0'
    if (from <= previous) return 'the bands of the premium rise strictly'
    previous = from
  }
  if (!isPart(taxBasisPoints))
    return `taxBasisPoints is an integer from 0 to ${basisPointsMax} (hundredths of a percent)`
  return isAmount(feePerLot) ? undefined : 'feePerLot is an amount in minor units'
}

/** A sum of amounts, each times basis points, as a whole number; half a unit counts as one. */
function rounded(tenThousandths: bigint): bigint {
  return (tenThousandths + 5_000n) / 10_000n
}

/** What a lot costs its buyer; `undefined` where that is no amount any more. */
export function billOf(charges: Charges, hammer: Amount): Bill | undefined {
  const price = BigInt(hammer)
  let parts = 0n
  charges.premium.forEach(({ basisPoints, from }, at) => {
    const next = charges.premium[at + 1]?.from
    const until = next === undefined || BigInt(next) > price ? price : BigInt(next)
    if (until > BigInt(from)) parts += (until - BigInt(from)) * BigInt(basisPoints)
  })
  const premium = rounded(parts)
  const taxed = { hammer: price, premium, both: price + premium }[charges.taxOn]
  const tax = rounded(taxed * BigInt(charges.taxBasisPoints))
  const total = price + premium + tax + BigInt(charges.feePerLot)
  if (total > BigInt(amountMax)) return undefined
  return {
    hammer,
    premium: Number(premium),
    tax: Number(tax),
    fee: charges.feePerLot,
    total: Number(total),
  }
}

/**
 * The arithmetic of credits and discounts: how an amount divides among a line's price, premium, fee and tax.
 *
 * Source: docs/internals/spec.md INVOICE14.
 */
import { type LinePart, lineParts } from '../../../../../protocol/office/billing/invoice-terms.ts'
import { computeTax } from '../../../../../protocol/sales/charges.ts'
import type { AppliedClass } from '../../../engine/auctions/sales/charge-classes.ts'

export type Share = Readonly<Record<LinePart | 'tax', number>>

/** A purchase or an extra line. */
type Charged = Partial<Share> &
  Pick<Share, 'price' | 'tax'> & {
    readonly taxBasisPoints?: number | undefined
    readonly chargeClass?: AppliedClass | undefined
    readonly taxesFee?: true | undefined
  }

export const noShare: Share = { price: 0, premium: 0, fee: 0, tax: 0 }

export const toShare = ({ fee = 0, premium = 0, price, tax }: Charged): Share => ({
  price,
  premium,
  fee,
  tax,
})

export const addShares = (one: Share, other: Share, sign: 1 | -1 = 1): Share => ({
  price: one.price + sign * other.price,
  premium: one.premium + sign * other.premium,
  fee: one.fee + sign * other.fee,
  tax: one.tax + sign * other.tax,
})

export const sumShares = (all: readonly Share[]): Share =>
  all.reduce((sum, one) => addShares(sum, one), noShare)

/** The amount before tax. */
export const sumNet = (share: Share, parts: readonly LinePart[] = lineParts): number =>
  parts.reduce((sum, part) => sum + share[part], 0)

export const sumGross = (share: Share): number => sumNet(share) + share.tax

/** amount × part / whole, rounded half up. */
const scale = (amount: number, part: number, whole: number): number =>
  whole <= 0 ? 0 : Number((2n * BigInt(amount) * BigInt(part) + BigInt(whole)) / (2n * BigInt(whole)))

const taxBases: readonly (readonly LinePart[])[] = [['price', 'premium'], ['premium'], ['price']]

/** The parts of which the line's tax is the stated rate, give or take `tolerance`. A line does not record them. */
export function findTaxBase(line: Charged, tolerance = 0): readonly LinePart[] | undefined {
  const bases = line.taxesFee ? taxBases.map((parts) => [...parts, 'fee' as const]) : taxBases
  return bases.find((parts) => {
    const base = BigInt(Math.abs(sumNet(toShare(line), parts)))
    return Math.abs(Number(computeTax(base, line.taxBasisPoints ?? 0)) - Math.abs(line.tax)) <= tolerance
  })
}

/** Adds the tax that the line charges on a part of it. `left` is what earlier reductions have left of the line. */
export function addTax(line: Charged, left: Share, share: Share): Share {
  if (line.chargeClass !== undefined) return addClassTax(line.chargeClass, left, share, line.taxesFee)
  const base = findTaxBase(line) ?? lineParts
  const taxed = sumNet(share, base)
  // The last share takes what rounding has left over.
  const isLast = taxed > 0 && taxed === sumNet(left, base)
  const tax = isLast ? left.tax : scale(line.tax, taxed, sumNet(toShare(line), base))
  return { ...share, tax: Math.min(left.tax, tax) }
}

function addClassTax(
  { hammerTaxBasisPoints, levy, premiumTaxBasisPoints }: AppliedClass,
  left: Share,
  share: Share,
  taxesFee = false,
): Share {
  const taxOn = ({ premium, price }: Share, fee: number): number =>
    Number(
      computeTax(BigInt(price), hammerTaxBasisPoints) +
        computeTax(BigInt(premium + fee), premiumTaxBasisPoints),
    )
  const feeLeft = taxesFee ? Math.max(0, left.fee - (levy?.amount ?? 0)) : 0
  const feeTaken = Math.min(feeLeft, share.fee)
  const tax = taxOn(share, feeTaken)
  // The last share takes what rounding has left over.
  const isLast = tax > 0 && taxOn(addShares(left, share, -1), feeLeft - feeTaken) === 0
  return { ...share, tax: isLast ? left.tax : Math.min(left.tax, tax) }
}

/** One part of a share, or all three, without tax. */
export const pickPart = (share: Share, part: LinePart | undefined): Share =>
  part === undefined ? { ...share, tax: 0 } : { ...noShare, [part]: share[part] }

/** Takes up to `amount` out of a share, from each of its four amounts in proportion. */
export function takeShare(from: Share, amount: number): Share {
  const taken = { ...noShare }
  let whole = sumGross(from)
  let rest = Math.max(0, Math.min(amount, whole))
  for (const name of ['tax', 'fee', 'premium', 'price'] as const) {
    taken[name] = scale(rest, from[name], whole)
    rest -= taken[name]
    whole -= from[name]
  }
  return taken
}

/** Like `takeShare`, but takes the line's levy last, because the house still owes it. */
export function takeFromLine({ chargeClass }: Charged, from: Share, amount: number): Share {
  if (chargeClass?.levy === undefined) return takeShare(from, amount)
  const levy = Math.min(from.fee, chargeClass.levy.amount)
  const taken = takeShare({ ...from, fee: from.fee - levy }, amount)
  return { ...taken, fee: taken.fee + Math.max(0, Math.min(levy, amount - sumGross(taken))) }
}

export const capShare = (share: Share, limit: Share): Share => ({
  price: Math.min(share.price, limit.price),
  premium: Math.min(share.premium, limit.premium),
  fee: Math.min(share.fee, limit.fee),
  tax: Math.min(share.tax, limit.tax),
})

export const sumOf = (lines: readonly { total: number; tax: number }[], field: 'total' | 'tax'): number =>
  lines.reduce((sum, line) => sum + line[field], 0)

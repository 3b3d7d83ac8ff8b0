/** States the rates behind a document's amounts: the premium, and the taxes and levies of charge classes. */
import { groupBy } from 'es-toolkit'
import type { Total } from '../../../../lib/pdf/index.ts'
import type { InvoiceLineBody } from '../../../../protocol/office/billing/invoices.ts'
import { applyBands, computeTax, type PremiumBand } from '../../../../protocol/sales/charges.ts'
import { findRates, splitTax, type Taxed } from '../accounts/tax-keeper.ts'
import { type Stationery, sum } from './stationery.ts'

/** Names the sale's rates if they give the line's premium. A buyer who kept earlier rates gets the premium's share of the price. */
export function describePremium(
  paper: Stationery,
  line: InvoiceLineBody,
  ofSale: readonly PremiumBand[],
): string | false {
  const { chargeClass, kind, premium, premiumBasisPoints: own, price } = line
  if (kind !== 'lot' || premium === 0 || price === 0) return false
  const bands =
    own === undefined ? ofSale.filter(({ from }) => from < price) : [{ from: 0, basisPoints: own }]
  const added = chargeClass?.marginScheme?.addsTax ? chargeClass.marginScheme.taxBasisPoints : 0
  const net = applyBands(bands, price)
  return net + Number(computeTax(BigInt(net), added)) === premium
    ? paper.formatBands(
        bands.map((band) => ({ ...band, basisPoints: band.basisPoints * (1 + added / 10_000) })),
      )
    : paper.formatRate(Math.round((10_000 * premium) / price))
}

export function describeClass(paper: Stationery, { chargeClass }: InvoiceLineBody): string[] {
  if (chargeClass === undefined) return []
  const { hammerTaxBasisPoints, levy, marginScheme, premiumTaxBasisPoints } = chargeClass
  const { margin, tax, taxOn } = paper.words
  const rates = `${tax} ${paper.formatRate(hammerTaxBasisPoints)} ${taxOn.price}, ${paper.formatRate(premiumTaxBasisPoints)} ${taxOn.premium}`
  return [marginScheme ? margin[marginScheme.goods] : rates, ...(levy ? [levy.name] : [])]
}

/** One total for each rate, with its taxable amount. */
export function sumByRate(paper: Stationery, all: readonly Omit<Taxed, 'kind'>[], sign: 1 | -1 = 1): Total[] {
  const shown = all.filter(
    ({ basisPoints, tax, taxable }) => tax !== 0 || (basisPoints !== undefined && taxable !== 0),
  )
  return Object.values(groupBy(shown, ({ basisPoints = -1 }) => basisPoints)).map((some) => {
    const rate = some[0]?.basisPoints
    const base = paper.formatAmount(sum(some.map(({ taxable }) => taxable)))
    const label =
      rate === undefined ? paper.words.taxOnReductions : paper.words.taxAt(paper.formatRate(rate), base)
    return paper.subtotal(label, sum(some.map(({ tax }) => sign * tax)))
  })
}

/** `invoiced` has the lots that the discounts and credits among `lines` belong to. */
export function listClassTaxes(
  paper: Stationery,
  lines: readonly InvoiceLineBody[],
  invoiced: readonly InvoiceLineBody[],
): Total[] {
  const lots = new Map(invoiced.filter(({ kind }) => kind === 'lot').map((line) => [line.id, line]))
  const parts = lines.flatMap((line): Omit<Taxed, 'kind'>[] => {
    const { appliesTo, discounted: { fee, premium } = { fee: 0, premium: 0 }, id, price, tax } = line
    const lot = lots.get(appliesTo ?? id)
    if (lot?.chargeClass?.marginScheme) return []
    const rates = lot && findRates(lot)
    if (rates === undefined) return [{ basisPoints: line.taxBasisPoints || undefined, taxable: price, tax }]
    const ownFee = line.fee - fee - (line.chargeClass?.levy?.amount ?? 0)
    return splitTax(rates, {
      price: price + premium + fee,
      premium: line.premium - premium,
      fee: ownFee,
      tax,
    })
  })
  return [
    paper.subtotal(paper.words.pricesAndCharges, sum(lines.flatMap(({ tax, total }) => [total, -tax]))),
    ...sumByRate(paper, parts),
  ]
}

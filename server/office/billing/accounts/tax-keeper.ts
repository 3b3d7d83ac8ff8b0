/**
 * Sorts the amounts of a book's events by rate of tax, and works out the tax that margins include.
 *
 * Each purchase and extra line has a present value. An event yields the values that it changes: the old ones negated, and the
 * new ones. So an earlier period never changes. A credit first goes to a pool, and moves to its lines with `line_reduced`.
 * Source: docs/internals/spec.md TAX4, TAX7.
 */
import type { TaxedKind } from '../../../../protocol/office/billing/tax-report.ts'
import { type ChargeClass, computeIncludedTax, computeTax } from '../../../../protocol/sales/charges.ts'
import {
  addShares,
  type BookEvent,
  findTaxBase,
  type Share,
  sumNet,
  sumShares,
  toShare,
} from '../../../../state-cluster/index.ts'

export interface Taxed {
  readonly kind: TaxedKind
  readonly basisPoints?: number | undefined
  readonly taxable: number
  readonly tax: number
}

type EventOf<Type> = Extract<BookEvent, { readonly type: Type }>
type Purchase = EventOf<'purchase_recorded'>
type Line = EventOf<'invoice_line_added'>
type Rates = Pick<ChargeClass, 'hammerTaxBasisPoints' | 'premiumTaxBasisPoints'> & {
  /** Absent if the fee bears no tax. */
  readonly feeTaxBasisPoints?: number
}
type Reduction = Share & { readonly isTaxed: boolean }

interface Item {
  line: Purchase | Line
  /** By credits and invoiced discounts. A discount's own are negative. */
  reductions: Reduction[]
  isLive: boolean
}

const negate = (all: readonly Taxed[]): Taxed[] =>
  all.map((one) => ({ ...one, taxable: 0 - one.taxable, tax: 0 - one.tax }))

const computeSignedTax = (amount: number, basisPoints: number): number =>
  Math.sign(amount) * Number(computeTax(BigInt(Math.abs(amount)), basisPoints))

/** Divides the tax on a lot, or on a discount or credit for it, between hammer price, premium and fee. The fee has no levy in it. */
export function splitTax(
  { feeTaxBasisPoints, hammerTaxBasisPoints, premiumTaxBasisPoints }: Rates,
  { fee, premium, price, tax: whole }: Share,
): Taxed[] {
  const onFee = computeSignedTax(fee, feeTaxBasisPoints ?? 0)
  const tax = whole - onFee
  const isAllOnHammer = hammerTaxBasisPoints > 0 && (premiumTaxBasisPoints === 0 || premium === 0)
  const onHammer = isAllOnHammer ? tax : computeSignedTax(price, hammerTaxBasisPoints)
  return [
    { kind: 'hammer', basisPoints: hammerTaxBasisPoints, taxable: price, tax: onHammer },
    { kind: 'premium', basisPoints: premiumTaxBasisPoints, taxable: premium, tax: tax - onHammer },
    { kind: 'fees', basisPoints: feeTaxBasisPoints, taxable: fee, tax: onFee },
  ]
}

/** `undefined` for a purchase from an earlier release whose rate is unknown. */
export function findRates(
  purchase: Pick<Purchase, keyof Share | 'chargeClass' | 'taxBasisPoints' | 'taxesFee'>,
): Rates | undefined {
  const { chargeClass, taxBasisPoints: rate, taxesFee } = purchase
  if (chargeClass !== undefined)
    return { ...chargeClass, ...(taxesFee && { feeTaxBasisPoints: chargeClass.premiumTaxBasisPoints }) }
  const base = findTaxBase(purchase)
  if (rate === undefined || base === undefined) return undefined
  return {
    hammerTaxBasisPoints: base.includes('price') ? rate : 0,
    premiumTaxBasisPoints: base.includes('premium') ? rate : 0,
    ...(taxesFee && { feeTaxBasisPoints: rate }),
  }
}

function valuePurchase(purchase: Purchase, reductions: readonly Reduction[]): Taxed[] {
  const { chargeClass, commission, commissionTax, price } = purchase
  const scheme = chargeClass?.marginScheme
  // A discount that leaves the tax alone leaves the taxable amount alone too.
  const untaxed = sumShares(scheme ? [] : reductions.filter(({ isTaxed }) => !isTaxed))
  const left = addShares(addShares(toShare(purchase), untaxed), sumShares(reductions), -1)
  const levy = chargeClass?.levy?.amount ?? 0
  const fee = left.fee - levy
  const untaxedFee: Taxed = { kind: 'fees', taxable: fee, tax: 0 }
  const rest: Taxed[] = [
    { kind: 'levies', taxable: levy, tax: 0 },
    { kind: 'other', taxable: 0 - sumNet(untaxed), tax: 0 - untaxed.tax },
  ]
  if (scheme) {
    const paid = left.price + left.premium + (purchase.taxesFee ? fee : 0)
    const margin = Math.max(0, paid - (price - commission))
    const tax = Number(computeIncludedTax(BigInt(margin), scheme.taxBasisPoints))
    return [
      { kind: 'margin', basisPoints: scheme.taxBasisPoints, taxable: margin - tax, tax },
      { kind: 'margin_goods', taxable: paid - margin, tax: 0 },
      ...(purchase.taxesFee ? [] : [untaxedFee]),
      ...rest,
    ]
  }
  const rates = findRates(purchase)
  return [
    ...(rates
      ? splitTax(rates, { ...left, fee })
      : [{ kind: 'hammer', taxable: left.price + left.premium, tax: left.tax } as const, untaxedFee]),
    {
      kind: 'commission',
      basisPoints: commissionTax?.basisPoints ?? 0,
      taxable: commission,
      tax: commissionTax?.amount ?? 0,
    },
    ...rest,
  ]
}

function valueLine(line: Line, reductions: readonly Reduction[]): Taxed[] {
  const left = addShares(toShare(line), sumShares(reductions), -1)
  const kind = line.kind === 'donation' ? 'donations' : 'other'
  return [{ kind, basisPoints: line.taxBasisPoints || undefined, taxable: sumNet(left), tax: left.tax }]
}

const valuePool = (share: Share): Taxed[] => [{ kind: 'other', taxable: sumNet(share), tax: share.tax }]

export class TaxKeeper {
  readonly #items = new Map<string, Item>()
  /** By invoice and position: the ids of its extra lines, and of its lots that have reductions. */
  readonly #positions = new Map<string, Map<number, string>>()

  /** Takes every event of the book, in order. */
  enter(event: BookEvent): Taxed[] {
    switch (event.type) {
      case 'purchase_recorded':
      case 'invoice_line_added':
        // In a reverse auction the house buys.
        if ('bidderId' in event && event.bidderId !== event.payerId) return []
        this.#items.set(event.id, { line: event, reductions: [], isLive: false })
        return this.#change(event.id, () => ({ isLive: true }))
      case 'purchase_voided':
        return this.#release(event.purchaseId, true)
      case 'invoice_line_removed':
        return this.#release(event.id, true)
      case 'commission_set': {
        const { commission, commissionTax } = event
        return this.#change(event.purchaseId, ({ line }) => ({
          line: { ...line, commission, commissionTax } as Purchase,
        }))
      }
      case 'expense_added':
      case 'expense_removed': {
        const { amount: tax = 0, basisPoints = 0 } = event.tax ?? {}
        const taxed: Taxed[] = [{ kind: 'expenses', basisPoints, taxable: event.amount, tax }]
        return event.type === 'expense_added' ? taxed : negate(taxed)
      }
      case 'invoice_issued':
        if (event.payeeId === undefined)
          this.#positions.set(
            event.invoiceId,
            new Map(event.lineIds.map((id, at) => [event.purchaseCount + at, id])),
          )
        return []
      case 'line_reduced':
        return this.#reduce(event)
      case 'credit_note_issued':
        return this.#credit(event)
      default:
        return []
    }
  }

  #reduce(event: EventOf<'line_reduced'>): Taxed[] {
    const positions = this.#positions.get(event.invoiceId)
    if (positions === undefined) return []
    positions.set(event.position, event.lineId)
    const take = (id: string, share: Share): Taxed[] =>
      this.#items.get(id)?.isLive
        ? this.#change(id, ({ reductions }) => ({
            reductions: [...reductions, { ...share, isTaxed: event.isTaxed }],
          }))
        : negate(valuePool(share))
    return [
      ...take(event.lineId, toShare(event)),
      ...take(event.sourceId, addShares(sumShares([]), event, -1)),
    ]
  }

  #credit({
    adjustment = { price: 0, tax: 0 },
    invoiceId,
    positions,
  }: EventOf<'credit_note_issued'>): Taxed[] {
    const ids = this.#positions.get(invoiceId)
    if (ids === undefined) return []
    // A lot ends only with its void, because a reissued invoice has it again.
    const released = positions
      .flatMap((position) => ids.get(position) ?? [])
      .flatMap((id) => this.#release(id, this.#items.get(id)?.line.type === 'invoice_line_added'))
    return [...released, ...negate(valuePool(toShare(adjustment)))]
  }

  /** Gives a line's reductions back to the pool, where the credit note that cancels the line takes them up. */
  #release(id: string, ends: boolean): Taxed[] {
    const pooled = negate(valuePool(sumShares(this.#items.get(id)?.reductions ?? [])))
    return [...pooled, ...this.#change(id, ({ isLive }) => ({ reductions: [], isLive: isLive && !ends }))]
  }

  #change(id: string, change: (item: Item) => Partial<Item>): Taxed[] {
    const item = this.#items.get(id)
    if (item === undefined) return []
    const value = ({ isLive, line, reductions }: Item): Taxed[] =>
      !isLive
        ? []
        : line.type === 'purchase_recorded'
          ? valuePurchase(line, reductions)
          : valueLine(line, reductions)
    return [...negate(value(item)), ...value(Object.assign(item, change(item)))]
  }
}

/** Fits an unsent lot to a sale other than the one for which it was typed. */
import type { SaleBody } from '../../../../../protocol/sales/sale-answers.ts'
import { t } from '../../../base/text.ts'
import { FieldError } from '../../../base/ui/form.tsx'
import { needsLotTimes } from '../../../staff/catalogue.ts'
import { readNewLot } from '../lot-values.ts'
import type { UnsentLot } from './store.ts'

/** `typed` is the text of the form's field, and `atMs` that time in epoch ms. */
export interface Closing {
  readonly typed: string
  readonly atMs: number
}

const keepSection = ({ values: { section } }: UnsentLot, { sections }: SaleBody): string =>
  sections?.some(({ id }) => id === section) ? section : ''

/** Whether the lot needs a new closing time of its own in this sale. */
export const needsClosing = (entry: UnsentLot, sale: SaleBody): boolean =>
  entry.saleId !== sale.id && needsLotTimes(sale) && keepSection(entry, sale) === ''

/** Whether the lot's amounts may have been typed in another currency than the sale's. */
export const needsAmounts = ({ currency, saleId }: UnsentLot, sale: SaleBody): boolean =>
  currency === undefined ? saleId !== sale.id : currency !== sale.currency

export const describeOtherCurrency = ({ currency }: UnsentLot, saleCurrency: string): string =>
  currency === undefined
    ? t`This lot’s amounts may be in another currency. It waits until you have entered them in ${saleCurrency}.`
    : t`This lot’s amounts are in ${currency}. It waits until you have entered them in ${saleCurrency}.`

/** Drops what only the first sale has. A lot in another currency becomes a draft, because no amount is converted. */
export function moveLot(entry: UnsentLot, sale: SaleBody, closing: Closing | undefined): UnsentLot {
  if (entry.saleId === sale.id) return entry

  const ownClosing = needsClosing(entry, sale) ? closing : undefined
  const { chargeClass, closesAt } = entry.values
  const values = {
    ...entry.values,
    section: keepSection(entry, sale),
    chargeClass: sale.charges.classes?.some(({ name }) => name === chargeClass) ? chargeClass : '',
    closingGroup: '',
    closesAt: ownClosing?.typed ?? closesAt,
  }
  const { attempt: _attempt, request: _request, taken: _taken, ...kept } = entry
  const moved = { ...kept, saleId: sale.id, values, closesAt: ownClosing?.atMs }
  if (needsAmounts(entry, sale))
    return { ...moved, state: 'draft', note: describeOtherCurrency(entry, sale.currency) }
  if (entry.state === 'draft') return moved

  try {
    return { ...moved, request: readNewLot(sale, values) }
  } catch (error) {
    if (!(error instanceof FieldError)) throw error
    return { ...moved, state: 'draft', note: error.message }
  }
}

/**
 * Asks before an edit voids bids. No page knows whether a lot has hidden bids, so that warning depends only on the edit. The
 * server says which lots would lose written bids.
 */
import type { StaffTermsBody } from '../../../../protocol/sales/catalogue-answers.ts'
import { lotsPerBatchMax } from '../../../../protocol/sales/lots.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import { splitBatches } from '../../../core/batches.ts'
import { type LotPatch, redefinesLot, voidsHiddenBids } from '../../../spreadsheets/catalogue/voided-bids.ts'
import type { App } from '../../base/app.ts'
import { promiseMail } from '../../base/mail-promise.ts'
import { t } from '../../base/text.ts'

export { isIndependentSale, voidsHiddenBids } from '../../../spreadsheets/catalogue/voided-bids.ts'

interface LotEdit {
  readonly lot: string
  readonly terms: StaffTermsBody
  readonly patch: LotPatch
}

/** Resolves with the lots whose written bids the user has agreed to delete, or with `undefined` if they decline the edits. */
export async function confirmEdits(
  app: App,
  sale: SaleBody,
  edits: readonly LotEdit[],
): Promise<readonly string[] | undefined> {
  const isVoiding = ({ patch, terms }: LotEdit): boolean => voidsHiddenBids(terms, patch, sale)
  // An open lot has no hidden bids, but a written or telephone bid may wait on it.
  const doubtful = sale.draft ? [] : edits.filter((edit) => isVoiding(edit) || redefinesLot(edit.patch))
  const refusals = await findRefusals(app, sale, doubtful)

  const booked = doubtful.map(({ lot }) => lot).filter((lot) => refusals.get(lot) === 'would_void')
  // The save shows why a cataloguer may not make an edit, so that edit needs no question.
  const voids = doubtful.some((edit) => isVoiding(edit) && refusals.get(edit.lot) !== 'not_the_seller')
  if (booked.length === 0 && !voids) return []
  return (await confirmVoiding(app, booked)) ? booked : undefined
}

/** The problem code that the server would give for each lot. */
async function findRefusals(
  { http }: App,
  { id }: SaleBody,
  edits: readonly LotEdit[],
): Promise<Map<string, string | undefined>> {
  const entries = edits.map(({ lot, patch }) => ({ ...patch, lot }))
  const codes = new Map<string, string | undefined>()
  for (const lots of splitBatches(entries, lotsPerBatchMax)) {
    const dryRun = await apiOf(http).batchLots({ id, body: { lots, dryRun: true } })
    for (const { code, lot } of dryRun.lots) codes.set(lot, code)
  }
  return codes
}

/** `booked`: the lots that would lose written bids. */
export function confirmVoiding(app: App, booked: readonly string[] = []): Promise<boolean> {
  const sentences = [
    t`This change could make a bid cost more. It voids the sealed or absentee bids that may have been left on the lots concerned.`,
    booked.length > 0 && t`It also deletes the written bids on these lots: ${booked.join(', ')}.`,
    promiseMail(t`Bidders who get e-mail alerts are told.`),
  ]
  return app.ask(sentences.filter(Boolean).join(' '), t`Save and void the bids`)
}

/** For an edit that the server has refused with `would_void`. */
export function confirmEmptiedBook(app: App): Promise<boolean> {
  const question = t`Some of these lots have written bids, and this change deletes them. A clerk would have to enter them again.`
  return app.ask(question, t`Delete the written bids`)
}

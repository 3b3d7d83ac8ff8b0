/** The buttons that end a sale early, by closing or withdrawing every lot that has not ended. */
import type { JSX } from 'preact'
import type { AuctionView } from '../../../../protocol/auctions/auction-view.ts'
import type { SaleId } from '../../../../protocol/ids.ts'
import { InputError } from '../../base/errors.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton } from '../../base/ui/form.tsx'
import { nameSection } from '../../evening/section-list.tsx'
import { type Catalogue, loadCatalogue, narrowCatalogue } from '../../staff/catalogue.ts'
import { describeMissing, endOrAsk } from '../../staff/missing-bidders.ts'
import { useRecovery } from '../../staff/recovery.tsx'
import { hasEnded } from './lot-fields.tsx'
import { changeSale, listSkipped } from './whole-sale.ts'

interface CloseLotsProps {
  readonly saleId: SaleId
  readonly label?: string | undefined
  readonly section?: string | undefined
}

const isUncalled = ({ live, status }: AuctionView): boolean => live === true && status === 'scheduled'

export function CloseLotsButton({
  saleId,
  label = t`Close the remaining lots`,
  section,
}: CloseLotsProps): JSX.Element {
  const app = useApp()
  const recovery = useRecovery(saleId)
  async function closeAll(): Promise<void> {
    const { lots: all, sale } = narrowCatalogue(await loadCatalogue(app.http, saleId), section)
    const lots = all.filter(({ terms }) => !hasEnded(terms))
    if (lots.length === 0) return
    if (all.every(({ view }) => isUncalled(view) || view.status === 'cancelled'))
      throw new InputError(t`This sale has not started. Open its first lot at the desk.`)
    const question = t`End the bidding now? Lots to close: ${lots.length}. Each goes to its leading bidder if its reserve is met, and is otherwise unsold.`
    const uncalled = lots.filter(({ view }) => isUncalled(view)).length
    const warning = t`Lots not yet called: ${uncalled}. Their absentee bids count, so enter any paper results first.`
    const isFinal = lots.some(({ view }) => view.format !== 'english')
    const sentences = [
      describeMissing(recovery),
      section && `${nameSection(sale, section)}:`,
      question,
      uncalled > 0 && warning,
      isFinal && t`Sealed and Dutch lots cannot be reopened.`,
    ]
    if (!(await app.ask(sentences.filter(Boolean).join(' '), t`Close the lots`))) return
    const result = await endOrAsk(app.ask, (override) =>
      changeSale(app, sale, 'close', { ...override, ...(section && { section }) }),
    )
    if (result === undefined) return
    if (result.skippedCount === 0) return app.say(t`Bidding has ended.`, 'good')
    const advice =
      result.skipped[0]?.code === 'paddle_needed'
        ? t`Enter the buyer’s paddle at the desk.`
        : t`Withdraw any that have not opened.`
    throw new InputError(`${t`These lots could not be closed: ${listSkipped(result)}.`} ${advice}`)
  }
  return <ActionButton label={label} onPress={closeAll} />
}

export function CallOffButton({
  catalogue: { lots, sale },
}: {
  readonly catalogue: Catalogue
}): JSX.Element | null {
  const app = useApp()
  const running = lots.filter(({ terms }) => !hasEnded(terms))
  if (sale.draft || running.length === 0) return null

  async function callOff(): Promise<void> {
    const sentences = [
      t`Call this sale off? Lots to withdraw: ${running.length}. Their bids will no longer count, and you can only reopen them one by one.`,
      running.some(({ view }) => view.format !== 'english') && t`Sealed and Dutch lots cannot be reopened.`,
      running.length < lots.length && t`Lots that were already sold stay sold.`,
    ]
    if (!(await app.ask(sentences.filter(Boolean).join(' '), t`Withdraw the lots`))) return
    const result = await endOrAsk(app.ask, (override) =>
      changeSale(app, sale, 'close', { ...override, withdraw: true }),
    )
    if (result === undefined) return
    if (result.skippedCount === 0) app.say(t`The sale is called off.`, 'good')
    else app.say(t`These lots could not be withdrawn: ${listSkipped(result)}.`, 'bad')
  }
  return <ActionButton class="button button-danger" label={t`Call off this sale`} onPress={callOff} />
}

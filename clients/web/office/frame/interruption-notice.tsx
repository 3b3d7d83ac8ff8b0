/** Tells staff that an interruption has postponed a sale's lots, or that a restore may have lost results, and what they can do. */
import type { JSX } from 'preact'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import { usePostponed } from '../../auction/use-postponed.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton } from '../../base/ui/form.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { momentInWords } from '../../base/words.ts'
import { Link, Panel } from '../../staff/parts.tsx'

const soonMs = 600_000

interface NoticeProps {
  readonly sale: SaleBody
  /** For a page that lists several sales. */
  readonly namesSale?: boolean
}

export function InterruptionNotice(props: NoticeProps): JSX.Element | null {
  const { missingBids, postponed } = props.sale
  const nowMs = useApp().session.serverNowMs()
  // Staff see the warning of missing bids for as long as bidders do.
  const isCurrent = nowMs < (postponed?.closesAt ?? 0) || missingBids !== undefined
  return isCurrent ? <Notice {...props} /> : null
}

function Notice({ namesSale, sale }: NoticeProps): JSX.Element | null {
  const { collection, id, missingBids, permissions = [], timeZone, title } = sale
  const postponed = usePostponed(sale)
  const summary = useLive((http) => apiOf(http).searchLots({ id }), [id]).data?.summary
  if (summary === undefined || summary.over === summary.count || !(postponed ?? missingBids)) return null

  const at = (atMs: number): string => momentInWords(atMs, timeZone)
  const heading = postponed ? t`Closing has moved` : t`Bids may be missing`
  return (
    <Panel title={namesSale ? `${title}: ${heading}` : heading}>
      <div class="office-warning" role="status">
        {postponed && (
          <p>
            {t`Bidding was interrupted from ${at(postponed.interruptedAt)}. Overdue lots: ${postponed.overdueLots}. Lots moved: ${postponed.lots}.`}{' '}
            <strong>{t`The first now closes ${at(postponed.closesAt)}.`}</strong>
          </p>
        )}
        {postponed && collection !== undefined && (
          <p>{t`The pickup does not move. Check it under “Edit details”: ${collection}`}</p>
        )}
        {missingBids && (
          <p>
            {t`The data was restored as of ${at(missingBids.from)}. Lots that were sold after that are for sale again, so enter the results that you know.`}{' '}
            {t`The sale’s pages warn bidders that bids may be missing.`}
          </p>
        )}
        {postponed && <p>{t`Close sooner only if your bidders are still there.`}</p>}
        {postponed?.announcesAt !== undefined && (
          <p>{t`Messages to bidders wait until ${at(postponed.announcesAt)}, or until you choose another time.`}</p>
        )}
      </div>
      <div class="actions">
        {missingBids && permissions.includes('bids.enter') && (
          <Link to={{ page: 'desk', id }} label={t`Enter known results`} />
        )}
        {missingBids && permissions.includes('sale.edit') && <TakeDownButton sale={sale} />}
        {postponed && sale.pausedAt === undefined && permissions.includes('sale.edit') && (
          <CloseSoonerButton sale={sale} postponed={postponed} />
        )}
      </div>
    </Panel>
  )
}

function TakeDownButton({ sale: { id, title } }: { readonly sale: SaleBody }): JSX.Element {
  const app = useApp()
  const label = t`Take down the warning`

  async function takeDown(): Promise<void> {
    const question = t`Take down the warning only if no bids are missing, or if you have entered the known results. You cannot put it back.`
    if (!(await app.ask(question, label))) return
    await apiOf(app.http).editSale({ id, body: { clearMissingBids: true } })
    app.say(t`Bidders no longer see the warning.`, 'good')
  }

  return <ActionButton label={label} about={title} onPress={takeDown} />
}

function CloseSoonerButton({
  postponed,
  sale,
}: {
  readonly sale: SaleBody
  readonly postponed: NonNullable<SaleBody['postponed']>
}): JSX.Element | null {
  const app = useApp()
  const { id, timeZone, title } = sale
  const findSoonest = (): number => app.session.serverNowMs() + soonMs
  if (postponed.closesAt <= findSoonest()) return null

  async function closeSooner(): Promise<void> {
    const { changed } = await apiOf(app.http).moveSale({ id, body: { to: Math.round(findSoonest()) } })
    app.say(t`Lots that now close sooner: ${changed}. You can still extend them.`, 'good')
  }

  // No lot closes earlier than bidders were first told.
  const { formerClosesAt } = postponed
  const label =
    formerClosesAt > findSoonest()
      ? t`Close as planned: ${momentInWords(formerClosesAt, timeZone)}`
      : t`Close in ten minutes`
  return <ActionButton label={label} about={title} onPress={closeSooner} />
}

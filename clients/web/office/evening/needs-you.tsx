/** What waits for the person who runs the sale: guests' requests, lots without a bid, and bidders whom no alert reaches. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { ProgressBody } from '../../../../protocol/office/billing/giving.ts'
import type { DoorBody } from '../../../../protocol/office/door.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { hashOf } from '../../base/route.ts'
import { language, plural, t } from '../../base/text.ts'
import { Button } from '../../base/ui/button.tsx'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton } from '../../base/ui/form.tsx'
import { useSteadyRows } from '../../base/ui/use-steady-rows.ts'
import { useOpenDialog } from '../../staff/dialog-host.tsx'
import { TaskRow, useRequestRows } from '../door/requests.tsx'
import { UnreachedBidders, useUnreached } from '../unreached.tsx'

const requestsShown = 5
/** More numbers than this are no use to a room. */
const lotsNamed = 10

const numberList = new Intl.ListFormat(language)

interface NeedsYouProps {
  readonly sale: SaleBody
  readonly progress: ProgressBody
  readonly door: DoorBody | undefined
  /** Puts a text into the announcement's field, and sends nothing. */
  readonly suggest: (text: string) => void
}

export function NeedsYou({ sale, progress, door, suggest }: NeedsYouProps): JSX.Element {
  const requests = useRequestRows(sale, door)
  const showsAll = useSignal(false)
  const shown = showsAll.value ? requests : requests.slice(0, requestsShown)
  const rows = useSteadyRows<HTMLDivElement>(true)
  const unreached = useUnreached(sale.id, 'OUTBID')?.unreached ?? []
  // Before the opening, and under an auctioneer, a lot without a bid is nothing to act on.
  const hasUnbid =
    progress.withoutBids > 0 && progress.closing !== undefined && Boolean(progress.lotCounts?.open)
  const leaders = unreached.filter(({ leads }) => leads?.length).length

  return (
    <section class="panel form stack" aria-label={t`Needs you`}>
      <h2>
        {t`Needs you`} {requests.length > 0 && <span class="run-badge">{requests.length}</span>}
      </h2>
      <div>
        <div class="task-rows" ref={rows}>
          {shown}
        </div>
        {shown.length < requests.length && (
          <Button
            class="button button-wide run-show-all"
            onPress={() => {
              showsAll.value = true
            }}
          >{t`Show all`}</Button>
        )}
        {hasUnbid && <LotsWithoutBids sale={sale} progress={progress} suggest={suggest} />}
        {unreached.length > 0 && <WithoutAlerts sale={sale} leaders={leaders} count={unreached.length} />}
        {door && !hasUnbid && requests.length + unreached.length === 0 && (
          <p class="hint">{t`Nothing needs you`}</p>
        )}
      </div>
    </section>
  )
}

function LotsWithoutBids({ sale, progress, suggest }: Omit<NeedsYouProps, 'door'>): JSX.Element {
  const count = progress.withoutBids
  const named = progress.lotsWithoutBids.slice(0, lotsNamed).map(({ lot }) => lot)
  const numbers = numberList.format(
    count > named.length ? [...named, t`${count - named.length} more`] : named,
  )
  const announcement = plural(count, {
    one: t`Still without a bid: lot ${numbers}.`,
    other: t`Still without a bid: lots ${numbers}.`,
  })
  return (
    <TaskRow
      title={
        <a href={`${hashOf({ page: 'sale', id: sale.id })}?show=unbid`}>
          {plural(count, { one: t`1 lot has no bid`, other: t`${count} lots have no bid` })}
        </a>
      }
      note={plural(count, { one: t`Lot ${numbers}`, other: t`Lots ${numbers}` })}
    >
      <Button class="button" onPress={() => suggest(announcement)}>{t`Tell the room`}</Button>
    </TaskRow>
  )
}

interface WithoutAlertsProps {
  readonly sale: SaleBody
  readonly count: number
  /** How many of them lead a lot. */
  readonly leaders: number
}

function WithoutAlerts({ sale, count, leaders }: WithoutAlertsProps): JSX.Element {
  const open = useOpenDialog()
  const showList = (close: () => void): JSX.Element => (
    <Dialog title={t`Who we cannot reach`} onClose={close}>
      <UnreachedBidders saleId={sale.id} />
    </Dialog>
  )
  const title =
    leaders > 0
      ? plural(leaders, { one: t`1 leader gets no alerts`, other: t`${leaders} leaders get no alerts` })
      : plural(count, { one: t`1 bidder gets no alerts`, other: t`${count} bidders get no alerts` })
  return (
    <TaskRow title={title} note={t`They may not notice being outbid`}>
      <ActionButton label={t`See who`} onPress={() => open(showList)} />
    </TaskRow>
  )
}

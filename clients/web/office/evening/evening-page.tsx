/**
 * "Run the sale", the control room: the clock, the total, what needs staff, the busiest lots, announcements and the projector.
 * Source: docs/internals/spec.md RUN1, RUN2.
 */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useRef } from 'preact/hooks'
import type { SaleId } from '../../../../protocol/ids.ts'
import type { ProgressBody } from '../../../../protocol/office/billing/giving.ts'
import type { CatalogueSummary } from '../../../../protocol/sales/browsing.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import type { HouseHttp } from '../../../core/index.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { loadCatalogue } from '../../staff/catalogue.ts'
import { RecoveryNotice } from '../../staff/recovery.tsx'
import { loadDefaultZone } from '../catalogue/with-catalogue.tsx'
import { SaleFrame } from '../frame/sale-frame.tsx'
import { SaleClock, SectionClock } from './clocks.tsx'
import { MostBids } from './most-bids.tsx'
import { NeedsYou } from './needs-you.tsx'
import { RoomControls } from './room-controls.tsx'
import { Totals } from './totals.tsx'
import './evening-page.css'

interface Outline {
  readonly progress: ProgressBody
  readonly summary: CatalogueSummary
}

/** All that the clock needs. It is small, however many lots the sale has. */
async function readOutline(http: HouseHttp, id: SaleId): Promise<Outline> {
  const [progress, { summary }] = await Promise.all([
    apiOf(http).showProgress({ id }),
    apiOf(http).searchLots({ id }),
  ])
  return { progress, summary }
}

export function EveningPage({ saleId }: { readonly saleId: SaleId }): JSX.Element {
  const { identity } = useApp()
  const load = useLive(
    async (http) => {
      const [sale, zone] = await Promise.all([http.sale(saleId), loadDefaultZone(http, identity)])
      const outline = sale.draft ? undefined : await readOutline(http, saleId)
      return { sale, zone: sale.timeZone ?? zone, outline }
    },
    [saleId],
  )
  return (
    <Loaded from={load}>
      {({ outline, sale, zone }) => (
        <SaleFrame saleId={saleId} sale={sale} current="evening">
          {outline === undefined ? (
            <p class="empty">{t`Publish the sale to run it from this page.`}</p>
          ) : (
            <ControlRoom sale={sale} zone={zone} {...outline} />
          )}
        </SaleFrame>
      )}
    </Loaded>
  )
}

interface ControlRoomProps extends Outline {
  readonly sale: SaleBody
  readonly zone: string
}

function ControlRoom({ sale, zone, progress, summary }: ControlRoomProps): JSX.Element {
  const { id } = sale
  const lots = useLive((http) => loadCatalogue(http, id), [id])
  const door = useLive((http) => apiOf(http).showDoor({ id }), [id])
  const clock = { sale, zone, catalogue: lots.data }

  const announcement = useSignal('')
  const page = useRef<HTMLDivElement>(null)
  function suggest(text: string): void {
    announcement.value = text
    page.current?.querySelector<HTMLElement>('[name=announcement]')?.focus()
  }

  const failed = [lots, door].find(({ error }) => error !== undefined)
  return (
    <div class="run" ref={page}>
      <RecoveryNotice saleId={id} lots={lots.data?.lots ?? []} />
      {failed && <Loaded<unknown> from={failed}>{() => null}</Loaded>}
      <div class="run-top">
        <SaleClock {...clock} summary={summary} closing={progress.closing} />
        <Totals sale={sale} progress={progress} door={door.data} />
      </div>
      {summary.sections && (
        <div class="run-sections">
          {summary.sections.map((section) => (
            <SectionClock key={section.id} {...clock} summary={section} />
          ))}
        </div>
      )}
      <div class="run-panels">
        <NeedsYou sale={sale} progress={progress} door={door.data} suggest={suggest} />
        <MostBids lots={lots.data?.lots} />
        <RoomControls saleId={id} text={announcement} />
      </div>
    </div>
  )
}

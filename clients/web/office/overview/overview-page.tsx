/** The page on which a sale opens: its figures, what to do next, and its schedule. */

import type { JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import { countWithdrawn, isCalledOff } from '../../../../protocol/sales/called-off.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import { isSaleroom, publicUrl } from '../../base/organisation.ts'
import { hashOf, houseUrlOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { CopyLink } from '../../base/ui/copy-link.tsx'
import { ActionButton } from '../../base/ui/form.tsx'
import { QrCode } from '../../base/ui/qr-code.tsx'
import { unsavedForms } from '../../base/unsaved.ts'
import { Link, LocalLinkWarning, More, Panel } from '../../staff/parts.tsx'
import { Permitted } from '../../staff/permissions.tsx'
import { RecoveryNotice } from '../../staff/recovery.tsx'
import { ChangeDateButton } from '../catalogue/change-date.tsx'
import { CallOffButton } from '../catalogue/close-lots.tsx'
import { Schedule } from '../catalogue/publish.tsx'
import { DetailsButton, PublicLink } from '../catalogue/sale-buttons.tsx'
import { type CatalogueProps, WithCatalogue } from '../catalogue/with-catalogue.tsx'
import { SaleCopyActions } from '../copies/sale-actions.tsx'
import { PhoneButton } from '../frame/phone-code.tsx'
import { routeToSalePage, SaleFrame, salePageNames, stageNames } from '../frame/sale-frame.tsx'
import { NextSteps } from './next-steps.tsx'
import { SaleFigures } from './sale-figures.tsx'
import { SaleBadge } from './sale-list.tsx'
import { countLots, findStage } from './stage.ts'
import './overview.css'
import { useLive } from '../../base/ui/use-live.ts'
import { tGuests } from '../../staff/house-words.ts'

export function OverviewPage({ saleId }: { readonly saleId: SaleId }): JSX.Element {
  return <WithCatalogue saleId={saleId}>{(props) => <Overview {...props} />}</WithCatalogue>
}

function Overview(props: CatalogueProps): JSX.Element {
  const { session } = useApp()
  const { sale, lots } = props.catalogue
  const { id } = sale
  const stage = findStage(sale, countLots(lots), session.serverNowMs())
  const offered = lots.filter(({ view }) => view.status !== 'cancelled')
  const isOff = isCalledOff(sale, countWithdrawn(lots.map(({ view }) => view)))
  const door = useLive((http) => apiOf(http).showDoor({ id }), [id]).data

  const beside = (
    <>
      <PhoneButton />
      <DetailsButton {...props} />
      {stage !== 'settle' && <PublicLink sale={sale} />}
    </>
  )
  return (
    <SaleFrame saleId={id} sale={sale} current="overview" beside={beside}>
      {isOff && <p class="office-warning" role="status">{t`The sale is called off.`}</p>}
      {!sale.draft && (
        <SaleFigures sale={sale} stage={stage} zone={props.zone} lots={offered.length} door={door} />
      )}
      <div class="overview">
        <div class="stack">
          <RecoveryNotice saleId={id} lots={lots}>
            <div class="actions">
              <Link to={routeToSalePage(id, 'evening')} label={t`Pause, extend or close the sale`} />
            </div>
          </RecoveryNotice>
          <Panel title={t`What to do next`}>
            <ol class="overview-stages" aria-label={t`Stage`}>
              {Object.entries(stageNames).map(([one, name]) => (
                <li key={one} aria-current={one === stage ? 'step' : undefined}>
                  {name}
                </li>
              ))}
            </ol>
            <NextSteps {...props} stage={stage} door={door} />
          </Panel>
          <More title={t`Change the date, copy, rehearse and more`}>
            <OtherActions {...props} />
          </More>
        </div>
        <Panel title={t`This sale`}>
          <p>
            <SaleBadge sale={sale} isOff={isOff} />
          </p>
          <Schedule {...props} />
          {!sale.draft && stage !== 'settle' && <GuestAddress sale={sale} />}
        </Panel>
      </div>
    </SaleFrame>
  )
}

function GuestAddress({ sale }: { readonly sale: SaleBody }): JSX.Element {
  // Messengers show the sale's title and picture for this address, and cannot for one with a hash.
  const path = `sales/${sale.id}/share`
  const address = `${publicUrl.value ?? houseUrlOf(location.href)}/${path}`
  return (
    <>
      <div class="overview-address">
        <QrCode text={address} label={t`QR code for the sale`} />
        <p>
          {tGuests`Guests scan this code, or open the address below.`} <code>{address}</code>
        </p>
      </div>
      <div class="actions">
        <CopyLink path={path} />
      </div>
      <LocalLinkWarning url={address} />
    </>
  )
}

function OtherActions(props: CatalogueProps): JSX.Element {
  const app = useApp()
  const { draft, id } = props.catalogue.sale
  async function deleteDraft(): Promise<void> {
    if (!(await app.ask(t`Delete this draft and all its lots? This cannot be undone.`, t`Delete`))) return
    await apiOf(app.http).removeSale({ id })
    unsavedForms.clear()
    app.go(hashOf({ page: 'office' }))
  }
  const link = (name: 'jobs' | 'history' | 'giving'): JSX.Element => (
    <Link to={routeToSalePage(id, name)} label={salePageNames[name]} />
  )
  return (
    <div class="actions">
      <ChangeDateButton {...props} />
      <SaleCopyActions {...props} />
      <Permitted to="sale.staff">{link('jobs')}</Permitted>
      {link('history')}
      <Permitted to="giving.edit">{isSaleroom() && link('giving')}</Permitted>
      <Permitted to="lots.manage">
        <CallOffButton catalogue={props.catalogue} />
      </Permitted>
      <Permitted to="sale.remove">
        {draft && (
          <ActionButton class="button button-danger" label={t`Delete this draft`} onPress={deleteDraft} />
        )}
      </Permitted>
    </div>
  )
}

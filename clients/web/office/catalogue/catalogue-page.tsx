/** A sale's catalogue: its lots, their sections, and the import. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import { findTraits } from '../../../../protocol/sales/sale-kinds.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { type Lot, loadCatalogueStart } from '../../staff/catalogue.ts'
import { loadOutline } from '../../staff/lot-outline.ts'
import { Permitted } from '../../staff/permissions.tsx'
import { SaleFrame } from '../frame/sale-frame.tsx'
import { CatalogueImport } from '../import/index.tsx'
import { PlatformExport } from '../platforms/platforms-panel.tsx'
import { Downloads } from './downloads.tsx'
import { EditDialog } from './form-parts.tsx'
import { LotEditor } from './lot-editor.tsx'
import { LotsPanel } from './lots-panel.tsx'
import { pageSize } from './pager.tsx'
import { AddLotButton, DetailsButton, PublicLink, PublishButton } from './sale-buttons.tsx'
import { SectionsPanel } from './sections-panel.tsx'
import type { CatalogueStartProps } from './use-lots.ts'
import { loadDefaultZone } from './with-catalogue.tsx'

interface CataloguePageProps {
  readonly saleId: SaleId
  /** The name of the filter to start with. */
  readonly show?: string | undefined
}

export function CataloguePage({ saleId, show }: CataloguePageProps): JSX.Element {
  const { identity } = useApp()
  const load = useLive(
    (http) =>
      Promise.all([
        loadCatalogueStart(http, saleId, pageSize),
        loadDefaultZone(http, identity),
        // Once the page shows, the form for a new lot must open without a connection.
        loadOutline(http, saleId),
      ]),
    [saleId],
  )
  return (
    <Loaded from={load}>
      {([catalogue, zone]) => (
        <Lots catalogue={catalogue} zone={catalogue.sale.timeZone ?? zone} show={show} />
      )}
    </Loaded>
  )
}

/** Leads past a long list of lots to a panel below it. */
function PanelButton({
  title,
  label = title,
}: {
  readonly title: string
  readonly label?: string
}): JSX.Element {
  async function show(): Promise<void> {
    const panel = [...document.querySelectorAll('section')].find(
      (one) => one.getAttribute('aria-label') === title,
    )
    panel?.scrollIntoView()
    panel?.querySelector<HTMLElement>('input, button')?.focus({ preventScroll: true })
  }
  return <ActionButton label={label} onPress={show} />
}

function Lots({ show, ...props }: CatalogueStartProps & Pick<CataloguePageProps, 'show'>): JSX.Element {
  const app = useApp()
  const { catalogue, zone } = props
  const { firstLots, sale } = catalogue
  const hasLots = firstLots.length > 0
  const isGrid = useSignal(false)
  const edited = useSignal<Lot | undefined>(undefined)
  const lot = edited.value

  function edit(next: Lot): void {
    edited.value = next
  }
  function close(): void {
    edited.value = undefined
  }
  async function showGrid(): Promise<void> {
    isGrid.value = true
  }

  const beside = (
    <>
      <Permitted to="sale.edit">
        <PublishButton {...props} isPrimary={false} />
      </Permitted>
      <PublicLink sale={sale} />
    </>
  )
  const more = (
    <>
      {hasLots && !isGrid.value && <ActionButton label={t`Edit in a table`} onPress={showGrid} />}
      <PanelButton title={t`Import a catalogue`} />
      {hasLots && <PanelButton title={t`Import a catalogue`} label={t`Add many pictures`} />}
      <Permitted to="sale.edit">
        <PanelButton title={t`Sections`} />
        <DetailsButton {...props} />
      </Permitted>
      {hasLots && <Downloads sale={sale} />}
    </>
  )
  return (
    <SaleFrame
      saleId={sale.id}
      sale={sale}
      current="catalogue"
      actions={!isGrid.value && <AddLotButton {...props} />}
      beside={beside}
      more={more}
    >
      <LotsPanel {...props} show={show} isGrid={isGrid} onEdit={edit} />
      <CatalogueImport app={app} sale={sale} />
      <Permitted to="sale.edit">
        <SectionsPanel {...props} />
      </Permitted>
      {!findTraits(sale).isFundraiser && (
        <Permitted to="results.import">
          <PlatformExport sale={sale} />
        </Permitted>
      )}
      {lot && (
        <EditDialog title={t`Edit lot ${lot.terms.lot}`} onClose={close}>
          {(unsaved) => <LotEditor id={lot.view.id} zone={zone} unsaved={unsaved} onSaved={close} />}
        </EditDialog>
      )}
    </SaleFrame>
  )
}

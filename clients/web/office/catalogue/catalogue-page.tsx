/** A sale's catalogue: its lots, their sections, and the import. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { SaleId } from '../../../../protocol/ids.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import type { Lot } from '../../staff/catalogue.ts'
import { Permitted } from '../../staff/permissions.tsx'
import { SaleFrame } from '../frame/sale-frame.tsx'
import { CatalogueImport } from '../import/index.tsx'
import { PlatformExport } from '../platforms/platforms-panel.tsx'
import { EditDialog } from './form-parts.tsx'
import { LotEditor } from './lot-editor.tsx'
import { LotsPanel } from './lots-panel.tsx'
import { DetailsButton, PublicLink, PublishButton } from './sale-buttons.tsx'
import { SectionsPanel } from './sections-panel.tsx'
import { type CatalogueProps, WithCatalogue } from './with-catalogue.tsx'

export function CataloguePage({ saleId }: { readonly saleId: SaleId }): JSX.Element {
  return <WithCatalogue saleId={saleId}>{(props) => <Lots {...props} />}</WithCatalogue>
}

function Lots(props: CatalogueProps): JSX.Element {
  const app = useApp()
  const { catalogue, zone, reload } = props
  const { sale } = catalogue
  const edited = useSignal<Lot | undefined>(undefined)
  const lot = edited.value
  // The panel keeps its place while the page is open, because moving it would close its dialog.
  const [sectionsComeFirst] = useState(sale.sections !== undefined)
  function edit(next: Lot): void {
    edited.value = next
  }
  function close(): void {
    edited.value = undefined
    void reload()
  }
  const actions = (
    <>
      <DetailsButton {...props} />
      <PublicLink sale={sale} />
      <PublishButton {...props} />
    </>
  )
  return (
    <SaleFrame saleId={sale.id} sale={sale} current="catalogue" actions={actions}>
      {sectionsComeFirst && <SectionsPanel {...props} />}
      <LotsPanel {...props} onEdit={edit} />
      <CatalogueImport app={app} sale={sale} onImported={reload} />
      {!sectionsComeFirst && <SectionsPanel {...props} />}
      {sale.mode !== 'silent' && (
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

/** Loads a sale with its lots for a page, and keeps them up to date. */
import type { ComponentChildren, JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import type { HouseHttp } from '../../../core/index.ts'
import type { App } from '../../base/app.ts'
import { zoneName } from '../../base/local-moment.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { type Catalogue, loadCatalogue } from '../../staff/catalogue.ts'
import { type SnapshotControls, useSnapshotDialog } from '../../staff/dialog-host.tsx'

/** Returns the organisation's time zone, or the browser's if none was chosen. */
export async function loadDefaultZone(http: HouseHttp, identity: App['identity']): Promise<string> {
  if (identity?.roles.includes('operator'))
    return (await apiOf(http).showHouse()).settings.timeZone ?? zoneName()
  // Other staff cannot read the settings, and this route reports UTC for a zone that is not set.
  const { timeZone } = (await http.signInMethods()).organisation
  return timeZone === 'UTC' ? zoneName() : timeZone
}

/** For a part that needs none of the lots. */
export interface SaleProps {
  readonly catalogue: { readonly sale: SaleBody }
  readonly zone: string
}

export interface CatalogueProps extends SaleProps {
  readonly catalogue: Catalogue
}

interface WithCatalogueProps {
  readonly saleId: SaleId
  /** For a page that shows nothing of a draft's lots. It then gets none, and does not follow them. */
  readonly omitsDraftLots?: boolean
  readonly children: (props: CatalogueProps) => ComponentChildren
}

async function loadPublishedLots(http: HouseHttp, saleId: SaleId): Promise<Catalogue> {
  const sale = await http.sale(saleId)
  return sale.draft ? { sale, lots: [], showsReserves: false } : await loadCatalogue(http, saleId)
}

export function WithCatalogue({ saleId, omitsDraftLots, children }: WithCatalogueProps): JSX.Element {
  const { identity } = useApp()
  const loadLots = omitsDraftLots ? loadPublishedLots : loadCatalogue
  const load = useLive(
    (http) => Promise.all([loadLots(http, saleId), loadDefaultZone(http, identity)]),
    [saleId],
  )
  return (
    <Loaded from={load}>
      {([catalogue, zone]) => children({ catalogue, zone: catalogue.sale.timeZone ?? zone })}
    </Loaded>
  )
}

export type CatalogueDialogProps = CatalogueProps & SnapshotControls

/** Opens a dialog on a snapshot of the catalogue, whose version lets the server detect a colleague's later edit. */
export function useCatalogueDialog({
  catalogue: { sale },
  zone,
}: SaleProps): (render: (props: CatalogueDialogProps) => JSX.Element) => Promise<void> {
  const { http } = useApp()
  const open = useSnapshotDialog(() => loadCatalogue(http, sale.id))
  return (render) => open((catalogue, controls) => render({ catalogue, zone, ...controls }))
}

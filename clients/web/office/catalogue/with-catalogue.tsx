/** Loads a sale with its lots for a page, and keeps them up to date. */
import type { ComponentChildren, JSX } from 'preact'
import { useRef } from 'preact/hooks'
import type { SaleId } from '../../../../protocol/ids.ts'
import type { App } from '../../base/app.ts'
import { zoneName } from '../../base/local-moment.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Loaded, useLoad } from '../../base/ui/load.tsx'
import { type Catalogue, loadCatalogue } from '../../staff/catalogue.ts'
import { useSaleChanges } from './use-sale-changes.ts'

/** Returns the organisation's time zone, or the browser's if none was chosen. */
export async function loadDefaultZone({ http, identity }: App): Promise<string> {
  if (identity?.roles.includes('operator')) return (await http.house()).settings.timeZone ?? zoneName()
  // Other staff cannot read the settings, and this route reports UTC for a zone that is not set.
  const { timeZone } = (await http.signInMethods()).organisation
  return timeZone === 'UTC' ? zoneName() : timeZone
}

export interface CatalogueProps {
  readonly catalogue: Catalogue
  readonly zone: string
  reload(): Promise<void>
}

type Content = (props: CatalogueProps) => ComponentChildren

export function WithCatalogue({
  saleId,
  followsBids = false,
  children,
}: {
  readonly saleId: SaleId
  /** For a page that shows the lots' prices. */
  readonly followsBids?: boolean
  readonly children: Content
}): JSX.Element {
  const app = useApp()
  const load = useLoad(() => Promise.all([loadCatalogue(app, saleId), loadDefaultZone(app)]))
  // A failed reload must not remove the page, which may hold unsaved changes.
  const last = useRef(load.data)
  last.current = load.data ?? last.current
  const [catalogue, zone = 'UTC'] = last.current ?? []
  return (
    <>
      <Loaded from={load}>{() => null}</Loaded>
      {catalogue && (
        <Followed
          catalogue={catalogue}
          zone={catalogue.sale.timeZone ?? zone}
          reload={load.reload}
          followsBids={followsBids}
          content={children}
        />
      )}
    </>
  )
}

interface FollowedProps extends CatalogueProps {
  readonly followsBids: boolean
  readonly content: Content
}

function Followed({ content, followsBids, ...props }: FollowedProps): ComponentChildren {
  useSaleChanges(props.catalogue.sale, props.reload, followsBids)
  return content(props)
}

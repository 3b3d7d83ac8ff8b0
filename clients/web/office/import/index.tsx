/** The catalogue import, for the sale's page. */
import type { JSX } from 'preact'
import type { SaleBody } from '../../../../protocol/sale-answers.ts'
import type { App } from '../../base/app.ts'
import { Embedded } from '../../base/ui/mount.tsx'
import { importPanel } from '../import.ts'

interface CatalogueImportProps {
  readonly app: App
  readonly sale: SaleBody
  /** Called when lots were added or changed, also after an interrupted import. */
  readonly onImported: () => unknown
}

/** A panel with its own heading. Render it inside `mount` or `preactView`. */
export function CatalogueImport({ app, sale, onImported }: CatalogueImportProps): JSX.Element {
  function create() {
    const stop = new AbortController()
    const element = importPanel(app, sale, stop.signal, async () => void (await onImported()))
    return { element, leave: () => stop.abort() }
  }
  return <Embedded create={create} />
}

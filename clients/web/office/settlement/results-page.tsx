/** The view of a sale's money that lists its results, lot by lot. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import { Permitted } from '../../staff/permissions.tsx'
import { WithCatalogue } from '../catalogue/with-catalogue.tsx'
import { SaleFrame } from '../frame/sale-frame.tsx'
import { PlatformImport } from '../platforms/platforms-panel.tsx'
import { SaleResults } from './results-panel.tsx'

export function ResultsPage({ saleId }: { readonly saleId: SaleId }): JSX.Element {
  const imports = useSignal(0)
  const turn = imports.value
  return (
    <WithCatalogue saleId={saleId}>
      {(props) => {
        const { sale } = props.catalogue
        const beside = !sale.draft && sale.mode !== 'silent' && (
          <Permitted to="results.import">
            <PlatformImport sale={sale} onImported={() => props.reload().then(() => imports.value++)} />
          </Permitted>
        )
        return (
          <SaleFrame saleId={saleId} sale={sale} current="results" beside={beside}>
            {!sale.draft && <SaleResults key={turn} {...props} />}
          </SaleFrame>
        )
      }}
    </WithCatalogue>
  )
}

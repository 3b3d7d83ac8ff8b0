/** The view of a sale's money that lists its results, lot by lot. */
import type { JSX } from 'preact'
import type { SaleId } from '../../../../protocol/ids.ts'
import { findTraits } from '../../../../protocol/sales/sale-kinds.ts'
import { Permitted } from '../../staff/permissions.tsx'
import { WithCatalogue } from '../catalogue/with-catalogue.tsx'
import { SaleFrame } from '../frame/sale-frame.tsx'
import { PlatformImport } from '../platforms/platforms-panel.tsx'
import { SaleResults } from './results-panel.tsx'

interface ResultsPageProps {
  readonly saleId: SaleId
  /** The name of the filter to start with. */
  readonly show: string | undefined
}

export function ResultsPage({ saleId, show }: ResultsPageProps): JSX.Element {
  return (
    <WithCatalogue saleId={saleId} omitsDraftLots>
      {(props) => {
        const { sale } = props.catalogue
        const beside = !sale.draft && !findTraits(sale).isFundraiser && (
          <Permitted to="results.import">
            <PlatformImport sale={sale} />
          </Permitted>
        )
        return (
          <SaleFrame saleId={saleId} sale={sale} current="results" beside={beside}>
            {!sale.draft && <SaleResults {...props} show={show} />}
          </SaleFrame>
        )
      }}
    </WithCatalogue>
  )
}

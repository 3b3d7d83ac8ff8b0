/** Downloads a sale's catalogue in the layout that the import reads back. */
import type { JSX } from 'preact'
import type { PurchasesBody, SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import { allPages } from '../../base/all-pages.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton } from '../../base/ui/form.tsx'
import { download } from '../../proofs/parts.ts'
import { loadCatalogue } from '../../staff/catalogue.ts'

export function Downloads({ sale: { id } }: { readonly sale: SaleBody }): JSX.Element {
  const app = useApp()
  async function save(format: 'xlsx' | 'csv'): Promise<void> {
    const [{ sale, lots }, { indexWinners, layOutLots }, { writeCsv, writeWorkbook }] = await Promise.all([
      loadCatalogue(app.http, id),
      import('../../../spreadsheets/catalogue/export-lots.ts'),
      import('../../../spreadsheets/tables/write.ts'),
    ])
    const sold = sale.draft
      ? []
      : await allPages<string, PurchasesBody>((query) => apiOf(app.http).listPurchases({ id, query }))
    const sheet = layOutLots(
      lots.map(({ view }) => view),
      {
        terms: new Map(lots.map(({ terms }) => [terms.lot, terms])),
        winners: indexWinners(sold.flatMap(({ purchases }) => purchases)),
      },
    )
    const content =
      format === 'csv' ? writeCsv(sheet, { hasByteOrderMark: true }) : await writeWorkbook([sheet])
    download(`${sale.title}.${format}`, [new Blob([content])])
  }
  return (
    <>
      <ActionButton label={t`Download as Excel`} onPress={() => save('xlsx')} />
      <ActionButton label={t`Download as CSV`} onPress={() => save('csv')} />
      <p class="hint">{t`The file includes the staff’s fields, so do not give it to bidders.`}</p>
    </>
  )
}

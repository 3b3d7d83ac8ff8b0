/** The sold lots of a sale, with each winner's contact details. */
import type { JSX } from 'preact'
import { addCapped } from '../../../protocol/money.ts'
import type { PurchasesBody, SaleBody } from '../../../protocol/sale-answers.ts'
import { money } from '../base/money-text.ts'
import { allPages } from '../base/panels.ts'
import { termsList } from '../base/terms-list.ts'
import { t } from '../base/text.ts'
import { Loaded, useLoad } from '../base/ui/load.tsx'
import { Embedded, useApp } from '../base/ui/mount.tsx'
import { Contact, Name, Panel } from './parts.tsx'
import { Table } from './table.tsx'

export function ResultsPanel({ sale: { currency, id } }: { readonly sale: SaleBody }): JSX.Element {
  const { http } = useApp()
  const list = useLoad(async () => {
    const pages = await allPages<string, PurchasesBody>((query) => http.purchases(id, query))
    return pages.flatMap(({ purchases }) => purchases)
  })
  const sum = (list.data ?? []).reduce((before, { total }) => addCapped(before, total), 0)
  return (
    <Panel title={t`Results`}>
      <Loaded from={list}>
        {(sold) => (
          <>
            <Table
              rows={sold}
              keyOf={({ lot, bidderId }) => `${lot} ${bidderId}`}
              empty={t`Nothing has been sold yet.`}
              columns={[
                [t`Lot`, ({ lot }) => lot],
                [t`Paddle`, ({ paddle }) => paddle],
                [t`Name`, ({ name, bidderId }) => <Name name={name ?? bidderId} />],
                [t`Contact`, (purchase) => <Contact {...purchase} />],
                [t`Hammer price`, ({ hammerPrice }) => money(hammerPrice, currency), 'end'],
                [t`Charges`, ({ hammerPrice, total }) => money(total - hammerPrice, currency), 'end'],
                [t`Total`, ({ total }) => money(total, currency), 'end'],
              ]}
            />
            {sold.length > 0 && (
              <Embedded key={sum} create={() => termsList([[t`All lots`, money(sum, currency)]])} />
            )}
          </>
        )}
      </Loaded>
    </Panel>
  )
}

/** The People page: everybody whom the organisation knows, across its sales. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SaleBody } from '../../../../protocol/sales/sale-answers.ts'
import { t } from '../../base/text.ts'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { loadHeldSales } from '../../staff/held-sales.ts'
import { ListBar } from '../../staff/list-bar.tsx'
import { ListPanel, PageHead, useIsOperator } from '../../staff/parts.tsx'
import { PeopleList, readWantedText, usePeople } from './people-list.tsx'
import { AddButton, DuplicatesButton, ListButtons, MailHint, useDialogs } from './person-actions.tsx'

export function PeoplePage(): JSX.Element {
  const sales = useLive((http) => loadHeldSales(http))
  return <Loaded from={sales}>{(rows) => <People sales={rows} />}</Loaded>
}

function People({ sales }: { readonly sales: readonly SaleBody[] }): JSX.Element {
  const search = useSignal(readWantedText())
  const list = usePeople(search.value, undefined)
  const dialogs = useDialogs({ sales, sale: undefined })
  const canAdd = useIsOperator() || sales.length > 0
  return (
    <>
      <PageHead
        title={t`People`}
        beside={canAdd && <ListButtons dialogs={dialogs} />}
        more={<DuplicatesButton dialogs={dialogs} />}
      >
        {canAdd && <AddButton dialogs={dialogs} />}
      </PageHead>
      {!canAdd && <p class="hint">{t`Create a sale first. You can then add people to it.`}</p>}
      <ListPanel title={t`Everyone, in all sales`}>
        <ListBar label={t`Search`} placeholder={t`Name, e-mail or phone`} search={search} />
        <PeopleList list={list} isSearching={search.value.trim() !== ''} />
      </ListPanel>
      <MailHint {...dialogs} />
      {dialogs.shown}
    </>
  )
}

/** The People page: everybody whom the organisation knows, across its sales. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { searchLengthMax } from '../../../../protocol/limits.ts'
import type { SaleBody } from '../../../../protocol/sale-answers.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { TextField } from '../../base/ui/form.tsx'
import { Loaded, useLoad } from '../../base/ui/load.tsx'
import { loadHeldSales } from '../../staff/held-sales.ts'
import { PageHead, Panel, useIsOperator } from '../../staff/parts.tsx'
import { PeopleList, readWantedText, usePeople } from './people-list.tsx'
import { AddButtons, DuplicatesButton, MailHint, PersonActions, useDialogs } from './person-actions.tsx'

export function PeoplePage(): JSX.Element {
  const app = useApp()
  const sales = useLoad(() => loadHeldSales(app))
  return <Loaded from={sales}>{(rows) => <People sales={rows} />}</Loaded>
}

function People({ sales }: { readonly sales: readonly SaleBody[] }): JSX.Element {
  const search = useSignal(readWantedText())
  const list = usePeople(search.value, undefined)
  const dialogs = useDialogs({ sales, sale: undefined }, list.reload)
  const canAdd = useIsOperator() || sales.length > 0
  return (
    <>
      <PageHead title={t`People`}>
        {canAdd && <AddButtons dialogs={dialogs} />}
        <DuplicatesButton dialogs={dialogs} />
      </PageHead>
      {!canAdd && <p class="hint">{t`Create a sale first. You can then add people to it.`}</p>}
      <MailHint {...dialogs} />
      <Panel title={t`Everyone, in all sales`}>
        <TextField
          label={t`Search`}
          name="search"
          type="search"
          value={search}
          maxLength={searchLengthMax}
          hint={t`By name, e-mail or phone. Paddles and tables are on each sale’s Guests page.`}
        />
        <PeopleList
          list={list}
          isSearching={search.value.trim() !== ''}
          actions={(person) => <PersonActions dialogs={dialogs} person={person} />}
        />
      </Panel>
      {dialogs.shown}
    </>
  )
}

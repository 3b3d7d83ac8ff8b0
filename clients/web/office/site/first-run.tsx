/** The two short pages that lead to a new sale: the organisation, which is asked once, and the sale itself. */

import type { ComponentChildren, JSX } from 'preact'
import type { HouseSettings } from '../../../../protocol/http/http-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import { hashOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Checkbox, Form } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { useSnapshot } from '../../base/ui/use-snapshot.ts'
import { More } from '../../staff/parts.tsx'
import { NewSaleForm } from '../catalogue/sale-form.tsx'
import { loadDefaultZone } from '../catalogue/with-catalogue.tsx'
import { LookFields, SiteFields, useSite } from './site-fields.tsx'

function Card({
  title,
  children,
}: {
  readonly title: string
  readonly children: ComponentChildren
}): JSX.Element {
  return (
    <section class="panel form stack first-run-card">
      <h1>{title}</h1>
      {children}
    </section>
  )
}

export function WelcomePage(): JSX.Element {
  const house = useLive((http) => apiOf(http).showHouse())
  return (
    <Card title={t`Your organisation`}>
      <Loaded from={house}>{({ settings }) => <OrganisationForm settings={settings} />}</Loaded>
    </Card>
  )
}

function OrganisationForm({ settings }: { readonly settings: HouseSettings }): JSX.Element {
  const app = useApp()
  const site = useSite(settings)
  const next = hashOf({ page: 'office', section: 'new-sale' })
  const asksForEmail =
    site.bind('organisationKind').value === 'saleroom' && settings.requiredContact === undefined
  async function save(): Promise<void> {
    await site.save()
    app.go(next)
  }
  return (
    <Form submit={t`Save and continue`} onSubmit={save} isLong>
      <SiteFields site={site} />
      {asksForEmail && (
        <Checkbox
          label={t`Bidders must give an e-mail address to register`}
          checked={site.bindRequired('email')}
        />
      )}
      <More>
        <LookFields site={site} />
      </More>
    </Form>
  )
}

export function NewSalePage(): JSX.Element {
  const app = useApp()
  const zone = useSnapshot(() => loadDefaultZone(app.http, app.identity))
  return (
    <Card title={t`New sale`}>
      <Loaded from={zone}>{(name) => <NewSaleForm zone={name} />}</Loaded>
      <p class="hint">
        {t`Is it only one thing?`} <a href={hashOf({ page: 'sell' })}>{t`Sell one item`}</a>
      </p>
    </Card>
  )
}

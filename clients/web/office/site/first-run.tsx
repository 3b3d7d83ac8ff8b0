/** The guided first run. It leads through the office's own pages, and each step has its own address. */
import { useSignal } from '@preact/signals'
import type { ComponentChildren, JSX } from 'preact'
import type { HouseSettings } from '../../../../protocol/http-answers.ts'
import type { SaleId } from '../../../../protocol/ids.ts'
import { firstRunSteps, hashOf, houseUrlOf, type Route } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton, Form } from '../../base/ui/form.tsx'
import { Loaded, useLoad } from '../../base/ui/load.tsx'
import { QrCode } from '../../base/ui/qr-code.tsx'
import { loadCatalogue } from '../../staff/catalogue.ts'
import { Link, LocalLinkWarning, useIsOperator } from '../../staff/parts.tsx'
import { PublishDialog, Schedule } from '../catalogue/publish.tsx'
import { NewSaleForm } from '../catalogue/sale-form.tsx'
import { SalePage } from '../catalogue/sale-page.tsx'
import { loadDefaultZone } from '../catalogue/sales-page.tsx'
import { PeoplePage } from '../people/people-page.tsx'
import { SiteFields, useSite } from './site-fields.tsx'

type Step = (typeof firstRunSteps)[number]

const labels: Readonly<Record<Step, string>> = {
  welcome: t`Organisation`,
  'new-sale': t`Kind of sale`,
  lots: t`Lots`,
  guests: t`Guests`,
  publish: t`Publish`,
}

const routeTo = (section: Step, saleId: string | undefined): Route => ({
  page: 'office',
  section,
  ...(saleId !== undefined && { saleId }),
})

interface StepProps {
  readonly step: Step
  /** Absent until the sale has been created. */
  readonly saleId: SaleId | undefined
}

export function FirstRun({ step, saleId }: StepProps): JSX.Element {
  const shown = step === 'welcome' || saleId !== undefined ? step : 'new-sale'
  return (
    <>
      <Steps step={shown} saleId={saleId} />
      <StepPage step={shown} saleId={saleId} />
    </>
  )
}

function Steps({ step, saleId }: StepProps): JSX.Element {
  const isOperator = useIsOperator()
  // Once the sale exists, its details are changed under Lots, so that no second sale is created.
  const isOpen = (one: Step): boolean =>
    one === 'welcome' ? isOperator : (one === 'new-sale') === (saleId === undefined)
  return (
    <nav class="first-run-steps" aria-label={t`Steps`}>
      <ol>
        {firstRunSteps.map((one, at) => (
          <li key={one} data-reached={at <= firstRunSteps.indexOf(step) || undefined}>
            {isOpen(one) ? (
              <a href={hashOf(routeTo(one, saleId))} aria-current={one === step ? 'step' : undefined}>
                {labels[one]}
              </a>
            ) : (
              <span>{labels[one]}</span>
            )}
          </li>
        ))}
      </ol>
    </nav>
  )
}

function StepPage({ step, saleId }: StepProps): JSX.Element {
  if (step === 'welcome') return <OrganisationStep next={routeTo(saleId ? 'lots' : 'new-sale', saleId)} />
  if (saleId === undefined) return <SaleStep />
  if (step === 'publish') return <PublishStep saleId={saleId} />
  if (step === 'guests') return <GuestsStep saleId={saleId} />
  return (
    <>
      <SalePage id={saleId} onlyLots />
      <Continue to={routeTo('guests', saleId)} />
    </>
  )
}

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

function Continue({ to, hint }: { readonly to: Route; readonly hint?: string | undefined }): JSX.Element {
  return (
    <div class="actions first-run-next">
      {hint && <p class="hint">{hint}</p>}
      <a class="button button-primary" href={hashOf(to)}>{t`Continue`}</a>
    </div>
  )
}

function OrganisationStep({ next }: { readonly next: Route }): JSX.Element {
  const { http } = useApp()
  const house = useLoad(() => http.house())
  return (
    <Card title={t`Your organisation`}>
      <Loaded from={house}>{({ settings }) => <OrganisationForm settings={settings} next={next} />}</Loaded>
    </Card>
  )
}

function OrganisationForm({
  settings,
  next,
}: {
  readonly settings: HouseSettings
  readonly next: Route
}): JSX.Element {
  const app = useApp()
  const site = useSite(settings)
  return (
    <Form submit={t`Save and continue`} onSubmit={() => site.save().then(() => app.go(hashOf(next)))}>
      <SiteFields site={site} />
    </Form>
  )
}

function SaleStep(): JSX.Element {
  const app = useApp()
  const zone = useLoad(() => loadDefaultZone(app))
  return (
    <Card title={t`Your sale`}>
      <Loaded from={zone}>
        {(name) => (
          <NewSaleForm
            zone={name}
            title={t`Our first auction`}
            onCreated={(id) => app.go(hashOf(routeTo('lots', id)))}
          />
        )}
      </Loaded>
    </Card>
  )
}

function GuestsStep({ saleId }: { readonly saleId: SaleId }): JSX.Element {
  const { http } = useApp()
  const isOptional = useLoad(() => http.signInMethods()).data?.registration
  return (
    <>
      <PeoplePage saleId={saleId} />
      <Continue
        to={routeTo('publish', saleId)}
        hint={
          isOptional
            ? t`This step is optional, because guests can also register on their own phones.`
            : undefined
        }
      />
    </>
  )
}

function PublishStep({ saleId: id }: { readonly saleId: SaleId }): JSX.Element {
  const app = useApp()
  const isAsking = useSignal(false)
  const load = useLoad(() =>
    Promise.all([loadCatalogue(app, id), loadDefaultZone(app), app.http.signInMethods()]),
  )
  async function ask(): Promise<void> {
    await load.reload()
    isAsking.value = true
  }
  function close(): void {
    isAsking.value = false
    void load.reload()
  }
  return (
    <Loaded from={load}>
      {([catalogue, defaultZone, { email, publicUrl = houseUrlOf(location.href) }]) => {
        const { draft, timeZone: zone = defaultZone, unpublishedLots } = catalogue.sale
        const address = `${publicUrl}/${hashOf({ page: 'sale', id })}`
        return draft || unpublishedLots !== undefined ? (
          <Card title={t`Ready to publish`}>
            <Schedule catalogue={catalogue} zone={zone} />
            <div class="actions">
              <ActionButton class="button button-primary" label={t`Publish`} onPress={ask} />
              <Link to={{ page: 'sale', id }} label={t`Preview`} />
            </div>
            {isAsking.value && <PublishDialog catalogue={catalogue} zone={zone} onClose={close} />}
          </Card>
        ) : (
          <Card title={t`Your sale is open to guests`}>
            <p>{t`Guests scan this code, or open the address below.`}</p>
            <QrCode text={address} label={t`QR code for the sale`} />
            <a class="first-run-address" href={address}>
              {address}
            </a>
            <LocalLinkWarning url={address} />
            <div class="actions">
              <a class="button button-primary" href={hashOf({ page: 'manage', id })}>{t`Manage the sale`}</a>
              {email && (
                <Link to={{ page: 'office', section: 'people', saleId: id }} label={t`Invite guests`} />
              )}
            </div>
          </Card>
        )
      }}
    </Loaded>
  )
}

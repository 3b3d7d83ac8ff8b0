/** The fields that make the site the organisation's own. The Organisation page and the welcome page share them. */

import { type Signal, useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { HouseSettings } from '../../../../protocol/http/http-answers.ts'
import type { HouseHttp } from '../../../core/index.ts'
import { messageOf } from '../../base/errors.ts'
import { zoneName } from '../../base/local-moment.ts'
import { organisation } from '../../base/organisation.ts'
import { pictureAddress } from '../../base/picture-address.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { type Bound, Field, TextField } from '../../base/ui/form.tsx'
import { listCurrencies, listTimeZones, SelectField } from '../../staff/parts.tsx'
import { uploadLogo } from './logo-upload.ts'
import './site.css'

/** The accent in tokens.css. */
const defaultColour = '#12664f'

interface Site {
  readonly name: Signal<string>
  readonly zone: Signal<string>
  readonly logo: Signal<string>
  readonly colour: Signal<string>
  readonly currency: Signal<string>
  readonly kind: Signal<NonNullable<HouseSettings['organisationKind']> | ''>
  readonly paperSize: Signal<NonNullable<HouseSettings['paperSize']> | ''>
  /** A new auction house requires it until staff say otherwise, because it must be able to reach its winners. */
  readonly requiresEmail: Bound<boolean>
  /** The latest upload of a logo. Saving waits for it. */
  readonly upload: Signal<Promise<void> | undefined>
  readonly isZoneSet: boolean
  /** Saves these fields together with `others`, and applies them to the page. */
  save(others?: Parameters<HouseHttp['configureHouse']>[0]): Promise<void>
}

export function useSite(settings: HouseSettings): Site {
  const { http } = useApp()
  const isNew = settings.organisationName === undefined && settings.requiredContact === undefined
  const emailChoice = useSignal(settings.requiredContact?.includes('email'))
  const site: Site = {
    name: useSignal(settings.organisationName ?? ''),
    zone: useSignal(settings.timeZone ?? zoneName()),
    logo: useSignal(settings.logo ?? ''),
    colour: useSignal(settings.colour ?? defaultColour),
    currency: useSignal(settings.currency ?? organisation.value?.currency ?? 'USD'),
    kind: useSignal(settings.organisationKind ?? ''),
    paperSize: useSignal(settings.paperSize ?? ''),
    requiresEmail: {
      get value() {
        return emailChoice.value ?? (isNew && site.kind.value === 'saleroom')
      },
      set value(isRequired) {
        emailChoice.value = isRequired
      },
    },
    upload: useSignal(undefined),
    isZoneSet: settings.timeZone !== undefined,
    async save(others = {}) {
      await site.upload.value
      const colour = site.colour.value === defaultColour ? '' : site.colour.value
      await http.configureHouse({
        organisationName: site.name.value.trim(),
        timeZone: site.zone.value,
        logo: site.logo.value,
        colour,
        currency: site.currency.value,
        organisationKind: site.kind.value,
        paperSize: site.paperSize.value,
        ...others,
      })
    },
  }
  return site
}

export function SiteFields({ site }: { readonly site: Site }): JSX.Element {
  return (
    <>
      <TextField
        label={t`Organisation name`}
        name="organisationName"
        value={site.name}
        maxLength={120}
        hint={t`Bidders see it on every page and in every e-mail.`}
      />
      <div class="field-pair">
        <SelectField
          label={t`We are`}
          name="organisationKind"
          value={site.kind}
          options={[
            ['charity', t`A charity`],
            ['saleroom', t`An auction house`],
            ['', t`Something else, or both`],
          ]}
          hint={t`The office shows what your kind of organisation uses.`}
        />
        <SelectField
          label={t`Currency`}
          name="currency"
          value={site.currency}
          options={listCurrencies(site.currency.value)}
          hint={t`For new sales.`}
        />
      </div>
    </>
  )
}

/** The fields that have good defaults. */
export function LookFields({ site }: { readonly site: Site }): JSX.Element {
  return (
    <>
      <div class="field-pair">
        <LogoField site={site} />
        <Field
          label={t`Colour`}
          name="colour"
          hint={t`Buttons and links use it, darker or lighter where text would be hard to read.`}
        >
          {(control) => (
            <input
              {...control}
              class="site-colour"
              type="color"
              value={site.colour.value}
              onInput={(event) => {
                site.colour.value = event.currentTarget.value
              }}
            />
          )}
        </Field>
      </div>
      <div class="field-pair">
        <SelectField
          label={t`Time zone`}
          name="timeZone"
          value={site.zone}
          options={listTimeZones(site.zone.value)}
          hint={
            site.isZoneSet
              ? t`E-mail, invoices and accounts use this zone.`
              : t`Suggested by your browser. E-mail uses UTC until you save.`
          }
        />
        <SelectField
          label={t`Paper size`}
          name="paperSize"
          value={site.paperSize}
          options={[
            ['', t`As usual where the sale is held`],
            ['a4', 'A4'],
            ['letter', t`US Letter`],
          ]}
        />
      </div>
    </>
  )
}

function LogoField({ site: { logo, upload } }: { readonly site: Site }): JSX.Element {
  const app = useApp()
  async function choose(input: HTMLInputElement): Promise<void> {
    const file = input.files?.[0]
    if (file === undefined) return
    try {
      logo.value = await uploadLogo(app.http, file)
    } catch (error) {
      app.say(messageOf(error), 'bad')
    }
    input.value = ''
  }
  return (
    <Field label={t`Logo`} name="logo" hint={t`It is also the icon in the browser’s tab.`}>
      {(control) => (
        <div class="site-logo">
          {logo.value !== '' && <img class="brand-logo" src={pictureAddress(logo.value)} alt="" />}
          <input
            {...control}
            type="file"
            accept="image/*"
            onChange={(event) => {
              upload.value = choose(event.currentTarget)
            }}
          />
          {logo.value !== '' && (
            <button
              type="button"
              class="button button-small button-quiet"
              onClick={() => {
                logo.value = ''
              }}
            >{t`Remove the logo`}</button>
          )}
        </div>
      )}
    </Field>
  )
}

/** The fields that make the site the organisation's own. The Organisation page and the welcome page share them. */

import { type Signal, useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { HouseSettings } from '../../../../protocol/http/http-answers.ts'
import type { HttpRequestOf } from '../../../../protocol/http/http-bodies.ts'
import type { ContactField } from '../../../../protocol/office/organisation.ts'
import { messageOf } from '../../base/errors.ts'
import { zoneName } from '../../base/local-moment.ts'
import { organisation } from '../../base/organisation.ts'
import { pictureAddress } from '../../base/picture-address.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { type Bound, Field, TextField } from '../../base/ui/form.tsx'
import { type Edits, findChanges, isEmpty, isSame, useEdits } from '../../staff/edits.ts'
import { listCurrencies, listTimeZones, SelectField } from '../../staff/parts.tsx'
import { uploadLogo } from './logo-upload.ts'
import './site.css'
import { apiOf } from '../../../core/api/index.ts'

/** The accent in tokens.css. */
const defaultColour = '#12664f'

/** The settings as the fields show them, with a suggestion for a time zone or a currency that is not set. */
const formatSite = (settings: HouseSettings) => ({
  organisationName: settings.organisationName ?? '',
  timeZone: settings.timeZone ?? zoneName(),
  logo: settings.logo ?? '',
  colour: settings.colour ?? defaultColour,
  currency: settings.currency ?? organisation.value?.currency ?? 'USD',
  organisationKind: settings.organisationKind ?? ('' as const),
  paperSize: settings.paperSize ?? ('' as const),
})

interface Site extends Pick<Edits<ReturnType<typeof formatSite>>, 'bind'> {
  /** Whether a bidder must give this detail to register. */
  bindRequired(field: ContactField): Bound<boolean>
  /** The latest upload of a logo. Saving waits for it. */
  readonly upload: Signal<Promise<void> | undefined>
  readonly isZoneSet: boolean
  /** Saves the edited fields and the suggestions, together with `others`. */
  save(others?: HttpRequestOf<'configureHouse'>): Promise<void>
}

/** `settings` must be live, so that a suggestion gives way to a colleague's choice. */
export function useSite(settings: HouseSettings): Site {
  const { http } = useApp()
  const stored = formatSite(settings)
  const edits = useEdits(stored)
  const upload = useSignal<Promise<void> | undefined>(undefined)

  const { requiredContact = [] } = settings
  const isNew = settings.organisationName === undefined && settings.requiredContact === undefined
  const required = useEdits({
    // A new auction house requires it until staff say otherwise, because it must be able to reach its winners.
    email: requiredContact.includes('email') || (isNew && edits.values.organisationKind === 'saleroom'),
    phone: requiredContact.includes('phone'),
    postalAddress: requiredContact.includes('postalAddress'),
  })

  async function save(others = {}): Promise<void> {
    await upload.value

    // The upload may have ended after this form was last drawn.
    const values = { ...edits.values, logo: edits.bind('logo').value }
    const wanted = (['email', 'phone', 'postalAddress'] as const).filter((field) => required.values[field])
    const changes = {
      ...(settings.timeZone === undefined && { timeZone: values.timeZone }),
      ...(settings.currency === undefined && { currency: values.currency }),
      ...findChanges(stored, { ...values, organisationName: values.organisationName.trim() }),
      ...(!isSame(wanted, requiredContact) && { requiredContact: wanted }),
      ...others,
    }
    if (changes.colour === defaultColour) changes.colour = ''

    if (!isEmpty(changes)) await apiOf(http).configureHouse({ body: changes })
    edits.clear()
    required.clear()
  }

  return {
    bind: edits.bind,
    bindRequired: required.bind,
    upload,
    isZoneSet: settings.timeZone !== undefined,
    save,
  }
}

export function SiteFields({ site }: { readonly site: Site }): JSX.Element {
  return (
    <>
      <TextField
        label={t`Organisation name`}
        name="organisationName"
        value={site.bind('organisationName')}
        maxLength={120}
        hint={t`Bidders see it on every page and in every e-mail.`}
      />
      <div class="field-pair">
        <SelectField
          label={t`We are`}
          name="organisationKind"
          value={site.bind('organisationKind')}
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
          value={site.bind('currency')}
          options={listCurrencies(site.bind('currency').value)}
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
              value={site.bind('colour').value}
              onInput={(event) => {
                site.bind('colour').value = event.currentTarget.value
              }}
            />
          )}
        </Field>
      </div>
      <div class="field-pair">
        <SelectField
          label={t`Time zone`}
          name="timeZone"
          value={site.bind('timeZone')}
          options={listTimeZones(site.bind('timeZone').value)}
          hint={
            site.isZoneSet
              ? t`E-mail, invoices and accounts use this zone.`
              : t`Suggested by your browser. E-mail uses UTC until you save.`
          }
        />
        <SelectField
          label={t`Paper size`}
          name="paperSize"
          value={site.bind('paperSize')}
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

function LogoField({ site: { bind, upload } }: { readonly site: Site }): JSX.Element {
  const app = useApp()
  const logo = bind('logo')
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

/** The Organisation page: name and look, time zone, invoice details, required contact details, and the state of e-mail. */
import type { JSX } from 'preact'
import type { HouseSettings } from '../../../protocol/http/http-answers.ts'
import { apiOf } from '../../core/api/index.ts'
import { isCharity } from '../base/organisation.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { Checkbox, FieldError, Form, TextField } from '../base/ui/form.tsx'
import { Loaded } from '../base/ui/load.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { useEdits } from '../staff/edits.ts'
import { PageHead, Panel } from '../staff/parts.tsx'
import { MailPanel } from './mail-panel.tsx'
import { LookFields, SiteFields, useSite } from './site/site-fields.tsx'

export function OrganisationPage(): JSX.Element {
  const house = useLive((http) => apiOf(http).showHouse())
  return (
    <>
      <PageHead title={t`Organisation`} />
      <Panel title={t`Details`}>
        <Loaded from={house}>{({ settings }) => <SettingsForm settings={settings} />}</Loaded>
      </Panel>
      <MailPanel />
      {isCharity() && (
        <p class="hint">
          <a
            href={hashOf({ page: 'office', section: 'consignors' })}
          >{t`Do you sell lots for others, and pay them a share?`}</a>
        </p>
      )}
    </>
  )
}

function readDays(text: string): number {
  const days = Number(text)
  if (Number.isInteger(days) && days >= 0 && days <= 365) return days
  throw new FieldError('paymentDays', t`Enter a number of days from 0 to 365.`)
}

function SettingsForm({ settings }: { readonly settings: HouseSettings }): JSX.Element {
  const site = useSite(settings)
  const { bind, changes, clear } = useEdits({
    address: settings.address ?? '',
    taxId: settings.taxId ?? '',
    contactEmail: settings.contactEmail ?? '',
    publicContact: settings.publicContact ?? '',
    paymentInstructions: settings.paymentInstructions ?? '',
    receiptWording: settings.receiptWording ?? '',
    paymentDays: String(settings.paymentDays ?? ''),
  })
  const required = [
    ['email', t`E-mail`],
    ['phone', t`Phone`],
    ['postalAddress', t`Postal address`],
  ] as const

  async function save(): Promise<string> {
    const { paymentDays, taxId, ...texts } = changes
    await site.save({
      ...texts,
      ...(taxId !== undefined && { taxId: taxId.trim() }),
      ...(paymentDays !== undefined && { paymentDays: readDays(paymentDays) }),
    })
    clear()
    return t`Saved.`
  }

  return (
    <Form submit={t`Save`} onSubmit={save} isLong>
      <SiteFields site={site} />
      <LookFields site={site} />
      <TextField
        label={t`Public contact details`}
        name="publicContact"
        value={bind('publicContact')}
        rows={3}
        maxLength={500}
        hint={t`Everybody sees these at the foot of each page. Give each detail its own line.`}
        optional
      />
      <div class="field-pair">
        <TextField label={t`Address on invoices`} name="address" value={bind('address')} rows={4} />
        <TextField
          label={t`How to pay`}
          name="paymentInstructions"
          value={bind('paymentInstructions')}
          rows={4}
          maxLength={1000}
          hint={t`Bank details, or where and when to pay. Buyers see this with an unpaid invoice.`}
        />
        <TextField
          label={t`Days until an invoice is due`}
          name="paymentDays"
          value={bind('paymentDays')}
          inputMode="numeric"
          optional
        />
      </div>
      <div class="field-pair">
        <TextField label={t`Tax or charity number`} name="taxId" value={bind('taxId')} maxLength={64} />
        <TextField
          label={t`Contact for buyers`}
          name="contactEmail"
          value={bind('contactEmail')}
          inputMode="email"
          hint={t`An e-mail address. It is printed on invoices.`}
        />
      </div>
      <TextField
        label={t`Tax wording on receipts`}
        name="receiptWording"
        value={bind('receiptWording')}
        rows={3}
        hint={t`For example, your tax-exempt status. Check what your country requires.`}
      />
      <fieldset class="office-choices">
        <legend class="field-label">{t`To register, bidders must give their name and:`}</legend>
        {required.map(([field, label]) => (
          <Checkbox key={field} label={label} checked={site.bindRequired(field)} />
        ))}
      </fieldset>
    </Form>
  )
}

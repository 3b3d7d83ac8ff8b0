/** The Organisation page: name and look, time zone, invoice details, required contact details, and the state of e-mail. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { HouseSettings } from '../../../protocol/http/http-answers.ts'
import type { ContactField } from '../../../protocol/office/organisation.ts'
import { isCharity } from '../base/organisation.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Checkbox, FieldError, Form, TextField } from '../base/ui/form.tsx'
import { Loaded } from '../base/ui/load.tsx'
import { useSnapshot } from '../base/ui/use-snapshot.ts'
import { PageHead, Panel } from '../staff/parts.tsx'
import { MailPanel } from './mail-panel.tsx'
import { LookFields, SiteFields, useSite } from './site/site-fields.tsx'

export function OrganisationPage(): JSX.Element {
  const { http } = useApp()
  const house = useSnapshot(() => http.house())
  return (
    <>
      <PageHead title={t`Organisation`} />
      <Panel title={t`Details`}>
        <Loaded from={house}>
          {({ settings }) => <SettingsForm settings={settings} onSaved={house.retake} />}
        </Loaded>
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

function SettingsForm({
  settings,
  onSaved,
}: {
  readonly settings: HouseSettings
  readonly onSaved: () => Promise<void>
}): JSX.Element {
  const site = useSite(settings)
  const address = useSignal(settings.address ?? '')
  const taxId = useSignal(settings.taxId ?? '')
  const contactEmail = useSignal(settings.contactEmail ?? '')
  const publicContact = useSignal(settings.publicContact ?? '')
  const paymentInstructions = useSignal(settings.paymentInstructions ?? '')
  const receiptWording = useSignal(settings.receiptWording ?? '')
  const paymentDays = useSignal(String(settings.paymentDays ?? ''))
  const isRequired = (field: ContactField): boolean => settings.requiredContact?.includes(field) === true
  const required = [
    ['email', t`E-mail`, site.requiresEmail],
    ['phone', t`Phone`, useSignal(isRequired('phone'))],
    ['postalAddress', t`Postal address`, useSignal(isRequired('postalAddress'))],
  ] as const
  async function save(): Promise<string> {
    const days = Number(paymentDays.value)
    if (!Number.isInteger(days) || days < 0 || days > 365)
      throw new FieldError('paymentDays', t`Enter a number of days from 0 to 365.`)
    await site.save({
      paymentDays: days,
      address: address.value,
      taxId: taxId.value.trim(),
      contactEmail: contactEmail.value,
      publicContact: publicContact.value,
      paymentInstructions: paymentInstructions.value,
      receiptWording: receiptWording.value,
      requiredContact: required.filter(([, , checked]) => checked.value).map(([field]) => field),
    })
    await onSaved()
    return t`Saved.`
  }
  return (
    <Form submit={t`Save`} onSubmit={save} isLong>
      <SiteFields site={site} />
      <LookFields site={site} />
      <TextField
        label={t`Public contact details`}
        name="publicContact"
        value={publicContact}
        rows={3}
        maxLength={500}
        hint={t`Everybody sees these at the foot of each page. Give each detail its own line.`}
        optional
      />
      <div class="field-pair">
        <TextField label={t`Address on invoices`} name="address" value={address} rows={4} />
        <TextField
          label={t`How to pay`}
          name="paymentInstructions"
          value={paymentInstructions}
          rows={4}
          maxLength={1000}
          hint={t`Bank details, or where and when to pay. Buyers see this with an unpaid invoice.`}
        />
        <TextField
          label={t`Days until an invoice is due`}
          name="paymentDays"
          value={paymentDays}
          inputMode="numeric"
          optional
        />
      </div>
      <div class="field-pair">
        <TextField label={t`Tax or charity number`} name="taxId" value={taxId} maxLength={64} />
        <TextField
          label={t`Contact for buyers`}
          name="contactEmail"
          value={contactEmail}
          inputMode="email"
          hint={t`An e-mail address. It is printed on invoices.`}
        />
      </div>
      <TextField
        label={t`Tax wording on receipts`}
        name="receiptWording"
        value={receiptWording}
        rows={3}
        hint={t`For example, your tax-exempt status. Check what your country requires.`}
      />
      <fieldset class="office-choices">
        <legend class="field-label">{t`To register, bidders must give their name and:`}</legend>
        {required.map(([field, label, checked]) => (
          <Checkbox key={field} label={label} checked={checked} />
        ))}
      </fieldset>
    </Form>
  )
}

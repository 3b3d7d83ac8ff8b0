/** The Organisation page: name, time zone, required contact details, and the state of e-mail. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { HouseSettings } from '../../../protocol/http-answers.ts'
import type { ContactField } from '../../../protocol/organisation.ts'
import { zoneName } from '../base/local-moment.ts'
import { t } from '../base/text.ts'
import { Checkbox, Form, TextField } from '../base/ui/form.tsx'
import { Loaded, useLoad } from '../base/ui/load.tsx'
import { useApp } from '../base/ui/mount.tsx'
import { MailPanel } from './mail-panel.tsx'
import { listTimeZones, PageHead, Panel, SelectField } from './parts.tsx'

export function OrganisationPage(): JSX.Element {
  const { http } = useApp()
  const house = useLoad(() => http.house())
  return (
    <>
      <PageHead title={t`Organisation`} />
      <Panel title={t`Settings`}>
        <Loaded from={house}>
          {({ settings }) => <SettingsForm settings={settings} onSaved={house.reload} />}
        </Loaded>
      </Panel>
      <MailPanel />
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
  const { http } = useApp()
  const name = useSignal(settings.organisationName ?? '')
  const zone = useSignal(settings.timeZone ?? zoneName())
  const isRequired = (field: ContactField): boolean => settings.requiredContact?.includes(field) === true
  const required = [
    ['email', t`E-mail`, useSignal(isRequired('email'))],
    ['phone', t`Phone`, useSignal(isRequired('phone'))],
    ['postalAddress', t`Postal address`, useSignal(isRequired('postalAddress'))],
  ] as const
  async function save(): Promise<string> {
    await http.configureHouse({
      organisationName: name.value.trim(),
      timeZone: zone.value,
      requiredContact: required.filter(([, , checked]) => checked.value).map(([field]) => field),
    })
    await onSaved()
    return t`Saved.`
  }
  return (
    <Form submit={t`Save`} onSubmit={save}>
      <div class="field-pair">
        <TextField
          label={t`Organisation name`}
          name="organisationName"
          value={name}
          maxLength={120}
          hint={t`Bidders see it in every e-mail.`}
        />
        <SelectField
          label={t`Time zone`}
          name="timeZone"
          value={zone}
          options={listTimeZones(zone.value)}
          hint={
            settings.timeZone === undefined
              ? t`Suggested by your browser. E-mail uses UTC until you save.`
              : t`Times in e-mail use this zone.`
          }
        />
      </div>
      <fieldset class="office-choices">
        <legend class="field-label">{t`To register, bidders must give their name and:`}</legend>
        {required.map(([field, label, checked]) => (
          <Checkbox key={field} label={label} checked={checked} />
        ))}
      </fieldset>
    </Form>
  )
}

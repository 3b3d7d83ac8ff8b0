/** The operator's page. Panels that an organiser needs come before those for technical staff. */
import type { JSX } from 'preact'
import { recoveryMsDefault } from '../../../../protocol/auctions/recovery.ts'
import type { HouseSettings } from '../../../../protocol/http/http-answers.ts'
import { apiOf } from '../../../core/api/index.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { isEmpty, useEdits } from '../../staff/edits.ts'
import { PageHead, Panel } from '../../staff/parts.tsx'
import { BlocksPanel, LinkPanel, RevokePanel } from './access.tsx'
import { BackupPanel } from './backup.tsx'
import { DeadLettersPanel, WebhooksPanel } from './notifications.tsx'

const timeSettings = [
  ['outageThresholdMs', t`Outage threshold (seconds)`, 1_000],
  ['outageExtensionMinMs', t`Extension after an outage (seconds)`, 1_000],
  ['recoveryMs', t`Recovery time (seconds)`, 1_000],
  ['archiveAfterMs', t`Archive ended lots after (days)`, 86_400_000],
] as const

export function AdministrationPage(): JSX.Element {
  const house = useLive((http) => apiOf(http).showHouse())
  return (
    <>
      <PageHead title={t`Administration`} />
      <BackupPanel />
      <BlocksPanel />
      <LinkPanel />
      <RevokePanel />
      <DeadLettersPanel />
      <WebhooksPanel />
      <Panel title={t`Outages and archive`}>
        <Loaded from={house}>{({ settings }) => <SettingsForm stored={settings} />}</Loaded>
      </Panel>
    </>
  )
}

/** Only edited settings are sent, so that another operator's changes are kept. */
function SettingsForm({ stored }: { readonly stored: HouseSettings }): JSX.Element {
  const { http } = useApp()
  const shown = { recoveryMs: recoveryMsDefault, ...stored }
  const edits = useEdits(
    Object.fromEntries(timeSettings.map(([name, , unitMs]) => [name, String(shown[name] / unitMs)])),
  )
  async function save(): Promise<string> {
    const changes: Record<string, number> = {}
    for (const [name, , unitMs] of timeSettings) {
      const text = edits.changes[name]?.trim().replace(',', '.')
      if (text === undefined) continue
      if (!/^\d+(\.\d+)?$/.test(text)) throw new FieldError(name, t`Enter a number.`)
      changes[name] = Math.round(Number(text) * unitMs)
    }
    if (!isEmpty(changes)) await apiOf(http).configureHouse({ body: changes })
    edits.clear()
    return t`Saved.`
  }
  return (
    <Form submit={t`Save`} onSubmit={save}>
      <p class="hint">{t`If Martillo is down for longer than the threshold, open lots are extended when it is back.`}</p>
      <p class="hint">{t`After a server fails, no lot closes for the recovery time. Enter 0 for hard deadlines.`}</p>
      <div class="field-pair">
        {timeSettings.map(([name, label]) => (
          <TextField key={name} label={label} name={name} value={edits.bind(name)} inputMode="decimal" />
        ))}
      </div>
    </Form>
  )
}

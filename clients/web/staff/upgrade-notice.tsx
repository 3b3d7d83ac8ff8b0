/** Tells staff that features are still off after an upgrade, and lets an operator switch them on. */
import type { JSX } from 'preact'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton } from '../base/ui/form.tsx'
import { Panel, useIsOperator } from './parts.tsx'

export function UpgradeNotice(): JSX.Element {
  const app = useApp()
  const isOperator = useIsOperator()
  async function upgrade(): Promise<void> {
    const question = t`Switch the new features on? After this, you cannot go back to the previous version of Martillo.`
    if (!(await app.ask(question, t`Switch on`))) return
    await app.http.configureHouse({ features: 'all' })
    app.say(t`The new features are on.`, 'good')
  }
  return (
    <Panel title={t`Finish the upgrade`}>
      <p>{t`This version has new features and fixes that wait to be switched on.`}</p>
      {isOperator ? (
        <div class="actions">
          <ActionButton label={t`Switch the new features on`} onPress={upgrade} />
        </div>
      ) : (
        <p>{t`Ask an operator to switch them on.`}</p>
      )}
    </Panel>
  )
}

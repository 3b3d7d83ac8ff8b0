/** Tells an operator what keeps the features of a new release off, and offers to switch them on now. */
import type { JSX } from 'preact'
import { apiOf } from '../../../core/api/index.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton } from '../../base/ui/form.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { Panel } from '../../staff/parts.tsx'
import { describeCheck } from './readiness.tsx'

export function UpgradeNotice(): JSX.Element {
  const app = useApp()
  const checks = useLive((http) => apiOf(http).showReadiness()).data?.checks
  const wait = checks?.find(({ name }) => name === 'upgrade')

  async function upgrade(): Promise<void> {
    const question = t`Switch the new features on? After this, you cannot go back to the previous version of Martillo.`
    if (!(await app.ask(question, t`Switch on`))) return
    await apiOf(app.http).configureHouse({ body: { features: 'all' } })
    app.say(t`The new features are on.`, 'good')
  }

  return (
    <Panel title={t`Finish the upgrade`}>
      <p class="setup-text">
        {wait ? describeCheck(wait) : t`This version has new features and fixes that wait to be switched on.`}
      </p>
      {wait?.code !== 'upgrade_outdated' && (
        <div class="actions">
          <ActionButton label={t`Switch the new features on`} onPress={upgrade} />
        </div>
      )}
    </Panel>
  )
}

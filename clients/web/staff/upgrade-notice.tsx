/** Tells staff which features are still off after an upgrade, and lets an operator switch them on. */
import type { JSX } from 'preact'
import { isFeatureOn } from '../base/features.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton } from '../base/ui/form.tsx'
import { Panel, useIsOperator } from './parts.tsx'

export function UpgradeNotice(): JSX.Element {
  const app = useApp()
  const isOperator = useIsOperator()
  const hasPeople = isFeatureOn('people')
  const hasCatalogue = isFeatureOn('catalogue')
  const hasInvoices = isFeatureOn('invoices')
  const hasSaleDay = isFeatureOn('sale_day')
  async function upgrade(): Promise<void> {
    const question = t`Switch the new features on? After this, you cannot go back to the previous version of Martillo.`
    if (!(await app.ask(question, t`Switch on`))) return
    await app.http.configureHouse({ features: 'all' })
    app.say(t`The new features are on.`, 'good')
  }
  return (
    <Panel title={t`Finish the upgrade`}>
      <p>{t`This version has new features and fixes that wait to be switched on.`}</p>
      {!hasCatalogue && <p>{t`Drafts, editing and private fields are still off.`}</p>}
      {!hasPeople && <p>{t`Contact details, staff invitations and e-mail are still off.`}</p>}
      {!hasInvoices && <p>{t`Checkout, invoices and settlement are still off.`}</p>}
      {!hasSaleDay && <p>{t`Silent and live sales, donations and your own logo are still off.`}</p>}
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

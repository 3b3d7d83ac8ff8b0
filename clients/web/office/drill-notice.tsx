/** Tells staff that this copy has no effect outside, and lets an operator make it the real deployment. */
import type { JSX } from 'preact'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton } from '../base/ui/form.tsx'
import { Panel, useIsOperator } from '../staff/parts.tsx'

export function DrillNotice({ onEnded }: { readonly onEnded: () => Promise<void> }): JSX.Element {
  const app = useApp()
  const isOperator = useIsOperator()
  async function end(): Promise<void> {
    const question = t`Have you stopped the original server? All waiting e-mail, card charges and orders will go out now, including those from trial bids. This cannot be undone.`
    if (!(await app.ask(question, t`End drill mode`))) return
    await app.http.endDrill()
    app.say(t`Drill mode has ended.`, 'good')
    await onEnded()
  }
  return (
    <Panel title={t`Drill mode`}>
      <p>{t`This is a copy. It sends no messages, charges no cards, ships no orders and is not backed up.`}</p>
      <p>{t`If it replaces the original server, an operator must stop the original and end drill mode.`}</p>
      {isOperator && (
        <div class="actions">
          <ActionButton label={t`End drill mode`} onPress={end} />
        </div>
      )}
    </Panel>
  )
}

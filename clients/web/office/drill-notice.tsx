/** Tells staff that this server has no effect outside, and lets an operator make it the real deployment. */
import type { JSX } from 'preact'
import { apiOf } from '../../core/api/index.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton } from '../base/ui/form.tsx'
import { Panel, useIsOperator } from '../staff/parts.tsx'

const ofCopy = {
  title: t`Drill mode`,
  effect: t`This is a copy. It sends no messages, charges no cards, ships no orders and is not backed up.`,
  advice: t`If it replaces the original server, an operator must stop the original and end drill mode.`,
  action: t`End drill mode`,
  question: t`Have you stopped the original server? All waiting e-mail, card charges and orders will go out now, including those from trial bids. This cannot be undone.`,
}

const ofReplaced = {
  title: t`This server was replaced`,
  effect: t`A copy that was restored from its backup has taken over. This server takes no bids, closes no lots, sends no messages and charges no cards.`,
  advice: t`Work on the copy. If that was only a trial, an operator can stop it and put this server back in charge.`,
  action: t`Put this server in charge`,
  question: t`Have you stopped the copy? Its bids and payments are not carried over, and this server may name other winners. This cannot be undone.`,
}

interface DrillProps {
  readonly isReplaced: boolean
}

export function DrillNotice({ isReplaced }: DrillProps): JSX.Element {
  const app = useApp()
  const isOperator = useIsOperator()
  const { action, advice, effect, question, title } = isReplaced ? ofReplaced : ofCopy
  async function end(): Promise<void> {
    if (!(await app.ask(question, action))) return
    await apiOf(app.http).endDrill()
    app.say(t`Drill mode has ended.`, 'good')
  }
  return (
    <Panel title={title}>
      <p>{effect}</p>
      <p>{advice}</p>
      {isOperator && (
        <div class="actions">
          <ActionButton label={action} onPress={end} />
        </div>
      )}
    </Panel>
  )
}

/** Lets staff who record payments take back the simulated payments and deliveries of an invoice or an order. */
import type { JSX } from 'preact'
import { callRoute } from '../../core/api/call.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton } from '../base/ui/form.tsx'
import { useMay } from '../staff/permissions.tsx'

export function UndoSimulationButton({ of }: { readonly of: string }): JSX.Element | null {
  const app = useApp()
  if (!useMay()('payments.record')) return null

  const label = t`Undo the simulation`
  async function undo(): Promise<void> {
    const { lots } = await callRoute(app.http, 'POST /after-sale/undo-simulation', {
      body: { of, dryRun: true },
    })
    if (lots.length === 0) return app.say(t`No real lot here has a simulated payment or delivery.`, 'good')

    const titles = lots.map(({ title }) => title).join(', ')
    const question = t`Take back the simulated payment and delivery of ${titles}? Real ones stay. This is final.`
    if (!(await app.ask(question, label))) return
    await callRoute(app.http, 'POST /after-sale/undo-simulation', { body: { of } })
    app.say(t`The simulation is undone.`, 'good')
  }
  return <ActionButton label={label} onPress={undo} />
}

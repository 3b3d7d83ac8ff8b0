/** Shows the open incidents above every office page, and lets staff resume or close them. */
import type { JSX } from 'preact'
import type { IncidentBody } from '../../../protocol/operating/incidents.ts'
import { apiOf } from '../../core/api/index.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton } from '../base/ui/form.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { momentInWords } from '../base/words.ts'
import { Panel, useIsOperator } from '../staff/parts.tsx'

/** One bug can fail many requests, and the page below must stay within reach. Held incidents are always shown. */
const unheldMax = 3

function describeEffect({ held, job, kind, lots, paused }: IncidentBody): string {
  if (job) return held ? t`A background job is parked until you resume it.` : t`Nothing is paused.`
  if (paused && lots !== undefined) return t`Bidding on ${lots} lots is paused until you resume it.`
  if (paused) return t`Bidding on this lot is paused until you resume it.`
  if (held) return t`Requests of the same kind are refused until you resume them.`
  return kind === 'command' ? t`Only the request that failed is still refused.` : t`Nothing is paused.`
}

export function IncidentsNotice(): JSX.Element | null {
  const app = useApp()
  const isOperator = useIsOperator()
  const { data } = useLive((http) => apiOf(http).listIncidents())
  if (data === undefined || data.incidents.length === 0) return null
  const { incidents } = data
  const shown = [
    ...incidents.filter(({ held }) => held),
    ...incidents.filter(({ held }) => !held).slice(-unheldMax),
  ]

  async function resume({ id }: IncidentBody): Promise<void> {
    await apiOf(app.http).resumeIncident({ id })
  }
  async function close({ id, kind }: IncidentBody): Promise<void> {
    const question = t`Close this incident for good? If the error has not been fixed, the same request can interrupt the sale again.`
    if (kind === 'command' && !(await app.ask(question, t`Close incident`))) return
    await apiOf(app.http).closeIncident({ id })
  }
  return (
    <Panel title={t`Incidents: ${incidents.length}`}>
      <p>{t`A request failed because of an error in Martillo. Accepted bids are safe. Please report the incident's id.`}</p>
      {shown.map((incident) => (
        <div class="stack" key={incident.id}>
          <p class="office-warning" role="status">
            {incident.title !== undefined && (
              <strong>
                <bdi>{incident.title}</bdi>
              </strong>
            )}
            <span>
              {describeEffect(incident)} <code>{incident.id}</code> · {momentInWords(incident.at)}
            </span>
          </p>
          <div class="actions">
            {incident.held && (
              <ActionButton label={t`Resume`} about={incident.id} onPress={() => resume(incident)} />
            )}
            {isOperator && (
              <ActionButton label={t`Close incident`} about={incident.id} onPress={() => close(incident)} />
            )}
          </div>
        </div>
      ))}
    </Panel>
  )
}

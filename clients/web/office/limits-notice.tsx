/** Warns above every office page while a limit of the server is turning guests away. */
import type { JSX } from 'preact'
import type { ReachedLimit } from '../../../protocol/http/reached-limits.ts'
import { apiOf } from '../../core/api/index.ts'
import { t } from '../base/text.ts'
import { useLive } from '../base/ui/use-live.ts'
import { momentInWords } from '../base/words.ts'
import { tGuests } from '../staff/house-words.ts'
import { Panel } from '../staff/parts.tsx'

const labels: Readonly<Record<ReachedLimit['kind'], string>> = {
  registration: t`Registrations refused`,
  code: t`Sign-in codes refused`,
  request: t`Requests refused`,
  bid: t`Bids delayed`,
  socket: t`Connections refused`,
}

export function LimitsNotice(): JSX.Element | null {
  const { data } = useLive((http) => apiOf(http).listReachedLimits())
  if (!data?.limits.length) return null
  return (
    <Panel title={tGuests`A limit is turning guests away`}>
      {data.limits.map(({ at, kind, refused, setting }) => (
        <p class="office-warning" role="status" key={setting}>
          {labels[kind]}: {refused} · {momentInWords(at, undefined, 'second')} <code>{setting}</code>
        </p>
      ))}
      <p>{tGuests`Guests on the venue's Wi-Fi can try mobile data instead. The operator can raise the setting and restart the server.`}</p>
    </Panel>
  )
}

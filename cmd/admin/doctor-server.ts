/** The doctor's checks that need an operator's token: those of "Ready for guests?", drill mode and incidents. */

import { describeDrill, type Io, Target } from '../../clients/cli/index.ts'
import type { BackupStatusBody } from '../../protocol/backup.ts'
import type { IncidentBody, IncidentsBody } from '../../protocol/incidents.ts'
import type { Readiness } from '../../protocol/readiness.ts'
import { checkClock } from '../../server/index.ts'
import type { Finding } from './doctor-stripe.ts'

const responseWaitMs = 5_000

const notSignedIn: Finding = {
  name: 'sign-in',
  state: 'warning',
  text: "mail, cards, the backup and auction time were not checked: give the server's folder with --data, or an operator's token in MARTILLO_TOKEN",
}

/** Leaves a check out if the server does not respond or is too old to have its route. */
export async function checkServer(url: string, data: string, io: Io): Promise<readonly Finding[]> {
  let isRefused = false
  async function read<Body>(path: string): Promise<Body | undefined> {
    const token = new Target({ url, data }, io).managingToken
    const response = await fetch(url + path, {
      headers: token === undefined ? {} : { authorization: `Bearer ${token}` },
      signal: AbortSignal.timeout(responseWaitMs),
    })
    isRefused ||= response.status === 401 || response.status === 403
    return response.ok ? ((await response.json()) as Body) : undefined
  }
  const [checks, backup, open] = await Promise.all([
    read<Readiness>('/house/readiness').then(compareClocks, () => []),
    read<BackupStatusBody>('/house/backup').catch(() => undefined),
    read<IncidentsBody>('/incidents').catch(() => undefined),
  ])
  return [
    ...(isRefused ? [notSignedIn] : []),
    ...checks,
    ...judgeDrill(backup?.drill),
    ...(open?.incidents ?? []).map(judgeIncident),
  ]
}

/** The server compares auction time with its own clock. This adds the comparison with the doctor's. */
function compareClocks(readiness: Readiness | undefined): readonly Finding[] {
  return readiness === undefined ? [] : [...readiness.checks, checkClock(readiness.auctionTime - Date.now())]
}

function judgeDrill(drill: BackupStatusBody['drill']): readonly Finding[] {
  return drill === undefined ? [] : [{ name: 'drill mode', state: 'warning', text: describeDrill(drill) }]
}

function judgeIncident({ at, auctionId, held, id, paused, saleId, source }: IncidentBody): Finding {
  const place = auctionId ?? saleId
  const failure = `${id}: ${source} failed${place === undefined ? '' : ` on ${place}`} at ${new Date(at).toISOString()}`
  const advice = held
    ? `${paused ? 'The lot is paused' : 'Similar requests are refused'} until you press Resume in the office`
    : 'Please report the log line with this id, then close the incident in the office'
  const text = `${failure}. ${advice}`.replace(/\p{C}/gu, '')
  return { name: 'incident', state: held ? 'fault' : 'warning', text }
}

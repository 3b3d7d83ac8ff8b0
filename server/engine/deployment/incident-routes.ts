/** HTTP handlers that list, resume and close incidents. Source: docs/internals/spec.md INCIDENT6. */
import type { GroupId } from '../../../protocol/ids.ts'
import type { IncidentBody, IncidentsBody } from '../../../protocol/operating/incidents.ts'
import { compact, reads } from '../../../state-cluster/engine.ts'
import { type FindStaffed, may } from '../access/policy.ts'
import { actsForHouse } from '../auth/auth.ts'
import { dependOnValue } from '../dependencies.ts'
import type { Faults } from '../faults.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../http/answers.ts'
import { senderOf } from '../http/call-parts.ts'
import type { Call, Handlers } from '../http/route.ts'
import type { HttpAnswer } from '../transport/socket.ts'

export interface IncidentContext {
  readonly findStaffed?: FindStaffed | undefined
  readonly faults: Pick<Faults, 'recent' | 'dismiss'>
}

interface Found {
  readonly incident: IncidentBody
  /** Absent for a failed request, which only this server remembers. */
  readonly groupId?: GroupId
}

export function incidentHandlers({ faults, findStaffed }: IncidentContext) {
  /** An operator needs no read of the sale, which might fail on the same bug. */
  async function mayManage({ cluster, identity }: Call, homeId: string | undefined): Promise<boolean> {
    if (may(identity, 'lots.manage')) return true
    if (homeId === undefined) return false
    return may(identity, 'lots.manage', await findStaffed?.(cluster, homeId))
  }

  async function findIncidents(call: Call): Promise<readonly Found[]> {
    const found: Found[] = []
    for (const groupId of call.cluster.groups)
      for (const view of await call.cluster.read(reads.incidents, { groupId })) {
        const {
          atMs: at,
          auctionId,
          command: source,
          id,
          isHeld: held,
          isPaused: paused,
          saleId,
          title,
        } = view
        if (!(await mayManage(call, saleId ?? auctionId))) continue
        const place = compact({ auctionId, saleId, title, lots: view.lots, job: view.isJob || undefined })
        found.push({ groupId, incident: { id, kind: 'command', at, source, held, paused, ...place } })
      }
    if (may(call.identity, 'deployment.read'))
      for (const { atMs: at, id, where: source } of dependOnValue(call, () => faults.recent))
        found.push({ incident: { id, kind: 'request', at, source, held: false, paused: false } })
    return found
  }

  async function listIncidents(call: Call): Promise<HttpAnswer> {
    const incidents = (await findIncidents(call)).map(({ incident }) => incident).sort((a, b) => a.at - b.at)
    return jsonAnswer(200, { incidents } satisfies IncidentsBody)
  }

  async function resolve(call: Call, closes: boolean): Promise<HttpAnswer> {
    const id = call.params['id'] ?? ''
    const found = (await findIncidents(call)).find(({ incident }) => incident.id === id)
    if (found === undefined)
      return problemAnswer('not_found', { detail: 'there is no such incident: it may have been closed' })
    if (found.groupId !== undefined) {
      const role = actsForHouse(call.identity) ? 'operator' : 'seller'
      const by = senderOf(call, undefined)
      const reply = await call.cluster.propose(found.groupId, {
        type: 'resolve_incident',
        id,
        closes,
        by,
        role,
      })
      if (!reply.ok) return rejectionAnswer(reply)
    } else if (closes) faults.dismiss(id)
    return listIncidents(call)
  }

  return {
    listIncidents,
    resumeIncident: (call) => resolve(call, false),
    closeIncident: (call) => resolve(call, true),
  } satisfies Partial<Handlers>
}

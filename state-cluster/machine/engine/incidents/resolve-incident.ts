/**
 * resolve_incident: lifts an incident's hold and resumes the lot that it paused. With `closes`, forgets the incident too.
 *
 * Input: the incident, and who resolves it; the server has checked the permission. Replies: done, also if there is no such
 * incident. Events: auction_resumed, those of deferred absentee bids, act_done.
 *
 * Source: docs/reference/spec.md INCIDENT4.
 */
import type { ApplyContext, Reply } from '../../core/domain.ts'
import { resume } from '../auctions/lifecycle.ts'
import { placeAbsenteeBids } from '../auctions/sales/opening-bids.ts'
import { publishAct } from '../house/acts.ts'
import type { ResolveIncident } from './commands.ts'
import { isHeld } from './holds.ts'

const done: Reply = { ok: true, type: 'done' }

export function resolveIncident(context: ApplyContext, { by, closes, id, role }: ResolveIncident): Reply {
  const { state } = context
  const { auctions, changes, incidents } = state
  const incident = incidents.open.find((one) => one.id === id)
  if (incident === undefined) return done
  const wasHeld = isHeld(state, incident)
  if (!wasHeld && !closes) return done
  const { auctionId, defersBids, pausedAtMs } = incident
  const auction = wasHeld && pausedAtMs !== undefined && auctionId ? auctions.get(auctionId) : undefined
  if (auction !== undefined) resume(context, auction)
  if (auction !== undefined && defersBids) placeAbsenteeBids(context, auction)
  incidents.open = incidents.open.flatMap((one) => {
    if (one !== incident) return [one]
    return closes ? [] : [{ ...one, isHeld: false }]
  })
  changes.touch(incidents)
  const { subject: actor, ...rest } = by
  const act = closes ? 'close_incident' : 'resume_incident'
  publishAct(context, { act, object: id, actor, role, ...rest })
  return done
}

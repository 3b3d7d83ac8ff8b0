/**
 * set_aside: records an incident in place of a command that threw, and pauses the command's lot.
 *
 * Input: the incident. Replies: set_aside, which is remembered for the request's retries; conducted, in place of a heartbeat.
 * Events: auction_opened (if the opening failed), auction_paused, act_done.
 *
 * It runs whether or not the feature `incidents` is on, and switches that on: an older release cannot read the entry either way.
 *
 * Source: docs/reference/spec.md INCIDENT2, INCIDENT3.
 */

import { any, flag, id, optional, text } from '../../../../lib/wire/codec.ts'
import type { RequestId } from '../../../../protocol/ids.ts'
import { declareCommand } from '../../core/command.ts'
import type { ApplyContext } from '../../core/domain.ts'
import { featureNumberOf } from '../../core/features.ts'
import type { Auction } from '../auctions/auction.ts'
import { isPastClose, open, pause } from '../auctions/lifecycle.ts'
import { publishAct } from '../house/acts.ts'
import { isHeld, refuseForIncident } from './holds.ts'
import { causeLengthMax, commandTraits, type Incident, incidentsMax } from './incidents.ts'

/** Takes the place of a command that threw. Nobody proposes it: a replica writes it into the failed entry. */
export const setAsideCommand = declareCommand('set_aside', 352, {
  id: id(),
  cause: text(causeLengthMax),
  ...commandTraits,
  /** The failed command's request id. */
  request: optional(id<RequestId>()),
  /** False if pausing the lot failed too. */
  pauses: flag,
  /** The failed command as the entry held it, for diagnosis. It is never decoded. */
  original: any,
}).as({
  feature: 'incidents',
  run(context, command) {
    const { atMs, state } = context
    const { type: _type, original: _original, pauses, request: requestId, ...facts } = command
    const { auctionId, digestA, digestB, id, scopeId, sender: subject } = facts
    const isHeartbeat = facts.command === 'conduct'
    const auction = pauses && auctionId !== undefined ? state.auctions.get(auctionId) : undefined
    const defersBids = isHeartbeat && auction?.status === 'scheduled'
    if (auction !== undefined) pauseLot(context, auction, isHeartbeat)
    const pausedAtMs = auction?.pausedAtMs
    add(context, {
      ...facts,
      atMs,
      isHeld: true,
      defersBids,
      ...(pausedAtMs !== undefined && { pausedAtMs }),
    })
    switchFeatureOn(context)
    const object = auctionId ?? scopeId
    const reason = `incident ${id}: ${facts.command}`
    publishAct(context, { act: 'set_aside', role: 'house', reason, ...(object !== undefined && { object }) })
    if (isHeartbeat) return { ok: true, type: 'conducted', more: true, atMs }
    const reply = refuseForIncident(id)
    if (subject === undefined || requestId === undefined) return reply
    return context.refuseRequest({ subject, requestId, digestA, digestB }, reply)
  },
})

/** A lot that is past its deadline is left to close, unless closing it is what failed. */
function pauseLot(context: ApplyContext, auction: Auction, isHeartbeat: boolean): void {
  if (isHeartbeat && auction.status === 'scheduled') open(context, auction)
  if (auction.status === 'open' && (isHeartbeat || !isPastClose(auction, context.atMs)))
    pause(context, auction)
}

function add({ state }: ApplyContext, incident: Incident): void {
  const { changes, incidents } = state
  const { open } = incidents
  const evicted =
    open.length < incidentsMax ? undefined : (open.find((one) => !isHeld(state, one)) ?? open[0])
  incidents.open = [...open.filter((one) => one !== evicted), incident]
  changes.touch(incidents)
}

function switchFeatureOn({ state: { group } }: ApplyContext): void {
  const feature = featureNumberOf('incidents')
  if (feature === undefined || group.has('incidents')) return
  group.features = [...group.features, feature].sort((x, y) => x - y)
}

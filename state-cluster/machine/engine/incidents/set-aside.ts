/**
 * set_aside: records an incident in place of a command that threw, and pauses the command's lot.
 *
 * Input: the incident. Replies: set_aside, which is remembered for the request's retries; conducted, in place of a heartbeat.
 * Events: auction_opened (if the opening failed), auction_paused, act_done.
 *
 * It runs whether or not the feature `incidents` is on, and switches that on: an older release cannot read the entry either way.
 * Parking a job does the same for `agreed_incidents`.
 *
 * Source: docs/internals/spec.md INCIDENT2, INCIDENT3.
 */

import { any, flag, id, optional, text } from '../../../../lib/wire/codec.ts'
import type { RequestId } from '../../../../protocol/ids.ts'
import { declareCommand } from '../../core/command.ts'
import type { ApplyContext } from '../../core/domain.ts'
import { type FeatureName, featureNumberOf } from '../../core/features.ts'
import { causeLengthMax, commandTraits, type Park } from './incidents.ts'
import { addRecord, listKin, pauseLot, publishSetAside } from './record.ts'
import { refuseForIncident } from './suspensions.ts'

/** Takes the place of a command that threw. Nobody proposes it: a replica writes it into the failed entry. */
export const setAsideCommand = declareCommand('set_aside', 352, {
  id: id(),
  cause: text(causeLengthMax),
  ...commandTraits,
  /** The failed command's request id. */
  request: optional(id<RequestId>()),
  /** False if pausing the lot, or filing the audit event under it, failed too. */
  pauses: flag,
  /** The failed command as the entry held it, for diagnosis. It is never decoded. */
  original: any,
}).as({
  run(context, command) {
    const { atMs, state } = context
    const { type: _type, original: _original, pauses, request: requestId, ...facts } = command
    const { auctionId, digestA, digestB, scopeId, sender: subject } = facts
    const isHeartbeat = facts.command === 'conduct'
    const auction = pauses && auctionId !== undefined ? state.auctions.get(auctionId) : undefined
    const defersBids = isHeartbeat && auction?.status === 'scheduled'
    if (auction !== undefined) pauseLot(context, auction, isHeartbeat)
    const pausedAtMs = auction?.pausedAtMs
    const kin = state.group.has('agreed_incidents') ? [...listKin(state, { ...facts, defersBids })] : []
    const { id } = kin.find(({ cause }) => cause === facts.cause) ?? facts
    addRecord(context, {
      ...facts,
      id,
      atMs,
      isHeld: true,
      defersBids,
      ...(pausedAtMs !== undefined && { pausedAtMs }),
    })
    switchFeatureOn(context, 'incidents')
    const isFiled = pauses || !state.group.has('agreed_incidents')
    publishSetAside(context, id, facts.command, isFiled ? (auctionId ?? scopeId) : undefined)
    if (isHeartbeat) return { ok: true, type: 'conducted', more: true, atMs }
    const reply = refuseForIncident(id)
    if (subject === undefined || requestId === undefined) return reply
    return context.refuseRequest({ subject, requestId, digestA, digestB }, reply)
  },
})

/** Records the incident that parks a job, in place of an earlier one of that job. */
export function parkJob(context: ApplyContext, { cause, id, name, scopeId }: Park): void {
  const { atMs, state } = context
  const { incidents } = state
  incidents.open = incidents.open.filter(
    (one) => !(one.isJob && one.command === name && one.scopeId === scopeId),
  )
  const scope = scopeId === undefined ? {} : { scopeId }
  const traits = { command: name, ...scope, digestA: 0, digestB: 0 }
  addRecord(context, { id, atMs, cause, ...traits, isHeld: true, defersBids: false, isJob: true })
  switchFeatureOn(context, 'incidents')
  switchFeatureOn(context, 'agreed_incidents')
  publishSetAside(context, id, name, scopeId)
}

function switchFeatureOn({ state: { group } }: ApplyContext, name: FeatureName): void {
  const feature = featureNumberOf(name)
  if (feature === undefined || group.has(name)) return
  group.features = [...group.features, feature].sort((x, y) => x - y)
}

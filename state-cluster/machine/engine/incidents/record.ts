/**
 * Records incidents, and pauses their lots.
 *
 * Source: docs/internals/spec.md INCIDENT2, INCIDENT4, INCIDENT8.
 */
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import type { ApplyContext, DomainState } from '../../core/domain.ts'
import type { Auction } from '../auctions/auction.ts'
import { isPastClose, open, pause } from '../auctions/lifecycle.ts'
import { publishAct } from '../house/acts.ts'
import { type Incident, incidentsMax } from './incidents.ts'

/** Whether staff have yet to resume the incident, or the lot that it paused. */
export function isHeld({ auctions }: DomainState, { auctionId, isHeld, pausedAtMs }: Incident): boolean {
  if (!isHeld || auctionId === undefined || pausedAtMs === undefined) return isHeld
  return auctions.get(auctionId)?.pausedAtMs === pausedAtMs
}

type Failure = Pick<Incident, 'auctionId' | 'command' | 'defersBids'>

/** The records of the same kind of failure on lots of the same sale, oldest first. */
export function* listKin({ incidents }: DomainState, failure: Failure): Generator<Incident> {
  const saleId = failure.auctionId && lotOfId(failure.auctionId)?.saleId
  if (!saleId) return
  for (const one of incidents.open) {
    const isAlike = one.command === failure.command && one.defersBids === failure.defersBids
    if (isAlike && one.auctionId?.startsWith(`${saleId}:`)) yield one
  }
}

/** A lot that is past its deadline is left to close, unless closing it is what failed. */
export function pauseLot(context: ApplyContext, auction: Auction, isHeartbeat: boolean): void {
  if (isHeartbeat && auction.status === 'scheduled') open(context, auction)
  if (auction.status === 'open' && (isHeartbeat || !isPastClose(auction, context.atMs)))
    pause(context, auction)
}

export function addRecord({ state }: ApplyContext, incident: Incident): void {
  const { changes, incidents } = state
  const { open } = incidents
  const isNew = !open.some(({ id }) => id === incident.id)
  if (isNew && new Set(open.map(({ id }) => id)).size >= incidentsMax) {
    const held = new Set(open.filter((one) => isHeld(state, one)).map(({ id }) => id))
    const evicted = open.find(({ id }) => !held.has(id)) ?? open[0]
    incidents.open = open.filter(({ id }) => id !== evicted?.id)
  }
  incidents.open = [...incidents.open, incident]
  changes.touch(incidents)
}

export function publishSetAside(
  context: ApplyContext,
  id: string,
  source: string,
  object: string | undefined,
): void {
  const reason = `incident ${id}: ${source}`
  publishAct(context, { act: 'set_aside', role: 'house', reason, ...(object !== undefined && { object }) })
}

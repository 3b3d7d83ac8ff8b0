/** The open incidents of a group, for staff. */
import {
  added,
  type Codec,
  count,
  flag,
  id,
  list,
  message,
  optional,
  record,
  text,
  type ValueOf,
} from '../../../../lib/wire/codec.ts'
import type { AuctionId, GroupId, SaleId } from '../../../../protocol/ids.ts'
import type { DomainState } from '../../core/domain.ts'
import { keys } from '../../core/keys.ts'
import { type Read, readOfGroup } from '../../core/read.ts'
import type { Incident } from './incidents.ts'
import { isHeld } from './record.ts'

const incidentView = message('incident', {
  id: id(),
  atMs: count,
  command: text(),
  cause: text(),
  isHeld: flag,
  /** Whether the incident's lot is still paused because of it. */
  isPaused: flag,
  auctionId: optional(id<AuctionId>()),
  saleId: optional(id()),
  /** The title of the lot or sale. */
  title: optional(text()),
  /** How many lots it concerns, if more than one. `auctionId` is absent then. */
  lots: added(count),
  isJob: added(flag),
})
export type IncidentView = ValueOf<typeof incidentView>

function viewIncident(state: DomainState, records: readonly Incident[]): IncidentView {
  const { atMs, auctionId, cause, command, id, isJob, scopeId } = records[0] as Incident
  const auction = auctionId && state.auctions.get(auctionId)
  const saleOfScope = scopeId === undefined ? undefined : state.sales.get(scopeId as SaleId)
  const sale = auction ? state.sales.ofLot(auction) : saleOfScope
  const lots = new Set(records.map((one) => one.auctionId)).size
  const title = auction && lots === 1 ? auction.terms.title : sale?.terms.title
  const held = records.filter((one) => isHeld(state, one))
  return {
    id,
    atMs,
    command,
    cause,
    isHeld: held.length > 0,
    isPaused: held.some(({ pausedAtMs }) => pausedAtMs !== undefined),
    ...(lots > 1 ? { lots } : auctionId !== undefined && { auctionId }),
    ...(sale && { saleId: sale.id }),
    ...(title && { title }),
    ...(isJob && { isJob }),
  }
}

/** Oldest first. */
const incidents: Read<{ readonly groupId: GroupId }, readonly IncidentView[]> = readOfGroup({
  code: 352,
  args: record('incidents', { groupId: count as Codec<GroupId> }),
  answer: list(incidentView),
  scope: ({ groupId }) => ({ groupId }),
  dependsOn: (_, open) =>
    open.length === 0 ? [keys.incidents] : [keys.incidents, keys.listings, keys.sales],
  run: ({ state }) => {
    const byId = Map.groupBy(state.incidents.open, (one) => one.id)
    return [...byId.values()].map((records) => viewIncident(state, records))
  },
})

export const incidentReads = { incidents }

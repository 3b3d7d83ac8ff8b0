/** The open incidents of a group, for staff. */
import {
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
import { type Read, readOfGroup } from '../../core/read.ts'
import { isHeld } from './holds.ts'
import type { Incident } from './incidents.ts'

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
})
export type IncidentView = ValueOf<typeof incidentView>

function viewIncident(state: DomainState, incident: Incident): IncidentView {
  const { atMs, auctionId, cause, command, id, pausedAtMs, scopeId } = incident
  const auction = auctionId && state.auctions.get(auctionId)
  const saleOfScope = scopeId === undefined ? undefined : state.sales.get(scopeId as SaleId)
  const sale = auction ? state.sales.ofLot(auction) : saleOfScope
  const title = auction ? auction.terms.title : sale?.terms.title
  const held = isHeld(state, incident)
  return {
    id,
    atMs,
    command,
    cause,
    isHeld: held,
    isPaused: held && pausedAtMs !== undefined,
    ...(auctionId !== undefined && { auctionId }),
    ...(sale && { saleId: sale.id }),
    ...(title && { title }),
  }
}

/** Oldest first. */
const incidents: Read<{ readonly groupId: GroupId }, readonly IncidentView[]> = readOfGroup({
  code: 352,
  args: record('incidents', { groupId: count as Codec<GroupId> }),
  answer: list(incidentView),
  scope: ({ groupId }) => ({ groupId }),
  run: ({ state }) => state.incidents.open.map((incident) => viewIncident(state, incident)),
})

export const incidentReads = { incidents }

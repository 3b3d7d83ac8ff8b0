/**
 * Decides which commands an open incident refuses without running them, so that a bug interrupts the group only once.
 *
 * Source: docs/internals/spec.md INCIDENT3, INCIDENT8.
 */
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import type { ApplyContext, Command, DomainState, Rejected } from '../../core/domain.ts'
import type { Lanes } from '../../core/plain.ts'
import { refuseByTime } from '../../core/refuse.ts'
import type { Auction } from '../auctions/auction.ts'
import type { CommandTraits, Incident } from './incidents.ts'
import { addRecord, isHeld, listKin, pauseLot, publishSetAside } from './record.ts'

interface Names {
  readonly subject?: SubjectId
  readonly auctionId?: AuctionId
  readonly saleId?: string
  readonly bookId?: string
  readonly marketId?: string
}

/** A creation has a new id each time that it is sent, so only its sender identifies it. */
export function describeCommand(command: Command, { a, b }: Lanes): CommandTraits {
  const { auctionId, bookId, marketId, saleId, subject } = command as Names
  const isCreation = command.type.startsWith('create_')
  const scopeId = auctionId === undefined ? (saleId ?? bookId ?? marketId) : undefined
  return {
    command: command.type,
    ...(subject !== undefined && { sender: subject }),
    ...(!isCreation && auctionId !== undefined && { auctionId }),
    ...(!isCreation && scopeId !== undefined && { scopeId }),
    digestA: a,
    digestB: b,
  }
}

export function refuseForIncident(incident: string): Rejected {
  return { ok: false, code: 'set_aside', incident }
}

const bids: ReadonlySet<string> = new Set(['place_bid', 'buy_now'])

/** Returns the rejection for a command that an incident holds back. `digest` is computed only if needed. */
export function refuseSuspended(
  context: ApplyContext,
  command: Command,
  digest: (command: Command) => Lanes,
): Rejected | undefined {
  const { state } = context
  // A heartbeat's incident pauses the lot, which takes it out of the heartbeat's work.
  if (command.type === 'conduct') return undefined
  const alike = state.incidents.open.filter((one) => one.command === command.type)
  if (alike.length === 0) return undefined
  const traits = describeCommand(command, digest(command))
  const same = alike.find(
    ({ digestA, digestB, sender }) =>
      digestA === traits.digestA && digestB === traits.digestB && sender === traits.sender,
  )
  if (same !== undefined) return refuseForIncident(same.id)
  const held = alike.filter(
    (one) => one.auctionId === traits.auctionId && one.scopeId === traits.scopeId && isHeld(state, one),
  )
  // Without a lot or sale, the first incident holds back one sender, and the second holds back everybody.
  const hasTarget = (traits.auctionId ?? traits.scopeId) !== undefined
  const incident =
    hasTarget || held.length > 1 ? held[0] : held.find(({ sender }) => sender === traits.sender)
  if (incident === undefined) return refuseForSale(context, traits)
  const auction =
    bids.has(command.type) && incident.auctionId ? state.auctions.get(incident.auctionId) : undefined
  return auction?.status === 'paused'
    ? refuseByTime('auction_not_open', auction)
    : refuseForIncident(incident.id)
}

/** Commands that a bidder must get through before a lot's deadline. */
const racing: ReadonlySet<string> = new Set([...bids, 'commit_bid', 'reveal_bid'])

function refuseForSale(context: ApplyContext, { auctionId, command }: CommandTraits): Rejected | undefined {
  const incident = auctionId && findSaleIncident(context.state, command, auctionId, false)
  if (!incident) return undefined
  if (!racing.has(command)) return refuseForIncident(incident.id)
  const auction = context.state.auctions.inMemory(auctionId)
  if (auction === undefined || auction.hasEnded) return undefined
  if (auction.status === 'open') joinLot(context, incident, auction)
  return auction.status === 'paused'
    ? refuseByTime('auction_not_open', auction)
    : refuseForIncident(incident.id)
}

/** Pauses a lot that a heartbeat is about to open or close, if that has failed on other lots of its sale. */
export function pauseForSale(context: ApplyContext, auction: Auction): boolean {
  if (context.state.incidents.open.length === 0) return false
  const incident = findSaleIncident(context.state, 'conduct', auction.id, auction.status === 'scheduled')
  return incident !== undefined && joinLot(context, incident, auction)
}

/** An incident that holds two lots of a sale holds the others too, because each would cost another recovery. */
function findSaleIncident(
  state: DomainState,
  command: string,
  auctionId: AuctionId,
  defersBids: boolean,
): Incident | undefined {
  const firstLots = new Map<string, AuctionId | undefined>()
  for (const one of listKin(state, { auctionId, command, defersBids })) {
    if (!isHeld(state, one)) continue
    if (!firstLots.has(one.id)) firstLots.set(one.id, one.auctionId)
    else if (firstLots.get(one.id) !== one.auctionId) return one
  }
  return undefined
}

/** Returns whether the lot was paused. */
function joinLot(
  context: ApplyContext,
  { cause, command, defersBids, id }: Incident,
  auction: Auction,
): boolean {
  pauseLot(context, auction, command === 'conduct')
  const { id: auctionId, pausedAtMs } = auction
  if (pausedAtMs === undefined) return false
  const traits = { command, auctionId, digestA: 0, digestB: 0 }
  addRecord(context, { id, atMs: context.atMs, cause, ...traits, isHeld: true, pausedAtMs, defersBids })
  publishSetAside(context, id, command, auctionId)
  return true
}

/**
 * Decides which commands an open incident refuses without running them, so that a bug interrupts the group only once.
 *
 * Source: docs/reference/spec.md INCIDENT3.
 */
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import type { Command, DomainState, Rejected } from '../../core/domain.ts'
import type { Lanes } from '../../core/plain.ts'
import { refuseByTime } from '../../core/refuse.ts'
import type { CommandTraits, Incident } from './incidents.ts'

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

/** Whether staff have yet to resume the incident, or the lot that it paused. */
export function isHeld({ auctions }: DomainState, { auctionId, isHeld, pausedAtMs }: Incident): boolean {
  if (!isHeld || auctionId === undefined || pausedAtMs === undefined) return isHeld
  return auctions.get(auctionId)?.pausedAtMs === pausedAtMs
}

export function refuseForIncident(incident: string): Rejected {
  return { ok: false, code: 'set_aside', incident }
}

const bids: ReadonlySet<string> = new Set(['place_bid', 'buy_now'])

/** Returns the rejection for a command that an incident holds back. `digest` is computed only if needed. */
export function refuseHeld(
  state: DomainState,
  command: Command,
  digest: (command: Command) => Lanes,
): Rejected | undefined {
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
  const hold = hasTarget || held.length > 1 ? held[0] : held.find(({ sender }) => sender === traits.sender)
  if (hold === undefined) return undefined
  const auction = bids.has(command.type) && hold.auctionId ? state.auctions.get(hold.auctionId) : undefined
  return auction?.status === 'paused' ? refuseByTime('auction_not_open', auction) : refuseForIncident(hold.id)
}

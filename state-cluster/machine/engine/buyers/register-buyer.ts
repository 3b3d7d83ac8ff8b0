/**
 * register_buyer: adds a buyer, or updates the sender's own record.
 *
 * Replies: buyer · terms_invalid · duplicate_request_differs · state_changed · limit_exceeded, checked in
 * this order.
 * Events: none. Outbox entries: MATCHING_AUCTIONS, if the buyer has interests, and ACCOUNT_WARNING.
 *
 * A rejected registration changes nothing. Only the buyer can update its own registration. A buyer who has
 * bid is never evicted to make space.
 * Source: docs/internals/spec.md BUYER1–BUYER6, LIMIT1, LIMIT4.
 */

import { added, id, list, mark, optional, text } from '../../../../lib/wire/codec.ts'
import type { ServerId, SubjectId } from '../../../../protocol/ids.ts'
import { findRehearsalOf } from '../../../../protocol/sales/practice.ts'
import { declareCommand } from '../../core/command.ts'
import type { ApplyContext } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import { requested, resent } from '../../core/requested.ts'
import { isLateAfterRevocation } from '../house/revoke-tokens.ts'
import type { Buyer } from './buyer.ts'
import { ownToken, type RegisterBuyer, throughBackend } from './commands.ts'
import { contactChange, hasContactChange, isValidContact } from './contact.ts'
import { warnOfChange } from './queue-warnings.ts'
import { areTags } from './tags.ts'
import { isWanted } from './wanted.ts'
import { warningRequest } from './warning.ts'

/** A registration removes at most this many expired buyers. */
const expiredPerCommand = 2

export const registerBuyerCommand = declareCommand('register_buyer', 32, {
  ...requested,
  /** The server that will publish the buyer's MATCHING_AUCTIONS notification. */
  serverId: id<ServerId>(),
  buyerId: id<SubjectId>(),
  name: text(),
  /** Sorted, unique tags. */
  interests: list(text()),
  /** The webhook's URL, if the buyer has one. */
  endpoint: optional(text()),
  ...resent,
  /**
   * Set for an operator's registration, which may use the capacity that is reserved from anonymous clients.
   */
  mayUseReserve: added(mark),
  ...contactChange,
  /** `subject` is a staff member who adds this person: the address is vouched for, and the record is kept. */
  byStaff: added(mark),
  ...ownToken,
  /** With `byStaff`: `subject` is an independent seller. */
  isSellersEntry: added(mark),
  ...warningRequest,
  ...throughBackend,
}).as({
  feature: ({ backend }) => backend && 'site_backends',
  /** Deduplication rules for registrations. The buyer's row remembers the latest request that registered it. */
  request: {
    content(command) {
      const { buyerId, byStaff, email, endpoint, interests, language, name, phone, postalAddress } = command
      const people = hasPeopleFields(command) ? [email, phone, postalAddress, language, byStaff] : []
      return [buyerId, name, interests, endpoint ?? null, ...people.map((value) => value ?? null)]
    },
    isOwnRow: false,
    lastReply({ atMs, state }, { buyerId, subject }, key) {
      const buyer = state.buyers.get(buyerId)
      if (buyer === undefined || buyer.requestA !== key.a || buyer.requestB !== key.b) return undefined
      // Anyone who knows the request gets the buyer's token by retrying it, so retries are accepted only for a
      // limited time.
      if (subject !== buyerId && buyer.madeMs < atMs - state.limits.requestWindowMs) return undefined
      return { ok: true, type: 'buyer', buyerId }
    },
    noteLast(state, { buyerId }, key) {
      const buyer = state.buyers.get(buyerId)
      if (buyer === undefined) return
      buyer.requestA = key.a
      buyer.requestB = key.b
      state.changes.touch(buyer)
    },
    // If another subject registered the buyer, the buyer's own row shows whether the request was accepted.
    wasNeverAccepted: (state, { buyerId, subject }) =>
      subject !== buyerId || state.buyers.get(buyerId) === undefined,
    isMade: (state, { buyerId, subject }) => subject !== buyerId && state.buyers.get(buyerId) !== undefined,
  },
  run(context, command) {
    const { atMs } = context
    const { buyers, limits, servers } = context.state
    const { backend, buyerId, name, interests, endpoint } = command
    if (name.length === 0 || name.length > limits.nameLengthMax) return refuse('terms_invalid')
    if (!areTags(interests, limits.interestsMax, limits)) return refuse('terms_invalid')
    if (endpoint !== undefined && endpoint.length > limits.endpointLengthMax) return refuse('terms_invalid')
    if (!isValidContact(command)) return refuse('terms_invalid')

    const known = buyers.get(buyerId)
    const isItself = command.subject === buyerId
    if (known !== undefined && !isItself) return refuse('duplicate_request_differs')
    if (known?.merged !== undefined || known?.hasEndedToken(command.tokenIssuedAtMs) === true)
      return refuse('state_changed')
    if (isLateAfterRevocation(context.state, buyerId, command.tokenIssuedAtMs)) return refuse('state_changed')
    if (backend && isLateAfterRevocation(context.state, backend.id, backend.issuedAtMs))
      return refuse('state_changed')
    const displaced = displacedBy(context, command, known)
    if (displaced === undefined) return refuse('limit_exceeded')
    const server = servers.getOrAdd(command.serverId, atMs)
    if (server === undefined) return refuse('limit_exceeded')

    for (const buyer of displaced) buyers.remove(buyer)
    const buyer = known ?? buyers.add(buyerId, { name, interests, endpoint }, atMs)
    if (known !== undefined) buyers.replace(known, { name, interests, endpoint }, atMs)
    else if (!isItself) buyer.madeMs = atMs
    if (backend && endpoint !== undefined) buyer.endpointBackendId = backend.id
    const before = buyer.contact
    if (hasContactChange(command)) buyers.changeContact(buyer, command)
    warnOfChange(context, buyer, before, command.warns)
    if (command.byStaff === true && !isItself) {
      buyer.addedBy = command.subject
      buyer.isSellersEntry = command.isSellersEntry
      buyers.vouch(buyer)
      if (listsPhone(context, command)) buyers.markPhoneListed(buyer)
    }
    expire(context)
    if (interests.length > 0) notifyBuyer(context, server.id, buyerId)
    return { ok: true, type: 'buyer', buyerId }
  },
})

/** No number leads to a practice guest. */
function listsPhone({ state }: ApplyContext, { buyerId, phone = '' }: RegisterBuyer): boolean {
  return phone !== '' && state.group.has('text_messages') && findRehearsalOf(buyerId) === undefined
}

export function hasPeopleFields(command: RegisterBuyer): boolean {
  return hasContactChange(command) || command.byStaff === true
}

/**
 * Chooses the idle buyers to evict for this registration, least recently seen first. Returns an empty list if
 * there is capacity, and `undefined` if not enough can be freed.
 */
function displacedBy(
  { atMs, state }: ApplyContext,
  { interests, mayUseReserve }: RegisterBuyer,
  known: Buyer | undefined,
): readonly Buyer[] | undefined {
  const { buyers, limits, tags } = state
  const [buyersKept, tagsKept] =
    mayUseReserve === true ? [0, 0] : [limits.buyersReserved, limits.tagsReserved]
  const fresh = tags.countNew(interests)
  let buyersOver = known === undefined ? buyers.size + 1 - (limits.buyersMax - buyersKept) : 0
  let tagsOver = fresh === 0 ? 0 : tags.size + fresh - (limits.distinctTagsMax - tagsKept)
  const displaced: Buyer[] = []
  if (buyersOver <= 0 && tagsOver <= 0) return displaced
  const usesLeft = new Map<string, number>()
  for (const buyer of buyers.idleSince(atMs - limits.displacedAfterMs)) {
    if (displaced.length === limits.displacedPerCommandMax) return undefined
    if (buyer === known) continue
    displaced.push(buyer)
    buyersOver--
    for (const tag of buyer.interests) {
      const left = (usesLeft.get(tag) ?? tags.get(tag)?.uses ?? 0) - 1
      usesLeft.set(tag, left)
      if (left === 0 && !interests.includes(tag)) tagsOver--
    }
    if (buyersOver <= 0 && tagsOver <= 0) return displaced
  }
  return undefined
}

/** Removes idle buyers that have not been seen for `idleBuyerMsMax`. */
function expire({ atMs, state }: ApplyContext): void {
  const { buyers, limits } = state
  const expired: Buyer[] = []
  for (const buyer of buyers.idleSince(atMs - limits.idleBuyerMsMax)) {
    expired.push(buyer)
    if (expired.length === expiredPerCommand) break
  }
  for (const buyer of expired) buyers.remove(buyer)
}

/**
 * Queues MATCHING_AUCTIONS for the server that registered the buyer, or for another if that one is not live.
 */
function notifyBuyer(context: ApplyContext, through: ServerId, recipient: SubjectId): void {
  const { servers } = context.state
  const local = servers.get(through)
  const owner = local?.isLive === true ? local : (servers.leastLoaded() ?? local)
  const kind = 'MATCHING_AUCTIONS'
  if (owner !== undefined && !isWanted(context.state, kind, owner, recipient)) return
  const none = { auctionId: undefined, seq: undefined, price: undefined }
  context.queue({ owner: owner?.id ?? through, kind, atMs: context.atMs, recipient, ...none })
}

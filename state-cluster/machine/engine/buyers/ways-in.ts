/**
 * The ways into an account: its e-mail address and its phone number. Staff can mistype either, so:
 *
 * - Once one way is proven, the other is closed until somebody who is signed in confirms it.
 * - A session remembers the way that it came through, and ends when staff correct that way. So does every session that it could
 *   have let in, by a link for another device or by confirming the other way. Only sessions through the first way are beyond doubt.
 *
 * Source: docs/internals/spec.md WAY1 to WAY3.
 */
import type { ApplyContext, DomainState } from '../../core/domain.ts'
import type { Buyer } from './buyer.ts'
import type { ContactChange } from './contact.ts'
import { hasSameDigits, spellsNumber } from './mobile.ts'
import type { SignIns, Way } from './sign-ins.ts'

/** The number that signs in to a record, as it is stored. */
export function findKeyNumber({ group }: DomainState, buyer: Buyer): string | undefined {
  const { contact, isPhoneListed, mobile, signIns, tokensValidAfterMs } = buyer
  if (mobile?.status === 'verified') return mobile.number

  const isOpen = tokensValidAfterMs === undefined || signIns?.isNumberOpen === true
  if (mobile?.status === 'vouched' && (isOpen || !group.has('right_phone'))) return mobile.number
  return isPhoneListed && isOpen ? contact?.phone : undefined
}

/** The ways that sign nobody in until they are confirmed, or `undefined` if there are none. */
export function listClosedWays(state: DomainState, buyer: Buyer): Way[] | undefined {
  if (buyer.tokensValidAfterMs === undefined || !state.group.has('right_phone')) return undefined
  const { contact, mobile } = buyer
  const closed: Way[] = []

  const isUnproven = contact?.email !== undefined && contact.emailStatus !== 'verified'
  if (isUnproven && (mobile?.status === 'verified' || contact.isDoubted)) closed.push('email')
  if (mobile !== undefined && findKeyNumber(state, buyer) === undefined) closed.push('phone')
  return closed.length === 0 ? undefined : closed
}

/** Earlier releases did not record the way of a sign-in, so each verified way counts. */
function listUsed({ contact, lastSignIn, mobile, signIns }: Buyer): SignIns['used'] {
  if (signIns !== undefined) return signIns.used
  const ways: Way[] = []
  if (contact?.emailStatus === 'verified') ways.push('email')
  if (mobile?.status === 'verified' && lastSignIn !== undefined) ways.push('phone')
  return ways.map((way) => ({ way, wasVouched: true }))
}

/** Call before the way is marked as verified. */
export function noteSignIn({ changes, group }: DomainState, buyer: Buyer, way: Way): void {
  if (!group.has('right_phone')) return
  const status = way === 'email' ? buyer.contact?.emailStatus : buyer.mobile?.status
  const used = new Map(listUsed(buyer).map((one) => [one.way, one]))
  const firstWay = used.size === 0 ? way : buyer.signIns?.firstWay
  if (status !== 'verified' || !used.has(way)) used.set(way, { way, wasVouched: status === 'vouched' })

  buyer.signIns = { used: [...used.values()], ...(firstWay && { firstWay }) }
  changes.touch(buyer)
}

/** Call before a merge moves any detail. The sessions of both records will act as `into`, which keeps one number. */
export function joinSignIns(
  context: ApplyContext,
  from: Buyer,
  into: Buyer,
  keptNumber: string | undefined,
): void {
  if (!context.state.group.has('right_phone')) return

  // Dropping a proven number is a correction, because staff can no longer make one afterwards.
  for (const record of [from, into])
    if (record.mobile?.status === 'verified' && record.mobile.number !== keptNumber)
      correctContact(context, record, { phone: '' })

  const used = new Map([...listUsed(into), ...listUsed(from)].map((one) => [one.way, one]))
  if (used.size > 0) into.signIns = { used: [...used.values()] }
}

/** Another spelling of the same number is no change. */
function listChangedWays({ contact, mobile }: Buyer, { email, phone }: ContactChange): Way[] {
  const changed: Way[] = []
  if (email !== undefined && email !== (contact?.email ?? '')) changed.push('email')

  const isSameNumber =
    phone === undefined ||
    hasSameDigits(phone, contact?.phone ?? '') ||
    (mobile?.status === 'verified' && spellsNumber(phone, mobile.number))
  if (!isSameNumber) changed.push('phone')
  return changed
}

/** Changes contact details for somebody other than the record's user. */
export function correctContact(context: ApplyContext, buyer: Buyer, change: ContactChange): void {
  const { buyers, group } = context.state
  const used = listUsed(buyer)
  const changed = listChangedWays(buyer, change)
  buyers.changeContact(buyer, change)
  if (!group.has('right_phone')) return

  // The next phone has read nothing of what the wrong one was told.
  if (changed.includes('phone') && buyer.mobile === undefined) buyer.textHistory = undefined

  const kept = used.filter(({ way }) => !changed.includes(way))
  const firstWay = buyer.signIns?.firstWay
  if (kept.length < used.length && firstWay !== undefined && !changed.includes(firstWay)) {
    endSessions(context, buyer, firstWay)
    buyer.signIns = { used: kept, firstWay }
  } else if (kept.length < used.length) {
    endSessions(context, buyer)
    // Whoever first came in through a detail that staff typed may be a stranger.
    const mayBeStranger = buyer.addedBy !== undefined && kept[0] !== used[0]
    if (mayBeStranger) closeAddedWays(context, buyer, changed, kept)

    const isNumberOpen = changed.includes('phone') && buyer.contact?.emailStatus !== 'verified'
    buyer.signIns = { used: [], ...(isNumberOpen && { isNumberOpen }) }
  }
  if (buyer.signIns?.isNumberOpen && changed.includes('phone') && change.phone) buyers.markPhoneListed(buyer)
}

/** Ends a record's sessions and their push subscriptions, except those that came through `sparedWay`. */
function endSessions({ atMs, state }: ApplyContext, buyer: Buyer, sparedWay?: Way): void {
  const afterMs = buyer.spared?.afterMs ?? buyer.tokensValidAfterMs ?? 0

  // Tokens are dated two milliseconds after the previous end, or at a merge. Either may be slightly ahead.
  const merges = state.buyers.listFamily(buyer.id).map(({ merged }) => merged?.atMs ?? 0)
  state.buyers.endTokens(buyer, Math.max(atMs, (buyer.tokensValidAfterMs ?? 0) + 2, ...merges))
  buyer.spared = sparedWay && { way: sparedWay, afterMs }
  state.buyers.endPush(buyer.id, ({ way }) => sparedWay === undefined || way !== sparedWay)
}

/** Ends what the record's user has set up: webhooks, and an address or number that did not come from staff. */
function closeAddedWays(
  { atMs, state: { buyers } }: ApplyContext,
  buyer: Buyer,
  changed: readonly Way[],
  kept: SignIns['used'],
): void {
  buyers.removeWebhooks(buyer, atMs)

  const { contact, isPhoneListed, mobile } = buyer
  const isStaffsNumber =
    mobile?.consent?.by !== undefined || (isPhoneListed && mobile?.status !== 'alerts_only')
  if (!isStaffsNumber) buyers.setMobile(buyer, undefined)

  const isStaffsAddress =
    changed.includes('email') ||
    contact?.emailStatus === 'vouched' ||
    (contact?.emailStatus === 'verified' && kept.some(({ wasVouched, way }) => way === 'email' && wasVouched))
  if (contact?.email !== undefined && !isStaffsAddress) buyers.doubtAddress(buyer)
}

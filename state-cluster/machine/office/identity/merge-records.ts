/**
 * merge_records: merges one record of a person into another, and moves its details there.
 *
 * Replies: done, also if the two are one person already · state_changed (a record is unknown, erased or a merged record) ·
 * limit_exceeded. Events: none. Outbox entries: STANDING_CHANGED, ACCOUNT_WARNING.
 * The server joins the two in each sale afterwards.
 *
 * Invariant: following merges always ends at a record that remains. A merged record holds no detail except a confirmed address.
 * Source: docs/internals/spec.md PERSON4, PERSON5.
 */

import { flag, id } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { lotsRememberedByMail } from '../../../../protocol/office/mail.ts'
import { chooseMobileOwner, wantsTexts } from '../../../../protocol/office/text-kinds.ts'
import { lotOfId } from '../../../../protocol/sales/lots.ts'
import { findRehearsalOf } from '../../../../protocol/sales/practice.ts'
import { declareCommand } from '../../core/command.ts'
import type { ApplyContext, DomainState } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import type { Buyer } from '../../engine/buyers/buyer.ts'
import { type Contact, dropEmpty } from '../../engine/buyers/contact.ts'
import { queueMailEntry } from '../../engine/buyers/mail.ts'
import { warnOfMerge } from '../../engine/buyers/queue-warnings.ts'
import { type Seat, storedNotesMax } from '../../engine/buyers/seats.ts'
import { warningRequest } from '../../engine/buyers/warning.ts'
import { joinSignIns } from '../../engine/buyers/ways-in.ts'
import { joinNotices } from '../interests/notices.ts'
import { addMessageRecords } from './message-records.ts'

/** Records of one person, which limits the work of an erasure and of checking a token. */
const familyMax = 32

const isConfirmed = ({ emailStatus = 'unverified' }: Contact): boolean => emailStatus !== 'unverified'

/** Merges `fromId` into `intoId`. Idempotent. */
export const mergeRecordsCommand = declareCommand('merge_records', 514, {
  fromId: id<SubjectId>(),
  intoId: id<SubjectId>(),
  /** Where both records have a detail, that of `fromId` stays. */
  prefersFrom: flag,
  ...warningRequest,
}).as({
  mayRepeat: true,
  run(context, { fromId, intoId, prefersFrom, warns }) {
    const { atMs, state } = context
    const { buyers } = state
    if (buyers.resolve(fromId) === buyers.resolve(intoId)) return { ok: true, type: 'done' }
    const from = buyers.get(fromId)
    const into = buyers.get(intoId)
    if (from === undefined || into === undefined || from.isRemoved || into.isRemoved)
      return refuse('state_changed')
    const [first, second] = prefersFrom ? [from, into] : [into, from]
    const family = [...buyers.listFamily(first.id), ...buyers.listFamily(second.id)]
    if (family.length > familyMax) return refuse('limit_exceeded')

    const watching = from.watching ?? []
    const earlierContacts = [first.contact, second.contact]
    buyers.keep(from)
    buyers.keep(into)
    const numberOwner = chooseMobileOwner([first, second], state.group.has('right_phone')) ?? first
    joinSignIns(context, from, into, numberOwner.mobile?.number)

    const contacts = family.flatMap(({ contact }) => (contact?.email === undefined ? [] : contact))
    moveDetails(context, into, [first, second], numberOwner)
    moveHistory(state, from, into)
    // A merge ends the sessions from clerks' links, and so what they subscribed to.
    if (state.group.has('independent_sellers'))
      buyers.endPush(
        into.id,
        ({ linkIssuer }) => linkIssuer !== undefined && findRehearsalOf(linkIssuer) === undefined,
      )
    recheckPushedItems(context, from, into)
    buyers.remove(from)
    // Two milliseconds, because a token's time may be read back one lower.
    buyers.noteMerge(from, into, Math.max(atMs, (into.tokensValidAfterMs ?? 0) + 2))
    shareAddresses(state, into, contacts)
    warnOfMerge(context, into, earlierContacts, warns)
    for (const auctionId of watching)
      if ((into.watching?.length ?? 0) < state.limits.watchedLotsMax) buyers.watch(into, auctionId)
    return { ok: true, type: 'done' }
  },
})

/** The browsers of `from` may show a loss of what `into` has won. In a sale, joining the paddles prompts that check. */
function recheckPushedItems(context: ApplyContext, from: Buyer, into: Buyer): void {
  const through = context.state.servers.leastLoaded()?.id
  if (through === undefined) return

  const pushedIds = (from.endpoints ?? []).flatMap(({ pushed = [] }) =>
    pushed.map(({ auctionId }) => auctionId),
  )
  for (const about of new Set(pushedIds))
    if (lotOfId(about) === undefined)
      queueMailEntry(context, { kind: 'STANDING_CHANGED', recipient: into.id, about, through })
}

/** `into` is one of `first` and `second`. */
function moveDetails(
  { atMs, state: { buyers, group, limits } }: ApplyContext,
  into: Buyer,
  [first, second]: readonly [Buyer, Buyer],
  numberOwner: Buyer,
): void {
  const { language, mailOptOut, phone, postalAddress } = { ...second.contact, ...first.contact }
  const interests = [...new Set([...first.interests, ...second.interests])]
    .slice(0, limits.interestsMax)
    .sort()
  buyers.replace(into, { name: first.name, interests, endpoint: into.endpoint }, atMs)
  // The number that stays is also the one that staff see.
  const { contact } = numberOwner
  const mobile = group.has('right_phone') ? joinMobiles(numberOwner, [first, second]) : numberOwner.mobile
  into.textHistory = joinTextHistories([first, second], mobile?.number)
  buyers.changeContact(into, dropEmpty({ language, phone: mobile ? contact?.phone : phone, postalAddress }))
  buyers.inheritAddress(into, into === first ? second : first)
  buyers.setMobile(into, mobile)
  buyers.setMailOptOut(into, mailOptOut === true)
  buyers.setInterestNotices(into, joinNotices(first.interestNotices, second.interestNotices, atMs))
  const seats = [...(second.seats ?? []), ...(first.seats ?? [])]
  for (const seat of seats) buyers.seat(into, group.has('own_records') ? withAllNotes(seat, seats) : seat)
}

/** One record may have proved a number, and the other may have the consent to text it. */
function joinMobiles({ mobile }: Buyer, records: readonly Buyer[]): Buyer['mobile'] {
  if (mobile === undefined || mobile.consent !== undefined || mobile.hasDeclined) return mobile
  const consent = records.find((one) => one.mobile?.number === mobile.number && wantsTexts(one))?.mobile
    ?.consent
  return { ...mobile, ...(consent && { consent }) }
}

function withAllNotes(seat: Seat, all: readonly Seat[]): Seat {
  const notes = all.flatMap((one) => (one.saleId === seat.saleId && one.notes) || []).reverse()
  return { ...seat, notes: [...new Set(notes)].join('; ').slice(0, storedNotesMax) }
}

/** Where both records were told something about a lot, a claim that may no longer be true wins, so that it is corrected. */
function moveToldStandings(from: Buyer, into: Buyer): void {
  const told = [...(into.mailHistory?.standings ?? []), ...(from.mailHistory?.standings ?? [])]
  if (told.length === 0) return
  const ordered = [...told, ...told.filter((one) => one.told === 'outbid')]
  const standings = [...new Map(ordered.map((one) => [one.auctionId, one])).values()]
  into.mailHistory = { ...into.mailHistory, standings: standings.slice(-lotsRememberedByMail) }
}

/** The history says what one phone has read, so it leaves out the texts to a number that the merge drops. */
function joinTextHistories(records: readonly Buyer[], number: string | undefined): Buyer['textHistory'] {
  const [own, moved] = records.flatMap(({ mobile, textHistory }) =>
    mobile?.number === number ? (textHistory ?? []) : [],
  )
  if (own === undefined || moved === undefined) return own

  const join = <Told extends { readonly auctionId: string }>(
    one: readonly Told[] = [],
    other: readonly Told[] = [],
  ): Told[] =>
    [...new Map([...one, ...other].map((told) => [told.auctionId, told])).values()].slice(
      -lotsRememberedByMail,
    )

  const standings = join(moved.bidding.standings, own.bidding.standings)
  return { ...own, bidding: { ...own.bidding, standings }, wins: join(moved.wins, own.wins) }
}

function moveHistory({ buyers, limits }: DomainState, from: Buyer, into: Buyer): void {
  if (from.hasBid) buyers.noteBid(into.id)
  moveToldStandings(from, into)
  // The two records may be different people, so neither reads the other's earlier addresses.
  const warnings = [...(into.warnings ?? []), ...(from.warnings ?? [])]
  buyers.setWarnings(
    into,
    warnings.map(({ isOwn: _, ...warning }) => warning),
  )
  // This ends no token, and shows that the person has verified an address.
  if (from.tokensValidAfterMs !== undefined) buyers.endTokens(into, 1)
  if (from.addedBy !== into.addedBy && from.addedBy !== undefined) into.addedBy = undefined
  if ((from.lastSignIn?.atMs ?? 0) > (into.lastSignIn?.atMs ?? 0)) into.lastSignIn = from.lastSignIn
  for (const invitation of from.invitations ?? []) buyers.noteInvitation(into, invitation)
  addMessageRecords(buyers, into, from.messages ?? [])
  const own = into.endpoints ?? []
  const others = (from.endpoints ?? []).filter((one) => own.every(({ id }) => id !== one.id))
  const endpoints = [...own, ...others].slice(0, limits.endpointsMax)
  buyers.setEndpoints(
    into,
    endpoints.sort((a, b) => (a.id < b.id ? -1 : 1)),
  )
}

/** The person gets the first confirmed address. Each further one stays with a merged record, so that it still signs them in. */
function shareAddresses({ buyers }: DomainState, into: Buyer, contacts: readonly Contact[]): void {
  const kept = contacts.some(isConfirmed) ? contacts.filter(isConfirmed) : contacts.slice(0, 1)
  const addresses = [...new Set(kept.map(({ email }) => email))]
  for (const [at, record] of buyers.listFamily(into.id).entries()) {
    const email = addresses[at] ?? ''
    const statuses = kept.flatMap((one) => (one.email === email ? one.emailStatus : []))
    buyers.changeContact(record, { email })
    if (statuses.includes('verified')) buyers.setEmailStatus(record, 'verified')
    else if (statuses.includes('vouched')) buyers.setEmailStatus(record, 'vouched')
  }
}

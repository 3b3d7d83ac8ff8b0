/**
 * Reads of buyers with their contact details. They are separate from `BuyerView`, which notifications use, so that
 * details reach only the code that asks for them. The server decides who may see them.
 *
 * Source: docs/internals/spec.md BUYER8, BUYER12, BUYER14.
 */

import {
  added,
  count,
  flag,
  id,
  list,
  mark,
  message,
  optional,
  record,
  text,
  type ValueOf,
} from '../../../../lib/wire/codec.ts'
import { matchPerson } from '../../../../protocol/auctions/search.ts'
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import { findRehearsalOf } from '../../../../protocol/sales/practice.ts'
import type { DomainState } from '../../core/domain.ts'
import { keys, listPeopleKeys } from '../../core/keys.ts'
import { mergeAfter } from '../../core/ordered-set.ts'
import { readLimit, readOfGroup } from '../../core/read.ts'
import type { Buyer } from './buyer.ts'
import { dropEmpty, emailStatusCodec, languageCodec } from './contact.ts'
import { endedTokens } from './ended-tokens.ts'
import { invitationCodec } from './mail-history.ts'
import { mobileCodec } from './mobile.ts'
import { storedSeatCodec } from './seats.ts'
import { chooseAccount } from './sign-in-codes.ts'
import { sparedSessionsCodec, wayCodec } from './sign-ins.ts'
import { listClosedWays } from './ways-in.ts'

/** A search looks at this many records and then returns, so that it does not delay bids. */
const scannedPerSearch = 5_000
/** A lookup by address returns this many records at most. */
const claimantsPerRead = 100

const personCodec = message('person', {
  id: id<SubjectId>(),
  name: text(),
  email: optional(text()),
  emailStatus: optional(emailStatusCodec),
  phone: optional(text()),
  postalAddress: optional(text()),
  language: optional(languageCodec),
  mailOptOut: flag,
  hasBid: flag,
  isKept: flag,
  /** Tokens issued at or before this time are invalid. 0: none are. */
  tokensValidAfterMs: count,
  /** The staff member who added this person. */
  addedBy: optional(id<SubjectId>()),
  /** The buyer was removed, and these details remain only to collect an unpaid purchase. Do not contact them. */
  isRetained: optional(mark),
  /** Show each only to the staff of its sale. */
  seats: added(list(storedSeatCodec)),
  /** `id` was merged into this person, whose details these are. */
  mergedInto: added(id<SubjectId>()),
  invitations: added(list(invitationCodec)),
  bouncedAtMs: added(count),
  /** The real person whom this practice guest copies. */
  copyOf: added(id<SubjectId>()),
  /** An independent seller entered this record. Absent in records from before the feature `own_records`. */
  isSellersEntry: added(mark),
  mobile: added(mobileCodec),
  /** Staff entered `phone` together with the record. */
  isPhoneListed: added(mark),
  wasTexted: added(mark),
  /** These sign nobody in until somebody who is signed in confirms them. */
  closedWays: added(list(wayCodec)),
  /** The exception to `tokensValidAfterMs`. */
  spared: added(sparedSessionsCodec),
  /** The person has asked for notices of matching auctions. */
  interestNotices: added(mark),
  /** As in buyer.ts. */
  addressChanges: added(count),
  addressAliases: added(list(text())),
  isAddressRefused: added(mark),
})
export type PersonView = ValueOf<typeof personCodec>

function viewPerson(state: DomainState, buyer: Buyer): PersonView {
  const { addedBy, contact, hasBid, id, isKept = false, name, tokensValidAfterMs = 0 } = buyer
  const { claim: _, isDoubted: _isDoubted, mailOptOut = false, ...details } = contact ?? {}
  const { addressAliases, addressChanges } = buyer
  const account = {
    id,
    hasBid,
    isKept,
    tokensValidAfterMs,
    ...(addressChanges && { addressChanges }),
    ...(addressAliases && { addressAliases }),
  }
  if (buyer.isRemoved) return { ...account, name, ...buyer.retained, mailOptOut: true, isRetained: true }
  const { bouncedAtMs, copyOf, invitations, isSellersEntry, seats } = buyer
  return dropEmpty<PersonView>({
    ...account,
    name,
    ...details,
    mailOptOut,
    addedBy,
    seats,
    invitations,
    bouncedAtMs,
    isAddressRefused: buyer.isAddressRefused,
    copyOf,
    isSellersEntry,
    mobile: buyer.mobile,
    isPhoneListed: buyer.isPhoneListed,
    wasTexted: buyer.textHistory && true,
    closedWays: listClosedWays(state, buyer),
    spared: buyer.spared,
    interestNotices: buyer.interestNotices?.isOn || undefined,
  })
}

function viewPeople(state: DomainState, ids: readonly SubjectId[], withRetained = false): PersonView[] {
  const { buyers } = state
  return ids.flatMap((one) => {
    const buyer = buyers.get(buyers.resolve(one))
    if (buyer === undefined) return []
    if (buyer.isRemoved && !(withRetained && buyer.retained !== undefined)) return []
    return buyer.id === one
      ? viewPerson(state, buyer)
      : { ...viewPerson(state, buyer), id: one, mergedInto: buyer.id }
  })
}

const scope = () => 'first' as const
const buyerArgs = record('buyer', { buyerId: id<SubjectId>() })
const pageArgs = { after: optional(id<SubjectId>()), limit: readLimit }

/** `undefined` for an unknown or removed buyer. For a merged record, the result has the person's own id. */
const person = readOfGroup({
  code: 34,
  args: buyerArgs,
  answer: optional(personCodec),
  scope,
  dependsOn: ({ buyerId }, found) => listPeopleKeys([buyerId, found?.id ?? buyerId]),
  run: ({ state }, { buyerId }) => viewPeople(state, [state.buyers.resolve(buyerId)])[0],
})

/** In the order of `ids`. Unknown buyers are left out, and so are removed ones, except for retained details on request. */
const people = readOfGroup({
  code: 35,
  args: record('people', { ids: list(id<SubjectId>(), 10_000), withRetained: optional(flag) }),
  answer: list(personCodec),
  scope,
  dependsOn: ({ ids }, found) =>
    listPeopleKeys([...ids, ...found.flatMap(({ mergedInto }) => mergedInto ?? [])]),
  run: ({ state }, { ids, withRetained }) => viewPeople(state, ids, withRetained),
})

/** The records that have a normalised address. The first is the account that a code signs in to. */
const peopleByEmail = readOfGroup({
  code: 36,
  args: record('people by address', { email: text() }),
  answer: list(personCodec),
  scope,
  dependsOn: () => [keys.people],
  run({ state }, { email }) {
    const claimants = state.buyers.addresses.claimants(email)
    const first = chooseAccount(claimants, undefined)
    if (first === undefined) return []
    const others = claimants.slice(0, claimantsPerRead - 1).filter((buyer) => buyer !== first)
    return viewPeople(state, [...new Set([first, ...others].map((one) => state.buyers.resolve(one.id)))])
  },
})

/** Real people whose name, address or phone number matches, by id. A page may be short or empty: continue until `next` is absent. */
const searchPeople = readOfGroup({
  code: 37,
  args: record('search of people', { query: text(512), addedBy: optional(id<SubjectId>()), ...pageArgs }),
  answer: message('page of people', { people: list(personCodec), next: optional(id<SubjectId>()) }),
  scope,
  dependsOn: () => [keys.people],
  run({ state }, { addedBy, after, limit, query }) {
    const { buyers } = state
    const matches = matchPerson(query)
    const found: PersonView[] = []
    let last = after
    for (let scanned = 0; ; scanned++) {
      const next = buyers.ids.firstAfter(last)
      if (next === undefined) return { people: found }
      if (found.length >= limit || scanned === scannedPerSearch)
        return { people: found, ...(last !== undefined && { next: last }) }
      last = next
      const buyer = buyers.getPresent(next)
      if (buyer?.id !== next || (addedBy !== undefined && buyer.addedBy !== addedBy)) continue
      if (findRehearsalOf(next) !== undefined) continue
      if (matches({ name: buyer.name, ...buyer.contact })) found.push(viewPerson(state, buyer))
    }
  },
})

/** Buyers whose erasure is not finished, by id. */
const retainedBuyers = readOfGroup({
  code: 39,
  args: record('retained buyers', pageArgs),
  answer: list(id<SubjectId>()),
  scope,
  dependsOn: () => [keys.people],
  run: ({ state }, { after, limit }) => mergeAfter([state.buyers.retained], after, limit),
})

/** Tokens of this subject that were issued at or before the result are invalid, also after its removal. 0: none are. */
const tokensValidAfter = readOfGroup({
  code: 40,
  args: buyerArgs,
  answer: count,
  scope,
  dependsOn: ({ buyerId }) => [keys.person(buyerId)],
  run({ state }, { buyerId }) {
    const buyer = state.buyers.get(buyerId)
    // No new token is issued for a merged record.
    return buyer?.merged === undefined ? (buyer?.tokensValidAfterMs ?? 0) : Number.MAX_SAFE_INTEGER
  },
})

/** A buyer's watch list, the oldest entry first. `undefined` for an unknown or removed buyer. */
const watchList = readOfGroup({
  code: 41,
  args: buyerArgs,
  answer: optional(list(id<AuctionId>())),
  scope,
  dependsOn: ({ buyerId }) => [keys.person(buyerId)],
  run({ state }, { buyerId }) {
    const buyer = state.buyers.getPresent(buyerId)
    return buyer === undefined ? undefined : (buyer.watching ?? [])
  },
})

/** The buyers who watch a lot, by id. */
const watchers = readOfGroup({
  code: 42,
  args: record('watchers', { auctionId: id<AuctionId>(), ...pageArgs }),
  answer: list(id<SubjectId>()),
  scope,
  dependsOn: () => [keys.people],
  run: ({ state }, { after, auctionId, limit }) =>
    state.buyers.watches.watchersAfter(auctionId, after, limit),
})

/** The lots that anyone watches, by id. */
const watchedLots = readOfGroup({
  code: 43,
  args: record('watched lots', { after: optional(id<AuctionId>()), limit: readLimit }),
  answer: list(id<AuctionId>()),
  scope,
  dependsOn: () => [keys.people],
  run: ({ state }, { after, limit }) => state.buyers.watches.lotsAfter(after, limit),
})

export const peopleReads = {
  person,
  people,
  peopleByEmail,
  searchPeople,
  endedTokens,
  retainedBuyers,
  tokensValidAfter,
  watchList,
  watchers,
  watchedLots,
}

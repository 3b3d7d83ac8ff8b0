/** A buyer's record and its stored row. Change an indexed field only through `Buyers` in buyers.ts. */

import {
  added,
  count,
  flag,
  id,
  list,
  mark,
  optional,
  type Plain,
  record,
  text,
  type ValueOf,
} from '../../../../lib/wire/codec.ts'
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import { Stored } from '../../core/changes.ts'
import { keys, type TouchedKeys } from '../../core/keys.ts'
import { lane } from '../../core/plain.ts'
import { type Contact, contactCodec, type RetainedDetails, retainedCodec } from './contact.ts'
import { type DoorChange, doorChangeCodec } from './door-change.ts'
import { type Endpoint, endpointCodec } from './endpoint.ts'
import { type InterestNotices, interestNoticesCodec } from './interests.ts'
import { type Invitation, invitationCodec, type MailHistory, mailHistoryCodec } from './mail-history.ts'
import { type MessageRecord, messageRecordCodec } from './message-record.ts'
import {
  type Mobile,
  mobileCodec,
  type SentText,
  sentTextCodec,
  type TextHistory,
  textHistoryCodec,
} from './mobile.ts'
import { type Seat, storedSeatCodec } from './seats.ts'
import { type SignIns, type SparedSessions, signInsCodec, sparedSessionsCodec } from './sign-ins.ts'
import { type Warning, warningCodec } from './warning.ts'

export const buyerKind = 32

/** The row's key is the buyer's id. */
const row = record('buyer', {
  /** An empty name marks a removed buyer. */
  name: text(),
  interests: list(text()),
  endpoint: optional(text()),
  requestA: lane,
  requestB: lane,
  seenMs: count,
  hasBid: flag,
  madeMs: count,
  endpoints: added(list(endpointCodec)),
  contact: added(contactCodec),
  isKept: added(mark),
  tokensValidAfterMs: added(count),
  watching: added(list(id<AuctionId>())),
  addedBy: added(id<SubjectId>()),
  retained: added(retainedCodec),
  mailHistory: added(mailHistoryCodec),
  seats: added(list(storedSeatCodec)),
  merged: added(record('merge', { intoId: id<SubjectId>(), atMs: count, serial: count })),
  lastSignIn: added(record('sign-in', { atMs: count, attemptId: id() })),
  invitations: added(list(invitationCodec)),
  bouncedAtMs: added(count),
  copyOf: added(id<SubjectId>()),
  isSellersEntry: added(mark),
  doorChange: added(doorChangeCodec),
  mobile: added(mobileCodec),
  isPhoneListed: added(mark),
  textHistory: added(textHistoryCodec),
  textedMs: added(list(count)),
  signIns: added(signInsCodec),
  sentTexts: added(list(sentTextCodec)),
  spared: added(sparedSessionsCodec),
  interestNotices: added(interestNoticesCodec),
  addressChanges: added(count),
  addressAliases: added(list(text())),
  isAddressRefused: added(mark),
  warnings: added(list(warningCodec)),
  pausedEndpoint: added(text()),
  messages: added(list(messageRecordCodec)),
  endpointBackendId: added(id<SubjectId>()),
})

export class Buyer extends Stored {
  readonly id: SubjectId
  name: string
  interests: readonly string[]
  endpoint: string | undefined
  /** The address that `endpoint` had until a revocation. It receives nothing, and goes when the buyer registers a webhook. */
  pausedEndpoint: string | undefined = undefined
  /** A token from this backend saved `endpoint`, which is paused when the backend is revoked. */
  endpointBackendId: SubjectId | undefined = undefined
  /** Additional webhooks, sorted by id. Undefined if there are none. */
  endpoints: readonly Endpoint[] | undefined = undefined
  /** The two halves of the key of the latest registration request (register-buyer.ts). */
  requestA = 0
  requestB = 0
  /**
   * When another subject registered this buyer. A retry of that request succeeds only for a limited time. 0
   * means never, or long ago.
   */
  madeMs = 0
  /** When the buyer last registered or renewed its registration. */
  seenMs = 0
  /** Whether the buyer has an accepted bid, in this group or one that `note_bidder` reported. */
  hasBid = false
  contact: Contact | undefined = undefined
  /** If set, the buyer is never evicted and never expires, even without a bid. */
  isKept: true | undefined = undefined
  /** Tokens issued at or before this time are invalid. */
  tokensValidAfterMs: number | undefined = undefined
  /** The exception to `tokensValidAfterMs`. */
  spared: SparedSessions | undefined = undefined
  /** Watched lots, the oldest entry first. Never empty. */
  watching: readonly AuctionId[] | undefined = undefined
  /** The staff member who added this person. */
  addedBy: SubjectId | undefined = undefined
  retained: RetainedDetails | undefined = undefined
  mailHistory: MailHistory | undefined = undefined
  seats: readonly Seat[] | undefined = undefined
  /** Set on a merged record, which counts as removed. `serial` is its place in `Buyers.mergedRecords`. */
  merged: ValueOf<typeof row>['merged'] = undefined
  /** The latest sign-in with a code or an invitation. It uses up all earlier invitations. */
  lastSignIn: ValueOf<typeof row>['lastSignIn'] = undefined
  invitations: readonly Invitation[] | undefined = undefined
  /** When the mail server refused a message to the current address for good. */
  bouncedAtMs: number | undefined = undefined
  /** That refusal was of the address itself, so news by e-mail has stopped. */
  isAddressRefused: true | undefined = undefined
  /** The real person whom this practice guest copies. */
  copyOf: SubjectId | undefined = undefined
  /** `addedBy` is an independent seller, and not the organisation's staff. */
  isSellersEntry: true | undefined = undefined
  /** From the latest check-in that changed this record. */
  doorChange: DoorChange | undefined = undefined
  mobile: Mobile | undefined = undefined
  /** Staff entered the phone number while the record had no user, and nobody has changed it since. */
  isPhoneListed: true | undefined = undefined
  textHistory: TextHistory | undefined = undefined
  /** When the alerts of the last day were texted. */
  textedMs: readonly number[] | undefined = undefined
  signIns: SignIns | undefined = undefined
  /** The latest alerts, the oldest first. */
  sentTexts: readonly SentText[] | undefined = undefined
  interestNotices: InterestNotices | undefined = undefined
  /** How often a postal address was replaced or removed since `lasting_holds`. It outlasts an erasure, like a parcel. */
  addressChanges: number | undefined = undefined
  /** The versions that the present postal address had in records that were merged into this one. */
  addressAliases: readonly string[] | undefined = undefined
  /** The warnings that have not been mailed yet, with their addresses. Never empty. */
  warnings: readonly Warning[] | undefined = undefined
  /** The fates of the latest messages, the oldest first. */
  messages: readonly MessageRecord[] | undefined = undefined

  constructor(id: SubjectId, name: string, interests: readonly string[], endpoint: string | undefined) {
    super()
    this.id = id
    this.name = name
    this.interests = interests
    this.endpoint = endpoint
  }

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.person(this.id))
    touched.add(keys.people)
    if (this.merged !== undefined) touched.add(keys.person(this.merged.intoId))
  }

  rowKind(): number {
    return buyerKind
  }

  rowKey(): string {
    return this.id
  }

  /** Whether the buyer was removed. Its id stays reserved, because it has bid or is kept. */
  get isRemoved(): boolean {
    return this.name === ''
  }

  /** Whether the buyer may be evicted or expire. */
  get isIdle(): boolean {
    return !this.hasBid && this.isKept === undefined
  }

  /** `undefined` stands for a command that names no token. */
  hasEndedToken(issuedAtMs: number | undefined): boolean {
    return issuedAtMs !== undefined && issuedAtMs <= (this.tokensValidAfterMs ?? -1)
  }

  /** The sort key in the index of idle buyers: by last activity, then by id. */
  get idleKey(): string {
    return `${String(this.seenMs).padStart(16, '0')}${this.id}`
  }

  rowValue(): readonly Plain[] {
    return row.encode(this as ValueOf<typeof row>)
  }
}

/** Decodes a buyer from a saved row. Throws `CodecError`. */
export function buyerOf(id: SubjectId, value: readonly unknown[]): Buyer {
  const { endpoint, interests, name, ...rest } = row.decode(value)
  return Object.assign(new Buyer(id, name, interests, endpoint), rest)
}

/**
 * Registered buyers and their indexes. Every change to a record goes through `Buyers`, which keeps the
 * indexes in step.
 *
 * A buyer is indexed under exactly its interests. It is "idle" while it has not bid and is not marked as
 * kept, and only idle buyers may be evicted or expire.
 * Source: docs/internals/spec.md BUYER1, BUYER2, BUYER5 to BUYER14.
 */

import { subscriptionOf } from '../../../../protocol/auctions/web-push.ts'
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import { nameAddressVersion } from '../../../../protocol/values/contact.ts'
import { fail } from '../../core/assert.ts'
import type { Changes } from '../../core/changes.ts'
import type { DomainState } from '../../core/domain.ts'
import { OrderedSet } from '../../core/ordered-set.ts'
import { Buyer } from './buyer.ts'
import { type Contact, type ContactChange, dropEmpty, type RetainedDetails } from './contact.ts'
import { AddressIndex, formatEndedKey, WatchIndex } from './directory.ts'
import type { DoorChange } from './door-change.ts'
import type { Endpoint } from './endpoint.ts'
import { InterestIndex, type InterestNotices } from './interests.ts'
import type { Invitation } from './mail-history.ts'
import type { Mailboxes } from './mailboxes.ts'
import type { MessageRecord } from './message-record.ts'
import { hasSameDigits, type Mobile, NumberIndex, spellsNumber } from './mobile.ts'
import { changeSeat, type Seat } from './seats.ts'
import type { Way } from './sign-ins.ts'
import type { Tags } from './tags.ts'
import type { Warning } from './warning.ts'

/** A record remembers its invitations to this many sales. */
const invitationsMax = 20
/** A parcel that was packed under an older alias waits until staff confirm its address. */
const addressAliasesMax = 20

type Facts = Pick<Buyer, 'name' | 'interests' | 'endpoint'>

function forgetFirstWay(buyer: Buyer, released: Way): void {
  if (buyer.signIns?.firstWay === released) buyer.signIns = { used: buyer.signIns.used }
}

export class Buyers {
  readonly ids = new OrderedSet<SubjectId>()
  readonly addresses = new AddressIndex<Buyer>()
  readonly numbers = new NumberIndex<Buyer>()
  readonly watches = new WatchIndex()
  readonly interests = new InterestIndex()
  /** Buyers with `tokensValidAfterMs`, by `formatEndedKey`. */
  readonly ended = new OrderedSet<string>()
  /** Buyers with retained details. */
  readonly retained = new OrderedSet<SubjectId>()
  /** Merged records, in the order of their merges. */
  readonly mergedRecords: Buyer[] = []
  /** The merged records that point directly at a record, in that order too. */
  private readonly mergedByTarget = new Map<SubjectId, Buyer[]>()
  private readonly byId = new Map<SubjectId, Buyer>()
  /** Idle buyers, by `idleKey`. */
  private readonly idle = new OrderedSet<string>()
  /** Removed buyers whose removal may not be saved yet. */
  private readonly gone = new Map<SubjectId, Buyer>()
  private goneMax = 64
  private readonly changes: Changes
  private readonly tags: Tags
  private readonly mailboxes: Mailboxes
  private readonly group: DomainState['group']

  constructor({ changes, group }: Pick<DomainState, 'changes' | 'group'>, tags: Tags, mailboxes: Mailboxes) {
    this.group = group
    this.mailboxes = mailboxes
    this.changes = changes
    this.tags = tags
  }

  get size(): number {
    return this.byId.size
  }

  get(id: SubjectId): Buyer | undefined {
    return this.byId.get(id)
  }

  /** Like `get`, but a merged record leads to its person, and a removed buyer is not found. */
  getPresent(id: SubjectId): Buyer | undefined {
    const buyer = this.byId.get(this.resolve(id))
    return buyer?.isRemoved === true ? undefined : buyer
  }

  /** The id that stands for this record's person. */
  resolve(id: SubjectId): SubjectId {
    const intoId = this.byId.get(id)?.merged?.intoId
    return intoId === undefined ? id : this.resolve(intoId)
  }

  /** All records of a person, with the one that remains first. Empty for an unknown id. */
  listFamily(id: SubjectId): Buyer[] {
    const person = this.byId.get(this.resolve(id))
    const family = person === undefined ? [] : [person]
    for (const one of family) family.push(...(this.mergedByTarget.get(one.id) ?? []))
    return family
  }

  /** `duplicate` must be kept and removed. */
  noteMerge(duplicate: Buyer, into: Buyer, atMs: number): void {
    duplicate.merged = { intoId: into.id, atMs, serial: this.mergedRecords.length }
    this.indexMerge(duplicate)
    this.changes.touch(duplicate)
  }

  noteInvitation(buyer: Buyer, invitation: Invitation): void {
    const others = (buyer.invitations ?? []).filter(({ saleId }) => saleId !== invitation.saleId)
    buyer.invitations = [...others, invitation].slice(-invitationsMax)
    this.changes.touch(buyer)
  }

  /** Adds a buyer. If one with the same id was removed and that is not saved yet, its object is reused. */
  add(id: SubjectId, { name, interests, endpoint }: Facts, atMs: number): Buyer {
    const buyer = this.gone.get(id) ?? new Buyer(id, name, interests, endpoint)
    this.gone.delete(id)
    const fresh = {
      seenMs: atMs,
      hasBid: false,
      madeMs: 0,
      endpoints: undefined,
      endpointBackendId: undefined,
      addressChanges: undefined,
      addressAliases: undefined,
    }
    Object.assign(buyer, { name, interests, endpoint, ...fresh })
    this.index(buyer)
    this.changes.touch(buyer)
    return buyer
  }

  load(buyer: Buyer): void {
    this.index(buyer)
    this.changes.load(buyer)
  }

  /** Replaces a buyer's name, interests and webhook, and records activity at `atMs`. */
  replace(buyer: Buyer, { name, interests, endpoint }: Facts, atMs: number): void {
    for (const tag of buyer.interests) this.tags.removeBuyer(tag, buyer.id)
    buyer.name = name
    buyer.interests = interests
    if (endpoint !== buyer.endpoint) buyer.endpointBackendId = undefined
    buyer.endpoint = endpoint
    if (endpoint !== undefined) buyer.pausedEndpoint = undefined
    for (const tag of interests) this.tags.addBuyer(tag, buyer.id)
    this.interests.update(buyer)
    this.idle.delete(buyer.idleKey)
    buyer.seenMs = atMs
    if (buyer.isIdle) this.idle.add(buyer.idleKey)
    this.changes.touch(buyer)
  }

  /** Replaces a buyer's additional webhooks. They must be sorted by id. */
  setEndpoints(buyer: Buyer, endpoints: readonly Endpoint[]): void {
    buyer.endpoints = endpoints.length === 0 ? undefined : endpoints
    this.interests.update(buyer)
    this.changes.touch(buyer)
  }

  setInterestNotices(buyer: Buyer, notices: InterestNotices | undefined): void {
    buyer.interestNotices = notices
    this.interests.update(buyer)
    this.changes.touch(buyer)
  }

  removeWebhooks(buyer: Buyer, atMs: number): void {
    this.replace(buyer, { name: buyer.name, interests: buyer.interests, endpoint: undefined }, atMs)
    buyer.pausedEndpoint = undefined
    this.setEndpoints(buyer, [])
  }

  /** Stops a buyer's webhooks, by default all, and keeps their addresses so that the buyer can save them again. */
  pauseWebhooks(id: SubjectId, hasEnded: (backendId: SubjectId | undefined) => boolean = () => true): void {
    const buyer = this.getPresent(id)
    if (buyer === undefined) return

    if (hasEnded(buyer.endpointBackendId)) {
      buyer.pausedEndpoint = buyer.endpoint ?? buyer.pausedEndpoint
      buyer.endpoint = undefined
      buyer.endpointBackendId = undefined
    }
    this.setEndpoints(
      buyer,
      (buyer.endpoints ?? []).map((one) => (hasEnded(one.backendId) ? { ...one, isPaused: true } : one)),
    )
  }

  /** Pauses the webhooks, and removes the push subscriptions, that tokens from this backend saved. It looks at every buyer. */
  endWebhooksOfBackend(backendId: SubjectId): void {
    const isSaved = (endpoint: Endpoint): boolean => endpoint.backendId === backendId
    const ownerIds: SubjectId[] = []
    for (const buyer of this.byId.values())
      if (buyer.endpointBackendId === backendId || buyer.endpoints?.some(isSaved)) ownerIds.push(buyer.id)

    for (const id of ownerIds.sort()) {
      this.endPush(id, isSaved)
      this.pauseWebhooks(id, (savedBy) => savedBy === backendId)
    }
  }

  /** Removes the push subscriptions of a person's sessions that have ended. By default, all have. */
  endPush(id: SubjectId, hasEnded: (endpoint: Endpoint) => boolean = () => true): void {
    const buyer = this.getPresent(id)
    if (buyer?.endpoints === undefined) return
    const kept = buyer.endpoints.filter((one) => subscriptionOf(one.url) === undefined || !hasEnded(one))
    if (kept.length < buyer.endpoints.length) this.setEndpoints(buyer, kept)
  }

  rename(buyer: Buyer, name: string): void {
    buyer.name = name
    this.changes.touch(buyer)
  }

  /** A different address starts unverified, and no pending code reaches it. */
  changeContact(buyer: Buyer, { email, language, phone, postalAddress }: ContactChange): void {
    const before = buyer.contact ?? {}
    if (phone !== undefined && !hasSameDigits(phone, before.phone ?? '')) this.releaseNumber(buyer, phone)
    if (postalAddress !== undefined) this.countAddressChange(buyer, postalAddress)
    this.updateContact(buyer, {
      phone: phone ?? before.phone,
      postalAddress: postalAddress ?? before.postalAddress,
      language: language ?? before.language,
    })
    if (email === undefined || email === (before.email ?? '')) return
    this.releaseAddress(buyer)
    if (email === '') return
    this.updateContact(buyer, {
      email,
      emailStatus: 'unverified',
      claim: this.addresses.lastClaim(email) + 1,
    })
    this.addresses.add(buyer)
  }

  /** Call it once `into` has the merged details. If the duplicate's address has stayed, its parcels need no new label. */
  inheritAddress(into: Buyer, duplicate: Buyer): void {
    const address = duplicate.contact?.postalAddress
    if (address === undefined || address !== into.contact?.postalAddress || !this.group.has('lasting_holds'))
      return
    const inherited = [
      nameAddressVersion(duplicate.id, duplicate.addressChanges),
      ...(duplicate.addressAliases ?? []),
    ]
    into.addressAliases = [...(into.addressAliases ?? []), ...inherited].slice(-addressAliasesMax)
    this.changes.touch(into)
  }

  setMobile(buyer: Buyer, mobile: { [Name in keyof Mobile]: Mobile[Name] | undefined } | undefined): void {
    this.numbers.delete(buyer)
    buyer.mobile = mobile && dropEmpty<Mobile>(mobile)
    this.numbers.add(buyer)
    this.changes.touch(buyer)
  }

  markPhoneListed(buyer: Buyer): void {
    buyer.isPhoneListed = true
    this.changes.touch(buyer)
  }

  seat(buyer: Buyer, change: Seat): void {
    buyer.seats = changeSeat(buyer.seats ?? [], change)
    this.changes.touch(buyer)
  }

  noteDoorChange(buyer: Buyer, change: DoorChange): void {
    buyer.doorChange = change.details.length === 0 ? undefined : change
    this.changes.touch(buyer)
  }

  setEmailStatus(buyer: Buyer, emailStatus: 'vouched' | 'verified'): void {
    this.updateContact(buyer, { emailStatus, isDoubted: undefined })
  }

  doubtAddress(buyer: Buyer): void {
    this.updateContact(buyer, { emailStatus: 'unverified', isDoubted: true })
  }

  /** Records that staff know this person. A verified address stays verified. */
  vouch(buyer: Buyer): void {
    if (buyer.contact?.emailStatus === 'unverified') this.setEmailStatus(buyer, 'vouched')
    this.keep(buyer)
  }

  /** `undefined` forgets the bounce. Until then, a refusal of the address stays, with the time at which mail stopped. */
  setBounce(buyer: Buyer, atMs: number | undefined, ofAddress?: true): void {
    if (buyer.isAddressRefused && atMs !== undefined) return
    buyer.bouncedAtMs = atMs
    buyer.isAddressRefused = atMs === undefined ? undefined : ofAddress
    this.changes.touch(buyer)
  }

  setWarnings(buyer: Buyer, warnings: readonly Warning[]): void {
    buyer.warnings = warnings.length === 0 ? undefined : warnings
    this.changes.touch(buyer)
  }

  setMessages(buyer: Buyer, messages: readonly MessageRecord[]): void {
    buyer.messages = messages
    this.changes.touch(buyer)
  }

  setMailOptOut(buyer: Buyer, isOptedOut: boolean): void {
    this.updateContact(buyer, { mailOptOut: isOptedOut || undefined })
  }

  keep(buyer: Buyer): void {
    this.idle.delete(buyer.idleKey)
    buyer.isKept = true
    this.changes.touch(buyer)
  }

  /** Also keeps the buyer, because the ended tokens would work again if the record were forgotten. */
  endTokens(buyer: Buyer, untilMs: number): void {
    // The time 1 ends no token, and only marks the record as verified.
    if (untilMs > 1) buyer.spared = undefined
    this.setTokensValidAfter(buyer, Math.max(buyer.tokensValidAfterMs ?? 0, untilMs))
    this.keep(buyer)
  }

  private setTokensValidAfter(buyer: Buyer, untilMs: number): void {
    this.ended.delete(formatEndedKey(buyer.tokensValidAfterMs ?? 0, buyer.id))
    buyer.tokensValidAfterMs = untilMs
    this.ended.add(formatEndedKey(untilMs, buyer.id))
  }

  retain(buyer: Buyer, details: RetainedDetails | undefined): void {
    if (details === buyer.retained) return
    buyer.retained = details
    if (details === undefined) this.retained.delete(buyer.id)
    else this.retained.add(buyer.id)
    this.keep(buyer)
  }

  watch(buyer: Buyer, auctionId: AuctionId): void {
    if (this.watches.has(auctionId, buyer.id)) return
    this.watches.add(auctionId, buyer.id)
    buyer.watching = [...(buyer.watching ?? []), auctionId]
    this.changes.touch(buyer)
  }

  unwatch(buyer: Buyer, auctionId: AuctionId): void {
    this.watches.delete(auctionId, buyer.id)
    const rest = buyer.watching?.filter((one) => one !== auctionId)
    buyer.watching = rest?.length === 0 ? undefined : rest
    this.changes.touch(buyer)
  }

  private updateContact(buyer: Buyer, fields: { [Name in keyof Contact]: Contact[Name] | undefined }): void {
    const contact = dropEmpty<Contact>({ ...buyer.contact, ...fields })
    this.numbers.delete(buyer)
    buyer.contact = Object.keys(contact).length === 0 ? undefined : contact
    this.numbers.add(buyer)
    this.changes.touch(buyer)
  }

  private countAddressChange(buyer: Buyer, postalAddress: string): void {
    const before = buyer.contact?.postalAddress ?? buyer.retained?.postalAddress
    if (before === undefined || before === postalAddress || !this.group.has('lasting_holds')) return
    buyer.addressChanges = (buyer.addressChanges ?? 0) + 1
    buyer.addressAliases = undefined
  }

  /** Consent was given for one number, so texts end unless `newPhone` is that number. */
  private releaseNumber(buyer: Buyer, newPhone: string): void {
    this.numbers.delete(buyer)
    buyer.isPhoneListed = undefined
    if (!spellsNumber(newPhone, buyer.mobile?.number ?? '')) {
      buyer.mobile = undefined
      forgetFirstWay(buyer, 'phone')
    }
    this.numbers.add(buyer)
  }

  private releaseAddress(buyer: Buyer): void {
    const email = buyer.contact?.email
    if (email === undefined) return
    // Addresses from merged records go with the main one, which is the person's way to remove them.
    if (buyer.merged === undefined)
      for (const duplicate of this.listFamily(buyer.id).slice(1)) this.releaseAddress(duplicate)
    forgetFirstWay(buyer, 'email')
    this.setBounce(buyer, undefined)
    buyer.invitations = undefined
    this.addresses.delete(buyer)
    this.mailboxes.limitClaims(email, this.addresses.lastClaim(email))
    this.updateContact(buyer, {
      email: undefined,
      emailStatus: undefined,
      claim: undefined,
      isDoubted: undefined,
    })
  }

  /** Records that this subject has an accepted bid. */
  noteBid(id: SubjectId): void {
    const buyer = this.byId.get(id)
    if (buyer === undefined || buyer.hasBid) return
    this.idle.delete(buyer.idleKey)
    buyer.hasBid = true
    this.changes.touch(buyer)
  }

  /**
   * Erases a buyer's data. Unless the buyer is idle, its id stays reserved so that nobody else can get it.
   */
  remove(buyer: Buyer): void {
    this.releaseAddress(buyer)
    this.releaseNumber(buyer, '')
    this.numbers.delete(buyer)
    for (const auctionId of buyer.watching ?? []) this.watches.delete(auctionId, buyer.id)
    Object.assign(buyer, {
      contact: undefined,
      watching: undefined,
      mailHistory: undefined,
      seats: undefined,
      addedBy: undefined,
      invitations: undefined,
      copyOf: undefined,
      isSellersEntry: undefined,
      doorChange: undefined,
      textHistory: undefined,
      textedMs: undefined,
      signIns: undefined,
      sentTexts: undefined,
      interestNotices: undefined,
      warnings: undefined,
      messages: undefined,
      pausedEndpoint: undefined,
    })
    this.interests.delete(buyer.id)
    if (!buyer.isIdle) {
      this.replace(buyer, { name: '', interests: [], endpoint: undefined }, buyer.seenMs)
      buyer.endpoints = undefined
      buyer.requestA = 0
      buyer.requestB = 0
      return
    }
    for (const tag of buyer.interests) this.tags.removeBuyer(tag, buyer.id)
    this.idle.delete(buyer.idleKey)
    this.byId.delete(buyer.id)
    this.ids.delete(buyer.id)
    buyer.requestA = 0
    buyer.requestB = 0
    this.changes.drop(buyer)
    this.keepGone(buyer)
  }

  /** Like `remove`, but also frees the id, unless tokens or merged records depend on the record. */
  discard(buyer: Buyer): void {
    this.retain(buyer, undefined)
    if (buyer.tokensValidAfterMs === undefined && this.listFamily(buyer.id).length === 1)
      Object.assign(buyer, { hasBid: false, isKept: undefined })
    this.remove(buyer)
  }

  /** The records whose ids begin with `prefix`, by id. */
  listByPrefix(prefix: string): Buyer[] {
    const found: Buyer[] = []
    for (
      let id = this.ids.firstAfter(prefix as SubjectId);
      id?.startsWith(prefix);
      id = this.ids.firstAfter(id)
    )
      found.push(this.byId.get(id) as Buyer)
    return found
  }

  /**
   * Remembers a removed buyer until the removal is saved. The map is pruned whenever it has doubled, for
   * amortised O(1) cost.
   */
  private keepGone(buyer: Buyer): void {
    this.gone.set(buyer.id, buyer)
    if (this.gone.size < this.goneMax) return
    for (const [id, one] of this.gone) if (!this.changes.isUnsaved(one)) this.gone.delete(id)
    this.goneMax = Math.max(64, 2 * this.gone.size)
  }

  /**
   * Yields the idle buyers last seen at or before `untilMs`, oldest first. Do not remove buyers during the
   * iteration.
   */
  *idleSince(untilMs: number): Generator<Buyer> {
    for (let key = this.idle.firstAfter(undefined); key !== undefined; key = this.idle.firstAfter(key)) {
      const buyer = this.byId.get(key.slice(16) as SubjectId) ?? fail('an idle buyer is registered', { key })
      if (buyer.seenMs > untilMs) return
      yield buyer
    }
  }

  /**
   * Adjusts the stored times after cluster time was shifted from `fromMs` to `toMs`, so that ages stay the
   * same. A `madeMs` older than `windowMs` is cleared.
   */
  shift(fromMs: number, toMs: number, windowMs: number): void {
    for (const buyer of this.byId.values()) {
      this.idle.delete(buyer.idleKey)
      buyer.seenMs = Math.max(0, toMs - Math.max(0, fromMs - buyer.seenMs))
      if (buyer.isIdle) this.idle.add(buyer.idleKey)
      buyer.endpoints = buyer.endpoints?.map((one) => ({
        ...one,
        formerUntilMs: Math.max(0, toMs + one.formerUntilMs - fromMs),
      }))
      // A time ahead of the clock would end tokens that are yet to be issued.
      if (buyer.tokensValidAfterMs !== undefined)
        this.setTokensValidAfter(buyer, Math.min(buyer.tokensValidAfterMs, toMs))
      buyer.spared &&= { ...buyer.spared, afterMs: Math.min(buyer.spared.afterMs, toMs) }
      buyer.merged &&= { ...buyer.merged, atMs: Math.min(buyer.merged.atMs, toMs) }
      buyer.textedMs &&= buyer.textedMs.map((ms) => Math.max(0, toMs - Math.max(0, fromMs - ms)))
      buyer.lastSignIn &&= { ...buyer.lastSignIn, atMs: Math.min(buyer.lastSignIn.atMs, toMs) }
      this.changes.touch(buyer)
      if (buyer.madeMs === 0) continue
      const ageMs = Math.max(0, fromMs - buyer.madeMs)
      buyer.madeMs = ageMs > windowMs ? 0 : Math.max(1, toMs - ageMs)
    }
  }

  sorted(): Buyer[] {
    return [...this.byId.values()].sort((x, y) => (x.id < y.id ? -1 : 1))
  }

  private indexMerge(duplicate: Buyer): void {
    if (duplicate.merged === undefined) return
    const { intoId, serial } = duplicate.merged
    const all = [...(this.mergedByTarget.get(intoId) ?? []), duplicate]
    this.mergedRecords[serial] = duplicate
    this.mergedByTarget.set(
      intoId,
      all.sort((a, b) => (a.merged?.serial ?? 0) - (b.merged?.serial ?? 0)),
    )
  }

  private index(buyer: Buyer): void {
    this.indexMerge(buyer)
    this.byId.set(buyer.id, buyer)
    for (const tag of buyer.interests) this.tags.addBuyer(tag, buyer.id)
    if (buyer.isIdle) this.idle.add(buyer.idleKey)
    this.ids.add(buyer.id)
    this.addresses.add(buyer)
    this.numbers.add(buyer)
    this.interests.update(buyer)
    for (const auctionId of buyer.watching ?? []) this.watches.add(auctionId, buyer.id)
    if (buyer.tokensValidAfterMs !== undefined)
      this.ended.add(formatEndedKey(buyer.tokensValidAfterMs, buyer.id))
    if (buyer.retained !== undefined) this.retained.add(buyer.id)
  }
}

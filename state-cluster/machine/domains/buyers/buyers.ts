/**
 * Registered buyers, the index from tags to interested buyers, and who of them never bid.
 *
 * Leaves the checks of a registration to register-buyer.ts, and pages to view.ts.
 *
 * Invariant: a buyer is in the set of each of its interests and in no other; one that never bid is among the idle ones.
 * Source: docs/reference/spec.md BUYER1, BUYER2, BUYER5 to BUYER7.
 */

import { added, count, flag, list, optional, type Plain, record, text } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { fail } from '../../assert.ts'
import { type Changes, Stored } from '../../changes.ts'
import { OrderedSet } from '../../ordered-set.ts'
import { lane } from '../../plain.ts'
import { type Endpoint, endpointCodec } from './endpoint.ts'
import type { Tags } from './tags.ts'

export const buyerKind = 32

/** key: buyer id */
const row = record('buyer', {
  /** Empty: removed. */
  name: text(),
  interests: list(text()),
  endpoint: optional(text()),
  requestA: lane,
  requestB: lane,
  seenMs: count,
  hasBid: flag,
  madeMs: count,
  endpoints: added(list(endpointCodec)),
})

export class Buyer extends Stored {
  readonly id: SubjectId
  name: string
  interests: readonly string[]
  endpoint: string | undefined
  /** Further ones, in order of their ids; absent: none. */
  endpoints: readonly Endpoint[] | undefined = undefined
  /** The request that registered it last (register-buyer.ts). */
  requestA = 0
  requestB = 0
  /** When another subject than itself registered it: a repeat of that is answered for a while. 0: long ago, or never. */
  madeMs = 0
  /** When it was registered or renewed last. */
  seenMs = 0
  /** Whether a bid of it was accepted in this group. */
  hasBid = false

  constructor(id: SubjectId, name: string, interests: readonly string[], endpoint: string | undefined) {
    super()
    this.id = id
    this.name = name
    this.interests = interests
    this.endpoint = endpoint
  }

  rowKind(): number {
    return buyerKind
  }

  rowKey(): string {
    return this.id
  }

  /** Removed, but its id stays taken: it has bid. */
  get isRemoved(): boolean {
    return this.name === ''
  }

  /** Its place among the idle ones: by age, then by id. */
  get idleKey(): string {
    return `${String(this.seenMs).padStart(16, '0')}${this.id}`
  }

  rowValue(): readonly Plain[] {
    return row.encode(this as Omit<Buyer, 'endpoint' | 'endpoints'>) as readonly Plain[]
  }
}

/** The buyer of a saved row. Throws `CodecError`. */
export function buyerOf(id: SubjectId, value: readonly unknown[]): Buyer {
  const { endpoint, interests, name, ...rest } = row.decode(value)
  return Object.assign(new Buyer(id, name, interests, endpoint), rest)
}

type Facts = Pick<Buyer, 'name' | 'interests' | 'endpoint'>

export class Buyers {
  private readonly byId = new Map<SubjectId, Buyer>()
  /** Those that never bid, by `idleKey`. */
  private readonly idle = new OrderedSet<string>()
  /** Removed ones whose removal may still wait to be saved. */
  private readonly gone = new Map<SubjectId, Buyer>()
  private goneMax = 64
  private readonly changes: Changes
  private readonly tags: Tags

  constructor(changes: Changes, tags: Tags) {
    this.changes = changes
    this.tags = tags
  }

  get size(): number {
    return this.byId.size
  }

  get(id: SubjectId): Buyer | undefined {
    return this.byId.get(id)
  }

  /** A new buyer. Its row may be that of a removed one of the same id, whose removal is not saved yet. */
  add(id: SubjectId, { name, interests, endpoint }: Facts, atMs: number): Buyer {
    const buyer = this.gone.get(id) ?? new Buyer(id, name, interests, endpoint)
    this.gone.delete(id)
    const fresh = { seenMs: atMs, hasBid: false, madeMs: 0, endpoints: undefined }
    Object.assign(buyer, { name, interests, endpoint, ...fresh })
    this.index(buyer)
    this.changes.touch(buyer)
    return buyer
  }

  load(buyer: Buyer): void {
    this.index(buyer)
    this.changes.load(buyer)
  }

  /** What is known of it now, and that it was seen at `atMs`. */
  replace(buyer: Buyer, { name, interests, endpoint }: Facts, atMs: number): void {
    for (const tag of buyer.interests) this.tags.removeBuyer(tag, buyer.id)
    buyer.name = name
    buyer.interests = interests
    buyer.endpoint = endpoint
    for (const tag of interests) this.tags.addBuyer(tag, buyer.id)
    this.idle.delete(buyer.idleKey)
    buyer.seenMs = atMs
    if (!buyer.hasBid) this.idle.add(buyer.idleKey)
    this.changes.touch(buyer)
  }

  /** All further webhooks of a buyer, in order of their ids. */
  setEndpoints(buyer: Buyer, endpoints: readonly Endpoint[]): void {
    buyer.endpoints = endpoints.length === 0 ? undefined : endpoints
    this.changes.touch(buyer)
  }

  /** A bid of this subject was accepted. */
  noteBid(id: SubjectId): void {
    const buyer = this.byId.get(id)
    if (buyer === undefined || buyer.hasBid) return
    this.idle.delete(buyer.idleKey)
    buyer.hasBid = true
    this.changes.touch(buyer)
  }

  /** Forgets all that was known of it. Its id stays taken if it has bid, so that nobody else can get it. */
  remove(buyer: Buyer): void {
    if (buyer.hasBid) {
      this.replace(buyer, { name: '', interests: [], endpoint: undefined }, buyer.seenMs)
      buyer.endpoints = undefined
      buyer.requestA = 0
      buyer.requestB = 0
      return
    }
    for (const tag of buyer.interests) this.tags.removeBuyer(tag, buyer.id)
    this.idle.delete(buyer.idleKey)
    this.byId.delete(buyer.id)
    buyer.requestA = 0
    buyer.requestB = 0
    this.changes.drop(buyer)
    this.keepGone(buyer)
  }

  /** Until its removal is saved. Cleared when it has doubled, so that each costs O(1). */
  private keepGone(buyer: Buyer): void {
    this.gone.set(buyer.id, buyer)
    if (this.gone.size < this.goneMax) return
    for (const [id, one] of this.gone) if (!this.changes.isUnsaved(one)) this.gone.delete(id)
    this.goneMax = Math.max(64, 2 * this.gone.size)
  }

  /** Those that never bid and were not seen since `untilMs`, the longest unseen first. None may be removed meanwhile. */
  *idleSince(untilMs: number): Generator<Buyer> {
    for (let key = this.idle.firstAfter(undefined); key !== undefined; key = this.idle.firstAfter(key)) {
      const buyer = this.byId.get(key.slice(16) as SubjectId) ?? fail('an idle buyer is registered', { key })
      if (buyer.seenMs > untilMs) return
      yield buyer
    }
  }

  /** House time was `fromMs` and is `toMs`: ages stay, and that of what was made within the window up to the window. */
  shift(fromMs: number, toMs: number, windowMs: number): void {
    for (const buyer of this.byId.values()) {
      this.idle.delete(buyer.idleKey)
      buyer.seenMs = Math.max(0, toMs - Math.max(0, fromMs - buyer.seenMs))
      if (!buyer.hasBid) this.idle.add(buyer.idleKey)
      buyer.endpoints = buyer.endpoints?.map((one) => ({
        ...one,
        formerUntilMs: Math.max(0, toMs + one.formerUntilMs - fromMs),
      }))
      this.changes.touch(buyer)
      if (buyer.madeMs === 0) continue
      const ageMs = Math.max(0, fromMs - buyer.madeMs)
      buyer.madeMs = ageMs > windowMs ? 0 : Math.max(1, toMs - ageMs)
    }
  }

  sorted(): Buyer[] {
    return [...this.byId.values()].sort((x, y) => (x.id < y.id ? -1 : 1))
  }

  private index(buyer: Buyer): void {
    this.byId.set(buyer.id, buyer)
    for (const tag of buyer.interests) this.tags.addBuyer(tag, buyer.id)
    if (!buyer.hasBid) this.idle.add(buyer.idleKey)
  }
}

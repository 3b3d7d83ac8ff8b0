/**
 * Between deliveries and webhooks: challenges them, bounds what each gets, keeps slow ones apart.
 *
 *   endpoint that answered, and was quick, before ─────────────► post ──► done
 *          │ over 1 s, no slot, no allowance │                             ▲
 *          ▼                                 ▼                             │
 *   slow lane (bounded; occupies no place of the quick) ─► challenge ─► post
 *
 * Leaves the request itself to webhook.ts, and whether to try again to delivery.ts.
 *
 * Invariant: an endpoint gets nothing but challenges until it has answered one, and again after a failure. A post that is
 * slow or waits is reported at once (`onSlow`); one host or address takes a quarter of the slow lane at most. A post goes
 * only to addresses that were counted for it. Source: docs/reference/spec.md NOTE12, NOTE19 to NOTE21.
 */
import { createHash } from 'node:crypto'
import type { LookupAddress } from 'node:dns'
import { type Clock, sleep } from '../../lib/runtime/clock.ts'
import { AddressRefused, endpointFault, openAddresses } from './address-guard.ts'
import type { HostAddresses } from './addresses.ts'
import { BoundedSet } from './bounded-set.ts'
import { challengeAnswerBytesMax, newChallenge, repeats } from './challenge.ts'
import { addressFactor, Parties, type Party, slowShares } from './parties.ts'
import { type Post, type PostResult, postRefused, type WebhookPoster } from './webhook.ts'

/** A post that has not ended after this long is slow. */
export const slowAfterMs = 1_000
/** Endpoints that are known; the oldest is forgotten, and challenged again. */
export const answeredMax = 100_000
/** A post's own headers and what goes with it, for the allowance. */
const overheadBytes = 512
/** Longest wait for an allowance or a place in the slow lane, before the message is put back for as long. */
const waitMsMax = 2_000
export const deferredMsMax = 30_000
/** Addresses of a host that are connected to, each counted. */
const addressesTriedMax = 4
/** Until a post comes again for which no place to wait was left at its host. */
const fullWaitMs = 500

export interface GateOptions {
  readonly poster: WebhookPoster
  readonly addresses: HostAddresses
  readonly clock: Clock
  readonly privateAllowed: boolean
  /** Whether a challenge must be repeated, and an answer of 2xx is not enough. */
  readonly mustRepeat: boolean
  /** Whether an endpoint is at a push service that the operator trusts. It gets no challenge. */
  readonly isPush?: (endpoint: string) => boolean
  /** Posts that are slow or wait, at the same time. */
  readonly slowMax: number
}

export interface Passage {
  readonly stop: AbortSignal
  /** Called at most once, when the post is slow or must wait. */
  readonly onSlow: () => void
  /** Asked again before a post that had to wait. If false, the post is not sent and counts as `stopped`. */
  readonly isWanted?: () => Promise<boolean>
}

/** A passage under way. */
interface Lane extends Passage {
  readonly kind: 'quick' | 'slow'
  /** What is remembered of the endpoint, for this buyer. */
  readonly key: string
  /** The host, and the address where it has its slots. */
  readonly parties: Party[]
  isSlow: boolean
}

/** Where a post may go: all that is counted for it, and its host. */
interface Destination {
  readonly parties: readonly Party[]
  readonly host: Party
  readonly lane: Lane
}

const stopped: PostResult = { ok: false, failure: 'stopped', detail: 'the notifier is stopping' }

function deferred(retryAfterMs: number, detail: string): PostResult {
  return { ok: false, failure: 'deferred', detail, retryAfterMs: Math.min(deferredMsMax, retryAfterMs) }
}

export class Gate {
  readonly #options: GateOptions
  readonly #hosts = new Parties(1)
  readonly #byAddress = new Parties(addressFactor)
  /** Endpoints, each for one buyer, that answered a challenge and have not failed since; whose last post was quick. */
  readonly #answered = new BoundedSet(answeredMax)
  readonly #quick = new BoundedSet(answeredMax)
  #slow = 0

  constructor(options: GateOptions) {
    this.#options = options
  }

  /** Never rejects. `deferred`: not attempted; it is to be tried again after `retryAfterMs`. */
  async post(post: Post, buyerId: string, passage: Passage): Promise<PostResult> {
    const fault = endpointFault(post.endpoint, this.#options.privateAllowed)
    if (fault !== undefined) return { ok: false, failure: 'endpoint_invalid', detail: fault }
    const host = this.#hosts.of(new URL(post.endpoint).host, this.#nowMs)
    const key = keyOf(buyerId, post.endpoint)
    const kind = this.#quick.has(key) && this.#answered.has(key) ? 'quick' : 'slow'
    const lane: Lane = { ...passage, kind, key, parties: [], isSlow: false }
    if ((kind === 'slow' || !host.quick.isFree) && this.#slow >= this.#options.slowMax)
      return deferred(waitMsMax, 'too many webhooks are slow')
    try {
      return await this.#within(host, lane, () => this.#postTo(host, post, buyerId, lane))
    } finally {
      this.#leave(lane)
    }
  }

  #goSlow(lane: Lane): void {
    // Quick hosts that turn slow all at once: beyond twice the bound they keep their places.
    if (lane.isSlow || this.#slow >= 2 * this.#options.slowMax) return
    lane.isSlow = true
    this.#slow += 1
    for (const party of lane.parties) party.slowHeld += 1
    lane.onSlow()
  }

  #leave(lane: Lane): void {
    if (!lane.isSlow) return
    this.#slow -= 1
    for (const party of lane.parties) party.slowHeld -= 1
  }

  /** Does the work in a slot of the party, once there is one. */
  async #within(party: Party, lane: Lane, work: () => Promise<PostResult>): Promise<PostResult> {
    const slots = party[lane.kind]
    const share = Math.ceil(this.#options.slowMax / slowShares)
    if (!party.mayWait(lane.kind)) return deferred(fullWaitMs, 'too many posts wait for its host')
    if ((lane.kind === 'slow' || !slots.isFree) && party.slowHeld >= share)
      return deferred(fullWaitMs, 'too many posts to its host are slow')
    lane.parties.push(party)
    if (lane.isSlow) party.slowHeld += 1
    else if (lane.kind === 'slow' || !slots.isFree) this.#goSlow(lane)
    if (!(await slots.take(lane.stop))) return stopped
    try {
      return await work()
    } finally {
      slots.give()
    }
  }

  async #postTo(host: Party, post: Post, buyerId: string, lane: Lane): Promise<PostResult> {
    const { hostname } = new URL(post.endpoint)
    let addresses: readonly LookupAddress[]
    try {
      addresses = await this.#addressesOf(hostname)
    } catch (error) {
      return postRefused(error as Error)
    }
    // A post goes to one of them, and the owner of the name chose them: each is counted as if it went there.
    const networks = [...new Set(addresses.map(({ address }) => networkOf(address)))]
    const behind = networks.map((network) => this.#byAddress.of(network, this.#nowMs))
    const to: Destination = { parties: [host, ...behind], host, lane }
    const pinned = { ...post, addresses }
    return await this.#within(behind[0] as Party, lane, async () => {
      const { key } = lane
      if (this.#options.isPush?.(post.endpoint) === true) {
        for (const party of to.parties) party.raise('confirmed')
        this.#answered.add(key)
      }
      if (!this.#answered.has(key)) {
        const result = await this.#challenge(to, pinned, buyerId)
        if (!result.ok) return result
        this.#answered.add(key)
      }
      const result = await this.#send(to, pinned)
      if (!result.ok && result.failure !== 'deferred' && result.failure !== 'stopped')
        this.#answered.delete(key)
      return result
    })
  }

  async #challenge(to: Destination, post: Post, buyerId: string): Promise<PostResult> {
    const challenge = newChallenge(buyerId, this.#options.clock.nowMs())
    const { id, body } = challenge
    const result = await this.#send(to, { ...post, id, body, answerBytes: challengeAnswerBytesMax })
    if (!result.ok) return { ...result, detail: `challenge: ${result.detail}` }
    const isRepeated = repeats(result.answer ?? '', challenge)
    const standing = isRepeated ? 'confirmed' : 'answered'
    to.host.raise(standing)
    if (result.address) this.#byAddress.of(networkOf(result.address), this.#nowMs).raise(standing)
    if (isRepeated || !this.#options.mustRepeat) return result
    return { ok: false, failure: 'unconfirmed', detail: 'the receiver did not repeat the challenge' }
  }

  /** One post, once the allowance of all parties has room for it. */
  async #send({ parties, lane }: Destination, post: Post): Promise<PostResult> {
    const { clock, poster } = this.#options
    for (;;) {
      const waitMs = Math.max(...parties.map((party) => party.waitMs(this.#nowMs)))
      if (waitMs === 0) break
      if (waitMs > waitMsMax) return deferred(waitMs, 'its host has got as much as it may')
      this.#goSlow(lane)
      await sleep(clock, waitMs, lane.stop)
      if (lane.stop.aborted) return stopped
    }
    for (const party of parties) party.spend(overheadBytes + post.body.length, this.#nowMs)
    if (lane.isSlow && lane.isWanted !== undefined && !(await lane.isWanted())) return stopped
    const sinceMs = this.#nowMs
    const cancel = clock.setTimer(slowAfterMs, () => this.#goSlow(lane))
    const result = await poster.post(post, lane.stop)
    cancel()
    const isQuick = this.#nowMs - sinceMs < slowAfterMs && (result.ok || result.failure === 'status')
    if (isQuick) this.#quick.add(lane.key)
    else this.#quick.delete(lane.key)
    return result
  }

  /** Those that may be reached; at least one, or it rejects. */
  async #addressesOf(hostname: string): Promise<readonly LookupAddress[]> {
    const host = hostname.replace(/^\[|\]$/g, '')
    // Judged outside the callback: what that throws would end the process, not the post.
    const found = await new Promise<readonly LookupAddress[]>((resolve, reject) =>
      this.#options.addresses.resolve(host, (error, all) => (error === null ? resolve(all) : reject(error))),
    )
    const open = openAddresses(found, this.#options.privateAllowed)
    if (open.length === 0) throw new AddressRefused(host)
    return open.slice(0, addressesTriedMax)
  }

  get #nowMs(): number {
    return this.#options.clock.monotonicMs()
  }
}

/** As short for a long address as for a short one. */
export function keyOf(buyerId: string, endpoint: string): string {
  return createHash('sha256').update(`${buyerId} ${endpoint}`).digest('base64')
}

/** An IPv4 address, or the /64 of an IPv6 one, which is one customer. */
function networkOf(address: string): string {
  if (!address.includes(':')) return address
  const [head = '', tail] = address.split('::')
  const groups = head === '' ? [] : head.split(':')
  const rest = tail === undefined || tail === '' ? [] : tail.split(':')
  const zeros = tail === undefined ? 0 : Math.max(0, 8 - groups.length - rest.length)
  return [...groups, ...Array<string>(zeros).fill('0'), ...rest].slice(0, 4).join(':')
}

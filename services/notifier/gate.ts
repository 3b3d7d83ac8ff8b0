/**
 * Admission control for webhook posts: challenges new endpoints, applies rate limits, and isolates slow ones.
 *
 *   verified endpoint whose last post was fast ────────────────► post ──► done
 *          │ over 1 s                        │ no slot, or rate limited    ▲
 *          ▼                                 ▼                             │
 *   slow lane (limited; takes no slot from fast posts) ───► challenge ─► post
 *
 * An endpoint receives only challenges until it has answered one, and is challenged again after a failure. A
 * post that is slow or must wait is reported immediately (`onSlow`). One host or IP address gets at most a
 * quarter of the slow lane. A post connects only to addresses whose limits were charged for it.
 * Source: docs/internals/spec.md NOTE12, NOTE19 to NOTE21.
 */
import { createHash } from 'node:crypto'
import type { LookupAddress } from 'node:dns'
import { type Clock, sleep } from '../../lib/runtime/clock.ts'
import { AddressRefused, endpointFault, openAddresses } from './address-guard.ts'
import type { HostAddresses } from './addresses.ts'
import { BoundedSet } from './bounded-set.ts'
import { challengeAnswerBytesMax, newChallenge, repeats } from './challenge.ts'
import { addressFactor, type Destination, DestinationLimits, slowShares } from './destination-limits.ts'
import { type Post, type PostResult, postRefused, type WebhookPoster } from './webhook.ts'

/** A post that has not finished after this long moves to the slow lane. */
export const slowAfterMs = 1_000
/** Endpoints remembered as having answered a challenge. The oldest is forgotten, and challenged again. */
export const answeredMax = 100_000
/** The estimated size of a post's headers, which counts against the rate limit. */
const overheadBytes = 512
/**
 * The longest wait for a host's rate limit before the message is deferred. Also the retry delay when the slow lane is
 * full.
 */
const waitMsMax = 2_000
/** The longest single deferral of a message. */
export const deferredMsMax = 30_000
/** IP addresses of a host that one post may connect to. The post counts against the limits of each. */
const addressesTriedMax = 4
/** The retry delay when too many posts are already waiting for the host. */
const fullWaitMs = 500

export interface GateOptions {
  readonly poster: WebhookPoster
  readonly addresses: HostAddresses
  readonly clock: Clock
  readonly privateAllowed: boolean
  /** Whether the response must echo the challenge. Otherwise any 2xx is enough. */
  readonly mustRepeat: boolean
  /** Whether an endpoint is at a push service that the operator trusts. It gets no challenge. */
  readonly isPush?: (endpoint: string) => boolean
  /** The maximum number of concurrent posts that are slow or waiting. */
  readonly slowMax: number
}

export interface Passage {
  readonly stop: AbortSignal
  /** Aborts when the message must go back to the queue. A post or e-mail that is already being sent goes on. */
  readonly recall?: AbortSignal | undefined
  /** Asked just before a post or an e-mail leaves. If false, another member may be delivering it. */
  readonly isOwned?: (() => boolean) | undefined
  /** An operator has put this dead letter back on the queue. */
  readonly isRequeued?: boolean
  /** Called at most once, when the post is slow or must wait. */
  readonly onSlow: () => void
  /** Asked again before a post that had to wait. If false, the post is not sent and counts as `stopped`. */
  readonly isWanted?: () => Promise<boolean>
}

/** The state of a post in flight. */
interface Lane extends Passage {
  readonly kind: 'quick' | 'slow'
  /** The key of this buyer and endpoint in `#answered` and `#quick`. */
  readonly key: string
  /** The host and the IP address whose slots the post occupies. */
  readonly parties: Destination[]
  isSlow: boolean
}

/** A post's destination: its host, and all hosts and IP addresses whose limits it counts against. */
interface Route {
  readonly parties: readonly Destination[]
  readonly host: Destination
  readonly lane: Lane
}

const stopped: PostResult = { ok: false, failure: 'stopped', detail: 'the notifier is stopping' }

function deferred(retryAfterMs: number, detail: string): PostResult {
  return { ok: false, failure: 'deferred', detail, retryAfterMs: Math.min(deferredMsMax, retryAfterMs) }
}

export class Gate {
  readonly #options: GateOptions
  readonly #hosts = new DestinationLimits(1)
  readonly #byAddress = new DestinationLimits(addressFactor)
  /**
   * Per buyer and endpoint: `#answered` has those that passed a challenge and have not failed since, and
   * `#quick` has those whose last post was fast.
   */
  readonly #answered = new BoundedSet(answeredMax)
  readonly #quick = new BoundedSet(answeredMax)
  #slow = 0

  constructor(options: GateOptions) {
    this.#options = options
  }

  /**
   * Never rejects. The failure `deferred` means that nothing was sent and the caller should retry after
   * `retryAfterMs`.
   */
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
    // Many fast hosts may turn slow together. Beyond twice the limit, their posts stay out of the slow lane.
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

  /** Waits for a concurrency slot of the host or IP address, then runs `work` in it. */
  async #within(party: Destination, lane: Lane, work: () => Promise<PostResult>): Promise<PostResult> {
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

  async #postTo(host: Destination, post: Post, buyerId: string, lane: Lane): Promise<PostResult> {
    const { hostname } = new URL(post.endpoint)
    let addresses: readonly LookupAddress[]
    try {
      addresses = await this.#addressesOf(hostname)
    } catch (error) {
      return postRefused(error as Error)
    }
    // The post goes to only one address, but the name's owner chose the list, so every address is charged.
    const networks = [...new Set(addresses.map(({ address }) => networkOf(address)))]
    const behind = networks.map((network) => this.#byAddress.of(network, this.#nowMs))
    const to: Route = { parties: [host, ...behind], host, lane }
    const pinned = { ...post, addresses }
    return await this.#within(behind[0] as Destination, lane, async () => {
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
      if (!result.ok && !['deferred', 'stopped', 'obsolete'].includes(result.failure))
        this.#answered.delete(key)
      return result
    })
  }

  async #challenge(to: Route, post: Post, buyerId: string): Promise<PostResult> {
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

  /** Sends one post, once the rate limits of the host and all its addresses allow it. */
  async #send({ parties, lane }: Route, post: Post): Promise<PostResult> {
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
    if (lane.isOwned?.() === false) return stopped
    const sinceMs = this.#nowMs
    const cancel = clock.setTimer(slowAfterMs, () => this.#goSlow(lane))
    const result = await poster.post(post, lane.stop)
    cancel()
    const isQuick =
      this.#nowMs - sinceMs < slowAfterMs &&
      (result.ok || result.failure === 'status' || result.failure === 'obsolete')
    if (isQuick) this.#quick.add(lane.key)
    else this.#quick.delete(lane.key)
    return result
  }

  /** Resolves the host to the addresses that webhooks may reach. Rejects if there are none. */
  async #addressesOf(hostname: string): Promise<readonly LookupAddress[]> {
    const host = hostname.replace(/^\[|\]$/g, '')
    // Check the addresses outside the callback, where an exception would crash the process instead of failing
    // the post.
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

/** Hashes the buyer and endpoint, so that a long URL takes no more memory than a short one. */
export function keyOf(buyerId: string, endpoint: string): string {
  return createHash('sha256').update(`${buyerId} ${endpoint}`).digest('base64')
}

/**
 * The key for per-IP limits: an IPv4 address, or the /64 prefix of an IPv6 address, since one customer has a
 * whole /64.
 */
function networkOf(address: string): string {
  if (!address.includes(':')) return address
  const [head = '', tail] = address.split('::')
  const groups = head === '' ? [] : head.split(':')
  const rest = tail === undefined || tail === '' ? [] : tail.split(':')
  const zeros = tail === undefined ? 0 : Math.max(0, 8 - groups.length - rest.length)
  return [...groups, ...Array<string>(zeros).fill('0'), ...rest].slice(0, 4).join(':')
}

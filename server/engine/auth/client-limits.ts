/**
 * The rate and concurrency limits on each client's requests, bids, registrations and sockets.
 *
 * Requests, sockets and registrations are counted per subject, or per IP address without a token. Anonymous
 * registrations also have a global limit, and bids are counted per bidder. Operators are never limited. A
 * forwarded client address counts only if the proxy is configured as trusted. Source: docs/internals/spec.md
 * RATE.
 */
import { isIP, isIPv6 } from 'node:net'
import { systemClock } from '../../../lib/runtime/clock.ts'
import {
  hostIn,
  isIn,
  isLoopback,
  type Networks,
  networks,
  parseAddress,
} from '../../../lib/runtime/networks.ts'
import { readOpenFilesMax } from '../../../lib/runtime/process-limits.ts'
import { KeyedBuckets, TokenBucket } from '../../../lib/runtime/token-bucket.ts'
import type { ServerConfig } from '../config.ts'
import { Budget, type Holder } from '../limits/budget.ts'
import { Connections } from '../limits/connections.ts'
import { hopsOfForwarded, hopsOfList, plainAddress } from '../limits/forwarded.ts'
import { ReachedLimits } from '../limits/reached-limits.ts'
import { SocketMemory } from '../limits/socket-memory.ts'
import type { HttpRequest } from '../transport/socket.ts'
import { actsForHouse, hasRole, type Identity } from './auth.ts'

/** Any of these headers shows that a request came through a proxy, whichever one is configured as trusted. */
const forwardingHeaders = [
  'x-forwarded-for',
  'x-forwarded-host',
  'x-forwarded-proto',
  'x-real-ip',
  'forwarded',
  'via',
] as const

export class ClientLimits {
  readonly reached = new ReachedLimits(systemClock)
  readonly socketMemory = new SocketMemory(() => this.reached.note('--max-old-space-size'))
  /** The process's limit on open files and connections. */
  readonly filesMax: number
  readonly #config: ServerConfig
  readonly #requests: KeyedBuckets
  readonly #registrations: KeyedBuckets
  readonly #registrationsOfNetwork: KeyedBuckets
  readonly #registrationsOfAll: TokenBucket
  readonly #bids: KeyedBuckets
  readonly #bytes: KeyedBuckets
  /** Limits the requests in flight. */
  readonly slots: Budget
  /** Limits the memory held by request bodies and early frames. */
  readonly heldBytes: Budget
  /** Limits the sockets whose token is waiting for an identity provider's keys. */
  readonly waiting: Budget
  readonly #sockets: Budget
  readonly #connections: Connections
  readonly #trustedProxies: Networks
  readonly #operatorNetworks: Networks

  constructor(config: ServerConfig, filesMax = readOpenFilesMax()) {
    this.filesMax = filesMax
    this.#config = config
    const rates = {
      requests: { perSecond: config.requestsPerSecond, burst: config.requestsBurst },
      registrations: { perSecond: config.registrationsPerSecond, burst: config.registrationsBurst },
      bids: { perSecond: config.bidsPerSecond, burst: config.bidsBurst },
      bytes: { perSecond: config.bytesPerSecond, burst: config.bytesBurst },
    }
    this.#requests = new KeyedBuckets(rates.requests, config.ratedKeysMax)
    this.#registrations = new KeyedBuckets(rates.registrations, config.ratedKeysMax)
    const ofAll = { perSecond: config.registrationsOfAllPerSecond, burst: config.registrationsOfAllBurst }
    this.#registrationsOfAll = new TokenBucket(ofAll, 0)
    const ofNetwork = {
      perSecond: Math.max(rates.registrations.perSecond, ofAll.perSecond / 2),
      burst: Math.max(rates.registrations.burst, ofAll.burst / 2),
    }
    this.#registrationsOfNetwork = new KeyedBuckets(ofNetwork, config.ratedKeysMax)
    this.#bids = new KeyedBuckets(rates.bids, config.ratedKeysMax)
    this.#bytes = new KeyedBuckets(rates.bytes, config.ratedKeysMax)
    this.slots = new Budget({
      perHolderMax: config.requestsPerAddressMax,
      totalMax: config.requestsMax,
      onRefused: (isOwn: boolean) =>
        this.reached.note(isOwn ? 'MARTILLO_REQUESTS_PER_ADDRESS_MAX' : 'MARTILLO_REQUESTS_MAX'),
    })
    this.heldBytes = new Budget({
      perHolderMax: config.heldBytesPerAddressMax,
      totalMax: config.heldBytesMax,
      onRefused: (isOwn: boolean) =>
        this.reached.note(isOwn ? 'MARTILLO_HELD_BYTES_PER_ADDRESS_MAX' : 'MARTILLO_HELD_BYTES_MAX'),
    })
    const ofSockets = {
      perHolderMax: config.socketsPerAddressMax,
      totalMax: config.socketsMax,
      onRefused: (isOwn: boolean) =>
        this.reached.note(isOwn ? 'MARTILLO_SOCKETS_PER_ADDRESS_MAX' : 'MARTILLO_SOCKETS_MAX'),
    }
    this.waiting = new Budget(ofSockets)
    this.#sockets = new Budget(ofSockets)
    this.#connections = new Connections(filesMax, config.ratedKeysMax)
    this.#trustedProxies = networks(config.trustedProxies)
    this.#operatorNetworks = networks(config.operatorNetworks)
  }

  /** The client's address: the last in the chain that is not a trusted proxy. */
  addressOf(request: HttpRequest): string {
    let address = plainAddress(request.peerAddress)
    for (const hop of this.#hopsOf(request)) {
      if (hop === undefined || !isIn(this.#trustedProxies, address)) break
      address = hop
    }
    return address
  }

  /**
   * The client's address plus all forwarded addresses, trusted or not. This tells clients apart behind an
   * untrusted proxy, where they share one address. It is the same for all connections of a client.
   */
  originOf(request: HttpRequest): string {
    return [this.addressOf(request), ...this.#hopsOf(request).map((hop) => hop ?? '?')].join(' ')
  }

  /** The forwarding headers of a request, and whether its client's address is read from them. */
  proxyOf(request: HttpRequest): { proxyHeaders: readonly string[]; proxyTrusted: boolean } {
    return {
      proxyHeaders: forwardingHeaders.filter((name) => request.has(name)),
      proxyTrusted:
        request.has(this.#config.forwardedHeader) &&
        isIn(this.#trustedProxies, plainAddress(request.peerAddress)),
    }
  }

  #hopsOf(request: HttpRequest): readonly (string | undefined)[] {
    const { forwardedHeader } = this.#config
    const header = request.header(forwardedHeader)
    if (header === '') return []
    return forwardedHeader === 'forwarded' ? hopsOfForwarded(header) : hopsOfList(header)
  }

  /**
   * Whether a request has an operator's token or comes from an operator network. The network does not count
   * if the request came through an untrusted proxy, through a proxy that names no client, or from another
   * site's web page.
   */
  isFromOperator(request: HttpRequest, identity: Identity | undefined): boolean {
    if (hasRole(identity, 'operator')) return true
    const address = this.addressOf(request)
    const isProxy = (one: string): boolean => isIn(this.#trustedProxies, one)
    const isForwarded = forwardingHeaders.some((name) => request.has(name))
    if (isProxy(address) || (isForwarded && !isProxy(plainAddress(request.peerAddress)))) return false
    return isIn(this.#operatorNetworks, address) && !isOfStrangePage(request)
  }

  /**
   * Returns the milliseconds until a request or new socket is admitted, or 0 to admit it now. `nowMs` is
   * monotonic.
   */
  request(identity: Identity | undefined, address: string, nowMs: number): number {
    if (actsForHouse(identity)) return 0
    return this.reached.noteWait(
      'MARTILLO_REQUESTS_PER_SECOND',
      this.#requests.take(keyOf(identity, address), nowMs),
    )
  }

  /**
   * Returns the key to which a client's usage is charged: its subject if it has a token, and otherwise its
   * address.
   */
  holder(identity: Identity | undefined, address: string): Holder {
    const isExempt = actsForHouse(identity)
    const key = keyOf(identity, address)
    return identity === undefined ? { key, isExempt, network: networkOf(address) } : { key, isExempt }
  }

  /** Returns the milliseconds until `bytes` of input may be processed, or 0 to process them now. */
  received(holder: Holder, bytes: number, nowMs: number): number {
    return holder.isExempt
      ? 0
      : this.reached.noteWait('MARTILLO_BYTES_PER_SECOND', this.#bytes.take(holder.key, nowMs, bytes))
  }

  registration(identity: Identity | undefined, address: string, nowMs: number): number {
    if (actsForHouse(identity)) return 0
    const waitMs = this.reached.noteWait(
      'MARTILLO_REGISTRATIONS_BURST',
      this.#registrations.take(keyOf(identity, address), nowMs),
    )
    if (waitMs > 0 || identity !== undefined) return waitMs
    const networkMs = this.#registrationsOfNetwork.take(networkOf(address), nowMs)
    return this.reached.noteWait(
      'MARTILLO_REGISTRATIONS_OF_ALL_BURST',
      networkMs > 0 ? networkMs : this.#registrationsOfAll.take(nowMs),
    )
  }

  /**
   * Returns the milliseconds until a batch of `count` bids or orders may be proposed, or 0 to propose it now.
   */
  bid(identity: Identity, nowMs: number, count = 1): number {
    if (actsForHouse(identity)) return 0
    // A batch larger than the burst could never pass, so the excess is charged as debt.
    const atOnce = Math.min(count, this.#config.bidsBurst)
    const waitMs = this.reached.noteWait(
      'MARTILLO_BIDS_PER_SECOND',
      this.#bids.take(identity.subject, nowMs, atOnce),
    )
    if (waitMs === 0 && count > atOnce) this.#bids.charge(identity.subject, nowMs, count - atOnce)
    return waitMs
  }

  /** Charges a bidder for an expensive request, as if it had made `bids` more bids. */
  worked(identity: Identity, bids: number, nowMs: number): void {
    if (bids > 0 && !actsForHouse(identity)) this.#bids.charge(identity.subject, nowMs, bids)
  }

  /**
   * Whether a new connection may stay open. A trusted proxy's connection always may, because it carries many
   * clients.
   */
  connectionOpened(peerAddress: string, nowMs: number): boolean {
    const address = plainAddress(peerAddress)
    const opener = { key: rateKey(address), network: networkOf(address) }
    const mayStay = this.#connections.opened(opener, nowMs, this.socketCount)
    if (mayStay || isIn(this.#trustedProxies, address)) return true
    this.reached.note('ulimit -n')
    return false
  }

  /** Whether a connection may be kept alive after its response. A trusted proxy's connection always may. */
  connectionMayStay(peerAddress: string): boolean {
    return !this.areFilesShort || isIn(this.#trustedProxies, plainAddress(peerAddress))
  }

  get areFilesShort(): boolean {
    return this.#connections.isCrowded(this.socketCount)
  }

  connectionClosed(): void {
    this.#connections.closed()
  }

  /** The number of open sockets, excluding those of operators. */
  get socketCount(): number {
    return this.#sockets.total
  }

  /** Counts a new socket, or returns the limit that it exceeds. Call `socketClosed` for each admitted one. */
  socketOpened(identity: Identity | undefined, address: string): 'admitted' | 'server_full' | 'address_full' {
    if (this.#sockets.hold(this.holder(identity, address))) return 'admitted'
    return this.#sockets.total >= this.#config.socketsMax ? 'server_full' : 'address_full'
  }

  socketClosed(identity: Identity | undefined, address: string): void {
    this.#sockets.release(this.holder(identity, address))
  }
}

/** Whether a request comes from this machine, and no proxy says that it forwarded it. */
export function isLocal(request: HttpRequest): boolean {
  return isLoopback(plainAddress(request.peerAddress)) && !forwardingHeaders.some((name) => request.has(name))
}

/**
 * Detects a request from another site's page. Such a page either sends `Origin`, or reaches us under a host
 * name of its own (DNS rebinding). `Accept-Language` identifies a browser, and a page cannot suppress it.
 */
function isOfStrangePage(request: HttpRequest): boolean {
  const host = hostIn(request.header('host'))
  return request.has('origin') || (request.has('accept-language') && isIP(host) === 0 && host !== 'localhost')
}

/** No subject begins with a slash, so subjects and addresses never share a key. */
function keyOf(identity: Identity | undefined, address: string): string {
  return identity === undefined ? `/${rateKey(address)}` : identity.subject
}

/** An IPv6 client usually has a whole /64, so all its addresses share one key. */
function rateKey(address: string): string {
  return isIPv6(address) ? groupsOf(address).slice(0, 4).join(':') : address
}

/**
 * The key for per-network limits: a /24 for IPv4 or a /48 for IPv6, the smallest block that an organisation
 * usually gets.
 */
function networkOf(address: string): string {
  return isIPv6(address) ? groupsOf(address).slice(0, 3).join(':') : address.replace(/\.\d+$/, '')
}

/** The eight groups of an IPv6 address, in lower-case hex without leading zeros. */
function groupsOf(address: string): string[] {
  return parseAddress(address).parts.map((group) => group.toString(16))
}

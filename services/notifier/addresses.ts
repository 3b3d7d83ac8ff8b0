/**
 * A DNS cache for webhook hosts that limits concurrent lookups.
 *
 * A system lookup holds one of a few threads until it finishes, so an unresponsive name server could block
 * all other lookups. At most `lookupsMax` run concurrently, and at most one per domain. A cached host is
 * returned immediately, even while it is being refreshed. A queued lookup is dropped if no caller waits for
 * it any more.
 * Source: docs/internals/spec.md NOTE21.
 */
import { lookup as dnsLookup, type LookupAddress } from 'node:dns'
import { isIP } from 'node:net'
import type { Clock } from '../../lib/runtime/clock.ts'

/**
 * Concurrent DNS lookups: half of the four threads that the system's resolver has. New names wait; cached ones do not.
 */
const lookupsMax = 2
/** Host names whose addresses are cached. The oldest is looked up again. */
const hostsMax = 10_000
const freshMs = 30_000
const staleMs = 600_000
const failedMs = 10_000
/** Timeout for a DNS lookup, after which the delivery attempt fails. The lookup itself may continue. */
const lookupMsMax = 5_000
/** A host whose lookup took longer than this is queued behind faster hosts next time. */
const quickMs = 1_000
/** IP addresses kept per host name, because the name's owner chooses how many it has. */
const addressesMax = 16

type Looked = (error: Error | null, addresses: LookupAddress[]) => void
export type Resolve = (host: string, then: Looked) => void

const systemResolve: Resolve = (host, then) => {
  dnsLookup(host, { all: true, order: 'verbatim' }, (error, addresses) => then(error, addresses ?? []))
}

interface Known {
  readonly addresses: LookupAddress[]
  readonly error: Error | null
  readonly atMs: number
  readonly wasQuick: boolean
}

/** A lookup that is queued or in flight. */
interface Lookup {
  readonly host: string
  /**
   * The last two labels of the host name. Lookups are limited per domain, because its owner controls all
   * names in it.
   */
  readonly domain: string
  /** True if the lookup only refreshes a cached host, so that no caller waits for it. */
  readonly isRefresh: boolean
  readonly isFirst: boolean
  readonly waiting: Set<Looked>
}

export class HostAddresses {
  readonly #clock: Pick<Clock, 'monotonicMs' | 'setTimer'>
  readonly #system: Resolve
  readonly #known = new Map<string, Known>()
  readonly #toCome = new Map<string, Lookup>()
  readonly #underWay = new Map<string, Lookup>()

  constructor(clock: Pick<Clock, 'monotonicMs' | 'setTimer'>, system: Resolve = systemResolve) {
    this.#clock = clock
    this.#system = system
  }

  /** Calls back once with the host's addresses, or an error. */
  readonly resolve: Resolve = (host, then) => {
    const family = isIP(host)
    if (family !== 0) return then(null, [{ address: host, family }])
    const known = this.#known.get(host)
    const ageMs = known === undefined ? Number.POSITIVE_INFINITY : this.#clock.monotonicMs() - known.atMs
    const isUsable = ageMs < (known?.error === null ? staleMs : failedMs)
    if (known === undefined || !isUsable) return this.#ask(host, then)
    then(known.error, known.addresses)
    if (known.error !== null || ageMs < freshMs) return
    this.#lookupOf(host, true, known.wasQuick)
    this.#lookUpWhatFits()
  }

  #ask(host: string, then: Looked): void {
    const lookup = this.#lookupOf(host, false, false)
    const answer: Looked = (error, addresses) => {
      cancel()
      then(error, addresses)
    }
    const cancel = this.#clock.setTimer(lookupMsMax, () => {
      lookup.waiting.delete(answer)
      if (lookup.waiting.size === 0 && !lookup.isRefresh && this.#toCome.get(host) === lookup)
        this.#toCome.delete(host)
      then(new Error(`the DNS lookup of ${host} did not finish within ${lookupMsMax} ms`), [])
    })
    lookup.waiting.add(answer)
    this.#lookUpWhatFits()
  }

  #lookupOf(host: string, isRefresh: boolean, isFirst: boolean): Lookup {
    const existing = this.#underWay.get(host) ?? this.#toCome.get(host)
    if (existing !== undefined) return existing
    const domain = host.split('.').filter(Boolean).slice(-2).join('.')
    const lookup = { host, domain, isRefresh, isFirst, waiting: new Set<Looked>() }
    this.#toCome.set(host, lookup)
    return lookup
  }

  #lookUpWhatFits(): void {
    while (this.#underWay.size < lookupsMax) {
      const lookup = this.#next()
      if (lookup === undefined) return
      const { host, waiting } = lookup
      const sinceMs = this.#clock.monotonicMs()
      this.#toCome.delete(host)
      this.#underWay.set(host, lookup)
      this.#system(host, (error, found) => {
        this.#underWay.delete(host)
        const atMs = this.#clock.monotonicMs()
        const addresses = found.slice(0, addressesMax)
        this.#keep(host, { addresses, error, atMs, wasQuick: atMs - sinceMs < quickMs })
        for (const answer of waiting) answer(error, addresses)
        this.#lookUpWhatFits()
      })
    }
  }

  /**
   * Picks the oldest queued lookup whose domain has none in flight. Hosts that were fast last time go first.
   */
  #next(): Lookup | undefined {
    const busy = new Set([...this.#underWay.values()].map(({ domain }) => domain))
    let next: Lookup | undefined
    for (const lookup of this.#toCome.values())
      if (!busy.has(lookup.domain)) {
        if (lookup.isFirst) return lookup
        next ??= lookup
      }
    return next
  }

  #keep(host: string, known: Known): void {
    this.#known.delete(host)
    const [oldest] = this.#known.keys()
    if (this.#known.size >= hostsMax && oldest !== undefined) this.#known.delete(oldest)
    this.#known.set(host, known)
  }
}

/**
 * Chooses the server for an HTTP client that has no session to follow.
 *
 * A request that fails or takes long only raises a doubt. `GET /readyz` settles it, and the client moves only to a server
 * that is better off than its own. A slow operation or a general outage therefore moves nobody.
 * Source: spec CLIENT60.
 */

import { cutOffHeader } from '../../../protocol/http/server-status.ts'
import { Addresses, toHttpBase } from '../connection/addresses.ts'
import { Opaque } from '../opaque.ts'
import type { Clock, Fetch, Random } from '../ports.ts'
import { takeNewPool, withDispatcher } from './node-connections.ts'

const ownTimeoutMs = 2_000
/** Another server needs a new connection first. */
const otherTimeoutMs = 5_000

/** A higher number is better. */
const health = { silent: 0, unready: 1, ready: 2 }

interface Finding {
  readonly url: string
  readonly health: number
}

/** A standard global, which the types of the language alone do not have. */
declare const AbortController: new () => { readonly signal: unknown; abort(): void }

interface FailoverOptions {
  readonly url: string
  /** Other servers of the same deployment, in addition to those that responses name. */
  readonly otherUrls?: readonly string[] | undefined
  readonly fetch: Fetch
  readonly clock: Clock
  readonly random: Random
}

export class Failover extends Opaque {
  readonly #options: FailoverOptions
  readonly #addresses: Addresses
  readonly #listeners = new Set<(url: string) => void>()
  #url: string
  #reviewing: Promise<void> | undefined

  constructor(options: FailoverOptions) {
    super()
    const { otherUrls = [], random, url } = options
    this.#options = options
    this.#addresses = new Addresses([url, ...otherUrls].map(toHttpBase), random)
    this.#url = this.#addresses.take()
  }

  /** The base URL of the server that gets the next request. */
  get url(): string {
    return this.#url
  }

  get otherUrls(): readonly string[] {
    return this.#addresses.all.filter((url) => url !== this.#url)
  }

  /** Returns a function that removes the listener. */
  on(_: 'moved', listener: (url: string) => void): () => void {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }

  /** Replaces the announced addresses with those that the server at `from` has named. */
  learn(announced: readonly string[], from: string): void {
    if (from === this.#url) this.#addresses.learn(announced, from)
  }

  /** Call when the server at `doubted` may have failed. Concurrent requests share one review. Never rejects. */
  async review(doubted: string): Promise<void> {
    if (doubted !== this.#url || this.otherUrls.length === 0) return
    this.#reviewing ??= this.#moveIfBetter().finally(() => {
      this.#reviewing = undefined
    })
    await this.#reviewing
  }

  async #moveIfBetter(): Promise<void> {
    const aborter = new AbortController()
    const probe = async (url: string): Promise<Finding> => ({
      url,
      health: await this.#probe(url, aborter.signal).catch(() => health.silent),
    })

    // On a slow line, the own server responds after its time limit. That still counts while the others are probed.
    let ownHealth = health.silent
    const ownProbe = probe(this.#url)
    void ownProbe.then((found) => {
      ownHealth = found.health
    })
    const own = await this.#findBest([ownProbe], ownTimeoutMs)
    if (own.health === health.ready) return

    const other = await this.#findBest(this.otherUrls.map(probe), otherTimeoutMs)
    aborter.abort()
    if (other.health <= ownHealth) return

    this.#url = other.url
    for (const listener of [...this.#listeners]) listener(other.url)
  }

  /** Waits until one server is ready, all have responded or the time is up. */
  #findBest(probes: readonly Promise<Finding>[], timeoutMs: number): Promise<Finding> {
    let best: Finding = { url: this.#url, health: health.silent }

    return new Promise((resolve) => {
      const finish = (): void => {
        cancelTimer()
        resolve(best)
      }
      const cancelTimer = this.#options.clock.setTimer(timeoutMs, finish)
      const compared = probes.map(async (probe) => {
        const found = await probe
        if (found.health > best.health) best = found
        if (found.health === health.ready) finish()
      })
      void Promise.all(compared).then(finish)
    })
  }

  /** Sends no token, and checks the body, because the address may lead to something other than Martillo. */
  async #probe(url: string, signal: unknown): Promise<number> {
    const { fetch } = this.#options
    const request = { method: 'GET', headers: {}, signal }
    // A dead connection would make a healthy server look silent.
    const response = await fetch(`${url}/readyz`, withDispatcher(request, takeNewPool(url)))
    const { code, status } = JSON.parse(await response.text()) as Record<string, unknown>

    if (status === 'ready') return response.headers.get(cutOffHeader) ? health.unready : health.ready
    return code === 'unavailable' ? health.unready : health.silent
  }
}

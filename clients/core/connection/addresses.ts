/**
 * The addresses of a deployment's servers: those that the caller gave, and those that a server announced.
 *
 * The address that was used longest ago is tried next. Source: spec CLIENT17, CLIENT46.
 */
import { serverUrlsMax } from '../../../protocol/limits.ts'
import type { Random } from '../ports.ts'

const isSecure = (url: string): boolean => /^(https|wss):/i.test(url)

/** Drops the slashes at the end, and the path of a socket's own address, as in `ws://HOST/ws`. */
export const toBase = (url: string): string => url.replace(/\/+$/, '').replace(/^(ws.+[^/])\/ws$/i, '$1')

export const toHttpBase = (url: string): string => toBase(url).replace(/^ws/i, 'http')

export class Addresses {
  readonly #given: readonly string[]
  readonly #random: Random
  /** In the order in which they will be tried. */
  #queue: string[]

  constructor(given: readonly string[], random: Random) {
    this.#given = given.map(toBase)
    this.#queue = [...new Set(this.#given)]
    this.#random = random
  }

  get all(): readonly string[] {
    return this.#queue
  }

  isGiven(url: string): boolean {
    return this.#given.includes(url)
  }

  /** Returns the address for the next attempt. */
  take(): string {
    const url = this.#queue[0] as string
    this.postpone(url)
    return url
  }

  /** Has all other addresses tried before this one. */
  postpone(url: string): void {
    this.#queue = [...this.#queue.filter((other) => other !== url), url]
  }

  /** Replaces the announced addresses with those that the server at `from` has named. */
  learn(announced: readonly string[], from: string): void {
    // The token goes to these addresses, so a client that has encryption never gives it up.
    const scheme = isSecure(from) ? /^https:\/\// : /^https?:\/\//
    const urls = announced.filter((url) => scheme.test(url)).slice(0, serverUrlsMax)
    const queue = this.#queue.filter((url) => url === from || this.isGiven(url) || urls.includes(url))

    // A random order spreads the clients of a failed server over the others.
    const added = urls.filter((url) => !queue.includes(url))
    const first = Math.floor(added.length * this.#random())
    this.#queue = [...added.slice(first), ...added.slice(0, first), ...queue]
  }
}

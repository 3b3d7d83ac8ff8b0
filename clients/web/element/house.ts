/**
 * Shares one connection per deployment among the auctions embedded in a page.
 *
 * The host page supplies a token function, which is called at the start and whenever the server refuses the
 * current token. Each element is told of every new connection until it unsubscribes. A connection that no
 * element uses is closed.
 */

import { httpFallback } from '../../core/index.ts'
import { platform } from '../../core/platform.ts'
import { type Connected, connect, heedBrowser } from '../base/app.ts'
import { identityOf } from '../base/identity.ts'
import { durableStore } from '../base/storage.ts'

/** `isRenewal` is true when the server has refused the previous token. */
export type TokenSource = (isRenewal: boolean) => string | undefined | Promise<string | undefined>

export type HouseUser = (house: Connected) => void

const retryMs = 1_000
const retryMsMax = 15_000

class SharedHouse {
  readonly #url: string
  readonly #tokens: () => TokenSource | undefined
  readonly #users = new Set<HouseUser>()
  readonly #stopHeeding = heedBrowser(() => this.#connected)
  #connected: Connected | undefined
  /** Counts connection attempts, so that the result of an outdated one is ignored. */
  #attempt = 0

  constructor(url: string, tokens: () => TokenSource | undefined) {
    this.#url = url
    this.#tokens = tokens
  }

  get isUsed(): boolean {
    return this.#users.size > 0
  }

  add(user: HouseUser): void {
    this.#users.add(user)
    if (this.#connected !== undefined) user(this.#connected)
    else if (this.#attempt === 0) void this.connect()
  }

  remove(user: HouseUser): void {
    this.#users.delete(user)
    if (this.isUsed) return
    this.#attempt++
    this.#stopHeeding()
    this.#connected?.session.close()
  }

  /** Gets a token from the host page and connects with it. If that fails, it tries again with backoff. */
  async connect(failures = 0): Promise<void> {
    const attempt = ++this.#attempt
    let token: string | undefined
    try {
      token = await this.#tokens()?.(false)
    } catch (error) {
      console.error('martillo-auction: the page has no token for its reader', error)
      const retry = (): void => void (attempt === this.#attempt && this.connect(failures + 1))
      setTimeout(retry, Math.min(retryMsMax, retryMs * 2 ** failures))
      // The reader can watch anonymously meanwhile.
      if (failures > 0) return
    }
    if (attempt !== this.#attempt) return

    const before = this.#connected
    const connected = connect({
      url: this.#url,
      before: before?.session,
      identity: token === undefined ? undefined : identityOf(token),
      fallback: httpFallback(platform),
      keep: durableStore,
      // The session retries a renewal that fails.
      renewToken: async () => await this.#tokens()?.(true),
    })
    this.#connected = connected
    connected.session.on('state', ({ name, reason }) => {
      // The token could not be renewed, so the reader has changed or signed out.
      if (name === 'closed' && reason === 'token' && connected === this.#connected) void this.connect()
    })
    for (const user of [...this.#users]) user(connected)
    before?.session.close()
  }
}

export class SharedHouses {
  readonly #houses = new Map<string, SharedHouse>()
  #tokens: TokenSource | undefined

  /** Replaces the function that supplies tokens. */
  setTokens(tokens: TokenSource | undefined): void {
    this.#tokens = tokens
    for (const house of this.#houses.values()) void house.connect()
  }

  /**
   * Calls `user` with the connection to `url`, and again with each replacement. Returns a function that
   * unsubscribes.
   */
  use(url: string, user: HouseUser): () => void {
    const house = this.#houses.get(url) ?? new SharedHouse(url, () => this.#tokens)
    this.#houses.set(url, house)
    house.add(user)
    return () => {
      house.remove(user)
      if (!house.isUsed && this.#houses.get(url) === house) this.#houses.delete(url)
    }
  }
}

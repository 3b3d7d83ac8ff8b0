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
/** Renewals in a row that may bring something else than a token, before the reader goes on anonymously. */
const badRenewalsMax = 5
const notAToken = 'the token function returned something else than a token, such as an error page'

class SharedHouse {
  readonly #url: string
  readonly #tokens: () => TokenSource | undefined
  readonly #users = new Set<HouseUser>()
  #connected: Connected | undefined
  readonly #stopHeeding = heedBrowser(() => this.#connected)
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

  /** Returns `undefined` for a reader who is signed out, and throws if the host page has failed. */
  async #fetchToken(refused: string | undefined, isRenewal: boolean): Promise<string | undefined> {
    const text = (await this.#tokens()?.(isRenewal)) ?? undefined
    // An empty text where there was a token may be an error without a body.
    if (text === undefined || (text === '' && refused === undefined)) return undefined

    const token = identityOf(text)?.token
    if (token === undefined) throw new Error(notAToken)
    if (token === refused) throw new Error('the server has refused this token')
    return token
  }

  /** The session retries a renewal that throws, and keeps its pending bids meanwhile. */
  #createRenewal(): () => Promise<string | undefined> {
    let failures = 0
    return async () => {
      const text = (await this.#tokens()?.(true)) ?? undefined
      const token = text === undefined ? undefined : identityOf(text)?.token
      if (text !== undefined && token === undefined && ++failures <= badRenewalsMax)
        throw new Error(notAToken)
      failures = 0
      return token
    }
  }

  /** Gets a token from the host page and connects with it. If that fails, it tries again with backoff. */
  async connect(failures = 0, refused?: string): Promise<void> {
    const attempt = ++this.#attempt
    let token: string | undefined
    try {
      token = await this.#fetchToken(refused, refused !== undefined && failures > 0)
    } catch (error) {
      console.error('martillo-auction: the page has no token for its reader', error)
      const retry = (): void => void (attempt === this.#attempt && this.connect(failures + 1, refused))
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
      renewToken: this.#createRenewal(),
    })
    this.#connected = connected
    connected.session.on('state', ({ name, reason }) => {
      // The token could not be renewed, so the reader has changed or signed out.
      if (name === 'closed' && reason === 'token' && connected === this.#connected)
        void this.connect(0, token)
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

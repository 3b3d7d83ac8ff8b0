/**
 * The connections of a page that shows auctions.
 *
 * There is one for each house, however many of its auctions the page has.
 *
 * The page gives a function for tokens, which is asked at the start, and again when the house no longer accepts the last one.
 * Invariant: who uses a house is called with each new connection, and not after it has ended its use; a house that nobody uses is
 * closed.
 */
import type { Keep } from '../../core/index.ts'
import { type Connected, connect, heedBrowser } from '../base/app.ts'
import { identityOf } from '../base/identity.ts'

/** `isRenewal`: the house no longer accepts the token that was given last. */
export type TokenSource = (isRenewal: boolean) => string | undefined | Promise<string | undefined>

export type HouseUser = (house: Connected) => void

const memory = new Map<string, string>()

/** The storage of the page, or where the browser refuses that, memory. */
function keepOfPage(): Keep {
  try {
    return window.localStorage
  } catch {
    return {
      getItem: (key) => memory.get(key) ?? null,
      setItem: (key, value) => void memory.set(key, value),
    }
  }
}

class SharedHouse {
  readonly #url: string
  readonly #tokens: () => TokenSource | undefined
  readonly #users = new Set<HouseUser>()
  readonly #stopHeeding = heedBrowser(() => this.#connected)
  #connected: Connected | undefined
  /** Rises with each attempt: the answer of an older one is too late. */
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

  /** Asks the page who its reader is, and connects as that. */
  async connect(): Promise<void> {
    const attempt = ++this.#attempt
    const token = await this.#token(false)
    if (attempt !== this.#attempt) return
    const before = this.#connected
    const connected = connect({
      url: this.#url,
      identity: token === undefined ? undefined : identityOf(token),
      keep: keepOfPage(),
      renewToken: () => this.#token(true),
    })
    this.#connected = connected
    connected.session.on('state', ({ name, reason }) => {
      // The page has no other token: its reader is somebody else now, or nobody.
      if (name === 'closed' && reason === 'token' && connected === this.#connected) void this.connect()
    })
    for (const user of [...this.#users]) user(connected)
    before?.session.close()
  }

  /** Without a token the page can still be watched. */
  async #token(isRenewal: boolean): Promise<string | undefined> {
    try {
      return await this.#tokens()?.(isRenewal)
    } catch (error) {
      console.error('martillo-auction: the page has no token for its reader', error)
      return undefined
    }
  }
}

export class SharedHouses {
  readonly #houses = new Map<string, SharedHouse>()
  #tokens: TokenSource | undefined

  /** Readers are known from now on by what this gives. */
  setTokens(tokens: TokenSource | undefined): void {
    this.#tokens = tokens
    for (const house of this.#houses.values()) void house.connect()
  }

  /** Calls `user` with the connection to a house, and with each that takes its place; returns how to end that. */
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

/**
 * Registers each recorded bidder on the server at their first bid, and keeps a pool of their sessions.
 *
 * A bidder has at most one socket. Above `socketsMax` sockets, the least recently used idle ones are closed.
 */
import type { BuyerRegisteredBody } from '../../../protocol/http/http-answers.ts'
import { nameLengthMax } from '../../../protocol/limits.ts'
import type { HouseHttp, Session } from '../../core/index.ts'
import type { Target } from '../target.ts'
import { clip, plain } from '../text.ts'

interface Bidder {
  readonly token: string
  session: Session | undefined
  users: number
}

const socketsMax = 128

/** Session options that outlast a server restart, as the HTTP calls do. */
const patient = { firstAttemptsMax: 10, attemptsMax: 10, bidPatienceMs: 120_000 }

export class Bidders {
  readonly #target: Target
  readonly #http: HouseHttp
  readonly #bidders = new Map<string, Promise<Bidder>>()
  /** The bidders with an open socket, least recently used first. */
  readonly #open = new Set<Bidder>()

  /** Registers with the operator's token, which has no rate limit. */
  constructor(target: Target, operatorToken: string, unreachableRepeatsMax: number) {
    this.#target = target
    this.#http = target.http(operatorToken, { unreachableRepeatsMax })
  }

  /** The number of registered bidders. */
  get size(): number {
    return this.#bidders.size
  }

  async httpOf(name: string): Promise<HouseHttp> {
    return this.#target.http((await this.#bidder(name)).token)
  }

  /** Runs `work` with a bidder's session. The session is not closed while it is in use. */
  async with<Result>(name: string, work: (session: Session) => Promise<Result>): Promise<Result> {
    const bidder = await this.#bidder(name)
    bidder.users += 1
    this.#open.delete(bidder)
    this.#open.add(bidder)
    bidder.session ??= this.#target.session(bidder.token, patient)
    this.#makeRoom()
    try {
      return await work(bidder.session)
    } finally {
      bidder.users -= 1
    }
  }

  #bidder(name: string): Promise<Bidder> {
    let bidder = this.#bidders.get(name)
    if (bidder === undefined) {
      bidder = this.#http
        .registerBuyer({ name: clip(plain(name), nameLengthMax) })
        .then(({ token }: BuyerRegisteredBody) => ({ token, session: undefined, users: 0 }))
      this.#bidders.set(name, bidder)
    }
    return bidder
  }

  #makeRoom(): void {
    for (const bidder of this.#open) {
      if (this.#open.size <= socketsMax) return
      if (bidder.users === 0) this.#hangUp(bidder)
    }
  }

  #hangUp(bidder: Bidder): void {
    bidder.session?.close()
    bidder.session = undefined
    this.#open.delete(bidder)
  }

  close(): void {
    for (const bidder of [...this.#open]) this.#hangUp(bidder)
  }
}

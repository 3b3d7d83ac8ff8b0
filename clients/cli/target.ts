/**
 * The server that a command talks to: its URL, tokens, HTTP client and sessions.
 *
 * A token is taken from the command line first, then the environment, then a file.
 * Source: docs/reference/protocol.md, "Command line".
 */

import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import type { Command } from 'commander'
import { maskAddress } from '../../lib/runtime/address-logins.ts'
import { sleep, systemClock } from '../../lib/runtime/clock.ts'
import { toHttpBase } from '../core/connection/addresses.ts'
import {
  HouseHttp,
  type HouseHttpOptions,
  ProblemError,
  Session,
  type SessionOptions,
} from '../core/index.ts'
import { type BidderPlace, BidderTokens, readToken } from './bidder-tokens.ts'
import { CliFailure, exitCodes, usageFailure } from './failure.ts'
import { type Io, note } from './io.ts'
import { KnownServers } from './known-servers.ts'
import { nodeTransport } from './node-transport.ts'
import { locateProfile, readProfile } from './profiles.ts'
import { readDuration } from './values.ts'

/** The options that every client command accepts. */
export interface TargetOptions {
  readonly json?: true
  readonly url?: string
  readonly token?: string
  readonly data?: string
  readonly house?: string
  readonly waitReady?: string
}

interface BidderSession {
  readonly token: string
  readonly session: Session
}

const urlDefault = 'http://127.0.0.1:8080'

/** How long a command waits to learn the addresses of a cluster's other servers. */
const addressesTimeoutMs = 3_000

export function withTargetOptions(command: Command): Command {
  return command
    .option('--json', 'print JSON, one object per line')
    .option('--house <name>', 'use a saved profile (martillo profile add)')
    .option('--wait-ready <duration>', 'wait up to this long for the server to start, e.g. 30s')
    .option('--url <url>', `server URL (MARTILLO_URL; default: ${urlDefault})`)
    .option('--token <token>', 'access token (MARTILLO_TOKEN; default: read from the data folder)')
    .option(
      '--data <dir>',
      "server's data folder, which contains operator.token (MARTILLO_DATA_DIR; default: ./data)",
    )
}

/** Honours `--wait-ready`. */
export async function waitUntilReady(options: TargetOptions, io: Io): Promise<void> {
  if (options.waitReady === undefined) return
  const { url } = new Target(options, io)
  const untilMs = systemClock.monotonicMs() + readDuration(options.waitReady)
  const isReady = (): Promise<boolean> => {
    // Node's `fetch` can miss that a proxy has closed a new connection. The timer of `AbortSignal.timeout` would not keep the
    // process alive then.
    const limit = new AbortController()
    const cancel = systemClock.setTimer(2_000, () => limit.abort())
    return fetch(`${url}/readyz`, { method: 'HEAD', signal: limit.signal })
      .then(
        ({ ok }) => ok,
        () => false,
      )
      .finally(cancel)
  }
  for (let attempt = 0; !(await isReady()); attempt += 1) {
    if (io.signal.aborted || systemClock.monotonicMs() >= untilMs)
      throw new CliFailure(
        exitCodes.unreachable,
        `${url} is not ready (check it: martillo doctor --url ${url})`,
        { code: 'unreachable' },
      )
    if (attempt === 0) note(io, `waiting for ${url} to start`)
    await sleep(systemClock, 200, io.signal)
  }
}

/** Reads one address, or several of one deployment that are separated by commas. */
export function readUrls(text: string): [string, ...string[]] {
  return text.split(/,\s*(?=\w+:\/\/)/).map(readUrl) as [string, ...string[]]
}

function readUrl(text: string): string {
  let url: URL
  try {
    url = new URL(text)
  } catch {
    throw usageFailure(`not an address: ${maskAddress(text)} (write it as ${urlDefault})`)
  }
  if (!/^(http|ws)s?:$/.test(url.protocol) || url.username !== '' || url.search !== '' || url.hash !== '')
    throw usageFailure(`not a server URL: ${maskAddress(text)} (write it as ${urlDefault})`)
  return toHttpBase(`${url.protocol}//${url.host}${url.pathname}`)
}

export class Target {
  readonly #servers: KnownServers
  readonly #dataDir: string
  readonly #bidderPlace: BidderPlace
  readonly #options: TargetOptions
  readonly #io: Io
  #hasWarnedOfStale = false

  constructor(given: TargetOptions, io: Io) {
    if (given.house !== undefined && given.url !== undefined)
      throw usageFailure('--house and --url cannot be used together')
    const options = given.house === undefined ? given : { ...readProfile(given.house, io), ...given }
    this.#options = options
    this.#io = io
    this.#servers = new KnownServers(readUrls(options.url ?? io.env['MARTILLO_URL'] ?? urlDefault), io)

    const named =
      options.data ?? (given.house === undefined ? io.env['MARTILLO_DATA_DIR'] || undefined : undefined)
    this.#dataDir = named ?? (given.house === undefined ? './data' : locateProfile(given.house, io))
    this.#bidderPlace = { url: this.url, dataDir: this.#dataDir, isDataDirGiven: named !== undefined }
  }

  /** The server that the user named first, or the one that has taken over from it. */
  get url(): string {
    return this.#servers.failover.url
  }

  get isJson(): boolean {
    return this.#options.json === true
  }

  /** The token that was given with the command or in the environment. */
  get givenToken(): string | undefined {
    const { house, token } = this.#options
    // MARTILLO_TOKEN belongs to the server in MARTILLO_URL, so it is not sent to a profile's server.
    return token ?? (house === undefined ? this.#io.env['MARTILLO_TOKEN'] : undefined)
  }

  /** The given token, or else the operator's token from the data folder. */
  get managingToken(): string | undefined {
    return this.givenToken ?? readToken(join(this.#dataDir, 'operator.token'))
  }

  /**
   * Returns `managingToken`, or throws a failure that explains how to get one. An unreachable server is
   * reported first.
   */
  async requireManagingToken(): Promise<string> {
    const token = this.managingToken
    if (token !== undefined) return token
    await this.http().auctions({ limit: 1 })
    throw usageFailure(
      `this command needs a token, and ${join(this.#dataDir, 'operator.token')} cannot be read (use --token, or --data with the server's data folder)`,
    )
  }

  http(token?: string, options: Partial<HouseHttpOptions> = {}): HouseHttp {
    return new HouseHttp({
      url: this.url,
      ...(token === undefined ? {} : { token: () => token }),
      fetch: this.#servers.fetch,
      failover: options.session ? undefined : this.#servers.failover,
      clock: systemClock,
      random: Math.random,
      newId: randomUUID,
      onIgnoredFields: (paths) =>
        note(this.#io, `warning: the server ignored unknown fields: ${paths.join(', ')}`),
      onPossiblyStale: () => this.#warnOfStale(),
      ...options,
    })
  }

  #warnOfStale(): void {
    if (!this.#hasWarnedOfStale)
      note(this.#io, 'warning: the server cannot reach a leader, so this may be out of date')
    this.#hasWarnedOfStale = true
  }

  session(token: string | undefined, options: Partial<SessionOptions> = {}): Session {
    const { otherUrls } = this.#servers.failover
    const session = new Session({
      url: this.url,
      otherUrls,
      ...(token === undefined ? {} : { token: () => token }),
      transport: nodeTransport,
      clock: systemClock,
      random: Math.random,
      newId: randomUUID,
      attemptsMax: 10,
      bidPatienceMs: 30_000,
      ...options,
      firstAttemptsMax: (options.firstAttemptsMax ?? 1) + otherUrls.length,
    })
    session.on('hello', (hello) => this.#servers.remember(session.url, hello.otherUrls ?? []))
    return session
  }

  /**
   * Returns the token of the user's default bidder, or of the one called `name`. Registers a buyer if there is none.
   * The token is also stored for the cluster's other servers, so that no command registers a second bidder there.
   */
  async bidder(name: string | undefined): Promise<{ readonly token: string }> {
    const token = await this.#findOrRegister(name)

    // The socket only tells which servers share the token, so a command that needs only HTTP must work without one.
    const session = this.session(undefined, { helloTimeoutMs: addressesTimeoutMs })
    this.#shareOnHello(session, name, token)
    await session.opened().catch(() => {})
    session.close()
    return { token }
  }

  /** Like `bidder`, but uses the bidder's own session, so that a bid waits for no extra socket. */
  async connectBidder(name: string | undefined, options: Partial<SessionOptions>): Promise<BidderSession> {
    const token = await this.#findOrRegister(name)
    const session = this.session(token, options)
    this.#shareOnHello(session, name, token)
    return { token, session }
  }

  async #findOrRegister(name: string | undefined): Promise<string> {
    const kept = await this.keptToken(name)
    if (kept !== undefined) return kept

    const { id, token } = await this.http(this.managingToken).registerBuyer({ name: name ?? 'command line' })
    const path = new BidderTokens(this.#bidderPlace, name, this.#io).save(token)
    note(this.#io, `registered a bidder for you: ${id}, its token is in ${path}`)
    return token
  }

  #shareOnHello(session: Session, name: string | undefined, token: string): void {
    const tokens = new BidderTokens(this.#bidderPlace, name, this.#io)
    session.on('hello', ({ otherUrls = [] }) =>
      tokens.share(token, [session.url, ...session.otherUrls.filter((url) => otherUrls.includes(url))]),
    )
  }

  /** Returns a bidder's stored token, if the server accepts one. Unlike `bidder`, it never registers a buyer. */
  keptToken(name: string | undefined): Promise<string | undefined> {
    return new BidderTokens(this.#bidderPlace, name, this.#io).find((token) => this.#accepts(token))
  }

  /** A stored token may have expired, or be from before the server was reinstalled. */
  async #accepts(token: string): Promise<boolean> {
    try {
      await this.http(token).auctions({ limit: 1 })
      return true
    } catch (error) {
      if (error instanceof ProblemError && error.problem.status === 401) return false
      throw error
    }
  }
}

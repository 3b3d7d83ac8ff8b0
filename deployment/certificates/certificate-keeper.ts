/**
 * Keeps a valid certificate in the file that the server watches, and serves the plain HTTP port.
 *
 *   none or expired ── order ──► valid ── two thirds of its life, or a name is missing ──► order ──► valid
 *
 * A failed order is retried with a doubling delay, or later if the authority asks for that. The process does not exit, because
 * a supervisor's restarts would use up the authority's limits.
 */
import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import { readSmallFile } from '../../lib/runtime/bounded-file.ts'
import { checkCertificates } from '../../lib/runtime/certificates.ts'
import { type Clock, sleep } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import type { Service } from '../../lib/runtime/services.ts'
import { ListenError, type ServerConfig } from '../../server/index.ts'
import { deadlines } from '../process/settings.ts'
import { type AccountStore, findAccountFile, keepAccountInFile } from './account.ts'
import type { DomainConfig } from './settings.ts'

/** The file and the wall clock are read again this often, because both can change during a long wait. */
const lookMs = 60_000
const challengePath = '/.well-known/acme-challenge/'

/** Connects the keepers of all members. */
export interface CertificateSharing {
  shareAccount(directoryUrl: string, own: AccountStore): AccountStore
  /** Resolves when the other members that are up can respond to this challenge. */
  announce(token: string, response: string): Promise<void>
  /** The response to a challenge that another member has announced. */
  findResponse(token: string): string | undefined
}

interface KeeperOptions {
  readonly config: { readonly domain: DomainConfig; readonly server: ServerConfig }
  readonly clock: Clock
  readonly logger: Logger
  /** Absent for a single server. */
  readonly sharing?: CertificateSharing
}

/** Its start ends when there is a certificate, which may have to wait days for a DNS record. */
export function certificateService(options: KeeperOptions): Service<CertificateKeeper | undefined> {
  return {
    ...deadlines,
    name: 'certificate',
    startDeadlineMs: 7 * 86_400_000,
    start: async () =>
      options.config.domain.domain === undefined ? undefined : await new CertificateKeeper(options).start(),
    stop: async (keeper) => keeper?.stop(),
  }
}

export class CertificateKeeper {
  /** Why the last order failed, until one succeeds. */
  problem: string | undefined
  /** Where clients reach this member alone. Absent until the certificate has that name. */
  ownUrl: string | undefined
  readonly #options: KeeperOptions
  readonly #file: string
  readonly #challenges = new Map<string, string>()
  readonly #stopping = new AbortController()
  #http: Server | undefined

  constructor(options: KeeperOptions) {
    this.#options = options
    this.#file = options.config.server.serverTlsCert as string
  }

  async start(): Promise<this> {
    const { config, sharing } = this.#options
    this.#http = await listenForHttp(
      config,
      (token) => this.#challenges.get(token) ?? sharing?.findResponse(token),
    )
    if (this.#readTimes().endMs <= this.#options.clock.nowMs()) await this.#orderUntilIssued()
    this.#noteOwnUrl()
    void this.#keepRenewed()
    return this
  }

  stop(): void {
    this.#stopping.abort()
    this.#http?.close().closeAllConnections()
  }

  /** A missing or damaged certificate counts as expired. */
  #readTimes(): { readonly renewMs: number; readonly endMs: number; readonly hasOwnName: boolean } {
    try {
      const pem = readSmallFile(this.#file)
      checkCertificates({ cert: pem, key: pem })
      const certificate = new X509Certificate(pem)
      const endMs = Date.parse(certificate.validTo)

      // A server that gains a name of its own goes on with its certificate until it has one with both names.
      const { memberDomain } = this.#options.config.domain
      const hasOwnName = memberDomain !== undefined && certificate.checkHost(memberDomain) !== undefined
      if (memberDomain !== undefined && !hasOwnName) return { renewMs: 0, endMs, hasOwnName }
      return { renewMs: endMs - (endMs - Date.parse(certificate.validFrom)) / 3, endMs, hasOwnName }
    } catch {
      return { renewMs: 0, endMs: 0, hasOwnName: false }
    }
  }

  #noteOwnUrl(): void {
    const { domain, server } = this.#options.config
    if (!this.#readTimes().hasOwnName) return
    this.ownUrl = Object.assign(new URL(server.publicUrl as string), { hostname: domain.memberDomain }).origin
  }

  async #keepRenewed(): Promise<void> {
    const { clock, config } = this.#options
    const { signal } = this.#stopping
    const measureWait = (): number => Math.ceil(this.#readTimes().renewMs - clock.nowMs())
    while (!signal.aborted) {
      if (measureWait() <= 0) await this.#orderUntilIssued()
      const waitMs = measureWait()
      // If this machine's clock is far ahead, every new certificate is due immediately.
      await sleep(clock, waitMs > 0 ? Math.min(waitMs, lookMs) : 512 * config.domain.acmeRetryMs, signal)
    }
  }

  async #orderUntilIssued(): Promise<void> {
    const { clock, config, logger, sharing } = this.#options
    const { acmeDirectory: directoryUrl, acmeRetryMs, domain = '', memberDomain } = config.domain
    const { signal } = this.#stopping

    const ownAccount = keepAccountInFile(findAccountFile(this.#file))
    const order = {
      domain,
      memberDomain,
      directoryUrl,
      file: this.#file,
      accounts: sharing?.shareAccount(directoryUrl, ownAccount) ?? ownAccount,
      challenges: this.#challenges,
      announce: sharing?.announce,
    }

    for (let failures = 0; !signal.aborted; failures += 1) {
      try {
        const { orderCertificate } = await import('./acme.ts')
        await orderCertificate(order)
        this.#noteOwnUrl()
        this.problem = undefined
        return logger.info('certificate_issued', { domain })
      } catch (error) {
        const { message, retryAfterMs = 0 } = error as Error & { readonly retryAfterMs?: number }
        const retryInMs = Math.max(acmeRetryMs * 2 ** Math.min(failures, 5), retryAfterMs)
        this.problem = message
        logger.error('certificate_failed', { domain, remedy: this.problem, retryInMs })
        await sleep(clock, retryInMs, signal)
      }
    }
  }
}

async function listenForHttp(
  { domain: { httpPort }, server: { host, publicUrl } }: KeeperOptions['config'],
  findResponse: (token: string) => string | undefined,
): Promise<Server> {
  const server = createServer({ requestTimeout: 10_000 }, ({ url = '/' }, response) => {
    response.setHeader('Connection', 'close')
    if (url.startsWith(challengePath)) {
      const proof = findResponse(url.slice(challengePath.length))
      response.writeHead(proof === undefined ? 404 : 200, { 'Content-Type': 'text/plain' }).end(proof)
    } else response.writeHead(308, { Location: publicUrl + (/^\/[!-~]*$/.test(url) ? url : '/') }).end()
  })
  server.maxConnections = 2_048
  try {
    await once(server.setTimeout(10_000).listen(httpPort, host), 'listening')
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException
    const advice = {
      EACCES: 'this user may not open it. Run sudo martillo service install --domain NAME instead',
      EADDRINUSE: 'another web server uses it. Stop that server, or run behind it without --domain',
    }[code]
    throw new ListenError(`cannot listen on port ${httpPort}: ${advice ?? message}`)
  }
  // A connection that cannot be accepted must not end the sale.
  return server.on('error', () => undefined)
}

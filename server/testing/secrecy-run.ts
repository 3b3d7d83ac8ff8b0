/**
 * One run of the secrecy test: a real server and state node, bids with hidden amounts, and a transcript of everything that the
 * people without a right to those amounts receive.
 *
 * Every run has the same time, public address, keys, random numbers and free disk space, so transcripts can be compared as they are.
 */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { extractText } from 'unpdf'
import { loadConfig } from '../../lib/runtime/config.ts'
import { createLogger } from '../../lib/runtime/logger.ts'
import { createMetrics } from '../../lib/runtime/metrics.ts'
import { Random } from '../../lib/runtime/random.ts'
import { systemTiming } from '../../lib/wire/timing.ts'
import { openSingleNode } from '../../state-cluster/index.ts'
import { serverSection, startServer } from '../index.ts'
import { StandingClock } from './standing-clock.ts'
import { readAmpleFreeBytes, TestClient } from './test-server.ts'

/** The subjects that must learn nothing, with their roles. `anonymous` has no token. */
export const observers = {
  sam: 'seller',
  abe: 'seller',
  operator: 'operator',
  aud: 'auditor',
  bob: 'bidder',
  anonymous: '',
} as const

/** `ann` holds the hidden bids, and `owen` owns the auctions outside the sale. */
const entitled = { ann: 'bidder', owen: 'seller' } as const

export type Subject = keyof typeof observers | keyof typeof entitled

export interface Received {
  /** The subject and the request. */
  readonly label: string
  readonly status: number
  readonly text: string
}

export class SecrecyRun {
  readonly clock: StandingClock = new StandingClock(Date.UTC(2027, 0, 15, 12))
  readonly transcript: Received[] = []
  /** Log lines and notifications. Their number depends on timing, so they are only searched for the amounts. */
  readonly sideChannels: string[] = []
  readonly #tokens = new Map<string, string>()
  readonly #cleanups: (() => unknown)[] = []
  #url = ''
  #requests = 0

  async start(): Promise<void> {
    const dataDir = await mkdtemp(join(tmpdir(), 'martillo-secrecy-'))
    this.#cleanups.push(() => rm(dataDir, { recursive: true, force: true }))
    await writeFile(join(dataDir, 'ledger.key'), 'ab'.repeat(32), { mode: 0o600 })
    const { clock } = this
    // Jitter is drawn whenever a timer fires, so it must not share a generator with the ids and the ledger's seed.
    const jitter = new Random(1)
    const bytes = new Random(2)
    const random = (): number => jitter.unit()
    const randomBytes = (length: number): Uint8Array => Uint8Array.from({ length }, () => bytes.below(256))
    const cluster = await openSingleNode({
      dataDir,
      timing: { ...systemTiming, clock, random, randomBytes },
      settings: { opensLedger: true },
      onFatal: (error) => {
        throw error
      },
    })
    this.#cleanups.push(() => cluster.close())
    const overrides = {
      port: 0,
      dataDir,
      drainGraceMs: 0,
      publicUrl: 'https://auction.example',
      serverId: 'secrecy',
      jwtSecret: 's'.repeat(48),
    }
    const server = await startServer({
      config: loadConfig({ server: serverSection }, { env: {}, overrides }).server,
      cluster,
      clock,
      random,
      readFreeBytes: readAmpleFreeBytes,
      logger: createLogger({
        level: 'debug',
        role: 'server',
        destination: { write: (line) => this.sideChannels.push(line) },
      }),
      metrics: createMetrics({ withProcess: false }),
      sink: { publish: async (messages) => void this.sideChannels.push(JSON.stringify(messages)) },
    })
    this.#cleanups.push(() => server.close())
    this.#url = server.url
    this.#tokens.set('operator', (await readFile(join(dataDir, 'operator.token'), 'utf8')).trim())
    for (const [subject, role] of Object.entries({ ...observers, ...entitled })) {
      if (role === '' || role === 'operator') continue
      if (role === 'seller')
        await this.arrange('operator', '/marketplace/sellers', { subject, name: subject, vouched: true })
      const { token } = await this.arrange('operator', '/tokens', { subject, roles: [role] })
      this.#tokens.set(subject, token as string)
    }
  }

  async stop(): Promise<void> {
    for (const cleanup of this.#cleanups.splice(0).reverse()) await cleanup()
  }

  /** Sends a request that sets the scene. It must succeed, and stays out of the transcript. */
  async arrange(subject: Subject, path: string, body?: object): Promise<Record<string, unknown>> {
    const { label, status, text } = await this.#send(subject, body ? 'POST' : 'GET', path, body)
    if (status >= 300) throw new Error(`${label}: ${text}`)
    return JSON.parse(text)
  }

  /** Sends a request and records the response. */
  async observe(subject: Subject, method: string, path: string, body?: object): Promise<void> {
    const received = await this.#send(subject, method, path, body)
    const isExport = path.startsWith('/exports/') && received.status === 200
    this.transcript.push(isExport ? await this.#joinPages(subject, path, received) : received)
  }

  /** Reads an export to its end. Its rows are compared as one response. */
  async #joinPages(subject: Subject, path: string, first: Received): Promise<Received> {
    let page = JSON.parse(first.text)
    const { columns, rows } = page
    while (page.next !== undefined) {
      const { text } = await this.#send(subject, 'GET', `${path}&after=${encodeURIComponent(page.next)}`)
      page = JSON.parse(text)
      rows.push(...page.rows)
    }
    return { ...first, text: JSON.stringify({ columns, rows }) }
  }

  async connect(subject: Subject): Promise<TestClient> {
    const token = this.#tokens.get(subject)
    const client = new TestClient(this.#url, token === undefined ? {} : { token })
    this.#cleanups.push(() => client.terminate())
    client.keepAlive()
    await client.next('hello')
    return client
  }

  async #send(subject: Subject, method: string, path: string, body?: object): Promise<Received> {
    const token = this.#tokens.get(subject)
    const response = await fetch(this.#url + path, {
      method,
      headers: {
        // Ids are derived from this key, so they are the same in both runs.
        ...(method !== 'GET' && { 'idempotency-key': `request-${++this.#requests}` }),
        ...(token !== undefined && { authorization: `Bearer ${token}` }),
        ...(body !== undefined && { 'content-type': 'application/json' }),
      },
      ...(body !== undefined && { body: JSON.stringify(body) }),
    })
    const label = `${subject}: ${method} ${path} ${JSON.stringify(body) ?? ''}`
    const isPdf = response.headers.get('content-type') === 'application/pdf'
    return { label, status: response.status, text: isPdf ? await readPdf(response) : await response.text() }
  }
}

/** A PDF is compressed, so its text is compared and searched. */
async function readPdf(response: Response): Promise<string> {
  const { text } = await extractText(new Uint8Array(await response.arrayBuffer()), { mergePages: true })
  return text
}

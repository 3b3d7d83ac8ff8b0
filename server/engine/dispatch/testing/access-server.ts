/** The server of the access table, with a token for each kind of caller. To add a kind, add it to `callerRoles`. */
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { systemClock as clock } from '../../../../lib/runtime/clock.ts'
import { loadConfig } from '../../../../lib/runtime/config.ts'
import { createLogger } from '../../../../lib/runtime/logger.ts'
import { createMetrics } from '../../../../lib/runtime/metrics.ts'
import { type RunningServer, serverSection, startServer } from '../../../index.ts'
import type { OrderDesk } from '../../../office/after-sale/routes.ts'
import { MemoryCluster } from '../../../testing/memory-cluster.ts'

/** A caller's name is its subject. `Scene` gives each one its part in a sale. */
const callerRoles = {
  anonymous: undefined,
  operator: 'operator',
  auditor: 'auditor',
  seller: 'seller',
  auctioneer: 'seller',
  otherSeller: 'seller',
  otherAuctioneer: 'seller',
  /** Owns the purchase, the invoice, the offer and the pledges, and is the person in `/buyers/:id`. */
  buyer: 'bidder',
  /** Has a paddle in the sale, and nothing else. */
  rival: 'bidder',
  consignor: 'bidder',
  outsider: 'bidder',
  /** These five have that job in the sale. */
  manager: 'seller',
  clerk: 'seller',
  cashier: 'seller',
  door: 'seller',
  cataloguer: 'seller',
  otherManager: 'seller',
  bookkeeper: 'bookkeeper',
  backend: 'backend',
} as const

/** These appear only in the marketplace's table. */
const marketRoles = {
  /** Has won a reverse auction. Their token also has the role `seller`, which marking an order needs. */
  supplier: 'bidder',
  /** Has the id of `seller`. */
  namesake: 'bidder',
} as const

const roles = { ...callerRoles, ...marketRoles }

export type Caller = keyof typeof roles
export const callers = Object.keys(callerRoles) as Caller[]

export const isStaffCaller = (caller: Caller): boolean =>
  roles[caller] !== undefined && roles[caller] !== 'bidder'

export interface Sent {
  readonly status: number
  readonly body: Record<string, unknown>
}

const unlimited = Object.fromEntries(
  ['requests', 'bids', 'registrations', 'registrationsOfAll'].flatMap((what) => [
    [`${what}PerSecond`, 100_000],
    [`${what}Burst`, 100_000],
  ]),
)

/** The after-sale services need PostgreSQL. This stand-in knows one order. */
function createOrderDesk(order: object): OrderDesk {
  return new Proxy(
    {
      order: async () => order,
      orderPage: async () => ({ orders: [order] }),
      mark: async () => ({ order }),
      survey: async () => ({ reasons: new Map(), servicesDown: [] }),
    },
    { get: (known, name) => Reflect.get(known, name) ?? (async () => []) },
  ) as unknown as OrderDesk
}

export class AccessServer {
  readonly cluster = new MemoryCluster(clock)
  consignorId = ''
  buyerId = 'buyer'
  sellerId = 'seller'
  readonly #tokens = new Map<Caller, string>()
  #server: RunningServer | undefined
  #dataDir = ''

  async start({
    hasOrders = true,
    ...settings
  }: {
    readonly hasOrders?: boolean
    readonly registrationOpen?: boolean
  } = {}): Promise<void> {
    const dataDir = await mkdtemp(join(tmpdir(), 'martillo-access-'))
    this.#dataDir = dataDir
    const overrides = { port: 0, dataDir, drainGraceMs: 0, ...unlimited, ...settings }
    this.#server = await startServer({
      config: loadConfig({ server: serverSection }, { env: {}, overrides }).server,
      cluster: this.cluster,
      clock,
      random: Math.random,
      logger: createLogger({ level: 'error', role: 'server', destination: process.stderr }),
      metrics: createMetrics({ withProcess: false }),
      ...(hasOrders && { orderDesk: () => createOrderDesk(this.describeOrder()) }),
      openBackup: async () => ({ body: Readable.from([new Uint8Array(1)]), extension: 'tar' }),
    })
    this.#tokens.set('operator', (await readFile(join(dataDir, 'operator.token'), 'utf8')).trim())
    for (const subject of this.listVouched())
      await this.arrange('operator', '/marketplace/sellers', { subject, name: subject, vouched: true })
    const consignor = { name: 'Cleo', commission: { bands: [] } }
    this.consignorId = String((await this.arrange('seller', '/consignors', consignor))['id'])
    const other = await this.arrange('otherSeller', '/sales', {
      title: 'Another sale',
      auctioneers: ['otherAuctioneer'],
    })
    await this.send('otherSeller', 'PUT', `/sales/${other['id']}/staff/otherManager`, { jobs: ['manager'] })
  }

  /** Makes the buyer a guest who registered without a token, and so can be merged away. */
  async registerBuyer(): Promise<void> {
    const { id, token } = await this.arrange('anonymous', '/buyers', { name: 'Bea' })
    this.buyerId = String(id)
    this.#tokens.set('buyer', String(token))
  }

  /** Without a fee, a seller for whom an operator has vouched has all the powers of staff. */
  protected listVouched(): readonly Caller[] {
    return callers.filter((caller) => roles[caller] === 'seller')
  }

  protected describeOrder(): object {
    return { id: 'order', auctionId: 'item', buyerId: this.buyerId, sellerId: this.sellerId }
  }

  /** Their next request gets a new token. */
  protected forgetTokens(...forgotten: readonly Caller[]): void {
    for (const caller of forgotten) this.#tokens.delete(caller)
  }

  get url(): string {
    return (this.#server as RunningServer).url
  }

  async stop(): Promise<void> {
    await this.#server?.close()
    await rm(this.#dataDir, { recursive: true, force: true })
  }

  async send(caller: Caller, method: string, path: string, body?: object, key?: string): Promise<Sent> {
    const token = await this.readToken(caller)
    const response = await fetch(`${this.url}${path}`, {
      method,
      redirect: 'manual',
      headers: {
        ...(token !== undefined && { authorization: `Bearer ${token}` }),
        ...(key !== undefined && { 'idempotency-key': key }),
      },
      ...(body !== undefined && { body: JSON.stringify(body) }),
    })
    const text = await response.text()
    const isJson = response.headers.get('content-type')?.includes('json') && text !== ''
    const answer = isJson ? JSON.parse(text) : {}
    if (path.startsWith('/tokens/end-others') && response.ok) this.#tokens.set(caller, answer.token)
    return { status: response.status, body: answer }
  }

  /** Sends a request that must succeed: a POST, or a GET if there is no body. */
  async arrange(caller: Caller, path: string, body?: object): Promise<Sent['body']> {
    const sent = await this.send(caller, body === undefined ? 'GET' : 'POST', path, body)
    if (sent.status >= 300) throw new Error(`${caller} ${path}: ${JSON.stringify(sent.body)}`)
    return sent.body
  }

  async readToken(caller: Caller): Promise<string | undefined> {
    const role = roles[caller]
    if (role !== undefined && !this.#tokens.has(caller)) {
      const subjects: Partial<Record<Caller, string>> = {
        consignor: this.consignorId,
        seller: this.sellerId,
        namesake: this.sellerId,
      }
      const subject = subjects[caller] ?? caller
      const granted = caller === 'supplier' ? [role, 'seller'] : [role]
      const { token } = await this.arrange('operator', '/tokens', { subject, roles: granted })
      this.#tokens.set(caller, String(token))
    }
    return this.#tokens.get(caller)
  }
}

/** One sale with as many people as lots, on a server in this process, which counts what a change costs each open page. */
import { join } from 'node:path'
import { chunk, range, sumBy, uniq } from 'es-toolkit'
import { vi } from 'vitest'
import { AccessServer, type Sent } from '../../server/engine/dispatch/testing/access-server.ts'
import type { LiveRead } from '../../server/engine/live/live-read.ts'
import { ReadAudit } from '../../server/engine/live/read-audit.ts'
import { ReadRegistry } from '../../server/engine/live/read-registry.ts'
import { Browser } from '../explore/pages/browser.ts'
import type { PageWindow } from '../explore/pages/window.ts'
import { root } from './processes.ts'

export interface Cost {
  readonly bytes: number
  /** How often the server computed one of the page's reads. */
  readonly runs: number
  /** Names the reads that ran, each with its bytes and runs. */
  readonly reads: string
}

const batchSize = 50
const dayMs = 86_400_000

/** A polled read runs and changes with time alone. */
const isPolled = ({ definition }: LiveRead): boolean => definition.plan.lane === 'polled'
/** A read's key ends with its path. */
const findPath = ({ definition: { key } }: LiveRead): string => key.replace(/^.*?(?=\/[a-z])/, '')

export class MeasuredOffice {
  readonly size: number
  readonly #server = new AccessServer()
  readonly #tabs = new Map<string, PageWindow>()
  #browser: Browser | undefined
  #registry: ReadRegistry | undefined
  #saleId = ''
  #guestIds: string[] = []

  private constructor(size: number) {
    this.size = size
  }

  /** The sale starts as a draft. */
  static async start(size: number): Promise<MeasuredOffice> {
    const office = new MeasuredOffice(size)
    // The audit would run reads that no change has marked.
    vi.spyOn(ReadAudit.prototype, 'start').mockReturnValue()
    const repeat = vi.spyOn(ReadRegistry.prototype, 'repeat')
    // The stand-in's order has too few fields for a page to show.
    await office.#server.start({ hasOrders: false })
    office.#registry = repeat.mock.contexts.at(-1) as ReadRegistry
    vi.restoreAllMocks()

    office.#browser = await Browser.start(join(root, 'dist/main.js'), office.#server)
    await office.#fillDraft()
    return office
  }

  async stop(): Promise<void> {
    this.closePages()
    this.#browser?.stop()
    await this.#server.stop()
  }

  async openPages(addresses: readonly string[]): Promise<void> {
    const token = await this.#server.readToken('operator')
    for (const address of addresses) {
      const hash = address.replace('PERSON', this.#guestIds[0] ?? '').replace('/ID', `/${this.#saleId}`)
      this.#tabs.set(address, await (this.#browser as Browser).open(hash, token))
    }
  }

  closePages(): void {
    for (const tab of this.#tabs.values()) tab.close()
    this.#tabs.clear()
  }

  /** Returns each page's cost by its address. */
  async measure(change: () => Promise<unknown>): Promise<Map<string, Cost>> {
    await this.#settle()
    const runsBefore = new Map(this.#listReads().map((read) => [read, read.runCount]))
    const bytesBefore = new Map(
      [...this.#tabs.values()].map((tab) => [tab, new Map(tab.network.receivedBytes)]),
    )
    await change()
    await this.#settle()

    const countRuns = (read: LiveRead): number => read.runCount - (runsBefore.get(read) ?? 0)
    const ran = uniq([...runsBefore.keys(), ...this.#listReads()]).filter((read) => countRuns(read) > 0)
    const findCost = (tab: PageWindow): Cost => {
      const { receivedBytes } = tab.network
      const own = ran.filter((read) => receivedBytes.has(findPath(read)))
      const countBytes = (path: string): number =>
        (receivedBytes.get(path) ?? 0) - (bytesBefore.get(tab)?.get(path) ?? 0)
      return {
        bytes: sumBy(uniq(own.map(findPath)), countBytes),
        runs: sumBy(own, countRuns),
        reads: uniq(own.map(({ definition }) => definition.name))
          .map((name) => {
            const named = own.filter(({ definition }) => definition.name === name)
            return `${name} ${sumBy(uniq(named.map(findPath)), countBytes)}/${sumBy(named, countRuns)}`
          })
          .join(', '),
      }
    }
    return new Map([...this.#tabs].map(([address, tab]) => [address, findCost(tab)]))
  }

  addLot(lot: string): Promise<unknown> {
    return this.#post(`/sales/${this.#saleId}/lots`, { lot, title: 'Anvil', openingBid: 500 })
  }

  async editLot(): Promise<void> {
    const { body, status } = await this.#server.send('operator', 'PATCH', `/auctions/${this.#saleId}:7`, {
      title: 'Elm table',
    })
    if (status !== 200) throw new Error(JSON.stringify(body))
  }

  addGuest(name: string): Promise<unknown> {
    return this.#post('/people', { name, saleId: this.#saleId })
  }

  /** Each guest leads one lot. */
  async publishAndBid(): Promise<void> {
    let sale: Sent['body']
    do sale = await this.#post(`/sales/${this.#saleId}/publish`, {})
    while (sale['unpublishedLots'] !== undefined)

    for (const places of chunk(range(this.size), batchSize))
      await Promise.all(places.map((at) => this.#bid(at, at + 1, 500)))
  }

  outbid(): Promise<unknown> {
    return this.#bid(0, 7, 5_000)
  }

  closeLot(): Promise<unknown> {
    return this.#post(`/auctions/${this.#saleId}:8/close`, {})
  }

  async closeAndInvoice(): Promise<void> {
    await this.#post(`/sales/${this.#saleId}/close`, {})
    await this.#post(`/sales/${this.#saleId}/invoices`, {})
  }

  async recordPayment(): Promise<void> {
    const { invoices } = await this.#server.arrange('operator', `/sales/${this.#saleId}/invoices?limit=3`)
    const { id } = (invoices as { id: string }[]).at(-1) as { id: string }
    await this.#post(`/invoices/${id}/payments`, { amount: 500, method: 'cash' })
  }

  async #fillDraft(): Promise<void> {
    const terms = { title: 'Barn sale', draft: true, closesAt: Date.now() + 5 * dayMs }
    const saleId = String((await this.#post('/sales', terms))['id'])
    this.#saleId = saleId

    for (const numbers of chunk(range(1, this.size + 1), batchSize)) {
      const lots = numbers.map((at) => ({ lot: String(at), title: `Oak table ${at}`, openingBid: 500 }))
      await this.#post(`/sales/${saleId}/lots/batch`, { lots })

      const guests = numbers.map((at) => ({ name: `Guest ${at}`, email: `guest${at}@example.org`, saleId }))
      const added = await Promise.all(guests.map((guest) => this.#post('/people', guest)))
      this.#guestIds.push(...added.map(({ id }) => String(id)))
    }
  }

  async #bid(guestPlace: number, lot: number, amount: number): Promise<void> {
    const { token } = await this.#post('/tokens', { subject: this.#guestIds[guestPlace], roles: ['bidder'] })
    const response = await fetch(`${this.#server.url}/bids`, {
      method: 'POST',
      headers: { authorization: `Bearer ${token}` },
      body: JSON.stringify({ auctionId: `${this.#saleId}:${lot}`, amount }),
    })
    const text = await response.text()
    if (!response.ok) throw new Error(text)
  }

  #post(path: string, body: object): Promise<Sent['body']> {
    return this.#server.arrange('operator', path, body)
  }

  #listReads(): LiveRead[] {
    const reads = { [Symbol.iterator]: () => (this.#registry as ReadRegistry).iterateReads() }
    return [...reads].filter((read) => !isPolled(read))
  }

  /** Waits until no read is due, and the pages have stopped asking for new ones. */
  async #settle(): Promise<void> {
    const registry = this.#registry as ReadRegistry
    let quietCount = 0
    await vi.waitUntil(
      () => {
        const isQuiet =
          this.#listReads().every((read) => read.status >= 500 || registry.isCurrent(read)) &&
          [...this.#tabs.values()].every(({ network }) => !network.isBusy)
        quietCount = isQuiet ? quietCount + 1 : 0
        return quietCount >= 5
      },
      { timeout: 120_000, interval: 50 },
    )
  }
}

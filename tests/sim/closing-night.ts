/**
 * Lets a test play one situation by the clock, on three servers, and find out when its lots close.
 *
 * Times are written as `19:59:47.5`, and those of the next day as `20:09:20 +1`. Server A owns every lot at first.
 * Source: docs/internals/sim.md, "Situations".
 */
import { range } from 'es-toolkit'
import type { Random } from '../../lib/runtime/random.ts'
import type { AuctionId, GroupId, RequestId, SaleId, SubjectId, TokenSubject } from '../../protocol/ids.ts'
import { noCharges } from '../../protocol/sales/charges.ts'
import { RefusedBids } from '../../server/engine/refused-bids.ts'
import type { Command } from '../../state-cluster/machine/index.ts'
import { approachClose, closeAll } from './blackout.ts'
import { beginningMs } from './clock.ts'
import { identify } from './gateway.ts'
import type { ModelLot } from './model-lot.ts'
import type { RunParts } from './run-parts.ts'
import type { SimServer } from './server.ts'
import { connectStandIns } from './stand-ins.ts'

export interface Catalogue {
  /** Closing times by lot, the earliest first. An id that begins with `sale:` is a lot of the sale. The others are single items. */
  readonly lots: Readonly<Record<string, string>>
  /** They are spread evenly over the servers, and each has bid on the first lot. */
  readonly bidders: number
}

const serverNames = ['A', 'B', 'C'] as const
type ServerName = (typeof serverNames)[number]

const groupId = 0 as GroupId
const saleId = 'sale' as SaleId
const dayMs = 86_400_000
/** The lots open this long before the first close, which is before servers begin to watch the room. */
const openMs = 130_000
/** Higher than the bids with which the night begins. */
const winningAmount = 1_000_000
const floodEveryMs = 500

/** Returns the milliseconds since the first day's midnight. */
export function parseTime(time: string): number {
  const [clock = '', days = '0'] = time.split(' ')
  const seconds = clock.split(':').reduce((sum, part) => sum * 60 + Number(part), 0)
  return Math.round(seconds * 1_000) + Number(days) * dayMs
}

export class ClosingNight {
  readonly #context: RunParts
  readonly #random: Random
  readonly #servers: readonly SimServer[]
  readonly #guests: readonly SubjectId[]
  readonly #lots: readonly ModelLot[]
  /** Epoch ms. */
  readonly #midnightMs: number

  static async open(context: RunParts, random: Random, catalogue: Catalogue): Promise<ClosingNight> {
    const { operator, processes, servers, world } = context
    const owner = servers[0] as SimServer
    await world.runUntil(6_000)
    // The operator would otherwise try to reconnect throughout the night that follows a move by days.
    processes.get(operator.host)?.pause()

    for (const command of listOpeningCommands(owner, catalogue))
      owner.receive(groupId, command, () => undefined)
    await world.runUntil(world.elapsedMs + 2_000)
    return new ClosingNight(context, random, catalogue)
  }

  private constructor(context: RunParts, random: Random, { bidders, lots }: Catalogue) {
    this.#context = context
    this.#random = random
    this.#servers = context.servers.filter(({ host }) => !host.endsWith('-double'))
    this.#guests = listGuests(bidders)
    this.#lots = Object.keys(lots).map((id) => {
      const lot = context.groupOf(id).auditor.lots.get(id)
      if (lot === undefined) throw new Error(`the lot ${id} was not created`)
      return lot
    })

    this.#midnightMs = this.#first.closesAt - parseTime(lots[this.#first.id] as string)
    this.connectBidders()
  }

  get #first(): ModelLot {
    return this.#lots[0] as ModelLot
  }

  #findServer(name: ServerName): SimServer {
    return this.#servers[serverNames.indexOf(name)] as SimServer
  }

  #findElapsedMs(time: string): number {
    return this.#midnightMs + parseTime(time) - beginningMs
  }

  passUntil(time: string): Promise<void> {
    return this.#context.world.runUntil(this.#findElapsedMs(time))
  }

  kill(...names: ServerName[]): void {
    for (const name of names) this.#findServer(name).crash()
  }

  start(...names: ServerName[]): void {
    for (const name of names) this.#findServer(name).start()
  }

  /** Holds up the server's commands on their way to the log. The monitor still hears from the server. */
  delayCommands(name: ServerName, until: string): void {
    const { network, nodes, world } = this.#context
    for (const { host } of nodes) network.cut(this.#findServer(name).host, host)
    world.schedule(this.#findElapsedMs(until) - world.elapsedMs, () => network.heal())
  }

  /** Sends a valid bid on the first lot. */
  bid(name: ServerName): void {
    const bid = buildBid(this.#guests[0] as SubjectId, this.#first.id, winningAmount)
    this.#findServer(name).receive(groupId, bid, () => undefined)
  }

  /** The server refuses one bidder after another as `overloaded`. Their bids on the first lot are valid. */
  async refuseBids(name: ServerName, until: string): Promise<void> {
    const { fail, world } = this.#context
    const { cluster, process, service } = this.#findServer(name)
    if (!cluster || !process || !service) throw new Error('the server has not started')
    const refused = new RefusedBids({ clock: process.timing.clock, cluster, service, fault: fail })
    const bid = { type: 'place_bid', auctionId: this.#first.id as AuctionId, amount: winningAmount } as const

    for (let count = 0; world.elapsedMs <= this.#findElapsedMs(until); count++) {
      const subject = this.#guests[count % this.#guests.length] as string as TokenSubject
      refused.add({ subject, roles: ['bidder'], issuedAtMs: 0 }, bid)
      await world.runUntil(world.elapsedMs + floodEveryMs)
    }
  }

  /** Connects the first `count` bidders, and no others. Default: all of them. */
  connectBidders(count = this.#guests.length): void {
    const guests = this.#guests.slice(0, count).map((subject) => ({ subject }))
    connectStandIns(this.#context, this.#servers, guests, this.#first)
  }

  /** Closes every bidder's socket, as a failing proxy does. */
  dropBidders(): void {
    for (const server of this.#servers) server.standIns = []
  }

  /** Closes every bidder's socket but one, as when a venue's Wi-Fi fails and one guest bids from home. */
  dropAllBiddersButOne(): void {
    const server = this.#findServer('A')
    const staying = server.standIns.slice(0, 1)
    this.dropBidders()
    server.standIns = staying
  }

  /** Tells the server `name` that it has received a request from a signed-in person with these roles. */
  request(name: ServerName, roles: readonly string[]): void {
    const person = { ...identify({ subject: this.#guests[0] as SubjectId }), roles }
    this.#findServer(name).service?.noteRequest(person)
  }

  /** Skips to the last minutes of the first lot, once it has moved by days. A day of heartbeats would take too long. */
  skipNight(): Promise<void> {
    return approachClose(this.#context, this.#lots, this.#random)
  }

  /** Returns when each lot got its result, in the unit of `parseTime`. */
  async awaitResults(): Promise<Record<string, number>> {
    await closeAll(this.#context, this.#lots)
    return Object.fromEntries(
      this.#lots.map(({ endedAt = Number.NaN, id }) => [id, endedAt - this.#midnightMs]),
    )
  }
}

const listGuests = (count: number): SubjectId[] => range(count).map((at) => `guest-${at}` as SubjectId)

function buildBid(subject: SubjectId, lotId: string, amount: number): Command {
  const requestId = `bid-${amount}` as RequestId
  return { type: 'place_bid', subject, requestId, auctionId: lotId as AuctionId, amount, kind: 'exact' }
}

function listOpeningCommands(owner: SimServer, { bidders, lots }: Catalogue): Command[] {
  const by = (subject: string, id: string) => ({ subject: subject as SubjectId, requestId: id as RequestId })
  const sale = { title: 'Clocks', currency: 'USD', charges: noCharges, needsApproval: false, auctioneers: [] }
  const terms = { title: 'A clock', tags: [], format: 'english', currency: 'USD', openingBid: 1_000 }
  const [firstId, firstClose] = Object.entries(lots)[0] as [string, string]

  const auctions = Object.entries(lots).map(([id, close]): Command => {
    const durationMs = openMs + parseTime(close) - parseTime(firstClose)
    return {
      type: 'create_auction',
      ...by('seller', id),
      auctionId: id as AuctionId,
      serverId: owner.id,
      terms: { ...terms, durationMs, increments: [{ from: 0, step: 100 }] },
    }
  })
  const bids = listGuests(bidders).flatMap((guest, at): Command[] => [
    { type: 'enter_sale', ...by(guest, 'enter'), saleId },
    buildBid(guest, firstId, 1_000 * (at + 1)),
  ])
  return [{ type: 'create_sale', ...by('seller', 'sale'), saleId, terms: sale }, ...auctions, ...bids]
}

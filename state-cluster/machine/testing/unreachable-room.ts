/** A sale that loses its room, for tests of the state machine. Times are in seconds from its creation. */
import { range } from 'es-toolkit'
import { dayMs } from '../../../protocol/auctions/recovery.ts'
import type { ServerId } from '../../../protocol/ids.ts'
import type { Applied } from '../apply.ts'
import type { EntryTuple } from '../commands.ts'
import type { CommandOf, Reply } from '../core/domain.ts'
import { featureNumbers } from '../core/feature-numbers.ts'
import { knownFeatures } from '../core/features.ts'
import { limits } from '../core/limits.ts'
import { bySchedule } from '../engine/auctions/commands.ts'
import type { SaleTerms } from '../engine/auctions/sales/commands.ts'
import { followedBiddersMax } from '../engine/owners/commands.ts'
import { lot, Room, saleId } from './room.ts'
import { startMs } from './sale.ts'

const numbers = ['1', '2', '3']
const serverId = 's1' as ServerId

/** Its first lot closes after 10 seconds. The feature `unreachable` is off. */
export class UnreachableRoom extends Room {
  constructor(within = limits, terms: Partial<SaleTerms> = { closesEveryMs: 5_000 }) {
    super({ closesAtMs: startMs + 10_000, ...terms }, within)
    this.state.group.features = knownFeatures.filter(
      (one) => one <= featureNumbers.delivered_notices && one !== featureNumbers.unreachable,
    )
    for (const number of numbers) this.lot(number, { durationMs: bySchedule })
    this.conduct()
  }

  addDutchLot(number: string): void {
    const formatTerms = { floor: 100, fallBy: 100, fallEveryMs: 10_000 }
    this.lot(number, { format: 'dutch', openingBid: 300, formatTerms, durationMs: 30_000 })
  }

  lose(bidders = 20): this {
    const noticedMs = this.atMs
    this.ask({ type: 'report_lost_bidders', saleId, serverId, bidders, noticedMs, awaitsVisitor: true })
    return this
  }

  wait(untilSeconds: number): this {
    this.runTo(startMs + untilSeconds * 1_000)
    return this
  }

  visit(atSeconds?: number): this {
    const visitedAtMs = atSeconds === undefined ? this.atMs : startMs + atSeconds * 1_000
    this.ask({ type: 'conduct', serverId, epoch: 1, visitedAtMs })
    return this
  }

  listCloses(): number[] {
    return numbers.map((number) => (this.view(lot(number)).closesAt - startMs) / 1_000)
  }

  listStatuses(): string[] {
    return numbers.map((number) => this.view(lot(number)).status)
  }
}

/** The same sale with every feature. Its bidders are the hashes from 0 up. */
export class UnreachableHouse extends UnreachableRoom {
  constructor(...args: ConstructorParameters<typeof UnreachableRoom>) {
    super(...args)
    this.state.group.features = knownFeatures
  }

  override lose(bidders = 20, scope: { readonly holdsAll?: true } = { holdsAll: true }): this {
    const loss = { saleId, serverId, bidders, noticedMs: this.atMs, hashes: range(bidders) }
    this.ask({ type: 'report_lost_bidders', ...loss, ...scope })
    return this
  }

  override conduct(server = 's1'): Applied {
    return super.conduct(server, this.state.servers.get(server as ServerId)?.epoch)
  }

  /** All lost bidders are back. */
  override visit(): this {
    this.visitAlone().report({ returned: range(followedBiddersMax) })
    return this
  }

  /** One bidder comes, and the others stay away. */
  visitAlone(): this {
    this.report({ visitedAtMs: this.atMs })
    return this
  }

  /** Sends a heartbeat with these fields. */
  report(fields: Partial<CommandOf<'conduct'>>): Reply {
    const epoch = this.state.servers.get(fields.serverId ?? serverId)?.epoch ?? 0
    return this.ask({ type: 'conduct', serverId, epoch, ...fields })
  }

  /** The server dies now, and starts again at `backAtSeconds`. */
  reboot(backAtSeconds: number): this {
    this.atMs = startMs + backAtSeconds * 1_000
    this.restart().enlist()
    this.conduct()
    return this
  }

  /** Passes a long time in few entries. Each gap is a short outage, which moves only the lots near their close. */
  skip(untilSeconds: number): this {
    while (this.atMs + 500_000 < startMs + untilSeconds * 1_000) this.pass(500_000).conduct()
    return this.wait(untilSeconds)
  }
}

/** A restart with bidders, a return, a lost room, a move by days, and the return of most of the room. */
export function playUnreachable(): EntryTuple[] {
  const house = new UnreachableHouse()
  const { settings } = house.state.house
  house.ask({ type: 'configure_house', settings, features: [featureNumbers.unreachable] })
  house.auction('item', { durationMs: 700_000 })
  house.report({ hasClients: true, bidders: range(20) })
  house.reboot(5).wait(30).visitAlone().wait(32).lose()
  while (house.atMs < startMs + 800_000) house.pass(60_000).conduct()
  house.pass(1_000).report({ visitedAtMs: house.atMs, returned: range(11) })
  return house.entries
}

/** A room of which half returns, a restart whose bidders stay away, and a hold that ends with its lots. */
export function playReturningBidders(): EntryTuple[] {
  const house = new UnreachableHouse()
  const { settings } = house.state.house
  house.ask({ type: 'configure_house', settings, features: [featureNumbers.returning_bidders] })
  house
    .lose()
    .wait(2)
    .visitAlone()
    .wait(25)
    .report({ returned: range(10), hasClients: true, bidders: range(20) })
  house.reboot(31).wait(32).visitAlone()
  while (house.atMs < startMs + 300_000) house.pass(1_900).conduct()

  house.lose()
  while (house.atMs < startMs + 1_000_000) house.pass(60_000).conduct()
  return house.entries
}

/** A fair warning, a planned stop that most bidders follow, and a loss that is larger than its sample. */
export function playFairSamples(): EntryTuple[] {
  const house = new UnreachableHouse()
  const warning = { kind: 'fair_warning', text: 'Going once' } as const
  house.ask({ type: 'announce', ...house.by('sam'), operator: false, auctionId: lot('1'), ...warning })

  const bidders = range(60)
  house.report({ service: 'serving', bidders, sentAway: { bidders, withinMs: 1_000 } })
  house.report({ service: 'serving', arrived: range(35) })
  house.wait(3).report({ hasClients: true, bidders: range(100, 300) })
  house.reboot(6).lose(250).wait(8).visitAlone()
  while (house.atMs < startMs + 200_000) house.pass(1_900).conduct()
  return house.entries
}

/** A hold that a visitor interrupts and that ends in a move by days, then a clock that skips that day, and a restore. */
export function playUnseenCloses(): EntryTuple[] {
  const room = new UnreachableRoom().lose().wait(45).visit().wait(50).lose()
  // Short outages pass the ten minutes in few entries.
  while (room.atMs < startMs + 700_000) room.pass(60_000).conduct()

  room.ask({ type: 'shift_clock', toMs: room.atMs + 2 * dayMs })
  room.pass(2 * dayMs).ask({ type: 'begin_timeline', timeline: 'restored' })
  room.ask({ type: 'edit_sale', ...room.by('sam'), operator: false, saleId, patch: {}, endsLostBids: true })
  return room.entries
}

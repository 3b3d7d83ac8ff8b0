/** A sale that loses its room, for tests of the state machine. Times are in seconds from its creation. */
import { dayMs } from '../../../protocol/auctions/recovery.ts'
import type { ServerId } from '../../../protocol/ids.ts'
import type { EntryTuple } from '../commands.ts'
import { limits } from '../core/limits.ts'
import { bySchedule } from '../engine/auctions/commands.ts'
import type { SaleTerms } from '../engine/auctions/sales/commands.ts'
import { lot, Room, saleId } from './room.ts'
import { startMs } from './sale.ts'

const numbers = ['1', '2', '3']
const serverId = 's1' as ServerId

/** Its first lot closes after 10 seconds. */
export class UnreachableRoom extends Room {
  constructor(within = limits, terms: Partial<SaleTerms> = { closesEveryMs: 5_000 }) {
    super({ closesAtMs: startMs + 10_000, ...terms }, within)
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

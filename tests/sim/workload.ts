/**
 * The simulated sellers, bidders and operators, and the checks on the responses that they get.
 *
 * They create auctions of every format, and bid at, near and far from the amounts that matter, mostly near a
 * close. They also pause, extend, close and cancel auctions, and retry with the same request id through other
 * servers.
 *
 * Every response is compared with the ledger, and a request that was refused as not proposed must never
 * appear in it. Source: docs/internals/sim.md, "What is drawn".
 */

import type { Random } from '../../lib/runtime/random.ts'
import type { AuctionId, SubjectId } from '../../protocol/ids.ts'
import { requestKey } from './ledger.ts'
import type { RunParts } from './run-parts.ts'
import { createAuction, editAuction, manageAuction } from './workload/auctions.ts'
import { bidAhead, sendBid, sendRush } from './workload/bids.ts'
import { SimClients } from './workload/clients.ts'
import { configure, crowdWidth, registerBidder, registerCrowd } from './workload/house.ts'
import { bidInAdvance, callLiveLot, openLiveSale } from './workload/live-sales.ts'
import { readAuction } from './workload/reads.ts'
import { leadLot, openSale, reopenLot } from './workload/sales.ts'

export class Workload {
  readonly #clients: SimClients

  constructor(context: RunParts, random: Random) {
    this.#clients = new SimClients(context, random)
  }

  start(): void {
    const { options } = this.#clients.context
    const { bidsPerSecond, readsPerSecond, auctionsPerMinute, bidders } = options
    for (let bidder = 0; bidder < bidders; bidder += 2) registerBidder(this.#clients, bidder)
    for (let queue = 0; queue < crowdWidth; queue++) registerCrowd(this.#clients, queue)
    for (let made = 0; made < 3; made++) createAuction(this.#clients)
    this.#every(1_000 / bidsPerSecond, () => sendBid(this.#clients))
    this.#every(60_000 / auctionsPerMinute, () => createAuction(this.#clients))
    this.#every(60_000 / options.managesPerMinute, () => manageAuction(this.#clients))
    this.#every(1_000 / readsPerSecond, () => readAuction(this.#clients))
    this.#every(60_000 / options.rushesPerMinute, () => sendRush(this.#clients))
    this.#every(60_000 / options.configuresPerMinute, () => configure(this.#clients))
    this.#every(60_000 / options.editsPerMinute, () => editAuction(this.#clients))
    if (!options.holdsSales) return
    openSale(this.#clients)
    this.#every(20_000, () => openSale(this.#clients))
    this.#every(2_000, () => leadLot(this.#clients))
    this.#every(1_000, () => reopenLot(this.#clients))
    this.#every(500, () => bidAhead(this.#clients))

    // This choice uses no random number, so that the other seeds keep their runs.
    if (options.isUpgraded || options.seed % 3 !== 0) return
    openLiveSale(this.#clients)
    this.#every(25_000, () => openLiveSale(this.#clients))
    this.#every(200, () => bidInAdvance(this.#clients))
    this.#every(2_500, () => callLiveLot(this.#clients))
  }

  /** Makes no new requests; those in progress continue. */
  stop(): void {
    this.#clients.isStopped = true
  }

  get openCount(): number {
    return this.#clients.open.size
  }

  /** One more request, to see that the cluster answers. */
  probe(done: () => void): void {
    this.#clients.submit(
      'probe',
      {
        type: 'register_buyer',
        subject: 'probe' as SubjectId,
        requestId: this.#clients.nextRequestId(),
        buyerId: 'probe' as SubjectId,
        name: 'Probe',
        interests: [],
        serverId: this.#clients.pickServer().id,
      },
      done,
    )
  }

  /** One bid of a new bidder on an open English auction outside the sales. See `SendBid`. */
  bidOnce(subject: SubjectId, done: (isAccepted: boolean) => void): void {
    const lot = this.#clients.lots
      .map((id) => this.#clients.findLot(id))
      .findLast((one) => one?.status === 'open' && one.terms.format === 'english' && !one.isLot)
    if (lot === undefined) {
      done(false)
      return
    }
    const bid = {
      auctionId: lot.id as AuctionId,
      amount: lot.twin.askingBid(lot) + 3_000,
      kind: 'max',
    } as const
    this.#clients.submit(
      subject,
      { type: 'place_bid', subject, requestId: this.#clients.nextRequestId(), ...bid },
      (reply) => done(reply?.ok === true),
    )
  }

  /** Checks that refused requests are not in the log and acknowledged ones are. */
  audit(): void {
    const { checks } = this.#clients.context
    for (const { command, number, group } of this.#clients.refused) {
      checks.hold(
        !group.ledger.answered.has(requestKey(command)),
        'refused means not proposed',
        () => `operation ${number}, ${JSON.stringify(command)}`,
      )
    }
    for (const { command, number, reply, group } of this.#clients.denied) {
      checks.hold(
        group.ledger.answered.get(requestKey(command))?.reply.ok === false,
        'a retry counts once',
        () =>
          `operation ${number}, ${JSON.stringify(command)} was refused (${JSON.stringify(reply)}) and counted`,
      )
    }
    for (const { command, reply, number, group } of this.#clients.accepted) {
      if (!reply?.ok || reply.type !== 'bid' || !('auctionId' in command)) continue
      // Sealed bids and withdrawals produce no event. The auditor checks the winner.
      if (reply.you.status === 'none' || command.type === 'withdraw_bid' || command.type === 'lower_maximum')
        continue
      const events = group.ledger.events.get(command.auctionId) ?? []
      const own = events.filter(
        (event) => event.type === 'bid_placed' && event.secret.requestId === command.requestId,
      )
      checks.hold(
        own.length === 1 && own[0]?.seq === reply.seq,
        'acknowledged bids survive',
        () => `operation ${number}, ${JSON.stringify(command)}: ${own.length} events, seq ${own[0]?.seq}`,
      )
    }
  }

  #every(meanMs: number, run: () => void): void {
    if (meanMs === Number.POSITIVE_INFINITY) return
    const again = (): void => {
      this.#clients.context.world.schedule(-Math.log(1 - this.#clients.random.unit()) * meanMs, () => {
        if (this.#clients.isStopped) return
        run()
        again()
      })
    }
    again()
  }
}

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
import { commitmentOf } from '../../protocol/auctions/commitments.ts'
import { factsOfFormat } from '../../protocol/auctions/formats.ts'
import { pickMultiplier } from '../../protocol/auctions/multiplier.ts'
import type { AuctionId, RequestId, SaleId, SubjectId } from '../../protocol/ids.ts'
import { defaultIncrements } from '../../protocol/money.ts'
import type { ClusterErrorCode } from '../../state-cluster/cluster.ts'
import { featureNumbers } from '../../state-cluster/machine/core/feature-numbers.ts'
import {
  type AuctionTerms,
  type AuctionView,
  type Command,
  type CreateAuction,
  formats,
  knownFeatures,
  type Reply,
} from '../../state-cluster/machine/index.ts'
import type { CheckedGroup } from './checked-group.ts'
import { isSame } from './checks.ts'
import { beginningMs } from './clock.ts'
import { drawPatch } from './edit-rule.ts'
import { fitted } from './fitted-terms.ts'
import { requestKey } from './ledger.ts'
import { hasEnded, type ModelLot, takesAbsentee } from './model-lot.ts'
import { namesWhatItMade } from './remembered.ts'
import type { RunParts } from './run-parts.ts'
import type { SimServer } from './server.ts'

type ClientCommand = Extract<Command, { requestId: RequestId }>

interface Operation {
  readonly number: number
  readonly client: string
  readonly command: ClientCommand
  /** The group that handles the request. */
  readonly group: CheckedGroup
  /**
   * The group's highest acknowledged index before the first attempt. The request's own index must be higher.
   */
  readonly floorIndex: number
  attempts: number
  readonly fromMs: number
  /** An attempt may have been proposed. */
  isUncertain: boolean
  /** Attempts without any answer yet. */
  open: number
  reply: Reply | undefined
  isGivenUp: boolean
}

const attemptsMax = 6
/** The most auctions that are open or scheduled at a time. */
const lotsMax = 60
/** How late a copy of a request may arrive, and how many one bidder makes in that time. Source: REQUEST4. */
const requestLifeMs = 60_000
const requestsInLifeMax = 100
/** How many buyers register concurrently. */
const crowdWidth = 1_000
/** A bidder's limit in a sale. */
const saleLimit = 12_000
/** The interval between lot closes, in sales where one lot's soft close delays the later ones. */
const closesEveryMs = 4_000
const auctioneer = 'auctioneer' as SubjectId
const tagLists = [[], ['art'], ['art', 'clock'], ['oak']]

export class Workload {
  readonly #context: RunParts
  readonly #random: Random
  /** Created, and not known to have ended. */
  #lots: string[] = []
  #auctions = 0
  readonly #sales: SaleId[] = []
  #operations = 0
  #isStopped = false
  /** The newest index that was acknowledged to any client, by group. */
  readonly #ackIndex = new Map<CheckedGroup, number>()
  readonly #open = new Set<Operation>()
  /** Requests of which every attempt was refused as not proposed. */
  readonly #refused: Operation[] = []
  readonly accepted: Operation[] = []
  /** Requests that the state machine refused. No copy of them may ever be accepted. */
  readonly denied: Operation[] = []

  constructor(context: RunParts, random: Random) {
    this.#context = context
    this.#random = random
  }

  start(): void {
    const { options } = this.#context
    const { bidsPerSecond, readsPerSecond, auctionsPerMinute, bidders } = options
    for (let bidder = 0; bidder < bidders; bidder += 2) this.#register(bidder)
    for (let queue = 0; queue < crowdWidth; queue++) this.#registerCrowd(queue)
    for (let made = 0; made < 3; made++) this.#create()
    this.#every(1_000 / bidsPerSecond, () => this.#bid())
    this.#every(60_000 / auctionsPerMinute, () => this.#create())
    this.#every(60_000 / options.managesPerMinute, () => this.#manage())
    this.#every(1_000 / readsPerSecond, () => this.#read())
    this.#every(60_000 / options.rushesPerMinute, () => this.#rush())
    this.#every(60_000 / options.configuresPerMinute, () => this.#configure())
    this.#every(60_000 / options.editsPerMinute, () => this.#edit())
    if (!options.holdsSales) return
    this.#openSale()
    this.#every(20_000, () => this.#openSale())
    this.#every(2_000, () => this.#lead())
    this.#every(1_000, () => this.#reopen())
    this.#every(500, () => this.#bidAhead())
  }

  /** Makes no new requests; those in progress continue. */
  stop(): void {
    this.#isStopped = true
  }

  get openCount(): number {
    return this.#open.size
  }

  /** One more request, to see that the cluster answers. */
  probe(done: () => void): void {
    this.#submit(
      'probe',
      {
        type: 'register_buyer',
        subject: 'probe' as SubjectId,
        requestId: this.#requestId(),
        buyerId: 'probe' as SubjectId,
        name: 'Probe',
        interests: [],
        serverId: this.#server().id,
      },
      done,
    )
  }

  /** One bid of a new bidder on an open English auction outside the sales. See `SendBid`. */
  bidOnce(subject: SubjectId, done: (isAccepted: boolean) => void): void {
    const lot = this.#lots
      .map((id) => this.#lotOf(id))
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
    this.#submit(subject, { type: 'place_bid', subject, requestId: this.#requestId(), ...bid }, (reply) =>
      done(reply?.ok === true),
    )
  }

  /** Checks that refused requests are not in the log and acknowledged ones are. */
  audit(): void {
    const { checks } = this.#context
    for (const { command, number, group } of this.#refused) {
      checks.hold(
        !group.ledger.answered.has(requestKey(command)),
        'refused means not proposed',
        () => `operation ${number}, ${JSON.stringify(command)}`,
      )
    }
    for (const { command, number, reply, group } of this.denied) {
      checks.hold(
        group.ledger.answered.get(requestKey(command))?.reply.ok === false,
        'a retry counts once',
        () =>
          `operation ${number}, ${JSON.stringify(command)} was refused (${JSON.stringify(reply)}) and counted`,
      )
    }
    for (const { command, reply, number, group } of this.accepted) {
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

  // ── Requests ────────────────────────────────────────────────────────────────────────────────────

  #every(meanMs: number, run: () => void): void {
    if (meanMs === Number.POSITIVE_INFINITY) return
    const again = (): void => {
      this.#context.world.schedule(-Math.log(1 - this.#random.unit()) * meanMs, () => {
        if (this.#isStopped) return
        run()
        again()
      })
    }
    again()
  }

  #requestId(): RequestId {
    return `r${this.#operations + 1}` as RequestId
  }

  #server(): SimServer {
    return this.#random.pick(this.#context.servers.filter((server) => !server.host.endsWith('-double')))
  }

  #register(bidder: number): void {
    const subject = bidderId(bidder)
    this.#submit(subject, {
      type: 'register_buyer',
      subject,
      requestId: this.#requestId(),
      buyerId: subject,
      name: `Buyer ${bidder}`,
      interests: this.#random.pick(tagLists),
      ...(bidder % 3 > 0 && { endpoint: 'https://buyer.example/hook' }),
      serverId: this.#server().id,
    })
  }

  /** Registers every `crowdWidth`-th buyer, one after another. */
  #registerCrowd(number: number): void {
    if (number >= this.#context.options.buyers || this.#isStopped) return
    const subject = `buyer:${number}` as SubjectId
    const requestId = this.#requestId()
    const buyer = { buyerId: subject, name: `Buyer ${number}`, interests: [], serverId: this.#server().id }
    this.#submit(subject, { type: 'register_buyer', subject, requestId, ...buyer }, () =>
      this.#registerCrowd(number + crowdWidth),
    )
  }

  // ── Sales ───────────────────────────────────────────────────────────────────────────────────────

  /** Creates a sale with some of the bidders, and removes an older sale if that is over. */
  #openSale(): void {
    const random = this.#random
    const { bidders } = this.#context.options
    const saleId = `sale-${this.#sales.length + 1}` as SaleId
    const subject = `seller-${random.below(3)}` as SubjectId
    const charges = {
      premium: [{ from: 0, basisPoints: 2_500 }],
      taxBasisPoints: 0,
      taxOn: 'hammer',
    } as const
    const terms = {
      title: 'Clocks',
      currency: 'EUR',
      charges: { ...charges, feePerLot: 0 },
      needsApproval: random.chance(0.3),
      limit: saleLimit,
      ...(!this.#context.options.isUpgraded && { allowsLowerMaximum: true }),
      auctioneers: [auctioneer],
      ...(this.#sales.length % 2 === 0 && { closesEveryMs }),
      // Uses no random number, so that existing seeds keep their runs.
      ...(this.#extendsAlone() && { extendsAlone: true }),
      ...(this.#sales.length % 2 === 1 && { deposit: { least: 500, multiple: 6 } }),
    }
    this.#submit(
      subject,
      { type: 'create_sale', subject, requestId: this.#requestId(), saleId, terms },
      (reply) => {
        if (!reply?.ok) return
        this.#sales.push(saleId)
        for (let bidder = 0; bidder < bidders; bidder++) if (random.chance(0.8)) this.#enter(saleId, bidder)
        if ('closesEveryMs' in terms) this.#fillSale(saleId, subject, 'extendsAlone' in terms)
      },
    )
    this.#block(bidderId(this.#sales.length % bidders), true)
    const former = this.#sales.at(-2)
    if (former === undefined) return
    const by = { subject, requestId: this.#requestId(), operator: random.chance(0.7) }
    this.#submit(subject, { type: 'remove_sale', ...by, saleId: former })
  }

  /** Every other staggered sale. The number of bidders varies which comes first, and uses no random number. */
  #extendsAlone(): boolean {
    const { bidders, isUpgraded } = this.#context.options
    return !isUpgraded && (this.#sales.length + 2 * bidders) % 4 === 2
  }

  /** Lots that open together and close one after the other, each with soft close. */
  #fillSale(saleId: SaleId, subject: SubjectId, hasGroup: boolean): void {
    const opensAtMs = beginningMs + Math.round(this.#context.world.elapsedMs) + 6_000
    for (let lot = 1; lot <= 5; lot++) {
      this.#auctions += 1
      const auctionId = `${saleId}:${this.#auctions}` as AuctionId
      const terms: AuctionTerms = {
        title: `Lot ${this.#auctions}`,
        tags: [],
        format: 'english',
        currency: 'EUR',
        openingBid: 100,
        durationMs: 4_000 + lot * closesEveryMs,
        opensAtMs,
        increments: [{ from: 0, step: 10 }],
        softClose: { windowMs: closesEveryMs, extensionMs: closesEveryMs },
        ...(hasGroup && [1, 2, 4].includes(lot) && { closingGroup: 'pair and spare' }),
      }
      const serverId = this.#server().id
      const requestId = this.#requestId()
      this.#submit(
        subject,
        { type: 'create_auction', subject, requestId, auctionId, serverId, terms },
        (reply) => {
          if (reply?.ok) this.#lots.push(auctionId)
        },
      )
    }
  }

  /** Asks for a paddle, and at times the auctioneer decides about it. */
  #enter(saleId: SaleId, bidder: number): void {
    const random = this.#random
    const subject = bidderId(bidder)
    this.#submit(subject, { type: 'enter_sale', subject, requestId: this.#requestId(), saleId }, () => {
      this.#deposit(saleId, subject)
      if (random.chance(0.3)) return
      const by = { subject: auctioneer, requestId: this.#requestId(), operator: false }
      const status = random.pick(['approved', 'approved', 'approved', 'blocked'] as const)
      // Never above the sale's limit, so that nobody is over that limit when their own is removed.
      const limit = random.chance(0.5) ? { limit: random.below(saleLimit) } : {}
      this.#submit(auctioneer, { type: 'admit_bidder', ...by, saleId, bidderId: subject, status, ...limit })
    })
  }

  /**
   * Records deposits, which set the bidder's limit if the sale requires one. Part is later refunded or
   * forfeited.
   */
  #deposit(saleId: SaleId, bidder: SubjectId, step = 1): void {
    if (this.#isStopped || step > 4) return
    const by = { subject: auctioneer, requestId: this.#requestId(), operator: false }
    const kind = step === 3 ? 'refunded' : step === 4 ? 'forfeited' : 'received'
    const of = {
      saleId,
      bidderId: bidder,
      kind,
      amount: 400 * step,
      reference: `${bidder}-${step >> 1}`,
    } as const
    this.#submit(auctioneer, { type: 'record_deposit', ...by, ...of }, () =>
      this.#context.world.schedule(4_000, () => this.#deposit(saleId, bidder, step + 1)),
    )
  }

  /** Blocks a bidder in the first group only, and unblocks them later. */
  #block(bidder: SubjectId, isBlocked: boolean): void {
    const subject = 'operator' as SubjectId
    const command = { type: 'block_bidder', subject, bidderId: bidder, isBlocked, isAct: true } as const
    this.#submit(subject, { ...command, requestId: this.#requestId() }, () => {
      if (!isBlocked || this.#isStopped) return
      this.#context.world.schedule(5_000, () => !this.#isStopped && this.#block(bidder, false))
    })
  }

  /** Sends a random auctioneer's command, usually for a lot in a recent sale. */
  #lead(): void {
    const random = this.#random
    const lots = this.#lots.filter((id) => random.chance(0.1) || id.includes(':'))
    const lot = lots.length === 0 ? undefined : this.#lotOf(random.pick(lots))
    if (lot === undefined) return
    const operator = random.chance(0.1)
    const subject = operator ? ('operator' as SubjectId) : random.chance(0.05) ? bidderId(1) : auctioneer
    const base = { subject, requestId: this.#requestId(), auctionId: lot.id as AuctionId, operator }
    const { closesAt: closesAtMs, seq } = lot
    const led = { ...base, ...(random.chance(0.3) && { expected: { seq, closesAtMs } }) }
    const amount = this.#amount(lot)
    const roll = random.unit()
    const mistaken =
      lot.terms.format === 'english' && roll < 0.15 ? lot.log?.[seq % lot.log.length] : undefined
    if (mistaken !== undefined) {
      this.#submit(subject, {
        type: 'remove_bids',
        ...led,
        bidderId: mistaken.by as SubjectId,
        reason: 'mistyped',
      })
      return
    }
    const command: ClientCommand =
      lot.status === 'scheduled' && roll < 0.6
        ? { type: 'open_lot', ...led }
        : roll < 0.4
          ? { type: 'retract_bid', ...led, reason: 'not meant' }
          : roll < 0.7
            ? {
                type: 'place_floor_bid',
                ...led,
                paddle: 1 + random.below(6),
                amount,
                ...pickMultiplier(lot.terms),
              }
            : roll < 0.9
              ? { type: 'set_asking_bid', ...led, amount }
              : { type: 'announce', ...base, kind: 'fair_warning', text: 'Going twice' }
    this.#submit(subject, command)
  }

  /** Bids on a lot that is not open yet. */
  #bidAhead(): void {
    const awaited = this.#lots.flatMap((id) => this.#lotOf(id) ?? []).filter(takesAbsentee)
    if (awaited.length > 0) this.#bid(this.#random.pick(awaited))
  }

  /** The auctioneer reopens a sale's last lot, usually before the next one opens. */
  #reopen(): void {
    const random = this.#random
    const saleId = this.#sales.at(random.chance(0.7) ? -1 : -2)
    const sale = saleId === undefined ? undefined : this.#context.groupOf(saleId).auditor.sales.get(saleId)
    const id = random.chance(0.05) ? sale?.lots.at(0)?.id : sale?.lastOver
    if (random.chance(0.5)) return
    if (id === undefined) return
    const by = { subject: auctioneer, requestId: this.#requestId(), operator: false }
    const what = { auctionId: id as AuctionId, reason: 'a bid was not seen' }
    this.#submit(auctioneer, { type: 'reopen_lot', ...by, ...what }, (reply) => {
      if (reply?.ok && !this.#lots.includes(id)) this.#lots.push(id)
    })
  }

  /** Picks the sale, if any, in which the next auction will be a lot. */
  #saleOfNext(): { readonly saleId: SaleId; readonly seller: SubjectId } | undefined {
    const saleId = this.#sales.at(-1)
    if (saleId === undefined || this.#random.chance(0.3)) return undefined
    const seller = this.#context.groupOf(saleId).auditor.sales.get(saleId)?.seller
    return seller === undefined ? undefined : { saleId, seller: seller as SubjectId }
  }

  #create(): void {
    if (this.#lots.length >= lotsMax) return
    const random = this.#random
    const sale = this.#saleOfNext()
    const drawn = (random.chance(0.1) ? bidderId(0) : `seller-${random.below(3)}`) as SubjectId
    const subject = sale?.seller ?? drawn
    this.#auctions += 1
    const auctionId = (
      sale === undefined ? `lot-${this.#auctions}` : `${sale.saleId}:${this.#auctions}`
    ) as AuctionId
    const requestId = this.#requestId()
    const server = this.#server()
    const command: CreateAuction = {
      type: 'create_auction',
      subject,
      requestId,
      auctionId,
      serverId: server.id,
      // Uses no random number, so that existing seeds keep their runs.
      terms: {
        ...this.#terms(),
        ...(sale !== undefined &&
          this.#auctions % 5 === 0 && { lotTerms: { related: [bidderId(1)], fee: 250 } }),
        ...(sale !== undefined && this.#auctions % 7 === 3 && { multiplier: 2 + (this.#auctions % 3) }),
      },
    }
    this.#submit(subject, command, (reply) => {
      if (reply?.ok) this.#lots.push(auctionId)
    })
    if (this.#auctions % 4 === 0) this.#createAgain(command)
  }

  /** Reuses an old auction id, which must still be taken even if that auction is archived. */
  #createAgain(command: CreateAuction): void {
    const auctionId = `lot-${this.#auctions / 4}` as AuctionId
    this.#submit(command.subject, { ...command, requestId: this.#requestId(), auctionId })
  }

  #terms(): AuctionTerms {
    const random = this.#random
    const [least, most] = this.#context.options.durationMs
    const openingBid = random.pick([0, 1, 100, 100, 2_500])
    const reserve = openingBid + random.below(6_000)
    const hasReserve = random.chance(0.3)
    const windowMs = 500 + random.below(5_000)
    const nowMs = beginningMs + Math.round(this.#context.world.elapsedMs)
    return fitted({
      title: `Lot ${this.#auctions}`,
      tags: random.pick(tagLists),
      format: random.pick(this.#context.options.formats ?? formats.map(({ name }) => name)),
      currency: 'EUR',
      openingBid,
      durationMs: random.chance(0.02) ? 0 : least + random.below(most - least),
      ...(random.chance(0.5)
        ? { increments: defaultIncrements('EUR'), usesHouseIncrements: true as const }
        : {
            increments: [
              { from: 0, step: 1 + random.below(90) },
              // Derived from an existing random number, so that seeds keep their runs.
              {
                from: 1_000,
                step: 1 + random.below(500),
                ...(windowMs % 3 === 0 && { stepBasisPoints: 1_250 }),
              },
            ],
          }),
      ...(windowMs % 4 === 0 ? { bidsOnLadder: true as const } : {}),
      ...(random.chance(0.2) ? { opensAtMs: nowMs + random.below(8_000) } : {}),
      ...(hasReserve ? { reserve } : {}),
      ...(random.chance(0.25) ? { buyNow: reserve + random.below(20_000) + 1 } : {}),
      ...(random.chance(0.5)
        ? {
            softClose: {
              windowMs,
              extensionMs: 500 + random.below(5_000),
              ...(random.chance(0.5) ? { limit: random.below(4) } : {}),
              // Derived from an existing random number, so that seeds keep their runs.
              ...(windowMs % 5 === 0 ? { anyBid: true as const } : {}),
            },
          }
        : {}),
    })
  }

  #lotOf(id: string): ModelLot | undefined {
    return this.#context.groupOf(id).auditor.lots.get(id)
  }

  /** Picks an auction to act on, usually the one that closes next. */
  #lot(): ModelLot | undefined {
    const random = this.#random
    this.#lots = this.#lots.filter((id) => {
      const lot = this.#lotOf(id)
      // Requests for an ended auction continue for a while.
      return lot === undefined || !hasEnded(lot) || !random.chance(0.02)
    })
    if (this.#lots.length === 0) return undefined
    const some = Array.from({ length: random.chance(0.6) ? 4 : 1 }, () =>
      this.#lotOf(random.pick(this.#lots)),
    )
    const found = some.filter((lot) => lot !== undefined)
    const open = found.filter((lot) => lot.status === 'open')
    const from = open.length > 0 ? open : found
    return from.reduce<ModelLot | undefined>(
      (best, lot) => (best === undefined || lot.closesAt < best.closesAt ? lot : best),
      undefined,
    )
  }

  /** Picks an auction that has ended, which no request may change. */
  #endedLot(): ModelLot | undefined {
    const lots = this.#context.groups.flatMap(({ auditor }) => [...auditor.lots.values()])
    const ended = lots.filter(hasEnded)
    return ended.length === 0 ? undefined : this.#random.pick(ended)
  }

  /** Many bids for one auction at the same time. */
  #rush(): void {
    const lot = this.#lot()
    for (let bids = 10 + this.#random.below(40); bids > 0; bids--) this.#bid(lot)
  }

  /** The operator changes deployment-wide settings, sometimes to invalid values, and enables features. */
  #configure(): void {
    const random = this.#random
    const server = this.#server()
    const { auditor, groupId } = random.pick(this.#context.groups)
    server.receive(
      groupId,
      {
        type: 'configure_house',
        settings: {
          ...(auditor.recovery.isOn && { recoveryMs: random.pick([0, 2_000, 6_000, 12_000]) }),
          outageExtensionMinMs: random.pick([0, 1_000, 5_000, 9_000]),
          ...random.pick([
            { outageThresholdMs: 700, increments: { EUR: [{ from: 0, step: 70 }] }, archiveAfterMs: 20_000 },
            { outageThresholdMs: 2_000, archiveAfterMs: 500, historyForMs: 4_000 },
            { outageThresholdMs: 4_000, increments: { EUR: [{ from: 0, step: 130 }] } },
          ]),
        },
        features: this.#someFeatures(),
        ...(random.chance(0.2) ? { expected: 'none' } : {}),
        ...(groupId === 0 && { by: { subject: 'operator' as SubjectId } }),
      },
      () => this.#context.counts.add('configures'),
    )
  }

  /**
   * Picks features to enable. A feature that fixes another is enabled with it, because the checks assume the
   * fix.
   */
  #someFeatures(): readonly number[] {
    const mended = new Map<number, number>([
      [featureNumbers.dutch_floor, featureNumbers.auction_formats],
      [featureNumbers.lasting_refusals, featureNumbers.sales],
      [featureNumbers.bounded_entries, featureNumbers.exchange],
      [featureNumbers.paced_archive, featureNumbers.sales],
      [featureNumbers.first_run_fixes, featureNumbers.sales],
    ])
    const drawn = knownFeatures.filter((feature) => !mended.has(feature) && this.#random.chance(0.5))
    const unknown = this.#context.options.hasOldNode ? featureNumbers.agreed_incidents : undefined
    return knownFeatures.filter(
      (feature) => feature !== unknown && drawn.includes(mended.get(feature) ?? feature),
    )
  }

  /** The leader lowers their maximum. By the time that it arrives, they may no longer lead. */
  #lowerMaximum(lot: ModelLot, drawn: number): boolean {
    const { price = 0 } = lot
    const best = lot.twin.highBid(lot)
    if (best === undefined || best.max <= price || drawn < 0) return false
    const subject = best.bidder as SubjectId
    if (!this.#mayRequest(subject)) return false

    const amount = price + (drawn % (best.max - price + 1))
    this.#submit(
      subject,
      {
        type: 'lower_maximum',
        subject,
        requestId: this.#requestId(),
        auctionId: lot.id as AuctionId,
        amount,
      },
      (reply) => {
        if (reply?.ok) this.#context.counts.add('maximums.lowered')
      },
    )
    return true
  }

  #bid(lot = this.#lot()): void {
    const random = this.#random
    if (lot === undefined) return
    const subject = bidderId(random.below(this.#context.options.bidders))
    if (!this.#mayRequest(subject)) return
    const requestId = this.#requestId()
    const auctionId = lot.id as AuctionId
    if (lot.hidden !== undefined && this.#hiddenBid(lot, { subject, requestId, auctionId })) return
    // Some bids come from an older client, which does not name the multiplier.
    const { multiplier } = lot.terms
    const seen = multiplier !== undefined && random.chance(0.9) && { seen: { multiplier } }
    if (random.chance(0.03)) {
      const type =
        lot.twin.isSealed === true || takesAbsentee(lot) || lot.correctedIn ? 'withdraw_bid' : 'buy_now'
      // In a multi-unit auction, sometimes withdraw only one bid.
      const one = type === 'withdraw_bid' && lot.units?.bidsOf(subject)[0]?.price
      const price = typeof one === 'number' && random.chance(0.5) ? { amount: one } : {}
      this.#submit(subject, {
        type,
        subject,
        requestId,
        auctionId,
        ...price,
        ...(type === 'buy_now' && seen),
      })
      return
    }
    const kind = random.chance(0.25) ? 'exact' : 'max'
    // Absentee bids often repeat an amount, the bidder's own or a rival's, so that ties are tested.
    const isRepeat = lot.left.size > 0 && random.chance(0.3)
    const amount = isRepeat ? random.pick([...lot.left.values()]) : this.#amount(lot)
    if (lot.isLot && amount % 5 === 0 && this.#lowerMaximum(lot, amount)) return
    const quantity = lot.units === undefined ? {} : { quantity: random.below(20) }
    this.#submit(subject, {
      type: 'place_bid',
      subject,
      requestId,
      auctionId,
      amount,
      kind,
      ...quantity,
      ...seen,
    })
  }

  /**
   * In a commit-and-reveal auction, commits to a bid or reveals it after the close, sometimes at the wrong
   * time or with the wrong amount. One bidder never reveals. Returns false if the caller should send
   * something else.
   */
  #hiddenBid(
    lot: ModelLot,
    base: Pick<ClientCommand & { auctionId: AuctionId }, 'auctionId' | 'requestId' | 'subject'>,
  ): boolean {
    const random = this.#random
    const { auctionId, subject: bidder } = base
    const { committed } = this.#context.groupOf(lot.id).auditor
    const kept = committed.get(lot.hidden?.of.get(bidder) ?? '')
    const isTime = lot.hidden?.isRevealing === true
    if (kept !== undefined && random.chance(isTime ? 0.9 : 0.02)) {
      if (bidder === bidderId(0)) return true
      const [, , amount, nonce] = JSON.parse(kept) as [string, string, number, string]
      this.#submit(bidder, {
        type: 'reveal_bid',
        ...base,
        amount: amount + (random.chance(0.1) ? 1 : 0),
        nonce,
      })
      return true
    }
    if (random.chance(0.1)) return false
    const amount = Math.max(0, Math.min(1_000_000, this.#amount(lot)))
    const nonce = this.#operations.toString(16).padStart(32, '0')
    const commitment = commitmentOf({ auctionId, bidder, amount, nonce })
    committed.set(commitment, JSON.stringify([auctionId, bidder, amount, nonce]))
    this.#submit(bidder, { type: 'commit_bid', ...base, commitment })
    return true
  }

  /**
   * Rate-limits each subject, so that newer requests cannot evict a remembered one while a copy of it may
   * still arrive.
   */
  #mayRequest(subject: string): boolean {
    const nowMs = this.#context.world.elapsedMs
    const recent = (this.#requestedAtMs.get(subject) ?? []).filter((atMs) => atMs > nowMs - requestLifeMs)
    const mayAsk = recent.length < requestsInLifeMax
    if (mayAsk) recent.push(nowMs)
    this.#requestedAtMs.set(subject, recent)
    return mayAsk
  }

  #amount(lot: ModelLot): number {
    const random = this.#random
    const asking = lot.twin.askingBid(lot)
    const highest = lot.twin.highBid(lot)?.max ?? asking
    const base = random.pick([asking, asking, asking, highest, lot.terms.reserve ?? asking])
    const roll = random.unit()
    const onward = factsOfFormat(lot.terms.format).direction === 'rising' ? 1 : -1
    if (roll < 0.5) return base + onward * random.below(400)
    if (roll < 0.8) return base + random.below(3) - 1
    if (roll < 0.97) return base + onward * random.below(4_000)
    return random.pick([0, 1, -5, 2 ** 53, 1_000_000])
  }

  #manage(): void {
    const random = this.#random
    const lot = random.chance(0.2) ? this.#endedLot() : this.#lot()
    if (lot === undefined) return
    const operator = random.chance(0.3)
    const subject = (operator ? 'operator' : random.chance(0.1) ? bidderId(1) : lot.seller) as SubjectId
    const expected = random.chance(0.5) ? { expected: { closesAtMs: lot.closesAt } } : {}
    const requestId = this.#requestId()
    const base = { subject, requestId, auctionId: lot.id as AuctionId, operator, ...expected }
    const roll = random.unit()
    const command: ClientCommand =
      lot.status === 'paused' && roll < 0.7
        ? { type: 'resume_auction', ...base }
        : roll < 0.3
          ? { type: 'pause_auction', ...base }
          : roll < 0.6
            ? { type: 'extend_auction', ...base, byMs: 1 + random.below(10_000) }
            : roll < 0.75
              ? { type: 'cancel_auction', ...base }
              : roll < 0.95
                ? { type: 'close_auction', ...base }
                : { type: 'resume_auction', ...base }
    this.#submit(subject, command)
  }

  /** Half of the edits race the next close. The others go to any auction, so that many come before its first bid. */
  #edit(): void {
    const random = this.#random
    const id = this.#lots.at(-1 - random.below(6))
    const lot = id === undefined || random.chance(0.5) ? this.#lot() : this.#lotOf(id)
    if (lot === undefined) return
    const operator = random.chance(0.3)
    const subject = (operator ? 'operator' : random.chance(0.05) ? bidderId(1) : lot.seller) as SubjectId
    if (!this.#mayRequest(subject)) return
    const requestId = this.#requestId()
    this.#submit(subject, {
      type: 'edit_auction',
      subject,
      requestId,
      operator,
      auctionId: lot.id as AuctionId,
      patch: drawPatch(lot, random, `Lot ${requestId}`),
      ...(random.chance(0.4) && { version: lot.version }),
      ...(random.chance(0.9) && { reason: 'a typo' }),
    })
  }

  #read(): void {
    const { world, checks, history, counts } = this.#context
    const answered = this.#random.chance(0.5) ? this.#lotOf(this.#lastAnsweredId) : undefined
    const lot = answered ?? this.#lot()
    if (lot === undefined) return
    const server = this.#server()
    const fromMs = world.elapsedMs
    const acknowledged = this.#acknowledgedSeq.get(lot.id) ?? 0
    server.read(lot.id as AuctionId, (view) => {
      // The auction's history was removed, which may have happened at any point during the read.
      if (view === undefined && this.#context.groupOf(lot.id).auditor.removal.removed.has(lot.id)) return
      const seq = view?.seq ?? 0
      counts.add('reads')
      const known = this.#context.groupOf(lot.id).ledger.events.get(lot.id)?.length ?? 0
      checks.hold(
        seq >= acknowledged && seq <= known,
        'linearizable',
        () =>
          `${server.host} read seq ${seq} of ${lot.id}; ${acknowledged} was acknowledged before, ${known} are committed`,
      )
      const atMs = world.elapsedMs
      history.note({
        type: 'read',
        server: server.host,
        fromMs,
        atMs,
        auctionId: lot.id,
        seq,
        ...(view && { view: shown(view) }),
      })
    })
  }

  /** When each bidder made its recent requests. */
  readonly #requestedAtMs = new Map<string, number[]>()
  /** The auction of the newest answer. */
  #lastAnsweredId = ''
  /** The highest `seq` of each auction in any answer. */
  readonly #acknowledgedSeq = new Map<string, number>()

  // ── Attempts and answers ──────────────────────────────────────────────────────────────────────────────────

  #submit(client: string, command: ClientCommand, done?: (reply: Reply | undefined) => void): void {
    this.#operations += 1
    const id = 'auctionId' in command ? command.auctionId : 'saleId' in command ? command.saleId : undefined
    const group = this.#context.groupOf(id)
    const operation: Operation = {
      number: this.#operations,
      client,
      command,
      group,
      floorIndex: this.#ackIndex.get(group) ?? 0,
      attempts: 0,
      fromMs: this.#context.world.elapsedMs,
      isUncertain: false,
      open: 0,
      reply: undefined,
      isGivenUp: false,
    }
    this.#open.add(operation)
    this.#attempt(operation, this.#server(), done)
  }

  #attempt(operation: Operation, server: SimServer, done?: (reply: Reply | undefined) => void): void {
    const { world, network, history, counts } = this.#context
    const random = this.#random
    operation.attempts += 1
    operation.open += 1
    const { number, client, attempts: attempt } = operation
    const ageMs = Math.max(1, Math.ceil(world.elapsedMs - operation.fromMs))
    const command = attempt === 1 ? operation.command : { ...operation.command, ageMs }
    if (attempt > 1) counts.add('retries')
    history.note({
      type: 'invoke',
      op: number,
      attempt,
      client,
      server: server.host,
      atMs: world.elapsedMs,
      command,
    })
    let isOver = false
    const end = (outcome: Reply | ClusterErrorCode | 'timeout'): void => {
      const isLate = isOver
      isOver = true
      if (typeof outcome !== 'string') {
        history.note({ type: 'response', op: number, attempt, atMs: world.elapsedMs, reply: outcome })
        this.#answered(operation, outcome, done)
      }
      if (isLate) return
      operation.open -= 1
      if (typeof outcome === 'string') this.#failed(operation, attempt, outcome, done)
    }
    world.schedule(random.pick([800, 3_000, 8_000]), () => {
      if (!isOver) end('timeout')
    })
    network.carryCall(() => {
      server.receive(operation.group.groupId, command, (outcome) => {
        network.carryCall(() => end(outcome))
      })
    })
  }

  #answered(operation: Operation, reply: Reply, done?: (reply: Reply | undefined) => void): void {
    const { checks, counts, world } = this.#context
    const { command, number, group } = operation
    const known = group.ledger.answered.get(requestKey(command))
    const facts = (): string => `operation ${number}, ${JSON.stringify(command)}: ${JSON.stringify(reply)}`
    checks.hold(known !== undefined, 'acknowledged bids survive', () => `${facts()} is nowhere in the log`)
    if (known === undefined) return
    checks.hold(
      !namesWhatItMade(command) && (reply.ok || known.reply.ok)
        ? isSame(known.reply, reply) || isUnknown(reply)
        : known.replies.some((one) => isSame(one, reply)),
      'a retry counts once',
      () => `${facts()}, first answered ${JSON.stringify(known.reply)}`,
    )
    if (operation.reply !== undefined) return
    if (isUnknown(reply)) {
      counts.add('outcomes.forgotten')
      this.#open.delete(operation)
      operation.isGivenUp = true
      done?.(undefined)
      return
    }
    checks.hold(
      known.index > operation.floorIndex,
      'linearizable',
      () =>
        `${facts()} is at ${known.index}; ${operation.floorIndex} was acknowledged before it was requested`,
    )
    operation.reply = reply
    this.#ackIndex.set(group, Math.max(this.#ackIndex.get(group) ?? 0, known.index))
    if ('seq' in reply && reply.seq !== undefined && 'auctionId' in command) {
      this.#lastAnsweredId = command.auctionId
      const before = this.#acknowledgedSeq.get(command.auctionId) ?? 0
      this.#acknowledgedSeq.set(command.auctionId, Math.max(before, reply.seq))
    }
    if (this.#open.delete(operation)) {
      counts.add(reply.ok ? `acknowledged.${command.type}` : `rejected.${reply.code}`)
      if (isBid(command)) counts.add(reply.ok ? 'bids.acknowledged' : 'bids.refused')
      if (reply.ok) this.accepted.push(operation)
      else this.denied.push(operation)
      done?.(reply)
      // Some clients retry although they have a response, a few so late that the request has been forgotten.
      if (!this.#isStopped && this.#random.chance(0.05)) {
        const withinMs = this.#random.chance(0.3) ? 90_000 : 5_000
        world.schedule(this.#random.unit() * withinMs, () => {
          if (!this.#isStopped) this.#attempt(operation, this.#server())
        })
      }
    }
  }

  #failed(
    operation: Operation,
    attempt: number,
    code: ClusterErrorCode | 'timeout',
    done?: (reply: Reply | undefined) => void,
  ): void {
    const { world, history, counts } = this.#context
    const random = this.#random
    const isSafe = code === 'unavailable' || code === 'overloaded'
    if (!isSafe) operation.isUncertain = true
    history.note({
      type: isSafe ? 'refused' : 'unknown',
      op: operation.number,
      attempt,
      atMs: world.elapsedMs,
      code,
    })
    if (operation.reply !== undefined || operation.isGivenUp) return
    if (operation.attempts < attemptsMax && random.chance(0.9)) {
      world.schedule(20 + random.unit() * 600 * operation.attempts, () => {
        if (operation.reply === undefined) this.#attempt(operation, this.#server(), done)
      })
      return
    }
    operation.isGivenUp = true
    this.#open.delete(operation)
    const ofBids = isBid(operation.command)
    if (operation.isUncertain || operation.open > 0) counts.add(ofBids ? 'bids.unknown' : 'others.unknown')
    else {
      counts.add(ofBids ? 'bids.unavailable' : 'others.unavailable')
      this.#refused.push(operation)
    }
    done?.(undefined)
  }
}

function isBid({ type }: Command): boolean {
  return ['place_bid', 'buy_now', 'withdraw_bid', 'lower_maximum', 'commit_bid', 'reveal_bid'].includes(type)
}

function isUnknown(reply: Reply): boolean {
  return !reply.ok && reply.code === 'outcome_unknown'
}

function shown({ status, price, bidCount }: AuctionView) {
  return { status, bidCount, ...(price !== undefined && { price }) }
}

export function bidderId(number: number): SubjectId {
  return `bidder:${number}` as SubjectId
}

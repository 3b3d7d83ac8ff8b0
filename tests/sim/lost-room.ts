/**
 * A run in which a sale's bidders vanish shortly before its close, alone or with servers, and processes restart during the hold.
 * Other groups have two more sales and a single item.
 *
 * The production room watch follows stand-ins for the sockets. Source: docs/internals/sim.md, "Blackouts and lost rooms".
 */
import { range } from 'es-toolkit'
import type { Random } from '../../lib/runtime/random.ts'
import type { AuctionId, RequestId, SaleId, SubjectId } from '../../protocol/ids.ts'
import { noCharges } from '../../protocol/sales/charges.ts'
import type { Command } from '../../state-cluster/machine/index.ts'
import { approachClose, closeAll } from './blackout.ts'
import { beginningMs } from './clock.ts'
import type { SimPerson } from './gateway.ts'
import type { ModelLot } from './model-lot.ts'
import type { RunParts } from './run-parts.ts'
import type { SimServer } from './server.ts'
import { connectStandIns } from './stand-ins.ts'

/**
 * The seed chooses what the room does. One that `flaps` is back for a few seconds every few minutes. In the last two, a crowd
 * is lost with its servers, and returns in groups that follow its order of arrival.
 */
const endings = [
  'returns',
  'stays away',
  'goes home',
  'flaps',
  'mostly stays away',
  'has one third back',
  'has two thirds back',
] as const
type Ending = (typeof endings)[number]

/** What fails together with the room. */
const failures = ['only the proxy', 'one server', 'every server', 'every process', 'a stall'] as const

/** Smaller than a sample, larger than the sample of all servers, and larger than that of each. */
const crowdSizes = [72, 240, 900]

const minuteMs = 60_000
const dayMs = 24 * 60 * minuteMs
const recoveryMs = 30_000
/** The sale's second lot keeps its distance, and heartbeats take a moment. */
const slackMs = 10_000
/** The lots that a hold moves were announced to close within this time. */
const spreadMs = 15_000
const saleId = 'sale' as SaleId
const guests = range(24).map((at) => `guest-${at}` as SubjectId)
/** The seed chooses the guests' roles. They take turns if there are several. */
const mixes = [[['bidder']], [['bidder', 'seller']], [['bidder'], ['seller', 'bidder']]] as const
/** They have bid too, and stay connected by another way. None of them can end a hold. */
const staff: readonly SimPerson[] = [
  { subject: 'olga' as SubjectId, roles: ['bidder', 'operator'] },
  { subject: 'oscar' as SubjectId, roles: ['bidder', 'seller', 'operator'] },
  { subject: 'omar' as SubjectId, roles: ['seller', 'operator'] },
  { subject: 'opal' as SubjectId, roles: ['operator'] },
  { subject: 'staff:clara' as SubjectId, roles: ['bidder', 'seller'] },
  { subject: 'sam' as SubjectId, roles: ['seller'] },
  { subject: 'screen' as SubjectId, roles: [] },
]
/** `brief` never moves by days, and `later` falls due after the ten minutes. The ids spread them over three groups. */
const durationsMs = {
  'sale:1': 80_000,
  'sale:2': 85_000,
  'second:1': 90_000,
  brief: 95_000,
  'later:1': 12 * minuteMs,
}

export async function playLostRoom(context: RunParts, seed: number, random: Random): Promise<void> {
  const { checks, counts, world } = context
  const owner = context.servers[0] as SimServer
  await world.runUntil(6_000)
  // The operator would otherwise try to reconnect throughout the night that follows a move by days.
  context.processes.get(context.operator.host)?.pause()
  for (const command of listOpeningCommands(owner)) {
    const id = 'auctionId' in command ? command.auctionId : 'saleId' in command ? command.saleId : undefined
    owner.receive(context.groupOf(id).groupId, command, () => undefined)
    await world.runUntil(world.elapsedMs + 200)
  }
  const lots = Object.keys(durationsMs).flatMap((id) => context.groupOf(id).auditor.lots.get(id) ?? [])
  if (lots.length < Object.keys(durationsMs).length)
    return checks.violate('progress', 'a lot was not created')

  const ending = endings[seed % endings.length] as Ending
  const announced = new Map(lots.map((lot) => [lot, lot.closesAt]))
  const measureMove = (lot: ModelLot): number => lot.closesAt - (announced.get(lot) ?? 0)
  const describe = (lot: ModelLot) => () =>
    `${ending}: ${lot.id} is ${lot.status}, ${measureMove(lot)} ms later`

  const evening = new Evening(context, lots[0] as ModelLot, random)
  const { earliestMs, latestMs = Number.POSITIVE_INFINITY, saleEarliestMs = 0 } = await evening.play(ending)
  const isAbandoned = ending === 'stays away' || ending === 'flaps'
  const findDays = (lot: ModelLot): number => (isAbandoned && lot.id !== 'brief' ? 1 : 0)

  const moving = lots.filter((lot) => findDays(lot) > 0)
  await evening.passUntil(() => moving.every((lot) => lot.status !== 'open' || measureMove(lot) >= dayMs))
  if (isAbandoned)
    await approachClose(
      context,
      moving.toSorted((x, y) => x.closesAt - y.closesAt),
      random,
    )
  await evening.passUntil(() => lots.every(({ status }) => status !== 'open'))
  await closeAll(context, lots)

  // Nobody is there on the next day either, but a lot moves only once.
  for (const lot of lots) {
    const owedMs = Math.max(earliestMs, lot.id.startsWith(`${saleId}:`) ? saleEarliestMs : 0)
    checks.hold(lot.closesAt >= owedMs, 'a failure costs no bidder the lot', describe(lot))
    checks.hold(lot.closesAt <= latestMs || lot.id === 'later:1', 'progress', describe(lot))
    // No hold moves a lot by days after a bidder has returned.
    checks.hold(Math.floor(measureMove(lot) / dayMs) === findDays(lot), 'progress', describe(lot))
    // A restart gives the lots near their close one recovery time.
    const limitMs = lot.id === 'later:1' ? 0 : minuteMs
    if (ending === 'goes home') checks.hold(measureMove(lot) <= limitMs, 'progress', describe(lot))
  }
  counts.add(`lostRoom.${ending}`)
}

/** When lots may close (epoch ms). */
interface Bounds {
  readonly earliestMs: number
  /** For the sale that lost its room. */
  readonly saleEarliestMs?: number
  /** For the lots that were held. */
  readonly latestMs?: number
}

/** The guests, who are spread over the servers, and what goes wrong around them. */
class Evening {
  readonly #context: RunParts
  readonly #servers: readonly SimServer[]
  readonly #first: ModelLot
  readonly #random: Random
  /** In their order of arrival. */
  #guests: readonly SimPerson[]

  constructor(context: RunParts, first: ModelLot, random: Random) {
    this.#context = context
    this.#servers = context.servers.filter(({ host }) => !host.endsWith('-double'))
    this.#first = first
    this.#random = random
    const mix = random.pick(mixes)
    this.#guests = guests.map((subject, at) => ({ subject, roles: mix[at % mix.length] ?? [] }))
  }

  async play(ending: Ending): Promise<Bounds> {
    const random = this.#random
    if (ending === 'has one third back') return await this.#splitCrowd(1)
    if (ending === 'has two thirds back') return await this.#splitCrowd(2)

    this.#enter()
    if (ending === 'goes home') {
      for (const guest of guests) {
        await this.#pass(2_300)
        this.#leave([guest])
      }
      await this.#pass(2_000)
      await this.#reboot(this.#servers, 1_000)
      return { earliestMs: 0 }
    }

    await this.#pass(10_000 + random.below(50_000))
    const lostMs = this.#nowMs
    await this.#loseRoom()

    if (ending === 'returns') return await this.#return(guests.length)
    if (ending === 'mostly stays away') return await this.#return(1 + random.below(3))

    for (const _ of range(ending === 'flaps' ? 3 : 0)) {
      await this.#passWithRestart(2 * minuteMs)
      this.#enter()
      await this.#pass(5_000 + random.below(10_000))
      this.#leave(guests)
      await this.#pass(2_000)
    }
    // The last restart may come just before the ten minutes end, or span their end.
    await this.#passWithRestart(lostMs + 9 * minuteMs - this.#nowMs)
    await this.#passWithRestart(2.5 * minuteMs)
    return { earliestMs: lostMs + 10 * minuteMs }
  }

  /** A crowd joins the guests, and every server fails. Only the earliest or the latest arrivals have a way back. */
  async #splitCrowd(thirdsBack: 1 | 2): Promise<Bounds> {
    const random = this.#random
    const size = random.pick(crowdSizes)
    const firstId = random.below(1_000_000)
    const others = range(size - guests.length).map((at) => ({ subject: `user-${firstId + at}` as SubjectId }))
    const crowd = [...this.#guests, ...others]
    this.#guests = crowd
    this.#enter(size)
    await this.#pass(30_000 + random.below(20_000))
    await this.#reboot(
      this.#listVictims(random.pick(['every server', 'every process'])),
      random.below(45_000),
    )

    const count = (size * thirdsBack) / 3
    const group = random.pick(['earliest', 'latest'])
    this.#context.counts.add(`lostRoom.the ${group} return`)
    this.#guests = group === 'earliest' ? crowd.slice(0, count) : crowd.slice(-count)
    const returnedMs = this.#nowMs
    this.#enter(count)

    // A lot that is due later than the wait ends keeps its deadline. The start of the hold may have used one recovery time.
    const waitedMs = (thirdsBack === 1 ? 5 : 1) * recoveryMs
    return {
      earliestMs: returnedMs + Math.max(recoveryMs, waitedMs - recoveryMs),
      latestMs: Math.max(returnedMs + waitedMs, this.#first.closesAt + spreadMs) + slackMs,
    }
  }

  /** Minutes later, `count` guests connect and stay. */
  async #return(count: number): Promise<Bounds> {
    await this.#passWithRestart(1.5 * minuteMs + this.#random.below(7 * minuteMs))
    const returnedMs = this.#nowMs
    this.#enter(count)
    await this.#pass(3_000)

    const earliestMs = returnedMs + recoveryMs
    if (count === guests.length) return { earliestMs, latestMs: earliestMs + slackMs }
    // The start of the hold may have used one of the five recovery times.
    return {
      earliestMs,
      saleEarliestMs: returnedMs + 4 * recoveryMs,
      latestMs: returnedMs + 5 * recoveryMs + slackMs,
    }
  }

  /** Gives up after a quarter of an hour. */
  async passUntil(isDone: () => boolean): Promise<void> {
    const endMs = this.#nowMs + 15 * minuteMs
    while (!isDone() && this.#nowMs < endMs && this.#context.checks.violation === undefined)
      await this.#pass(5_000)
  }

  get #nowMs(): number {
    return beginningMs + this.#context.world.elapsedMs
  }

  #pass(ms: number): Promise<void> {
    const { world } = this.#context
    return world.runUntil(world.elapsedMs + ms)
  }

  async #loseRoom(): Promise<void> {
    const random = this.#random
    const failure = random.pick(failures)
    this.#context.counts.add(`lostRoom.with ${failure}`)
    this.#leave(guests)

    if (failure === 'only the proxy') await this.#pass(2_000)
    else if (failure === 'a stall') {
      for (const { process } of this.#servers) process?.pause()
      await this.#pass(2_100 + random.below(4_000))
      for (const { process } of this.#servers) process?.resume()
      await this.#pass(2_000)
    } else await this.#reboot(this.#listVictims(failure), random.below(45_000))
  }

  #listVictims(failure: 'one server' | 'every server' | 'every process'): readonly Restartable[] {
    const { monitors, nodes } = this.#context
    if (failure === 'one server') return [this.#random.pick(this.#servers)]
    return failure === 'every server' ? this.#servers : [...nodes, ...monitors, ...this.#servers]
  }

  /** Passes `ms`, which must be over a minute. Some processes restart at any moment of it. */
  async #passWithRestart(ms: number): Promise<void> {
    const random = this.#random
    const endMs = this.#nowMs + ms
    const downMs = random.below(45_000)
    await this.#pass(random.below(ms - downMs - 15_000))
    await this.#reboot(
      this.#listVictims(random.pick(['one server', 'every server', 'every process'])),
      downMs,
    )
    await this.#pass(endMs - this.#nowMs)
  }

  /** Returns when the processes are serving again. */
  async #reboot(victims: readonly Restartable[], downMs: number): Promise<void> {
    for (const victim of victims) {
      victim.crash()
      this.#context.world.schedule(downMs + this.#random.below(2_000), () => victim.start())
    }
    await this.#pass(downMs + 10_000)
    this.#enter(0)
  }

  #enter(count = guests.length): void {
    connectStandIns(this.#context, this.#servers, [...this.#guests.slice(0, count), ...staff], this.#first)
  }

  #leave(leaving: readonly SubjectId[]): void {
    for (const server of this.#servers)
      server.standIns = server.standIns.filter(({ subject }) => !leaving.includes(subject))
  }
}

interface Restartable {
  crash(): void
  start(): void
}

function listOpeningCommands(owner: SimServer): Command[] {
  const by = (subject: string, id: string) => ({ subject: subject as SubjectId, requestId: id as RequestId })
  const sale = { title: 'Clocks', currency: 'USD', charges: noCharges, needsApproval: false, auctioneers: [] }
  const terms = { title: 'A clock', tags: [], format: 'english', currency: 'USD', openingBid: 1_000 }
  const sales = [saleId, 'second', 'later'].map(
    (id): Command => ({ type: 'create_sale', ...by('seller', id), saleId: id as SaleId, terms: sale }),
  )
  const lots = Object.entries(durationsMs).map(
    ([id, durationMs]): Command => ({
      type: 'create_auction',
      ...by('seller', id),
      auctionId: id as AuctionId,
      serverId: owner.id,
      terms: { ...terms, durationMs, increments: [{ from: 0, step: 100 }] },
    }),
  )
  const bidders = [...guests, ...staff.map(({ subject }) => subject)]
  const bids = bidders.flatMap((guest, at): Command[] => [
    { type: 'enter_sale', ...by(guest, 'enter'), saleId },
    {
      type: 'place_bid',
      ...by(guest, 'bid'),
      auctionId: 'sale:1' as AuctionId,
      amount: 1_000 * (at + 1),
      kind: 'exact',
    },
  ])
  return [...sales, ...lots, ...bids]
}

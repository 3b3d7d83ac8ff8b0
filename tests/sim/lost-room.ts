/**
 * A run in which a sale's bidders vanish shortly before its close, while every server keeps running or one restarts.
 *
 * The production room watch follows stand-ins for their sockets. Source: docs/internals/sim.md, "Lost rooms".
 */
import { range } from 'es-toolkit'
import type { Random } from '../../lib/runtime/random.ts'
import type { AuctionId, GroupId, RequestId, SaleId, SubjectId } from '../../protocol/ids.ts'
import { noCharges } from '../../protocol/sales/charges.ts'
import { RoomWatch } from '../../server/engine/jobs/room-watch.ts'
import type { Command } from '../../state-cluster/machine/index.ts'
import { approachClose, closeAll } from './blackout.ts'
import { beginningMs } from './clock.ts'
import type { ModelLot } from './model-lot.ts'
import type { RunParts } from './run-parts.ts'
import type { SimServer } from './server.ts'
import { silent } from './silent.ts'

/** The seed chooses what the room does. One that `flaps` is back for a few seconds every few minutes. */
const endings = ['returns', 'stays away', 'goes home', 'flaps'] as const
type Ending = (typeof endings)[number]

const minuteMs = 60_000
const dayMs = 24 * 60 * minuteMs
const recoveryMs = 30_000
const groupId = 0 as GroupId
const saleId = 'sale' as SaleId
const guests = range(24).map((at) => `guest-${at}` as SubjectId)
const bidder = { roles: ['bidder'] }
const durationsMs = { 'sale:1': 80_000, 'sale:2': 85_000 }

export async function playLostRoom(context: RunParts, seed: number, random: Random): Promise<void> {
  const { checks, counts, groups, world } = context
  const servers = context.servers.filter(({ host }) => !host.endsWith('-double'))
  const owner = servers[0] as SimServer
  await world.runUntil(6_000)
  // The operator would otherwise try to reconnect throughout the night that follows a move by days.
  context.processes.get(context.operator.host)?.pause()
  for (const command of listOpeningCommands(owner)) {
    owner.receive(groupId, command, () => undefined)
    await world.runUntil(world.elapsedMs + 200)
  }
  const lots = [...(groups[groupId]?.auditor.lots.values() ?? [])]
  const first = lots[0]
  if (first === undefined) return checks.violate('progress', 'the lots were not created')

  const ending = endings[seed % endings.length] as Ending
  const announcedMs = first.closesAt
  const room = new Room(context, owner, first)
  const earliestMs = await playEnding(context, servers, room, ending, random)

  const movedMs = first.closesAt - announcedMs
  const facts = (): string => JSON.stringify({ ending, movedMs, status: first.status })
  const isMovedByDays = movedMs >= dayMs && movedMs < dayMs + 11 * minuteMs
  checks.hold(first.closesAt >= earliestMs, 'a failure costs no bidder the lot', facts)
  checks.hold(isMovedByDays === (ending === 'stays away' || ending === 'flaps'), 'progress', facts)
  counts.add(`lostRoom.${ending}`)

  // Nobody is there on the next day either, but no room is lost, so the lots close on time.
  const dueMs = first.closesAt
  if (isMovedByDays) await approachClose(context, lots, random)
  await closeAll(context, lots)
  checks.hold(first.closesAt === (ending === 'goes home' ? announcedMs : dueMs), 'progress', facts)
}

/** Returns the time before which no lot may close (epoch ms). */
async function playEnding(
  { world }: RunParts,
  servers: readonly SimServer[],
  room: Room,
  ending: Ending,
  random: Random,
): Promise<number> {
  const pass = (ms: number) => world.runUntil(world.elapsedMs + ms)
  const readNowMs = (): number => beginningMs + world.elapsedMs
  if (ending === 'goes home') {
    for (const guest of guests) {
      await pass(2_500)
      room.present.delete(guest)
    }
    return 0
  }

  await pass(10_000 + random.below(55_000))
  room.present.clear()
  const lostMs = readNowMs()
  const other = servers[1]
  if (other !== undefined && random.chance(0.5)) {
    world.schedule(random.below(50_000), () => other.crash())
    world.schedule(55_000, () => other.start())
  }

  if (ending === 'returns') {
    await pass(2 * minuteMs + random.below(7 * minuteMs))
    const visitedMs = readNowMs()
    random.pick(servers).service?.visitors.noteArrival(bidder)
    await pass(3_000)
    return visitedMs + recoveryMs
  }

  for (const _ of range(ending === 'flaps' ? 3 : 0)) {
    await pass(2.5 * minuteMs)
    room.enter()
    await pass(5_000 + random.below(10_000))
    room.present.clear()
  }
  await pass(lostMs + 11 * minuteMs - readNowMs())
  return readNowMs()
}

/** The guests' sockets on one server, and that server's room watch. */
class Room {
  readonly present = new Set<string>()
  readonly #server: SimServer

  constructor(context: RunParts, server: SimServer, first: ModelLot) {
    this.#server = server
    this.enter()

    const { cluster, process } = server
    if (cluster === undefined || process === undefined) throw new Error('the server has not started')
    const { clock } = process.timing
    const ping = (): void => server.service?.visitors.noteFrame(bidder, clock.monotonicMs())
    const watch = new RoomWatch({
      cluster,
      clock,
      logger: silent,
      serverId: server.id,
      groupId,
      findSockets: (id) => (this.present.has(id) ? [{ isOpen: true, isPinged: false, ping }] : []),
      countSockets: () => this.present.size,
      readNextDueMs: () => first.closesAt,
      isSendingAway: () => false,
      fault: (error) => context.fail(error),
    })
    process.enter(() => watch.start())
  }

  enter(): void {
    for (const guest of guests) this.present.add(guest)
    this.#server.service?.visitors.noteArrival(bidder)
  }
}

function listOpeningCommands(owner: SimServer): Command[] {
  const by = (subject: string, id: string) => ({ subject: subject as SubjectId, requestId: id as RequestId })
  const sale = { title: 'Clocks', currency: 'USD', charges: noCharges, needsApproval: false, auctioneers: [] }
  const terms = { title: 'A clock', tags: [], format: 'english', currency: 'USD', openingBid: 1_000 }
  const lots = Object.entries(durationsMs).map(
    ([id, durationMs]): Command => ({
      type: 'create_auction',
      ...by('seller', id),
      auctionId: id as AuctionId,
      serverId: owner.id,
      terms: { ...terms, durationMs, increments: [{ from: 0, step: 100 }] },
    }),
  )
  const bids = guests.flatMap((guest, at): Command[] => [
    { type: 'enter_sale', ...by(guest, 'enter'), saleId },
    {
      type: 'place_bid',
      ...by(guest, 'bid'),
      auctionId: 'sale:1' as AuctionId,
      amount: 1_000 * (at + 1),
      kind: 'exact',
    },
  ])
  return [{ type: 'create_sale', ...by('seller', 'sale'), saleId, terms: sale }, ...lots, ...bids]
}

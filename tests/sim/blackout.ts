/**
 * A run in which the whole cluster is down for minutes, hours and days as lots are about to close.
 *
 * A day of heartbeats would take too long, so the run also passes time with blackouts that must move nothing.
 * Source: docs/internals/sim.md, "Blackouts".
 */
import type { Random } from '../../lib/runtime/random.ts'
import type { AuctionId, GroupId, RequestId, SaleId, SubjectId } from '../../protocol/ids.ts'
import { noCharges } from '../../protocol/sales/charges.ts'
import type { Command } from '../../state-cluster/machine/index.ts'
import { beginningMs } from './clock.ts'
import type { ModelLot } from './model-lot.ts'
import type { RunParts } from './run-parts.ts'
import type { SimServer } from './server.ts'

const minuteMs = 60_000
const hourMs = 60 * minuteMs
const dayMs = 24 * hourMs
const groupId = 0 as GroupId

/** A run picks one length from each row. */
const blackoutsMs = [
  [8 * minuteMs, 15 * minuteMs],
  [3 * hourMs, 14 * hourMs],
  [2 * dayMs, 5.5 * dayMs],
]
/** The processes start in any order within `startsMs`, and are serving after `settleMs`. */
const startsMs = 4_000
const settleMs = 10_000

/** A sale, an item that was planned for a day, and a shorter one. */
const durationsMs = {
  'sale:1': dayMs,
  'sale:2': dayMs + 5_000,
  item: dayMs,
  brief: dayMs - 1_000,
}

export async function playBlackouts(context: RunParts, random: Random): Promise<void> {
  const { checks, counts, groups, world } = context
  const owner = context.servers[0] as SimServer
  await world.runUntil(6_000)
  // The operator would otherwise try to reconnect for days.
  context.processes.get(context.operator.host)?.pause()
  for (const command of listOpeningCommands(owner)) {
    owner.receive(groupId, command, () => undefined)
    await world.runUntil(world.elapsedMs + 500)
  }
  await world.runUntil(world.elapsedMs + 1_000)
  const lots = [...(groups[groupId]?.auditor.lots.values() ?? [])]
  checks.hold(lots.length === Object.keys(durationsMs).length, 'progress', () => 'a lot was not created')

  for (const lengthsMs of blackoutsMs) {
    await approachClose(context, lots, random)
    const before = lots.map(({ closesAt }) => closesAt)
    await blackOut(context, random.pick(lengthsMs), random)
    const moves = lots.map(({ closesAt }, at) => closesAt - (before[at] as number))
    counts.add('blackout.movedByDays', moves.filter((ms) => ms > 0 && ms % dayMs === 0).length)
  }

  await approachClose(context, lots, random)
  await closeAll(context, lots)
}

/** Runs until the lots have closed, which they must within seven minutes. */
export async function closeAll({ checks, world }: RunParts, lots: readonly ModelLot[]): Promise<void> {
  const endMs = world.elapsedMs + 7 * minuteMs
  while (checks.violation === undefined && world.elapsedMs < endMs && listOpen(lots).length > 0)
    await world.runUntil(world.elapsedMs + 5_000)
  checks.hold(
    listOpen(lots).length === 0,
    'progress',
    () => `${listOpen(lots).map(({ id }) => id)} never closed`,
  )
}

const listOpen = (lots: readonly ModelLot[]): ModelLot[] => lots.filter(({ status }) => status === 'open')

/** Passes the time until five minutes before the sale's close. A blackout in a lot's last five minutes would move it. */
export async function approachClose(
  context: RunParts,
  lots: readonly ModelLot[],
  random: Random,
): Promise<void> {
  const { world } = context
  const nextMs = (lots[0] as ModelLot).closesAt - beginningMs
  for (const leadMs of [90 * minuteMs, 5 * minuteMs + settleMs])
    if (nextMs - leadMs > world.elapsedMs) await blackOut(context, nextMs - leadMs - world.elapsedMs, random)
}

async function blackOut(context: RunParts, lengthMs: number, random: Random): Promise<void> {
  const { monitors, nodes, servers, world } = context
  for (const process of [...nodes, ...monitors, ...servers.filter(({ host }) => !host.endsWith('-double'))]) {
    process.crash()
    world.schedule(lengthMs + random.unit() * startsMs, () => process.start())
  }
  await world.runUntil(world.elapsedMs + lengthMs + settleMs)
}

function listOpeningCommands(owner: SimServer): Command[] {
  const subject = 'seller' as SubjectId
  const sale = { title: 'Clocks', currency: 'USD', charges: noCharges, needsApproval: false, auctioneers: [] }
  const terms = { title: 'A clock', tags: [], format: 'english', currency: 'USD', openingBid: 1_000 }
  return [
    { type: 'create_sale', subject, requestId: 'sale' as RequestId, saleId: 'sale' as SaleId, terms: sale },
    ...Object.entries(durationsMs).map(
      ([id, durationMs]): Command => ({
        type: 'create_auction',
        subject,
        requestId: id as RequestId,
        auctionId: id as AuctionId,
        serverId: owner.id,
        terms: { ...terms, durationMs, increments: [{ from: 0, step: 100 }] },
      }),
    ),
  ]
}

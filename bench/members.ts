/**
 * Benchmark: what members cost, compared with separate roles and with a single server. Needs a build.
 *
 * Both clusters have three replicas and three servers, and are measured in alternating rounds. Memory is measured first,
 * while nothing else runs, and counts both processes of a member.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { type HouseKind, LoadedHouse } from './load/house.ts'
import type { BenchOptions } from './report.ts'
import { contenderOf, type Figure, inTurn } from './rounds.ts'
import { ownBytesOf } from './usage.ts'

const inFlightCounts = [64, 256]
const bidders = Math.max(...inFlightCounts)
const auctionCount = 1_000
const warmUpMs = 5_000
/** Memory is read after this many run lengths, when V8 has returned what the start needed. */
const idleRuns = 10

interface IdleMemory {
  readonly singleBytes: number
  /** The largest of the three. */
  readonly memberBytes: number
  readonly ratio: number
}

export interface MembersFigures {
  readonly rounds: number
  readonly seconds: number
  readonly samples: readonly Figure[]
  /** The members' rate divided by that of the separate roles. */
  readonly rateRatios: readonly { readonly inFlight: number; readonly ratio: number }[]
  readonly idle: IdleMemory
}

const say = (text: string): void => void process.stderr.write(`members: ${text}\n`)
const divide = (a: number, b: number): number => Number((a / b).toFixed(3))

export async function members({ rounds = 6, seconds = 4 }: BenchOptions): Promise<MembersFigures> {
  const idle = await withBoth('one process', 0, async (single, three) => {
    say(`idle for ${idleRuns * seconds} s`)
    await sleep(idleRuns * seconds * 1_000)
    return measureMemory(single, three)
  })

  const samples = await withBoth('cluster', bidders, async (roles, three) => {
    const contenders = [
      contenderOf(roles, 'separate roles', await roles.createAuctions(auctionCount)),
      contenderOf(three, 'members', await three.createAuctions(auctionCount)),
    ]
    for (const contender of contenders) await contender.run(bidders, warmUpMs)
    return await inTurn(contenders, { inFlightCounts, rounds, seconds, say })
  })

  const rateRatios = inFlightCounts.map((inFlight) => {
    const rateOf = (name: string): number =>
      samples.find((one) => one.name === name && one.inFlight === inFlight)?.perSecond ?? Number.NaN
    return { inFlight, ratio: divide(rateOf('members'), rateOf('separate roles')) }
  })
  return { rounds, seconds, samples, rateRatios, idle }
}

/** Runs `measure` on a deployment of that kind beside three members. */
async function withBoth<Result>(
  kind: HouseKind,
  sockets: number,
  measure: (other: LoadedHouse, three: LoadedHouse) => Promise<Result>,
): Promise<Result> {
  const other = await LoadedHouse.open(kind, sockets, { servers: 3 })
  try {
    const three = await LoadedHouse.open('members', sockets)
    return await measure(other, three).finally(() => three.close())
  } finally {
    await other.close()
  }
}

function measureMemory(single: LoadedHouse, three: LoadedHouse): IdleMemory {
  const singleBytes = single.ownBytes
  if (singleBytes === undefined) throw new Error('this benchmark reads memory from /proc, so it needs Linux')

  const readMember = (member: string): number =>
    ownBytesOf(three.processes.filter(({ name }) => name === member).map(({ pid }) => pid)) ??
    Number.POSITIVE_INFINITY
  const memberBytes = Math.max(...three.processes.map(({ name }) => readMember(name)))
  return { singleBytes, memberBytes, ratio: divide(memberBytes, singleBytes) }
}

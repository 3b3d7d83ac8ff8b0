/**
 * Benchmark: a server with thousands of bidders dies, and another server takes them over. Needs a build.
 *
 * Every bidder must reconnect on the first attempt, and none may be refused. The other server's own bidders must never
 * wait so long that their client would switch servers (docs/internals/spec.md CLIENT17). A baseline runs in alternating
 * rounds, and is only reported.
 */
import { setTimeout } from 'node:timers/promises'
import { mapValues, round, sum, sumBy } from 'es-toolkit'
import { builtMain } from '../tests/support/processes.ts'
import { withServer } from './baseline.ts'
import { LoadedHouse, missedZeros, roseFrom } from './load/house.ts'
import { LoadProcess } from './load/load.ts'
import { type BenchOptions, median } from './report.ts'

/** Bidders who bid as soon as their server is gone. They all run the real client, in a process of their own. */
const eagerBidders = 50
/** Each of the other bidders who runs the real client is replayed by this many more. */
const copiesEach = 9
const lotsEach = 4
const lots = 200
const residents = 16
const bidsPerSecond = 100
/** Long enough for a checkpoint of the first bids, and for every client to have asked for the time again. */
const settleMs = 8_000
const waitMsMax = 1_000

interface Times {
  /** The median time from the kill until all of a bidder's lots were current. */
  readonly currentMs: number
  /** The same for the last bidder. */
  readonly allCurrentMs: number
  /** The median time from the kill until an eager bidder's bid was answered. */
  readonly bidMs: number
  /** The longest wait of the bidders who were on the surviving server from the start. */
  readonly residentMsMax: number
}

interface Round extends Times {
  /** Connections between a running server and a state node that either side ended with an error. */
  readonly droppedLinks: number
  /** Bids of the surviving server's own bidders that were refused or got no response. */
  readonly failedBids: number
  readonly furtherAttempts: number
  /** The longest stall of the crowd's generators, which delays the crowd and bunches its return. */
  readonly crowdLateMsMax: number
  /** The same for the generator of the surviving server's own bidders, whose waits include it. */
  readonly residentsLateMsMax: number
  readonly missed: readonly string[]
}

/** The medians of one build's rounds, and each round. */
interface Summary extends Times {
  readonly eachRound: readonly Round[]
}

export interface FailoverFigures {
  readonly passed: boolean
  readonly bidders: number
  readonly lotsEach: number
  readonly copiesEach: number
  readonly rounds: number
  readonly now: Summary
  readonly baseline?: string
  readonly before?: Summary
  /** The current build's medians, divided by the baseline's. */
  readonly ratios?: Readonly<Record<keyof Times, number>>
  readonly missed: readonly string[]
}

/** `seconds` is how long the surviving server's bidders keep bidding (default 10). */
export async function failover({
  baseline = 'none',
  guests: bidders = 5_000,
  rounds = 3,
  seconds = 10,
}: BenchOptions): Promise<FailoverFigures> {
  if (bidders <= eagerBidders) throw new Error(`failover needs more than ${eagerBidders} guests`)

  const own: Round[] = []
  const others: Round[] = []
  async function play(name: string, main: string, results: Round[]): Promise<void> {
    const result = await measure(main, bidders, seconds)
    process.stderr.write(`failover: ${name}: ${JSON.stringify(result)}\n`)
    results.push(result)
  }

  // Waiting times need the whole machine, so the builds alternate.
  const currentMain = builtMain()
  const sides = [() => play('current', currentMain, own)]
  if (baseline !== 'none') sides.unshift(() => withServer(baseline, (main) => play(baseline, main, others)))
  while (own.length < rounds) {
    for (const side of sides) await side()
    sides.reverse()
  }

  const missed = own.flatMap((result) => result.missed)
  const times = findMedians(own)
  const now = { ...times, eachRound: own }
  const figures = { passed: missed.length === 0, bidders, lotsEach, copiesEach, rounds, now, missed }
  if (baseline === 'none') return figures

  const before = { ...findMedians(others), eachRound: others }
  const ratios = mapValues(times, (ms, name) => round(ms / before[name], 2))
  return { ...figures, baseline, before, ratios }
}

function findMedians(rounds: readonly Round[]): Times {
  const middle = (name: keyof Times): number => median(rounds.map((result) => result[name]))
  return {
    currentMs: middle('currentMs'),
    allCurrentMs: middle('allCurrentMs'),
    bidMs: middle('bidMs'),
    residentMsMax: middle('residentMsMax'),
  }
}

async function measure(main: string, bidders: number, seconds: number): Promise<Round> {
  const house = await LoadedHouse.open('cluster', 0, { servers: 2, mainOf: () => main })
  const [crowd, eager] = await Promise.all([LoadProcess.start(), LoadProcess.start()])
  try {
    const { operatorToken, urls } = house
    const [own = '', ...auctionIds] = await house.createAuctions(lots + 1)
    await house.load.connect({ urls: urls.slice(1), operatorToken, bidders: residents })
    const room = { urls, operatorToken, auctionIds, lotsEach }
    await crowd.seat({ ...room, firstSeat: 0, bidders: bidders - eagerBidders, copiesEach })
    await eager.seat({ ...room, firstSeat: bidders - eagerBidders, bidders: eagerBidders, copiesEach: 0 })
    const bidFor = (ms: number) =>
      house.load.bid({ auctionIds: [own], ms, pace: { perSecond: bidsPerSecond } })
    await bidFor(settleMs)

    const rareBefore = await house.rare()
    const droppedBefore = await house.countDroppedLinks()
    const pid = house.processes.find(({ name }) => name === 'server-1')?.pid as number
    const killAtMs = Date.now() + 500
    const [resident, watched, bid] = await Promise.all([
      bidFor(1_000 * seconds),
      crowd.lose({ killAtMs, bids: false }),
      eager.lose({ killAtMs, bids: true }),
      setTimeout(killAtMs - Date.now()).then(() => process.kill(pid, 'SIGKILL')),
    ])

    const returns = [watched, bid]
    const residentMsMax = resident.waits.maxMs
    const failedBids = sum([...Object.values(resident.refused), resident.unanswered, resident.closed])
    const furtherAttempts = sumBy(returns, (report) => report.furtherAttempts)
    const missed = [
      ...missedZeros({
        ...roseFrom(rareBefore, await house.rare()),
        'bidders who are not back': sumBy(returns, ({ notBack }) => notBack),
        'further attempts to connect': furtherAttempts,
        'frames refused': sumBy(returns, ({ refused }) => refused),
        'failed bids at the other server': failedBids,
      }),
    ]
    if (residentMsMax > waitMsMax)
      missed.push(`a bid at the other server waited ${residentMsMax} ms, at most ${waitMsMax}`)

    return {
      currentMs: watched.current.p50Ms,
      allCurrentMs: Math.max(watched.current.maxMs, bid.current.maxMs),
      bidMs: bid.bids.p50Ms,
      residentMsMax,
      droppedLinks: (await house.countDroppedLinks()) - droppedBefore,
      failedBids,
      furtherAttempts,
      crowdLateMsMax: Math.max(watched.lateMsMax, bid.lateMsMax),
      residentsLateMsMax: resident.lateMsMax,
      missed,
    }
  } finally {
    crowd.stop()
    eager.stop()
    await house.close()
  }
}

/**
 * Benchmark: a server with thousands of bidders dies, and another server takes them over. Needs a build.
 *
 * Every bidder must reconnect on the first attempt, and none may be refused. The other server's own bidders must never
 * wait so long that their client would switch servers (docs/internals/spec.md CLIENT17).
 */
import { setTimeout } from 'node:timers/promises'
import { LoadedHouse, missedZeros, roseFrom } from './load/house.ts'
import { LoadProcess } from './load/load.ts'
import { type BenchOptions, median } from './report.ts'

/**
 * Bidders who bid as soon as their server is gone. They run in a separate process, because a process with thousands of
 * clients needs most of a second just to notice the closed sockets.
 */
const eagerBidders = 50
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
  /** The median time from the kill until an eager bidder's bid was answered. */
  readonly bidMs: number
  /** The longest wait of the bidders who were on the surviving server from the start. */
  readonly residentMsMax: number
}

interface Round extends Times {
  readonly missed: readonly string[]
}

export interface FailoverFigures {
  readonly passed: boolean
  readonly bidders: number
  readonly lotsEach: number
  readonly rounds: number
  /** Medians over the rounds. */
  readonly now: Times
  readonly missed: readonly string[]
}

/** `seconds` is how long the surviving server's bidders keep bidding (default 10). */
export async function failover({
  guests: bidders = 5_000,
  rounds = 3,
  seconds = 10,
}: BenchOptions): Promise<FailoverFigures> {
  if (bidders <= eagerBidders) throw new Error(`failover needs more than ${eagerBidders} guests`)
  const runs: Round[] = []
  while (runs.length < rounds) runs.push(await measure(bidders, seconds))

  const missed = runs.flatMap((round) => round.missed)
  return { passed: missed.length === 0, bidders, lotsEach, rounds, now: summarise(runs), missed }
}

function summarise(rounds: readonly Round[]): Times {
  const middle = (name: keyof Times): number => median(rounds.map((round) => round[name]))
  return { currentMs: middle('currentMs'), bidMs: middle('bidMs'), residentMsMax: middle('residentMsMax') }
}

async function measure(bidders: number, seconds: number): Promise<Round> {
  const house = await LoadedHouse.open('cluster', 0, { servers: 2 })
  const [crowd, eager] = await Promise.all([LoadProcess.start(), LoadProcess.start()])
  try {
    const { operatorToken, urls } = house
    const [own = '', ...auctionIds] = await house.createAuctions(lots + 1)
    await house.load.connect({ urls: urls.slice(1), operatorToken, bidders: residents })
    const room = { urls, operatorToken, auctionIds, lotsEach }
    await crowd.seat({ ...room, firstSeat: 0, bidders: bidders - eagerBidders })
    await eager.seat({ ...room, firstSeat: bidders - eagerBidders, bidders: eagerBidders })
    const bidFor = (ms: number) =>
      house.load.bid({ auctionIds: [own], ms, pace: { perSecond: bidsPerSecond } })
    await bidFor(settleMs)
    const before = await house.rare()
    const pid = house.processes.find(({ name }) => name === 'server-1')?.pid as number
    const killAtMs = Date.now() + 500
    const [{ closed, refused, unanswered, waits }, watched, bid] = await Promise.all([
      bidFor(1_000 * seconds),
      crowd.lose({ killAtMs, bids: false }),
      eager.lose({ killAtMs, bids: true }),
      setTimeout(killAtMs - Date.now()).then(() => process.kill(pid, 'SIGKILL')),
    ])
    const missed = [
      ...missedZeros({
        ...roseFrom(before, await house.rare()),
        'bidders who are not back': watched.notBack + bid.notBack,
        'further attempts to connect': watched.furtherAttempts + bid.furtherAttempts,
        'frames refused': watched.refused + bid.refused,
        'failed bids at the other server': Object.values(refused).reduce(
          (sum, count) => sum + count,
          unanswered + closed,
        ),
      }),
      ...(waits.maxMs > waitMsMax
        ? [`a bid at the other server waited ${waits.maxMs} ms, at most ${waitMsMax}`]
        : []),
    ]
    const times = { currentMs: watched.current.p50Ms, bidMs: bid.bids.p50Ms, residentMsMax: waits.maxMs }
    process.stderr.write(`failover: ${JSON.stringify(times)}\n`)
    return { ...times, missed }
  } finally {
    crowd.stop()
    eager.stop()
    await house.close()
  }
}

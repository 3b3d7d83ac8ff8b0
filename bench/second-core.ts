/**
 * Benchmark: whether a single server would gain from its replica in a child process. Needs a build.
 *
 * A lone member is such a server, so the two take the same bids and reads in alternating rounds. It has no target.
 */
import { freePort } from '../tests/support/ports.ts'
import type { Contender } from './contender.ts'
import { LoadedHouse } from './load/house.ts'
import { tokenOf } from './load/token.ts'
import { type BenchOptions, spreadOf } from './report.ts'
import { sendCounted } from './room/traffic.ts'
import { contenderOf, type Figure, inTurn } from './rounds.ts'

const inFlightCounts = [1, 64]
const clients = Math.max(...inFlightCounts)
const auctionCount = 200
/** Enough that none of them reaches its rate limit. */
const readerCount = 500
const warmUpMs = 4_000

export interface SecondCoreFigures {
  readonly rounds: number
  readonly seconds: number
  readonly samples: readonly Figure[]
}

const say = (text: string): void => void process.stderr.write(`second-core: ${text}\n`)

/** Signed-in clients who read the auctions over HTTP. */
async function createReaders(
  house: LoadedHouse,
  name: string,
  auctionIds: readonly string[],
): Promise<Contender> {
  const tokens: string[] = []
  for (let at = 0; at < readerCount; at++)
    tokens.push(await tokenOf(house.url, house.operatorToken, `reader-${at}`))

  let sent = 0
  async function timeRead(): Promise<number> {
    sent += 1
    const url = `${house.url}/auctions/${auctionIds[sent % auctionCount]}`
    const headers = { authorization: `Bearer ${tokens[sent % readerCount]}` }

    const sinceMs = performance.now()
    const { status } = await sendCounted(url, { method: 'GET', headers })
    if (status !== 200) throw new Error(`${name}: a read got ${status}`)
    return performance.now() - sinceMs
  }

  return {
    name,
    async run(inFlight, ms) {
      const cpuBeforeMs = house.cpuMs ?? 0
      const startMs = performance.now()
      const waitsMs: number[] = []
      await Promise.all(
        Array.from({ length: inFlight }, async () => {
          while (performance.now() < startMs + ms) waitsMs.push(await timeRead())
        }),
      )

      return {
        committed: waitsMs.length,
        seconds: (performance.now() - startMs) / 1_000,
        waits: spreadOf(waitsMs),
        cpuMs: (house.cpuMs ?? 0) - cpuBeforeMs,
      }
    },
    close: async () => undefined,
  }
}

export async function secondCore({ rounds = 3, seconds = 2 }: BenchOptions): Promise<SecondCoreFigures> {
  const layouts = {
    'one process': [],
    'two processes': ['--member-address', `127.0.0.1:${await freePort()}`],
  }
  const houses: LoadedHouse[] = []
  const contenders: Contender[] = []
  try {
    for (const [layout, args] of Object.entries(layouts)) {
      const house = await LoadedHouse.open('one process', clients, { args })
      houses.push(house)

      const auctionIds = await house.createAuctions(auctionCount)
      contenders.push(contenderOf(house, `Bids, ${layout}`, auctionIds))
      contenders.push(await createReaders(house, `Reads, ${layout}`, auctionIds))
    }

    for (const contender of contenders) await contender.run(clients, warmUpMs)
    return { rounds, seconds, samples: await inTurn(contenders, { inFlightCounts, rounds, seconds, say }) }
  } finally {
    for (const house of houses) await house.close()
  }
}

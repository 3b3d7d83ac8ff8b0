/** Gives two clusters of three nodes the same bids at the same time. */
import { LoadedHouse, type Rare, roseFrom } from '../load/house.ts'
import { type Cost, type Pair, reportRound, runBoth } from './pair.ts'

const inFlight = 256
const auctionCount = 1_000
const warmUpMs = 15_000

interface Side {
  readonly house: LoadedHouse
  readonly auctionIds: readonly string[]
}

/** `mains` are the paths of each build's `main.js`. The rare events are those of the current build. */
export async function measureDurableBids(
  mains: Pair<string>,
  rounds: number,
  seconds: number,
): Promise<{ readonly costs: readonly Pair<Cost>[]; readonly rare: Rare }> {
  const opened: LoadedHouse[] = []
  try {
    const sides = await runBoth(mains, async (main) => {
      // Two clusters fill the machine, which must not look like a failure to either.
      const env = { MARTILLO_TIMEOUT_SCALE: '5' }
      const house = await LoadedHouse.open('cluster', inFlight, { env, mainOf: () => main })
      opened.push(house)
      return { house, auctionIds: await house.createAuctions(auctionCount) }
    })
    await runBoth(sides, (side) => bid(side, warmUpMs))

    const rareBefore = await sides.now.house.rare()
    const costs: Pair<Cost>[] = []
    while (costs.length < rounds) {
      const cost = await runBoth(sides, (side) => bid(side, 1_000 * seconds))
      reportRound('durable bids', cost)
      costs.push(cost)
    }

    // A stall says little on a machine that is full.
    const { stalls: _, ...rare } = roseFrom(rareBefore, await sides.now.house.rare())
    return { costs, rare }
  } finally {
    await Promise.all(opened.map((house) => house.close()))
  }
}

async function bid({ auctionIds, house }: Side, ms: number): Promise<Cost> {
  const sinceMs = house.cpuMs ?? Number.NaN
  const { refused, sent, unanswered } = await house.load.bid({ auctionIds, ms, pace: { inFlight } })
  const { overloaded = 0, ...others } = refused
  if (unanswered > 0 || Object.keys(others).length > 0)
    throw new Error(`bids failed: ${JSON.stringify({ unanswered, ...others })}`)

  return { cpuMs: (house.cpuMs ?? Number.NaN) - sinceMs, count: sent - overloaded }
}

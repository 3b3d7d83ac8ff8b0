/** Gives two clusters of three nodes the same bids at the same time. */
import { mapValues } from 'es-toolkit'
import { LoadedHouse, type Rare, roseFrom } from '../load/house.ts'
import { type Cost, type Pair, reportRound, runBoth } from './pair.ts'

const inFlight = 256
const auctionCount = 4 * inFlight
/** Neither build gets ahead by more than this many bids, so both have the same batches, compiled code and checkpoints. */
const bidsPerStep = inFlight
const stepMsMax = 60_000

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
      const env = { MARTILLO_TIMEOUT_SCALE: '3' }
      const house = await LoadedHouse.open('cluster', inFlight, { env, mainOf: () => main })
      opened.push(house)
      return { house, auctionIds: await house.createAuctions(auctionCount) }
    })

    // The first round only warms up.
    await playRound(sides, seconds)

    const rareBefore = await sides.now.house.rare()
    const costs: Pair<Cost>[] = []
    while (costs.length < rounds) {
      const cost = await playRound(sides, seconds)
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

async function playRound(sides: Pair<Side>, seconds: number): Promise<Pair<Cost>> {
  const readCpuMs = ({ house }: Side): number => house.cpuMs ?? Number.NaN
  const sinceMs = { before: readCpuMs(sides.before), now: readCpuMs(sides.now) }
  const counts = { before: 0, now: 0 }

  const endMs = performance.now() + 1_000 * seconds
  for (let step = 0; performance.now() < endMs; step++) {
    const committed = await runBoth(sides, (side) => bid(side, step))
    counts.before += committed.before
    counts.now += committed.now
  }
  return mapValues(sides, (side, name) => ({ cpuMs: readCpuMs(side) - sinceMs[name], count: counts[name] }))
}

/** Resolves with the number of bids that were committed. On a full machine, a few may be refused as `overloaded`. */
async function bid({ auctionIds, house }: Side, step: number): Promise<number> {
  const { committed, refused, unanswered } = await house.load.bid({
    auctionIds: auctionIds.slice((step * bidsPerStep) % auctionCount),
    count: bidsPerStep,
    ms: stepMsMax,
    pace: { inFlight },
  })
  if (unanswered > 0 || Object.keys(refused).some((code) => code !== 'overloaded'))
    throw new Error(`bids failed: ${JSON.stringify({ unanswered, ...refused })}`)
  return committed
}

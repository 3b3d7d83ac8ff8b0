/** Finds how large a room is current again, after a restart, before the default extension of its lots has run out. */
import { recoveryMsDefault } from '../../protocol/auctions/recovery.ts'
import { describeCurrentBuild, prepareRelease } from '../baseline.ts'
import type { BenchOptions } from '../report.ts'
import { guestsMin, type PhaseFigures, playRestart, readRoomSize } from './evening.ts'
import { judgeGenerator } from './room.ts'

const guestsPerStep = 1_000

interface Restart extends PhaseFigures {
  readonly guests: number
}

export async function roomSize(options: BenchOptions) {
  const { profile, rounds = 3 } = options
  const { guests: mostGuests, lots, seconds, weeks } = readRoomSize(options)
  const order = { profile, writer: prepareRelease('0.7.0'), build: describeCurrentBuild() }
  const play = (guests: number): Promise<PhaseFigures> =>
    playRestart({ ...order, size: readRoomSize({ ...options, guests }) })

  const { largest, runs } = await findLargestRoom(mostGuests, rounds, play)
  const missed = largest === 0 ? ['a room that recovers within the extension'] : []
  return {
    lots,
    seconds,
    weeks,
    rounds,
    recoveryMs: recoveryMsDefault,
    largest,
    runs,
    generator: judgeGenerator(runs),
    passed: missed.length === 0,
    missed,
  }
}

/** Makes the room smaller until it recovers in every round. `largest` is 0 if no room did. */
export async function findLargestRoom(
  mostGuests: number,
  rounds: number,
  play: (guests: number) => Promise<PhaseFigures>,
): Promise<{ readonly largest: number; readonly runs: readonly Restart[] }> {
  const runs: Restart[] = []

  async function alwaysRecovers(guests: number): Promise<boolean> {
    for (let round = 0; round < rounds; round++) {
      const run = await play(guests)
      runs.push({ guests, ...run })
      if (!hasRecovered(run)) return false
    }
    return true
  }

  for (let guests = mostGuests; guests >= guestsMin; guests -= guestsPerStep)
    if (await alwaysRecovers(guests)) return { largest: guests, runs }
  return { largest: 0, runs }
}

function hasRecovered({ failedReads, failedSteps, recovery }: PhaseFigures): boolean {
  return (
    recovery !== undefined && recovery.current.p99Ms <= recoveryMsDefault && failedReads + failedSteps === 0
  )
}

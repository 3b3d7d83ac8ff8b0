/**
 * Chaos test: a node that was down rejoins under full load, and must catch up while the load continues.
 *
 * The first absence is shorter than the leader's log retention, and must need no snapshot. The second is
 * longer, and may need one. With a large state, which is slow to load, the log is retained for both.
 */
import type { Station } from '../support/station.ts'
import { type Drill, rareCounts, type Scene, tooSlow } from './drill.ts'
import type { FullLoad } from './full-load.ts'
import { pause } from './load.ts'
import { playSeeded } from './seeded.ts'

const auctionsDefault = 10_000
const eventsDefault = 200_000
const logTailBytes = 2 ** 18
/**
 * `silenceMs` is how long the log is kept for a silent node; after that only a short tail is. It must cover a
 * node's startup, which takes half a minute with a large state on a busy machine.
 */
interface Times {
  readonly shortAwayMs: number
  readonly silenceMs: number
  readonly longAwayMs: number
}
const smallTimes: Times = { shortAwayMs: 6_000, silenceMs: 12_000, longAwayMs: 30_000 }
/** Uses the production retention, so the log still covers a node that was down for minutes. */
const bigTimes: Times = { shortAwayMs: 30_000, silenceMs: 300_000, longAwayMs: 150_000 }
const bigAuctions = 50_000
/** A node that has caught up may still lag by this many entries, which are in flight. */
const stepEntries = 64
/** The node must be caught up in this many consecutive polls. */
const looksInStep = 10
const lookMs = 200
const inStepMsMax = 120_000

async function lagOf({ cluster }: Scene, node: Station): Promise<number | undefined> {
  const leader = await cluster.leader()
  if (leader === undefined || leader === node) return undefined
  const [ahead, behind] = await Promise.all([cluster.statusOf(leader), cluster.statusOf(node)])
  const first = ahead?.groups[0]?.appliedIndex
  const second = behind?.groups[0]?.appliedIndex
  return first === undefined || second === undefined ? undefined : first - second
}

/** Waits for the node to catch up. Returns the time taken, or `undefined` on timeout. */
async function untilInStep(scene: Scene, node: Station): Promise<number | undefined> {
  const beganMs = performance.now()
  for (let looks = 0; performance.now() - beganMs < inStepMsMax && !scene.signal.aborted;) {
    const lag = await lagOf(scene, node)
    looks = lag !== undefined && lag <= stepEntries ? looks + 1 : 0
    if (looks === looksInStep) return performance.now() - beganMs
    await pause(lookMs)
  }
  return undefined
}

interface Absence {
  readonly name: string
  readonly awayMs: number
  readonly snapshotsMax: number
}

async function goAway(scene: Scene, full: FullLoad, { name, awayMs, snapshotsMax }: Absence): Promise<void> {
  const { cluster } = scene
  const leader = await cluster.untilLed()
  const node = cluster.nodes.find((other) => other !== leader) as Station
  await node.kill()
  await pause(awayMs)
  const before = (await rareCounts(cluster))['snapshots_sent'] ?? 0
  const backMs = performance.now()
  await node.start()
  const tookMs = await untilInStep(scene, node)
  const acknowledged = full.perSecond(backMs, performance.now())
  const snapshots = ((await rareCounts(cluster))['snapshots_sent'] ?? 0) - before
  scene.note(
    `${name}: in step after ${tookMs === undefined ? 'never' : Math.round(tookMs)} ms, ${snapshots} snapshots`,
  )
  if (tookMs === undefined)
    scene.missed.push(`${tooSlow}${name}: not in step again within ${inStepMsMax} ms under load`)
  else scene.gap(`${name}ToInStep`, tookMs)
  scene.count(`${name}Snapshots`, snapshots)
  scene.count(`${name}PerSecondMeanwhile`, acknowledged)
  if (snapshots > snapshotsMax) scene.missed.push(`${name}: ${snapshots} snapshots, at most ${snapshotsMax}`)
  if (acknowledged === 0) scene.missed.push(`${name}: no bid was acknowledged while it caught up`)
}

export const lag: Drill = {
  name: 'lag',
  description: `a node away for ${smallTimes.longAwayMs / 1_000} s at full load, with a long history, is in step again under load`,
  async run(options) {
    const { auctions = auctionsDefault, events = eventsDefault } = options
    const { shortAwayMs, silenceMs, longAwayMs } = auctions < bigAuctions ? smallTimes : bigTimes
    const stage = {
      name: 'lag',
      env: {
        MARTILLO_MEMBER_SILENCE_MS: String(silenceMs),
        MARTILLO_LOG_TAIL_BYTES_MAX: String(logTailBytes),
      },
      seededAuctions: auctions,
      seededEvents: events,
    }
    return await playSeeded(stage, options, async (scene, full) => {
      await goAway(scene, full, { name: 'shortAbsence', awayMs: shortAwayMs, snapshotsMax: 0 })
      await goAway(scene, full, { name: 'longAbsence', awayMs: longAwayMs, snapshotsMax: 1 })
    })
  },
}

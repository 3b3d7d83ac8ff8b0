/**
 * Chaos test: a rolling upgrade under load, from the latest release fixture to this build.
 *
 *     nodes ─► servers ─► monitors ─► notifier        one at a time; half way a node is killed
 *     some go back to the release and return ─► the hold ends ─► the features switch on ─► the release is refused
 *
 * The newer build gets an extra dummy feature, so that there is always one to switch on, and waits seconds instead of
 * ten minutes.
 *
 * No bid may be lost, duplicated or refused because of the upgrade, and no monitor may declare a server dead.
 * While any process runs the old release, the feature must stay off and the response must name that process.
 *
 * Source: docs/operating/compatibility.md; docs/internals/spec.md COMPAT4, COMPAT9 to COMPAT11, COMPAT15, HOUSE6.
 */
import { join } from 'node:path'
import { call, removeFolder, temporaryFolder, until } from '../support/processes.ts'
import {
  currentBuild,
  holdUpgrade,
  lastRelease,
  unpackBuild,
  unpackRelease,
  withFeature,
  withSwitchAfter,
} from '../support/releases.ts'
import type { Station } from '../support/station.ts'
import { type Drill, type DrillOptions, type DrillReport, play, type Scene, type Stage } from './drill.ts'
import { killLeader, restart, startAgain } from './faults.ts'
import { judgeRolling, opening, patient, whole } from './with-monitors.ts'

const feature = { name: 'drill_feature', number: 65_000 }

/** Paths of `main.js`. */
interface Builds {
  readonly older: string
  readonly newer: string
}

/** `backCount`: how many processes go back to the release before the feature is on. */
export async function playUpgrade(
  stage: Partial<Stage>,
  options: DrillOptions,
  backCount: number,
): Promise<DrillReport> {
  const folder = temporaryFolder()
  try {
    const release = lastRelease()
    const builds: Builds = {
      older: unpackRelease(release, join(folder, 'older')),
      newer: unpackBuild(
        withSwitchAfter(withFeature(currentBuild(), feature.name, feature.number), 1_000),
        'newer',
        join(folder, 'newer'),
      ),
    }
    options.note(`from ${release.version}`)
    const scenery = {
      name: 'upgrade',
      ...whole,
      env: patient,
      auctions: opening,
      ...stage,
      mainOf: () => builds.older,
    }
    return await play(scenery, options, async (scene) => {
      await upgrade(scene, builds, backCount)
      judgeRolling(scene)
      scene.count('refusedForIt', scene.load.unexpected.length)
    })
  } finally {
    removeFolder(folder)
  }
}

async function upgrade(scene: Scene, builds: Builds, backCount: number): Promise<void> {
  const { older, newer } = builds
  const { nodes, servers, monitors, notifier } = scene.cluster
  const all = [...nodes, ...servers, ...monitors, ...(notifier === undefined ? [] : [notifier])]
  // Only one state node has the hold, which must be enough.
  const holder = nodes.at(-1) as Station
  const upgradeOne = (station: Station): Promise<void> =>
    restart(scene, station, newer, station === holder ? holdUpgrade() : {})

  for (const [at, station] of all.entries()) {
    if (at === nodes.length - 1) await killLeader(scene, 10)
    await upgradeOne(station)
    const isLast = station === monitors.at(-1)
    if ([...servers, ...monitors].includes(station) && !isLast) await staysOff(scene, all.slice(at + 1))
  }
  const returning = [nodes[0], servers[1], monitors[1], nodes[2]]
    .filter((station) => station !== undefined)
    .slice(0, backCount)
  for (const station of returning) await restart(scene, station, older)
  if (returning.length > 0) await staysOff(scene, returning)
  for (const station of returning) await upgradeOne(station)
  scene.count('wentBack', returning.length)
  await endHold(scene, holder)
  await Promise.all([nodes[0], servers[0], monitors[0]].map((station) => isRefused(scene, station, builds)))
}

async function configure({ cluster }: Scene) {
  const { url } = cluster.servers[0] as Station
  return await call(url, 'POST', '/house', { token: cluster.operatorToken(), body: { features: 'all' } })
}

/**
 * Checks that the upgraded server refuses to switch the feature on, and names a process that is not upgraded.
 */
async function staysOff(scene: Scene, behind: readonly Station[]): Promise<void> {
  const { status, body } = await configure(scene)
  const named = behind.some(({ name }) => String(body['detail']).includes(nameInCluster(name)))
  if (status !== 422 || !named)
    scene.missed.push(`switched on beside older builds: ${status} ${JSON.stringify(body)}`)
  scene.count('switchesRefused')
}

/** Returns a process's name as the cluster reports it, such as `state:1` or `server:server-1`. */
const nameInCluster = (name: string): string =>
  name.startsWith('node-') ? `state:${name.slice(5)}` : `${name.split('-')[0]}:${name}`

/** Restarts the node without its hold, and waits until a server has switched the features on by itself. */
async function endHold(scene: Scene, holder: Station): Promise<void> {
  const server = scene.cluster.servers[0] as Station
  async function listFeaturesOff(): Promise<readonly string[] | undefined> {
    const { body } = await call(server.url, 'GET', '/house', { token: scene.cluster.operatorToken() })
    return body['featuresOff'] as readonly string[] | undefined
  }
  await until('the server names the hold', async () => {
    const { body } = await call(server.url, 'GET', '/house/readiness', {
      token: scene.cluster.operatorToken(),
    })
    return JSON.stringify(body).includes('upgrade_held')
  })
  if ((await listFeaturesOff())?.length === 0) scene.missed.push('switched on in spite of the hold')

  await restart(scene, holder)
  await until('the features are on', async () => (await listFeaturesOff())?.length === 0)
  scene.count('featuresSwitchedOn')
}

/** Checks that a process of the old release exits once the feature is on, and says what to do. */
async function isRefused(
  scene: Scene,
  station: Station | undefined,
  { older, newer }: Builds,
): Promise<void> {
  if (station === undefined) return
  await station.stop()
  station.runsNext(older)
  // A state node starts listening before it reaches the entry that it cannot apply.
  await station.start().catch(() => undefined)
  await until(`${station.name} ends`, () => !station.isRunning).catch(() => undefined)
  const isRunning = station.isRunning
  if (isRunning) await station.kill()
  const { stderr } = await station.ended()
  if (isRunning || !/upgrade (this node|\w+:)/.test(stderr))
    scene.missed.push(
      `${station.name} of the release goes on with the feature, or says nothing: ${stderr.slice(-500)}`,
    )
  scene.count('releaseRefused')
  station.runsNext(newer)
  await startAgain(scene, station)
}

export const upgradeDrill: Drill = {
  name: 'upgrade',
  description:
    'rolling from the last kept release to this build with one more feature; some processes go back',
  run: (options) => playUpgrade({}, options, options.runs ?? 4),
}

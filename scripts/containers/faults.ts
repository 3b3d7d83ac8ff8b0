/**
 * Faults and planned changes of a deployment in containers, under load.
 *
 * Invariant: each leaves all pods ready. Commands are those of docs/operating/running.md, run inside of pods.
 * Source: docs/operating/running.md, "Change the cluster".
 */
import type { Field } from '../../tests/chaos/drill.ts'
import { groupOutage, untilAnyBids, wave } from '../../tests/chaos/faults.ts'
import { until } from '../../tests/support/processes.ts'
import type { Images } from './images.ts'
import type { Pod } from './pod.ts'
import type { RunningSite } from './site.ts'

/** A field, and what it is about here. */
export interface Scene extends Field {
  readonly site: RunningSite
  readonly images: Images
}

interface Status {
  readonly groups?: readonly { readonly isLeader: boolean; readonly term: number }[]
  readonly isActing?: boolean
}

/** Which of these pods says of itself that it leads, or acts. */
export async function chosenOf(pods: readonly Pod[]): Promise<Pod> {
  const token = await (pods[0] as Pod).run('martillo', 'health-token')
  let chosen: Pod | undefined
  await until(`one of ${pods.map(({ name }) => name)} leads`, async () => {
    for (const pod of pods) {
      const response = await fetch(`http://${pod.address}:${pod.portOf('health')}/status`, {
        headers: { authorization: `Bearer ${token}` },
        signal: AbortSignal.timeout(2_000),
      }).catch(() => undefined)
      const status = (await response?.json()) as Status | undefined
      if (status?.isActing === true || status?.groups?.[0]?.isLeader === true) chosen = pod
    }
    return chosen !== undefined
  })
  return chosen as unknown as Pod
}

/** A pod is lost with its machine, and comes back with another address. */
export async function lose(scene: Scene, role: string, pod: Pod): Promise<void> {
  const { site, images, note, count } = scene
  note(`kill -9 of ${pod.name}`)
  await wave(scene, 20)
  const fromMs = Date.now()
  const sinceMs = performance.now()
  await pod.kill()
  count('killed')
  const gapMs = await untilAnyBids(scene, sinceMs, `${role}KillToNextBid`)
  if (role === 'leader') groupOutage(scene, 'no leader', fromMs, gapMs)
  await (await site.replace(pod, images.first)).untilReady()
}

/** Every role to the other image, state nodes first, as docs/operating/running.md has it. */
export async function rollAll(scene: Scene): Promise<void> {
  const { site, images, note, count } = scene
  for (const name of ['state', 'monitor', 'server', 'notifier'])
    await site.roll(name, images.second, async (pod) => {
      note(`rolling ${pod.name}: ${scene.load.acknowledged} bids acknowledged`)
      await wave(scene, 20, 3_000, 15_000)
      count('rolled')
    })
}

/** docs/operating/running.md, "Replace a volume". */
export async function replaceVolume(scene: Scene): Promise<void> {
  const { site, images, note, count } = scene
  const [first, , third] = site.podsOf('state') as readonly [Pod, Pod, Pod]
  note(`${third.name} loses its volume`)
  await wave(scene, 20, 3_000, 15_000)
  await third.kill()
  third.loseVolumes()
  const empty = await site.replace(third, images.second)
  await first.run('martillo', 'state', 'leave', '3')
  await first.run('martillo', 'state', 'join', '3=martillo-state-3:7000')
  await empty.untilReady()
  count('volumesReplaced')
}

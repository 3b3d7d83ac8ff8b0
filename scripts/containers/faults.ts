/**
 * Faults and planned changes for a deployment in containers, under load. Each leaves all pods ready.
 *
 * The commands are those in docs/operating/running.md, "Change the cluster", and run inside the pods.
 */
import type { Field } from '../../tests/chaos/drill.ts'
import { wave } from '../../tests/chaos/faults.ts'
import type { Platform, ReadyPod } from '../pod-chaos/platform.ts'
import type { Images } from './images.ts'
import type { Pod } from './pod.ts'
import type { RunningSite } from './site.ts'

/** The chaos test's context, with the containers and images. */
export interface Scene extends Field {
  readonly site: RunningSite
  readonly images: Images
}

/** Presents the containers to the kills that also run on Kubernetes. */
export function toPlatform(site: RunningSite, image: string): Platform {
  const present = (pod: Pod): ReadyPod => ({
    name: pod.name,
    address: pod.address,
    enter: pod.enter,
    waitForExit: () => pod.waitForExit(),
    replace: async () => await (await site.replace(pod, image)).untilReady(),
  })
  return {
    listReady: async (component) =>
      site
        .podsOf(component)
        .filter(({ isReady }) => isReady)
        .map(present),
  }
}

/** Rolls every role to the second image, state nodes first, as docs/operating/running.md describes. */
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

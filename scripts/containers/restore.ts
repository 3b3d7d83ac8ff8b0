/**
 * Destroys all state nodes and restores them from a backup. The backed-up data must be there again, under a
 * new cluster id.
 *
 * Source: docs/operating/running.md, "Backups"; k8s/restore.yaml.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { manifests, objectsIn } from '../k8s/render.ts'
import type { Scene } from './faults.ts'

export async function restoreAll({ site, images, note, count, load }: Scene): Promise<void> {
  const { second } = images
  const { id } = load.auctions[0] as { readonly id: string }
  const viewOf = async (): Promise<unknown> => {
    const response = await fetch(`${site.ingress?.url}/auctions/${id}`)
    // A restore changes the epochs, which tells clients that it is a different deployment.
    return { ...((await response.json()) as object), epoch: undefined }
  }
  const before = await viewOf()
  note('backup and restore')
  await site.runJob('backup', second)
  const [file = ''] = readdirSync(join(site.folder, 'volumes/martillo-backups')).filter((name) =>
    name.endsWith('.backup'),
  )
  await site.stop('server')
  for (const pod of await site.stop('state')) pod.loseVolumes()
  const manifest = readFileSync(`${manifests}/restore.yaml`, 'utf8')
  const cluster = 'martillo-dev-2'
  for (const node of ['1', '2', '3']) {
    const text = manifest
      .replace('FILE', file)
      .replace('CLUSTER', cluster)
      .replace('PURPOSE', 'live')
      .replaceAll('NODE', node)
    await site.runJob(`restore-${node}`, second, objectsIn(text))
  }
  site.configure({ MARTILLO_CLUSTER: cluster })
  await Promise.all([site.start('state', second), site.start('server', second)])
  await Promise.all([...site.podsOf('state'), ...site.podsOf('server')].map((pod) => pod.untilReady()))
  const after = await viewOf()
  if (!isDeepStrictEqual(after, before))
    throw new Error(`after a restore ${JSON.stringify(after)}, and not ${JSON.stringify(before)}`)
  count('restored')
}

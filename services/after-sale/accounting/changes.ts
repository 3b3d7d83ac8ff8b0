/** Tells the services which lots have changed in the books. Source: docs/internals/spec.md AFTER24. */
import { readCursor, writeCursor } from '../../../protocol/socket/streams.ts'
import { listLotsOfDisputer } from '../../../server/index.ts'
import { type Cluster, reads } from '../../../state-cluster/index.ts'
import type { Changes } from '../books/books.ts'

/** Whether every sale has been recorded as a purchase. */
export async function readReadiness(cluster: Cluster): Promise<'later' | 'ready'> {
  const groups = await Promise.all(
    cluster.groups.map((groupId) => cluster.read(reads.billingReadiness, { groupId })),
  )
  return groups.every(({ isReady }) => isReady) ? 'ready' : 'later'
}

export async function readChanges(
  cluster: Cluster,
  cursor: string | undefined,
  isOn: boolean,
): Promise<Changes> {
  const places = [...((cursor && readCursor(cursor)) || [])]
  const pages = []
  for (const [at, groupId] of cluster.groups.entries()) {
    const place = places[at]
    const start = { groupId, kind: 'sales', key: '', limit: 1 } as const
    const { end = 0, timeline = 0 } = (await cluster.read(reads.stream, start)) ?? {}
    places[at] = { timeline, position: end }
    if (!isOn || place?.timeline !== timeline) continue
    const changed = await cluster.read(reads.changedLots, { groupId, after: place.position })
    places[at] = { timeline, position: changed.next }
    pages.push(changed)
  }

  const timelines = places.map(({ timeline }) => timeline)
  const timeline = timelines.some((one) => one !== 0) ? timelines.join(' ') : ''
  const lotIds = pages.flatMap((page) => page.lotIds)
  for (const disputerId of new Set(pages.flatMap(({ disputerIds = [] }) => disputerIds)))
    lotIds.push(...(await listLotsOfDisputer(cluster, disputerId)))
  return {
    cursor: writeCursor(places),
    timeline,
    isOn,
    lotIds,
    isGeneral: pages.some(({ isGeneral }) => isGeneral),
  }
}

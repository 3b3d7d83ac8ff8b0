/** Tells the services which lots have changed in the books, and what the books can do. Source: docs/internals/spec.md AFTER24. */
import { readCursor, writeCursor } from '../../../protocol/socket/streams.ts'
import { listLotsOfDisputer } from '../../../server/index.ts'
import { type Cluster, featureNameOf, reads } from '../../../state-cluster/index.ts'
import type { Changes } from '../books/books.ts'

/** Whether every sale has been recorded as a purchase. */
export async function readReadiness(cluster: Cluster): Promise<'off' | 'later' | 'ready'> {
  const groups = await Promise.all(
    cluster.groups.map((groupId) => cluster.read(reads.billingReadiness, { groupId })),
  )
  if (!groups.some(({ isOn }) => isOn)) return 'off'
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
  const features = await readCommonFeatures(cluster)
  const lotIds = pages.flatMap((page) => page.lotIds)
  for (const disputerId of new Set(pages.flatMap(({ disputerIds = [] }) => disputerIds)))
    lotIds.push(...(await listLotsOfDisputer(cluster, disputerId)))
  return {
    cursor: writeCursor(places),
    timeline,
    isOn,
    takesShipments: features.includes('lot_handovers'),
    holdsLots: features.includes('held_lots') || undefined,
    hasLastingHolds: features.includes('lasting_holds') || undefined,
    lotIds,
    isGeneral: pages.some(({ isGeneral }) => isGeneral),
  }
}

/** The features that are on in every group. */
export async function readCommonFeatures(cluster: Cluster): Promise<ReturnType<typeof featureNameOf>[]> {
  const houses = await Promise.all(cluster.groups.map((groupId) => cluster.read(reads.house, { groupId })))
  const common = houses[0]?.features.filter((one) => houses.every(({ features }) => features.includes(one)))
  return common?.map(featureNameOf) ?? []
}

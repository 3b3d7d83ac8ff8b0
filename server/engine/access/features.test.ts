import { expect, test, vi } from 'vitest'
import type { GroupId } from '../../../protocol/ids.ts'
import {
  type Cluster,
  floorFeatures,
  knownFeatures,
  type NewFeatureName,
} from '../../../state-cluster/engine.ts'
import { isFeatureOn } from './features.ts'

// A build may have no feature above its floor, so the test adds one.
vi.mock('../../../state-cluster/machine/core/feature-numbers.ts', async (original) => {
  const { featureNumbers } = await original<{ featureNumbers: object }>()
  return { featureNumbers: { ...featureNumbers, test_feature: 65_000 } }
})

test('COMPAT8: a server sees a newer feature only in the groups that have switched it on', async () => {
  const byGroup = [knownFeatures, floorFeatures]
  const cluster = {
    groups: [0, 1],
    read: async (_: unknown, { groupId }: { groupId: GroupId }) => ({ features: byGroup[groupId] }),
  } as unknown as Cluster
  const name = 'test_feature' as NewFeatureName

  expect(await isFeatureOn(cluster, name)).toBe(true)
  expect(await isFeatureOn(cluster, name, 1 as GroupId)).toBe(false)
})

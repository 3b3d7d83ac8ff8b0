import { expect, test, vi } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import type { GroupId } from '../../../protocol/ids.ts'
import {
  type Cluster,
  floorFeatures,
  knownFeatures,
  type NewFeatureName,
} from '../../../state-cluster/engine.ts'
import { FeatureWatch, isFeatureOn } from './features.ts'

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

test('COMPAT8: a watch notices the switch of each group, also after a failed read', async () => {
  const clock = new ManualClock()
  const byGroup: (readonly number[] | undefined)[] = [knownFeatures, floorFeatures, undefined]
  const groups = [0, 1, 2] as GroupId[]
  const read = async (_: unknown, { groupId }: { groupId: GroupId }) => {
    const features = byGroup[groupId]
    if (features === undefined) throw new Error('no leader')
    return { features }
  }
  const watch = new FeatureWatch({ groups, read } as never, clock, 'test_feature' as never)
  const listOn = (): GroupId[] => {
    clock.advance(1_000)
    return groups.filter((groupId) => watch.isOn(groupId))
  }

  watch.start()
  await expect.poll(listOn).toEqual([0])
  byGroup.fill(knownFeatures)
  await expect.poll(listOn).toEqual(groups)
  watch.stop()
})

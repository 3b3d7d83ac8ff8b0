import { describe, expect, it, vi } from 'vitest'
import { helloOf } from '../../lib/wire/testing/fixtures.ts'
import type { SubjectId } from '../../protocol/ids.ts'
import { knownFeatures, reads } from '../machine/index.ts'
import { group } from '../peers/testing/fixtures.ts'
import { FakeCluster, withMethods } from './testing/fake-cluster.ts'
import { VirtualWorld } from './testing/virtual.ts'

// The test brings a feature of its own.
vi.mock('../machine/core/feature-numbers.ts', () => ({ featureNumbers: { test_feature: 4 } }))

const zero = group(0)

describe('the house over the link', () => {
  it('LINK2: the view of a house comes back equal', () => {
    const settings = { outageExtensionMinMs: 7_000, outageThresholdMs: 900 }
    const revoked = { allUntilMs: 5, subjects: [['ann' as SubjectId, 9] as const] }
    const increments = { EUR: [{ from: 0, step: 5 }], JPY: [{ from: 0, step: 100 }] }
    for (const both of [settings, { ...settings, increments }]) {
      const view = { settings: both, features: [1], revoked }
      expect(reads.house.answer.decode(reads.house.answer.encode(view))).toEqual(view)
    }
  })

  it('HOUSE4: is read like any other state', async () => {
    const world = new VirtualWorld(3)
    const cluster = new FakeCluster(1)
    await world.serve(cluster.node(1))
    const link = await world.link('server', cluster.nodes)
    const settings = { outageExtensionMinMs: 7_000, outageThresholdMs: 900 }
    await world.settled(link.propose(zero, { type: 'configure_house', settings, features: knownFeatures }))
    expect(await world.settled(link.read(reads.house, { groupId: zero }))).toEqual({
      settings,
      revoked: { allUntilMs: 0, subjects: [] },
      features: knownFeatures,
    })
    await world.close()
  })

  it('HOUSE6: a link names all processes of the cluster with what they know, and members that are away', async () => {
    const world = new VirtualWorld(3)
    const cluster = new FakeCluster(3)
    cluster.members = cluster.nodes.map((node) => ({ nodeId: node.nodeId, address: world.addressOf(node) }))
    for (const node of cluster.nodes)
      await world.serve(node, {}, { features: node.nodeId === 3 ? [] : knownFeatures })
    const link = await world.link('server', cluster.nodes)
    await world.link('another', cluster.nodes)
    await world.run(50)
    const newer = ['server:another', 'server:server', 'state:1', 'state:2']
    const all = (third: object) => [
      ...newer.map((name) => ({ name, features: knownFeatures })),
      { name: 'state:3', ...third },
    ]
    const sorted = async () =>
      (await world.settled(link.processes())).toSorted((a, b) => (a.name < b.name ? -1 : 1))
    expect(await sorted()).toEqual(all({ features: [] }))
    world.wires.kill('node-3:1')
    await world.run(50)
    expect(await sorted()).toEqual(all({}))
    for (const id of [1, 2]) world.wires.kill(`node-${id}:1`)
    await world.run(50)
    await expect(link.processes()).rejects.toMatchObject({ code: 'unavailable' })
    await world.close()
  })

  it('COMPAT9: a client that does not know a feature is refused once that is on, and reads what to do', async () => {
    const world = new VirtualWorld(5)
    const cluster = new FakeCluster(1)
    const service = await world.serve(cluster.node(1))
    const refusalOf = (features: readonly number[]) => service.admit(helloOf('link', 0, { features }))
    expect(refusalOf([])).toBeUndefined()
    const link = await world.link('server', cluster.nodes)
    const settings = { outageExtensionMinMs: 7_000, outageThresholdMs: 900 }
    await world.settled(link.propose(zero, { type: 'configure_house', settings, features: knownFeatures }))
    expect(refusalOf([4, 9])).toBeUndefined()
    expect(refusalOf([9])).toEqual({
      code: 'feature_unknown',
      reason: 'this cluster uses test_feature, a feature of a newer version: upgrade tool:test',
    })
    const newer = new FakeCluster(1).node(1)
    const elsewhere = new VirtualWorld(6)
    await elsewhere.serve(newer, { backend: withMethods(newer, { features: () => [9] }) })
    const limits = { startTimeoutMs: 3_600_000 }
    await expect(elsewhere.link('old', [newer], limits)).rejects.toThrow(
      'feature_9, a feature of a newer version: upgrade server:old',
    )
    expect(elsewhere.clock.monotonicMs()).toBeLessThan(1_000)
    await world.close()
  })
})

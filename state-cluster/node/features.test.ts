import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { GroupId } from '../../protocol/ids.ts'
import { until } from '../../tests/support/until.ts'
import { type Command, encodeEntry as encodeMachineEntry, entryVersion, reads } from '../machine/index.ts'
import { readCheckpoint } from '../storage/checkpoint.ts'
import { openData } from '../storage/data-folder.ts'
import { encodeEntry, entryKey } from '../storage/layout.ts'
import { pack } from '../storage/pack.ts'
import { openSingleNode } from './single-node.ts'
import { hashesOf, NodeBench } from './testing/nodes.ts'

// The test brings one feature, which is above its floor.
vi.mock('../machine/core/feature-numbers.ts', () => ({ featureNumbers: { test_feature: 4 } }))
vi.mock('../../lib/wire/oldest-peer.ts', () => ({ oldestPeer: { release: '0.0.1', feature: 0 } }))

const settings = { outageExtensionMinMs: 7_000, outageThresholdMs: 3_000 }

let dataDir: string
beforeEach(async () => {
  dataDir = await mkdtemp(join(tmpdir(), 'martillo-features-'))
})
afterEach(() => rm(dataDir, { recursive: true }))

const open = () =>
  openSingleNode({
    dataDir,
    groupCount: 2,
    onFatal(error) {
      throw error
    },
  })

describe('features of a group', () => {
  it('HOUSE3: a new house has the features of its build on in each group, before any command', async () => {
    const cluster = await open()
    for (const groupId of cluster.groups) {
      const view = await cluster.read(reads.house, { groupId })
      expect(view.features).toEqual([4])
      expect(view.settings).toEqual({ outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 })
    }
    // The checkpoint is at 1; the entries after it are that of the leader's term and its first one.
    const applied = () => cluster.status().groups.map(({ appliedIndex }) => appliedIndex)
    expect(applied()).toEqual([3, 3])
    await cluster.close()
  })

  it('HOUSE3: founders begin alike, with what the builds of all know', async () => {
    const bench = new NodeBench()
    const members = await bench.membersOf(3)
    const nodes = await Promise.all([...members.keys()].map((nodeId) => bench.open(nodeId, members)))
    await until(() => nodes.every((node) => node.isReady()))
    const link = await bench.link(members)
    for (const groupId of link.groups)
      expect((await link.read(reads.house, { groupId })).features).toEqual([4])
    await until(() => new Set(nodes.map(hashesOf)).size === 1)
    await bench.close()
  })

  it('HOUSE3: a founder that disconnects before the first election does not switch features off', async () => {
    const bench = new NodeBench()
    const members = await bench.membersOf(3)
    let founded = 0
    const note = (event: string): void => {
      if (event === 'founded' && ++founded === 3) void opening[2]?.then((node) => node.close())
    }
    const opening = [...members.keys()].map((nodeId) => bench.open(nodeId, members, { note }))
    const nodes = await Promise.all(opening)
    await until(() => founded === 3 && nodes.slice(0, 2).every((node) => node.isReady()))
    const link = await bench.link(members)
    for (const groupId of link.groups)
      expect((await link.read(reads.house, { groupId })).features).toEqual([4])
    await bench.close()
  })

  it('HOUSE2: a node whose log switches on what this build does not know does not open, and says why', async () => {
    const cluster = await open()
    await cluster.close()
    const ahead: Command = { type: 'configure_house', settings, features: [65_535] }
    const store = await openData(dataDir)
    // As a node of a later version would have left it.
    const groupId = 1 as GroupId
    const { index = 0, term = 0 } = readCheckpoint(store, groupId) ?? {}
    const key = entryKey(groupId, index + 1)
    const data = pack(encodeMachineEntry({ version: entryVersion, atMs: Date.now(), commands: [ahead] }))
    const value = encodeEntry(key, { type: 'EntryNormal', index: index + 1, term, data }, index)
    await store.commit([{ key, value }])
    await store.close()
    await expect(open()).rejects.toMatchObject({
      code: 'feature_unknown',
      message: expect.stringContaining(
        'this cluster uses a feature of a newer version: upgrade this node (feature=65535)',
      ),
    })
  })
})

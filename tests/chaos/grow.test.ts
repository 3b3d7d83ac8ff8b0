/**
 * A short chaos test of membership changes: a node joins a single node and replaces it, with one of them
 * killed at every step. The long version: `npm run --silent chaos -- grow`.
 */
import { expect, test } from 'vitest'
import { testSeed as seed } from '../support/seed.ts'
import { optionsOfTest, play } from './drill.ts'
import { joins, leaves } from './grow.ts'

test(`MEMBER4: a node takes the place of one that was alone, with kills at every step (seed ${seed})`, async () => {
  const auctions = { count: 10, fromMs: 3_600_000, toMs: 3_600_001 }
  const report = await play(
    {
      name: 'short-grow',
      nodes: 1,
      servers: 1,
      bidders: 4,
      pauseMs: [80, 240],
      mustBeZero: ['snapshots_sent_compacted'],
      auctions,
    },
    optionsOfTest(seed),
    async (scene) => {
      const [first] = scene.cluster.nodes
      const second = await joins(scene)
      if (first !== undefined) await leaves(scene, first)
      expect(scene.cluster.nodes).toEqual([second])
      await scene.load.closeAll()
    },
  )
  const { findings, missed, counts } = report
  expect({ findings, missed }).toEqual({ findings: [], missed: [] })
  expect(counts).toMatchObject({ lost: 0, twice: 0, bidsUnknown: 0, changes: 2, kills: 5 })
})

import { expect, it } from 'vitest'
import { systemClock } from '../../lib/runtime/clock.ts'
import { MemoryCluster } from '../../server/testing/memory-cluster.ts'
import { TestHouse } from '../../server/testing/test-server.ts'
import { startVerb } from './testing/harness.ts'

const patient = { timeout: 60_000 }

it('CLIENT48 commands warn while their server is cut off', async ({ onTestFinished }) => {
  let isConfirmed = true
  const cluster = Object.assign(new MemoryCluster(systemClock), { confirmReads: async () => isConfirmed })
  const house = await TestHouse.openOn(cluster)
  onTestFinished(() => house.close())
  const id = await house.createAuction({ durationMs: 3_600_000 })
  const env = { MARTILLO_URL: house.server.url, MARTILLO_DATA_DIR: house.dataDir }
  const watching = startVerb(['watch', id], env)
  await expect.poll(watching.stdout, patient).toContain('A clock')

  isConfirmed = false
  await expect.poll(watching.stderr, patient).toContain(`warning: ${id} may be out of date`)
  const shown = await startVerb(['auction', 'show', id], env).ended
  expect(shown).toMatchObject({ code: 0, stderr: expect.stringContaining('this may be out of date') })

  isConfirmed = true
  await expect.poll(watching.stderr, patient).toContain(`${id} is up to date again`)
  watching.interrupt()
  expect((await watching.ended).code).toBe(0)
})

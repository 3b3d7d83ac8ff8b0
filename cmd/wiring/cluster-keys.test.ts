import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test, vi } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { silentLogger } from '../../lib/runtime/logger.ts'
import { createMetrics } from '../../lib/runtime/metrics.ts'
import { testIdentity } from '../../lib/wire/testing/tls.ts'
import { stateRole } from '../state.ts'
import { followClusterKeys } from './cluster-keys.ts'

const folder = mkdtempSync(join(tmpdir(), 'martillo-keys-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

test('PEER24 an authority that is empty for a moment replaces none, and none begins with it', async () => {
  const identity = testIdentity('node')
  const [tlsCertFile, tlsKeyFile, tlsCaFile] = (['cert', 'key', 'ca'] as const).map((name) => {
    writeFileSync(join(folder, name), identity[name])
    return join(folder, name)
  }) as [string, string, string]
  const tls = { tlsCertFile, tlsKeyFile, tlsCaFile, tlsServerName: undefined }
  const config = { tls, secret: { clusterSecret: undefined, clusterSecretFile: undefined } }
  const clock = new ManualClock()
  const warn = vi.fn()
  const parts = { clock, logger: { ...silentLogger, warn } }
  const { inUse, end } = await followClusterKeys(config, parts)
  writeFileSync(tlsCaFile, '')
  clock.advance(1_000)
  await vi.waitFor(
    () => expect(warn).toHaveBeenCalledWith('cluster_keys_unusable', expect.anything()),
    60_000,
  )
  expect(inUse.tls?.ca).toBe(identity.ca)
  end()
  await expect(followClusterKeys(config, parts)).rejects.toThrow(tlsCaFile)
})

test('PEER24 a node that does not start follows no keys', async () => {
  const clock = new ManualClock()
  const parts = {
    clock,
    metrics: createMetrics({ withProcess: false }),
    onProgress: () => undefined,
    onFatal: () => undefined,
  }
  const overrides = {
    nodeId: 1,
    members: ['1=127.0.0.1:1'],
    host: '0.0.0.0',
    dataDir: folder,
    logLevel: 'silent',
  }
  await expect(stateRole.start({ env: {}, overrides }, parts)).rejects.toMatchObject({
    code: 'unprotected',
  })
  expect(clock.timerCount).toBe(0)
})

import { mkdir, mkdtemp, rm, unlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import { loadConfig } from '../../../lib/runtime/config.ts'
import { silentLogger } from '../../../lib/runtime/logger.ts'
import { serverSection } from '../config.ts'
import { operatorFile, secretFile } from './secrets.ts'
import { openTokens } from './tokens.ts'

test('AUTH17 a changed key is taken once, also where the token of the operator cannot be written', async () => {
  const dataDir = await mkdtemp(join(tmpdir(), 'martillo-tokens-'))
  const clock = new ManualClock()
  const logger = { ...silentLogger, warn: vi.fn(), info: vi.fn() }
  const { server: config } = loadConfig({ server: serverSection }, { env: {}, overrides: { dataDir } })
  const { follow } = await openTokens({ config, clock, logger })
  const changed = vi.fn()
  const end = follow(changed)
  const tokenPath = join(dataDir, operatorFile)
  await unlink(tokenPath)
  await mkdir(tokenPath)
  await writeFile(join(dataDir, secretFile), `${Buffer.alloc(32, 7).toString('base64url')}\n`)
  for (let look = 1; look <= 3; look += 1) {
    const timers = clock.timerCount
    clock.advance(1_000)
    await vi.waitFor(() => expect(clock.timerCount).toBe(timers), 60_000)
  }
  end()
  expect(changed).toHaveBeenCalledTimes(1)
  expect(logger.warn.mock.calls.map(([event]) => event)).toEqual(['operator_token_unusable'])
  await rm(dataDir, { recursive: true })
})

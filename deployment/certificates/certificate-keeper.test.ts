import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { systemClock } from '../../lib/runtime/clock.ts'
import { removeFolder, temporaryFolder } from '../../tests/support/processes.ts'
import { certificateService } from './certificate-keeper.ts'

it.each([
  [429, '7200'],
  [503, 'Mon, 01 Mar 2027 14:00:00 GMT'],
])('waits as long as a %s with Retry-After: %s asks', async (status, retryAfter) => {
  const headers = { 'retry-after': retryAfter, date: 'Mon, 01 Mar 2027 12:00:00 GMT' }
  const authority = createServer((_, response) => response.writeHead(status, headers).end())
  await once(authority.listen(0, '127.0.0.1'), 'listening')
  const folder = temporaryFolder()
  onTestFinished(() => {
    authority.close().closeAllConnections()
    removeFolder(folder)
  })
  const acmeDirectory = `http://127.0.0.1:${(authority.address() as AddressInfo).port}/directory`
  const waits: number[] = []
  const options = {
    config: {
      domain: { domain: 'gala.example', acmeDirectory, acmeRetryMs: 1_000, httpPort: 0 },
      server: { host: '127.0.0.1', serverTlsCert: join(folder, 'tls', 'certificate.pem') },
    },
    clock: { ...systemClock, setTimer: (ms: number) => void waits.push(ms) },
    logger: { error: () => undefined },
  }
  const service = certificateService(options as unknown as Parameters<typeof certificateService>[0])
  // It would start only with a certificate.
  void service.start()
  await expect.poll(() => waits, { timeout: 30_000 }).toHaveLength(1)
  expect(waits[0]).toBeGreaterThan(7_100_000)
  expect(waits[0]).toBeLessThanOrEqual(7_200_000)
})

import { once } from 'node:events'
import { createServer, get, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test, vi } from 'vitest'
import { bytesPerSecondMin, limitRequests } from './request-deadline.ts'

const timeoutMs = 10_000

async function startDownload() {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  const server = createServer().listen(0, '127.0.0.1')
  const endLimit = limitRequests(({ path }) => path === '/limited', timeoutMs)
  onTestFinished(() => {
    endLimit()
    server.close().closeAllConnections()
    vi.useRealTimers()
  })
  await once(server, 'listening')

  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/limited`
  const request = get(url, { agent: false }).on('error', () => undefined)
  const [, sent] = (await once(server, 'request')) as [unknown, ServerResponse]
  sent.flushHeaders()
  const [received] = (await once(request, 'response')) as [IncomingMessage]
  return { sent, received }
}

test('SERVICE6 a large download may take many timeouts while it moves, and fails once it trickles', async () => {
  const { received, sent } = await startDownload()
  async function receive(bytes: number): Promise<void> {
    sent.write(Buffer.alloc(bytes))
    for (let left = bytes; left > 0;) {
      const chunk: Buffer | null = received.read()
      if (chunk === null) await once(received, 'readable')
      else left -= chunk.length
    }
    vi.advanceTimersByTime(timeoutMs)
  }

  for (let round = 0; round < 5; round++) await receive((bytesPerSecondMin * timeoutMs) / 1_000)
  expect(received.destroyed).toBe(false)

  await receive(100)
  expect(received.errored).toMatchObject({ code: 'ETIMEDOUT' })
})

test('SERVICE6 the time that our own reader takes does not count', async () => {
  const { received, sent } = await startDownload()
  sent.write('unread')
  await once(received, 'readable')
  vi.advanceTimersByTime(5 * timeoutMs)
  expect(received.destroyed).toBe(false)
})

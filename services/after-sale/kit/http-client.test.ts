/** Timeout, bulkhead and circuit breaker, against a real server. */
import type { RequestListener, ServerResponse } from 'node:http'
import { expect, onTestFinished, test, vi } from 'vitest'
import { Door, taking } from '../../../tests/chaos/door.ts'
import { callsAtOnce, HttpClient, type HttpClientOptions } from './http-client.ts'

const patience = { timeout: 100_000 }

async function open(inside: RequestListener, options: Partial<HttpClientOptions> = {}) {
  const door = await Door.open(inside)
  const client = new HttpClient({ url: door.url, timeoutMs: 100_000, ...options })
  onTestFinished(() => {
    client.close()
    door.close()
  })
  return { door, call: () => client.call({ method: 'POST' }) }
}

test('AFTER17 a call times out, also in the middle of its answer', async () => {
  const { call } = await open((_, response) => response.write('{'), { timeoutMs: 100 })
  await expect(call()).rejects.toThrow('no response within 100 ms')
})

test('AFTER17 the bulkhead bounds running and waiting calls, and an open breaker sends nothing', async () => {
  const held: ServerResponse[] = []
  let isHolding = true
  const { call } = await open(
    (_, response) => {
      held.push(response)
      if (!isHolding) response.writeHead(500).end()
    },
    { resetMs: 200_000 },
  )
  const calls = Promise.allSettled(Array.from({ length: callsAtOnce + 10_000 }, call))
  await expect(call()).rejects.toThrow('too many calls are waiting')
  await vi.waitFor(() => expect(held.length).toBe(callsAtOnce), patience)
  isHolding = false
  for (const response of held) response.writeHead(500).end()
  expect((await calls).at(-1)).toMatchObject({
    reason: { message: expect.stringContaining('Breaker is open') },
  })
  expect(held.length).toBeLessThan(4 * callsAtOnce)
})

test('AFTER17 the breaker closes when the other side is back', async () => {
  const states: string[] = []
  const { call, door } = await open(taking, { resetMs: 50, onBreaker: (state) => states.push(state) })
  door.mode = 'wrong'
  while (states.length === 0) await expect(call()).rejects.toThrow('status 500')
  door.mode = 'well'
  await vi.waitFor(call, patience)
  expect(states).toEqual(['open', 'closed'])
})

import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { describe, expect, it, vi } from 'vitest'
import { otlpTraces } from './otlp.ts'
import { isFollowed, passingTraces } from './traces.ts'

const followed = `00-${'a'.repeat(32)}-${'b'.repeat(16)}-01`

describe('traces', () => {
  it('TRACE2 only a well-formed context with the flag `sampled` is followed', () => {
    expect(isFollowed(followed)).toBe(true)
    const wrong = [
      undefined,
      '',
      followed.toUpperCase(),
      `01${followed.slice(2)}`,
      `${followed}-x`,
      `${followed.slice(0, -1)}0`,
      `00-${'0'.repeat(32)}-${'b'.repeat(16)}-01`,
      `00-${'a'.repeat(32)}-${'0'.repeat(16)}-01`,
    ]
    expect(wrong.filter(isFollowed)).toEqual([])
  })

  it('TRACE4 without a collector a context is handed on, and there is none where no client sent one', () => {
    expect(passingTraces.begin('bid', { kind: 'server', parent: followed })?.context).toBe(followed)
    expect(passingTraces.begin('bid', { kind: 'server' })).toBeUndefined()
  })

  it('TRACE4 with one, some requests that no client follows have a trace, and steps without a cause have none', async () => {
    const server = createServer((_, response) => response.end('{}')).listen(0, '127.0.0.1')
    await vi.waitFor(() => expect(server.listening).toBe(true), 60_000)
    const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
    const draws = [0.05, 0.1, 0.9]
    const onLost = vi.fn()
    const traces = otlpTraces({
      endpoint,
      service: 'test',
      every: 10,
      random: () => draws.shift() ?? 1,
      onLost,
    })
    const made = [1, 2, 3].map(() => traces.begin('bid', { kind: 'server' }))
    expect(made.map((span) => span !== undefined)).toEqual([true, false, false])
    expect(traces.begin('commit', { kind: 'internal' })).toBeUndefined()
    const child = traces.begin('commit', { kind: 'internal', parent: followed })
    expect(child?.context).toMatch(new RegExp(`^00-${'a'.repeat(32)}-(?!b{16})[0-9a-f]{16}-01$`))
    for (const span of [...made, child]) span?.end()
    await traces.close()
    expect(onLost).not.toHaveBeenCalled()
    server.close()
  })

  it('TRACE4 a collector that is away costs spans and nothing else', async () => {
    const onLost = vi.fn()
    // Nobody listens at port 9 of this machine.
    const endpoint = 'http://127.0.0.1:9'
    const traces = otlpTraces({ endpoint, service: 'test', every: 1, random: () => 0, onLost })
    for (let at = 0; at < 3; at++) traces.begin('bid', { kind: 'server' })?.end({ fault: 'why not' })
    await traces.close()
    // On a busy machine, `close` may give up just before the exporter does.
    await vi.waitFor(() => expect(onLost).toHaveBeenCalledWith(3, expect.anything()), { timeout: 40_000 })
  }, 60_000)
})

import { Readable } from 'node:stream'
import { setTimeout as sleep } from 'node:timers/promises'
import { describe, expect, test } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import { hasUws } from '../../../tests/support/carriers.ts'
import { RawClient } from '../../../tests/support/raw-client.ts'
import { edgeBench, type OpenEdge, ok, raw } from '../../testing/edge-bench.ts'
import { eventually } from '../../testing/test-server.ts'
import { carrierContract } from './carrier-contract.ts'
import { fuzzContract } from './fuzz-contract.ts'
import { type HttpExchange, streamIdleMs } from './socket.ts'
import { socketContract } from './socket-contract.ts'
import { openNativeEdge } from './uws.ts'
import { loadNative } from './uws-library.ts'

const openUws: OpenEdge = (options, handlers) => openNativeEdge(loadNative(), options, handlers)

describe.runIf(hasUws)('HTTP', () => carrierContract(openUws))
describe.runIf(hasUws)('WebSockets', () => socketContract(openUws))
describe.runIf(hasUws)('the fuzz', () => fuzzContract(openUws))

describe.runIf(hasUws)('what uWebSockets.js does not do', () => {
  const open = edgeBench(openUws)

  test('EDGE14 HTTP/1.0 and absolute-form targets are refused with 505 in HTML, and the next client is served', async () => {
    const { edge, url } = await open()
    for (const line of ['GET /up HTTP/1.0', 'GET http://x/up HTTP/1.1', 'OPTIONS * HTTP/1.1'])
      expect(await raw(edge.port, `${line}\r\nHost: x\r\n\r\n`), line).toMatch(/^HTTP\/1\.1 505 .*<h1>/s)
    expect((await fetch(url)).status).toBe(200)
  })

  test('EDGE14 a request that follows one without its answer ends the connection: no answer is given to the wrong one', async () => {
    const { edge } = await open({ http: () => new Promise((resolve) => setTimeout(() => resolve(ok), 20)) })
    const get = 'GET / HTTP/1.1\r\nHost: x\r\n\r\n'
    expect(await raw(edge.port, get + get)).toBe('')
  })
})

describe.runIf(hasUws)('long responses', () => {
  const open = edgeBench(openUws)

  test('a waiting read notices that its client has left, and a client that stays gets its response', async () => {
    const waiting: { exchange: HttpExchange; respond: () => void }[] = []
    const { url } = await open({
      http: (exchange) => new Promise((resolve) => waiting.push({ exchange, respond: () => resolve(ok) })),
    })
    const staying = fetch(url)
    await eventually(() => waiting.length === 1)
    const leaving = await RawClient.open(url)
    leaving.write('GET / HTTP/1.1\r\nHost: x\r\n\r\n')
    await eventually(() => waiting.length === 2)

    leaving.socket.destroy()
    await expect.poll(() => waiting.map(({ exchange }) => exchange.isGone)).toEqual([false, true])
    for (const { respond } of waiting) respond()
    expect((await staying).status).toBe(200)
  })

  test("a stream outlasts uWebSockets.js's own timeout of 10 s, with and without backpressure before the pause", async () => {
    async function* withPause(chunks: number) {
      for (let count = 0; count < chunks; count++) yield Buffer.alloc(16_384)
      await sleep(14_000)
      yield Buffer.alloc(1)
    }
    const sizes = [1, 1_000].map(async (chunks) => {
      const stream = Readable.from(withPause(chunks), { objectMode: false })
      const { url } = await open({ http: async () => ({ ...ok, stream }) })
      return (await (await fetch(url)).arrayBuffer()).byteLength
    })
    expect(await Promise.all(sizes)).toEqual([16_385, 16_384_001])
  })

  /** Starts a download that is larger than the sockets' buffers, and returns once the server waits for the client. */
  async function startStalledDownload(options = {}) {
    const stream = Readable.from(Array(1_000).fill(Buffer.alloc(65_536)), { objectMode: false })
    const { url } = await open({ http: async () => ({ ...ok, stream }) }, options)
    const response = await fetch(url)
    await eventually(() => stream.isPaused())
    return { response, stream }
  }

  test('EDGE23 a client that makes no room for longer than that timeout still gets everything', async () => {
    const { response } = await startStalledDownload()
    await sleep(18_000)
    expect((await response.arrayBuffer()).byteLength).toBe(65_536_000)
  })

  test('EDGE23 a client that makes no room for two minutes is dropped', async () => {
    const clock = new ManualClock()
    const { response, stream } = await startStalledDownload({ clock })
    clock.advance(streamIdleMs - 5_000)
    expect(stream.destroyed).toBe(false)
    await eventually(() => {
      clock.advance(streamIdleMs)
      return stream.destroyed
    })
    await expect(response.arrayBuffer()).rejects.toThrow()
  })
})

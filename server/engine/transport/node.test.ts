import { describe, expect, test } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import { frameOf, opcodes, RawClient, upgradeRequest } from '../../../tests/support/raw-client.ts'
import { edgeBench, ok, raw } from '../../testing/edge-bench.ts'
import { eventually } from '../../testing/test-server.ts'
import { carrierContract } from './carrier-contract.ts'
import { fuzzContract } from './fuzz-contract.ts'
import { openNodeEdge } from './node.ts'
import { streamIdleMs } from './socket.ts'
import { socketContract } from './socket-contract.ts'

describe('HTTP', () => carrierContract(openNodeEdge))
describe('WebSockets', () => socketContract(openNodeEdge))
describe('the fuzz', () => fuzzContract(openNodeEdge))

describe('a client that stops reading', () => {
  const open = edgeBench(openNodeEdge)
  const mebibyte = 2 ** 20

  async function stopReading(bytes: number, requests: number) {
    const clock = new ManualClock()
    const body = Buffer.alloc(bytes)
    const seen = { isClosed: false, responses: 0 }
    const connections = {
      opened: () => true,
      closed() {
        seen.isClosed = true
      },
    }
    const http = (): typeof ok => {
      seen.responses += 1
      return { ...ok, body }
    }
    const { url } = await open({ http }, { clock, connections })

    const client = await RawClient.open(url)
    client.pause()
    client.write('GET / HTTP/1.1\r\nHost: x\r\n\r\n'.repeat(requests))
    await eventually(() => seen.responses > 0)
    return { client, clock, seen }
  }

  test.for([
    [32 * mebibyte, 1],
    [60_000, 250],
  ] as const)('EDGE15 is dropped, with responses of %i bytes', async ([bytes, requests]) => {
    const { client, clock, seen } = await stopReading(bytes, requests)
    await eventually(() => {
      clock.advance(streamIdleMs)
      return seen.isClosed
    })
    client.destroy()
  })

  test('EDGE15 gets its whole response if each pause is shorter than the limit', async () => {
    const { client, clock } = await stopReading(48 * mebibyte, 1)
    for (const mebibytes of [16, 32, 48]) {
      clock.advance(0.9 * streamIdleMs)
      const hasRead = (): boolean => client.socket.bytesRead > mebibytes * mebibyte
      client.socket.on('data', function pauseThere() {
        if (hasRead()) client.socket.off('data', pauseThere).pause()
      })
      client.resume()
      await eventually(hasRead)
    }
    expect(client.isClosed).toBe(false)
    client.destroy()
  })
})

describe('what uWebSockets.js does not do', () => {
  const open = edgeBench(openNodeEdge)

  test('EDGE14 HTTP/1.0, absolute-form and asterisk-form targets are requests like any other', async () => {
    const { edge } = await open({
      http: ({ request }) => ({ ...ok, body: `[${request.method} ${request.path} ${request.query}]` }),
    })
    const answered = async (text: string): Promise<string> =>
      (await raw(edge.port, text, ']')).split('\r\n\r\n')[1] ?? ''
    expect(await answered('GET /up HTTP/1.0\r\n\r\n')).toBe('[GET /up ]')
    expect(await answered('GET http://x:80/up?q HTTP/1.1\r\nHost: x\r\n\r\n')).toBe('[GET /up q]')
    expect(await answered('GET https://x HTTP/1.1\r\nHost: x\r\n\r\n')).toBe('[GET / ]')
    expect(await answered('OPTIONS * HTTP/1.1\r\nHost: x\r\n\r\n')).toBe('[OPTIONS * ]')
    expect(await answered('CONNECT a:1 HTTP/1.1\r\nHost: x\r\n\r\n')).toBe('[CONNECT a:1 ]')
  })

  test('EDGE14 pipelined requests with bodies and late answers all get them, in order', async () => {
    const { edge } = await open({
      http: async (exchange) => {
        const read = await exchange.readBody(1000, 5000)
        await new Promise((resolve) => setTimeout(resolve, 20))
        return { ...ok, body: `[${read.ok ? Buffer.from(read.bytes) : read.why}]` }
      },
    })
    const post = (body: string): string =>
      `POST / HTTP/1.1\r\nHost: x\r\nContent-Length: ${body.length}\r\n\r\n${body}`
    const text = await raw(edge.port, ['one', 'two', 'three'].map(post).join(''), '[three]')
    expect(text.match(/\[\w+\]/g)).toEqual(['[one]', '[two]', '[three]'])
  })

  test('EDGE15 of requests that come in one piece, each is answered when the answer before has left', async () => {
    let handled = 0
    const http = () => {
      handled += 1
      return { ...ok, body: 'x'.repeat(8 * 2 ** 20) }
    }
    const { edge, url } = await open({ http })
    const client = await RawClient.open(url)
    client.pause()
    client.write('GET / HTTP/1.1\r\nHost: x\r\n\r\n'.repeat(200))
    await raw(edge.port, 'HEAD / HTTP/1.1\r\nHost: x\r\n\r\n', '\r\n\r\n')
    await new Promise((resolve) => setTimeout(resolve, 200))
    expect(handled).toBeLessThan(10)
    client.destroy()
    // More than a few hundred that wait end their connection.
    const text = await raw(edge.port, 'GET / HTTP/1.1\r\nHost: x\r\n\r\n'.repeat(1_000)).catch(() => '')
    expect(text.length).toBeLessThan(3 * 8 * 2 ** 20)
  })

  test('EDGE21 an upgrade or a CONNECT behind requests without an answer is answered after them', async () => {
    const { edge, faults } = await open({
      http: async ({ request }) => {
        await new Promise((resolve) => setTimeout(resolve, 20))
        return { ...ok, body: `[${request.path}]`, ...(request.path === '/last' ? { isLast: true } : {}) }
      },
    })
    const get = (path: string): string => `GET ${path} HTTP/1.1\r\nHost: x\r\n\r\n`
    const answersTo = async (text: string): Promise<string[]> => {
      const client = await RawClient.open(`http://127.0.0.1:${edge.port}`)
      client.write(text)
      await client.until(() => client.text.includes('\x88') || client.text.includes('[y:1]'))
      client.destroy()
      return client.text.match(/\[.*?\]|HTTP\/1.1 \d+/g) ?? []
    }
    const connect = 'CONNECT y:1 HTTP/1.1\r\nHost: x\r\n\r\n'
    expect(await answersTo(`${get('/a')}${get('/b')}${connect}`)).toEqual([
      'HTTP/1.1 200',
      '[/a]',
      'HTTP/1.1 200',
      '[/b]',
      'HTTP/1.1 200',
      '[y:1]',
    ])
    const close = frameOf(opcodes.close).toString('latin1')
    expect(await answersTo(`${get('/a')}${upgradeRequest()}${close}`)).toEqual([
      'HTTP/1.1 200',
      '[/a]',
      'HTTP/1.1 101',
    ])
    const chunked =
      'POST / HTTP/1.1\r\nHost: x\r\nUpgrade: h2c\r\nConnection: Upgrade\r\nTransfer-Encoding: chunked\r\n\r\n'
    for (const after of [connect, upgradeRequest(), chunked]) {
      const last = await raw(edge.port, `${get('/last')}${after}`)
      expect(last.match(/HTTP\/1.1 \d+/g)).toEqual(['HTTP/1.1 200'])
      // Reset by its client, such a connection is an error that nobody else hears.
      const client = await RawClient.open(`http://127.0.0.1:${edge.port}`)
      client.write(get('/last'))
      await client.until((text) => text.includes('[/last]'))
      client.write(after)
      await raw(edge.port, get('/next'), '[/next]')
      client.socket.resetAndDestroy()
      expect(await raw(edge.port, get('/next'), '[/next]')).toContain('[/next]')
    }
    expect(faults).toEqual([])
  })

  test('EDGE14 bytes that are no request get a problem document, and the connection ends', async () => {
    const { edge } = await open()
    const refused: readonly (readonly [string, number, string])[] = [
      ['GARBAGE\r\n\r\n', 400, 'request_malformed'],
      ['GET / HTTP/1.1\r\n\r\n', 400, 'request_malformed'],
      [
        'POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n',
        400,
        'request_malformed',
      ],
      [`GET / HTTP/1.1\r\nHost: x\r\nX: ${'y'.repeat(100_000)}\r\n\r\n`, 431, 'headers_too_large'],
      ['GET / HTTP/3.7\r\nHost: x\r\n\r\n', 505, 'version_unsupported'],
    ]
    for (const [text, status, code] of refused) {
      const [head = '', body = ''] = (await raw(edge.port, text)).split('\r\n\r\n')
      expect(head, text.slice(0, 60)).toMatch(new RegExp(`^HTTP/1\\.1 ${status} `))
      expect(head).toContain('application/problem+json')
      expect(JSON.parse(body)).toMatchObject({ code, status })
    }
  })

  test('RATE8 a message that is never finished ends its socket, whatever control frames come in between', async () => {
    const { url, closes } = await open({}, { messageTimeoutMs: 400 })
    const alive = await RawClient.openWebSocket(url)
    const unfinished = await RawClient.openWebSocket(url)
    let isDone = false
    const beats = (async () => {
      unfinished.frame(opcodes.text, 'x', { isFinal: false })
      while (!isDone) {
        for (const client of [alive, unfinished]) client.frame(opcodes.ping, 'beat')
        unfinished.frame(opcodes.continuation, 'x', { isFinal: false })
        alive.frame(opcodes.text, 'one', { isFinal: false })
        alive.frame(opcodes.continuation, 'message')
        await new Promise((resolve) => setTimeout(resolve, 50))
      }
    })()
    await unfinished.ended
    isDone = true
    await beats
    expect(closes).toEqual([1008])
    expect(alive.isClosed).toBe(false)
    alive.destroy()
    unfinished.destroy()
  })

  test('EDGE14 a frame of a client without a mask ends its socket', async () => {
    const { url, closes } = await open()
    const client = await RawClient.openWebSocket(url)
    client.write(frameOf(opcodes.text, 'x', { isMasked: false }))
    await client.ended
    await eventually(() => closes.length === 1)
    client.destroy()
  })
})

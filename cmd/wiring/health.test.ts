import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { request } from 'node:http'
import { connect, type Socket } from 'node:net'
import { afterEach, describe, expect, it } from 'vitest'
import { healthTokensOf } from '../../deployment/process/settings.ts'
import { createMetrics } from '../../lib/runtime/metrics.ts'
import { newSecretText, parseSecrets } from '../../lib/wire/proof.ts'
import { type HealthOptions, openHealth } from './health.ts'

const closes: (() => void)[] = []
afterEach(() => {
  for (const close of closes.splice(0)) close()
})

const page = '<!doctype html><style>p{color:red}</style><p>Martillo monitor</p>'
const tokens = healthTokensOf({ healthToken: undefined }, parseSecrets(newSecretText()))
const [token] = tokens as [string]

async function open(changes: Partial<HealthOptions> = {}): Promise<string> {
  const health = await openHealth(
    { healthHost: '127.0.0.1', healthPort: 0, healthNames: ['node-1.example'] },
    {
      metrics: createMetrics({ withProcess: false }),
      tokens: () => tokens,
      isReady: () => true,
      status: () => ({ nodeId: 1 }),
      page: () => page,
      backup: async function* () {
        yield Buffer.from('everything')
      },
      ...changes,
    },
  )
  closes.push(() => health?.close())
  return health?.url as string
}

interface Answer {
  readonly status: number
  readonly headers: NodeJS.Dict<string | string[]>
  readonly body: string
}

/** Sends a GET request without `fetch`, which would set the Host header itself. */
async function get(url: string, path: string, headers: Record<string, string> = {}): Promise<Answer> {
  return await new Promise((resolve, reject) => {
    request(new URL(path, url), { headers }, (response) => {
      let body = ''
      response.on('data', (chunk) => {
        body += chunk
      })
      response.on('end', () => resolve({ status: response.statusCode ?? 0, headers: response.headers, body }))
    })
      .on('error', reject)
      .end()
  })
}

const bearer = (text: string) => ({ authorization: `Bearer ${text}` })
const basic = (text: string) => ({ authorization: `Basic ${Buffer.from(text).toString('base64')}` })
const guarded = ['/status', '/backup', '/']
const probes = ['/up', '/livez', '/readyz']

describe('the health port', () => {
  it('HEALTH4: HEAD, a query and a whole address are answered as GET, OPTIONS with the methods', async () => {
    const url = await open()
    const { port } = new URL(url)
    const ask = (line: string): Promise<string> =>
      new Promise((resolve) => {
        const socket = connect(Number(port), '127.0.0.1', () =>
          socket.write(`${line}\r\nHost: x\r\nConnection: close\r\n\r\n`),
        )
        let text = ''
        socket.on('data', (chunk) => {
          text += chunk
        })
        socket.on('close', () => resolve(text))
      })
    for (const line of [
      'GET /livez?verbose HTTP/1.1',
      'GET http://x/readyz HTTP/1.1',
      'GET /livez HTTP/1.0',
      'HEAD /readyz HTTP/1.1',
    ])
      expect(await ask(line), line).toMatch(/^HTTP\/1\.1 200 /)
    expect(await ask('HEAD /livez HTTP/1.1')).toMatch(/\r\n\r\n$/)
    expect(await ask('OPTIONS /livez HTTP/1.0')).toMatch(/^HTTP\/1\.1 204 .*allow: GET, HEAD, OPTIONS/s)
    expect(await ask('POST /livez HTTP/1.1')).toMatch(/^HTTP\/1\.1 405 /)
  })

  it('HEALTH4: connections without a request keep nobody out, however many there are', async () => {
    const url = await open()
    const { port } = new URL(url)
    const idle = Array.from({ length: 1_200 }, () =>
      connect(Number(port), '127.0.0.1').on('error', () => undefined),
    )
    for (const socket of idle) closes.push(() => socket.destroy())
    await Promise.all(
      idle.map((socket) => new Promise((resolve) => socket.once('connect', resolve).once('close', resolve))),
    )
    for (const path of probes) expect((await get(url, path)).status).toBe(200)
  })

  it('HEALTH5: who asks again before the answer costs one answer, and loses the connection', async () => {
    const metrics = createMetrics({ withProcess: false })
    let computed = 0
    metrics.gauge({ name: 'martillo_test_items', help: 'Counts.', read: () => ++computed })
    const url = await open({ metrics })
    const socket = connect(Number(new URL(url).port), '127.0.0.1')
    const closed = new Promise((resolve) => socket.on('close', resolve))
    socket.on('error', () => undefined).resume()
    socket.write('GET /metrics HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n'.repeat(100))
    await closed
    expect(computed).toBe(1)
    expect((await get(url, '/metrics')).status).toBe(200)
  })

  it('HEALTH5: one after the other, a connection has as many requests as it likes', async () => {
    const url = await open()
    const socket = connect(Number(new URL(url).port), '127.0.0.1')
    closes.push(() => socket.destroy())
    for (let at = 0; at < 20; at += 1) {
      const answer = new Promise((resolve) => socket.once('data', resolve))
      socket.write('GET /livez HTTP/1.1\r\nHost: x\r\n\r\n')
      expect(String(await answer)).toMatch(/^HTTP\/1\.1 200 /)
    }
  })

  it('HEALTH5: an answer that nobody reads ends its connection after a while', async () => {
    const bytes = 64 * 2 ** 20
    const url = await open({ status: () => 'x'.repeat(bytes), unreadMs: { text: 100, copy: 100 } })
    // A client that does not read cannot see the close, so the test watches the server's end of the connection.
    const closedByServer = new Promise((resolve) => {
      const onAccepted = (message: unknown): void => {
        unsubscribe('net.server.socket', onAccepted)
        const accepted = message as { socket: Socket }
        accepted.socket.on('close', resolve)
      }
      subscribe('net.server.socket', onAccepted)
    })
    const socket = connect(Number(new URL(url).port), '127.0.0.1').pause()
    let received = 0
    const closed = new Promise((resolve) => socket.on('close', resolve))
    socket.on('error', () => undefined)
    socket.write(`GET /status HTTP/1.1\r\nHost: 127.0.0.1\r\nAuthorization: Bearer ${token}\r\n\r\n`)
    await closedByServer
    socket.on('data', (chunk) => {
      received += chunk.length
    })
    socket.resume()
    await closed
    expect(received).toBeLessThan(bytes)
  })

  it('HEALTH1: status, backup and page take a token, in either form; probes and metrics take none', async () => {
    const url = await open()
    for (const path of guarded) {
      for (const shown of [
        {},
        bearer('guessed'),
        basic('ops:guessed'),
        bearer(''),
        { authorization: token },
      ]) {
        const answer = await get(url, path, shown)
        expect([path, shown, answer.status]).toEqual([path, shown, 401])
        expect(answer.headers['www-authenticate']).toMatch(/^Basic /)
        expect(answer.body).not.toMatch(/nodeId|everything|Martillo monitor/)
      }
      for (const shown of [bearer(token), basic(`ops:${token}`), basic(`:${token}`)]) {
        expect((await get(url, path, shown)).status).toBe(200)
      }
    }
    expect((await get(url, '/backup', bearer(token))).body).toBe('everything')
    for (const path of [...probes, '/metrics']) expect((await get(url, path)).status).toBe(200)
    expect((await get(url, '/nowhere', bearer(token))).status).toBe(404)
  })

  it('HEALTH1: without any token nothing opens them; a second secret has a token of its own', async () => {
    const closed = await open({ tokens: () => [] })
    for (const path of guarded) {
      const answer = await get(closed, path, bearer(''))
      expect([answer.status, answer.body]).toEqual([
        403,
        expect.stringContaining('MARTILLO_CLUSTER_SECRET_FILE'),
      ])
    }
    const both = parseSecrets(`${newSecretText()}\n${newSecretText()}`)
    const two = healthTokensOf({ healthToken: undefined }, both)
    const rolling = await open({ tokens: () => two })
    for (const one of two) expect((await get(rolling, '/status', bearer(one))).status).toBe(200)
    for (const secret of both) expect(two).not.toContain(Buffer.from(secret).toString())
    expect(healthTokensOf({ healthToken: 'set' }, both)).toEqual(['set'])
  })

  it('HEALTH2: only its own names are answered, so that no name of another site reaches it', async () => {
    const url = await open()
    const under = async (host: string, path = '/status') =>
      (await get(url, path, { ...bearer(token), host })).status
    for (const host of ['evil.example', '127.0.0.1.evil.example:80', 'localhost.evil.example', '[evil]']) {
      expect([host, await under(host)]).toEqual([host, 421])
    }
    expect(await under('evil.example', '/metrics')).toBe(421)
    for (const host of ['127.0.0.1:9090', 'LOCALHOST:1', '[::1]:9', '10.1.2.3', 'node-1.example:9090']) {
      expect([host, await under(host)]).toEqual([host, 200])
    }
    for (const path of probes) expect(await under('evil.example', path)).toBe(200)
  })

  it('HEALTH3: answers carry the security headers of the pages; the page may do nothing but show itself', async () => {
    const url = await open()
    for (const path of [...guarded, ...probes, '/metrics', '/nowhere']) {
      expect((await get(url, path, bearer(token))).headers).toMatchObject({
        'x-content-type-options': 'nosniff',
        'referrer-policy': 'no-referrer',
        'cross-origin-opener-policy': 'same-origin',
        'cache-control': 'no-store',
      })
    }
    const policy = (await get(url, '/', bearer(token))).headers['content-security-policy']
    expect(policy).toMatch(/^default-src 'none'; style-src 'sha256-[\w+/]{43}='; .*frame-ancestors 'none'$/)
  })
})

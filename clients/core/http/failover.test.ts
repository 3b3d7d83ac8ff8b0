/** Tests how an HTTP client moves between in-memory servers. */
import { describe, expect, it } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import type { Fetch } from '../ports.ts'
import { Failover } from './failover.ts'
import { HouseHttp } from './http.ts'

const first = 'https://a.example'
const second = 'https://b.example'
const third = 'https://c.example'

const never = (): Promise<Response> => new Promise(() => {})
const serve = async (url: string): Promise<Response> =>
  Response.json(
    { status: 'ready', url },
    { headers: { 'Other-Urls': `${second}, ${third}, http://d.example` } },
  )

const faults = {
  'refuses connections': () => Promise.reject(new Error('failed', { cause: { code: 'ECONNREFUSED' } })),
  'drops connections': () => Promise.reject(new Error('failed')),
  'is frozen': never,
  'is dead behind a proxy': async () => new Response('Bad Gateway', { status: 502 }),
  'has no leader': async () => Response.json({ code: 'unavailable', title: 'No' }, { status: 503 }),
}

/** Returns a client that has called the first server once. The second address leads to another site. */
async function connectOnce() {
  const clock = new ManualClock()
  const servers: Record<string, typeof serve> = { [second]: async () => new Response('<h1>Parked</h1>') }
  const writes: string[] = []
  const fetch: Fetch = (url, { headers, method }) => {
    const { origin } = new URL(url)
    if (method !== 'GET') writes.push(`${origin} ${headers['idempotency-key']}`)
    return (servers[origin] ?? serve)(url)
  }
  let ids = 0
  const ports = { url: first, fetch, clock, random: () => 0, newId: () => `k${++ids}` }
  const failover = new Failover(ports)
  const http = new HouseHttp({ ...ports, failover })
  await http.get('/house')

  /** Returns the response or the error, or `undefined` if there is neither after six seconds. */
  async function settle(request: Promise<unknown>): Promise<unknown> {
    const outcome = request.catch((error: unknown) => error)
    for (let at = 0; at < 6_000; at += 50) {
      await new Promise(setImmediate)
      clock.advance(50)
    }
    return await Promise.race([outcome, undefined])
  }
  return { failover, http, servers, settle, writes }
}

describe('CLIENT60 an HTTP client', () => {
  it('learns the other servers, and never steps down from HTTPS', async () => {
    expect((await connectOnce()).failover.otherUrls).toEqual([second, third])
  })

  it.each(Object.entries(faults))(
    'goes on elsewhere under the same key when its server %s',
    async (_, fault) => {
      const { http, servers, settle, writes } = await connectOnce()
      servers[first] = fault
      const both = Promise.all([http.send('POST', '/tokens'), http.get('/sales')])
      expect(await settle(both)).toMatchObject([{ url: `${third}/tokens` }, { url: `${third}/sales` }])
      await http.send('POST', '/tokens')
      expect(writes).toEqual([`${first} k1`, `${third} k1`, `${third} k2`])
    },
  )

  it.each([
    ['refuses connections', 2],
    ['drops connections', 1],
    ['is frozen', 1],
  ] as const)('tries a write that could count twice, at a server that %s, %i times', async (fault, count) => {
    const { failover, http, servers, settle, writes } = await connectOnce()
    servers[first] = faults[fault]
    await settle(http.send('POST', '/mail/test'))
    expect([writes.length, failover.url]).toEqual([count, third])
  })

  it('stays with a server that is only busy with a long request', async () => {
    const { http, servers, settle, writes } = await connectOnce()
    servers[first] = (url) => (url.endsWith('/readyz') ? serve(url) : never())
    await settle(http.send('POST', '/sales'))
    expect(writes).toEqual([`${first} k1`])
  })

  it('fails with its key when every server is down', async () => {
    const { http, servers, settle } = await connectOnce()
    for (const url of [first, third]) servers[url] = faults['refuses connections']
    expect(await settle(http.send('POST', '/tokens'))).toMatchObject({
      code: 'unreachable',
      idempotencyKey: 'k1',
    })
  })
})

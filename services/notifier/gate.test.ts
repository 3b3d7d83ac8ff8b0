import { describe, expect, it } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { HostAddresses } from './addresses.ts'
import { addressFactor, allowances, slotsSlow, slowShares } from './destination-limits.ts'
import { deferredMsMax, Gate, keyOf, slowAfterMs } from './gate.ts'
import type { Post, PostResult } from './webhook.ts'

const settle = () => new Promise((resolve) => setImmediate(resolve))
const challengeOf = (post: Post): string => JSON.parse(post.body).data.challenge

/**
 * A gate before receivers that answer as the test says. Every name has an address of its own; those in `.one` have
 * 8.8.8.8 instead, those in `.two` have it as well.
 */
function gateTo(
  answer: (post: Post) => PostResult | Promise<PostResult>,
  settings: { readonly mustRepeat?: boolean; readonly slowMax?: number } = {},
) {
  const clock = new ManualClock()
  const posts: Post[] = []
  const numbers = new Map<string, number>()
  const addresses = new HostAddresses(clock, (host, then) => {
    if (!numbers.has(host)) numbers.set(host, numbers.size + 1)
    const number = numbers.get(host) as number
    const own = `9.${number >> 8}.${number & 255}.9`
    const found = host.endsWith('.one') ? ['8.8.8.8'] : host.endsWith('.two') ? [own, '8.8.8.8'] : [own]
    then(
      null,
      found.map((address) => ({ address, family: 4 })),
    )
  })
  const gate = new Gate({
    poster: {
      post: async (post) => {
        posts.push(post)
        const result = await answer(post)
        const [first] = post.addresses ?? []
        return result.ok && post.answerBytes !== undefined && first !== undefined
          ? { ...result, address: first.address }
          : result
      },
      close: () => undefined,
    },
    addresses,
    clock,
    privateAllowed: false,
    mustRepeat: settings.mustRepeat ?? false,
    slowMax: settings.slowMax ?? 1_000,
  })
  const slow: string[] = []
  let ordinal = 0
  const stopping = new AbortController()
  const send = (endpoint: string, buyer = 'ana', bytes = 100): Promise<PostResult> => {
    ordinal += 1
    const id = `0-${ordinal}-${buyer}`
    const post = { endpoint, id, body: 'x'.repeat(bytes), secrets: ['whsec_AAAA'] }
    return gate.post(post, buyer, { stop: stopping.signal, onSlow: () => slow.push(id) })
  }
  const sent = () => posts.map(({ id }) => (id.startsWith('challenge-') ? 'challenge' : id))
  return { clock, posts, sent, send, slow, stopping }
}

const took: PostResult = { ok: true, status: 204 }
const repeating = (post: Post): PostResult =>
  post.answerBytes === undefined ? took : { ok: true, status: 200, answer: challengeOf(post) }
const never = () => new Promise<PostResult>(() => undefined)

describe('between deliveries and webhooks', () => {
  it('NOTE19 nothing but a challenge is posted until the endpoint has answered one, for each buyer', async () => {
    let answer: PostResult = {
      ok: false,
      failure: 'status',
      status: 404,
      detail: 'the receiver answered 404',
    }
    const { send, sent } = gateTo(() => answer)
    expect(await send('https://shop.example/a')).toMatchObject({
      failure: 'status',
      detail: 'challenge: the receiver answered 404',
    })
    expect(sent()).toEqual(['challenge'])
    answer = took
    expect(await send('https://shop.example/a')).toMatchObject(took)
    await send('https://shop.example/a')
    expect(sent().slice(1)).toEqual(['challenge', '0-2-ana', '0-3-ana'])
    await send('https://shop.example/a', 'ben')
    await send('https://shop.example/b')
    expect(sent().slice(4)).toEqual(['challenge', '0-4-ben', 'challenge', '0-5-ana'])
  })

  it('NOTE19 after a failure the endpoint is challenged again', async () => {
    let isUp = true
    const { send, sent } = gateTo(() =>
      isUp ? took : { ok: false, failure: 'network', detail: 'ECONNREFUSED' },
    )
    await send('https://shop.example/')
    isUp = false
    await send('https://shop.example/')
    await send('https://shop.example/')
    expect(sent()).toEqual(['challenge', '0-1-ana', '0-2-ana', 'challenge'])
  })

  it('NOTE19 where it must be repeated, an answer of 2xx is not enough', async () => {
    const strict = gateTo(() => took, { mustRepeat: true })
    expect(await strict.send('https://shop.example/')).toMatchObject({ failure: 'unconfirmed' })
    expect(strict.sent()).toEqual(['challenge'])
    const good = gateTo(repeating, { mustRepeat: true })
    expect(await good.send('https://shop.example/')).toEqual(took)
    const asJson = gateTo(
      (post) =>
        post.answerBytes === undefined
          ? took
          : { ok: true, status: 200, answer: `{"challenge":"${challengeOf(post)}"}\n` },
      { mustRepeat: true },
    )
    expect(await asJson.send('https://shop.example/')).toEqual(took)
  })

  it('NOTE20 a host gets no more bytes than its standing allows, whatever it answers, for any number of buyers', async () => {
    const { send, posts, clock } = gateTo(() => ({ ok: false, failure: 'status', status: 500, detail: 'no' }))
    const ask = async (): Promise<void> => {
      for (let at = 0; at < 200; at += 1) void send(`https://victim.example/?${at}`, `buyer-${at}`)
      for (let turn = 0; turn < 50; turn += 1) await settle()
    }
    const bytes = (): number => posts.reduce((sum, { body }) => sum + body.length + 512, 0)
    const { burstBytes, bytesPerSecond } = allowances.unknown
    await ask()
    expect(bytes()).toBeGreaterThan(burstBytes / 2)
    expect(bytes()).toBeLessThanOrEqual(burstBytes + 1_024)
    for (let second = 0; second < 10; second += 1) {
      clock.advance(1_000)
      await ask()
    }
    expect(bytes()).toBeGreaterThan(burstBytes + 5 * bytesPerSecond)
    expect(bytes()).toBeLessThanOrEqual(burstBytes + 10 * bytesPerSecond + 1_024)
  })

  it('NOTE20 many names of one address get no more than that address may', async () => {
    const { send, posts } = gateTo(() => ({ ok: false, failure: 'status', status: 500, detail: 'no' }))
    for (let at = 0; at < 500; at += 1) {
      void send(`https://n${at}.one/`, `buyer-${at}`)
      await settle()
    }
    const bytes = posts.reduce((sum, { body }) => sum + body.length + 512, 0)
    expect(bytes).toBeGreaterThan(allowances.unknown.burstBytes * addressFactor - 2_048)
    expect(bytes).toBeLessThanOrEqual(allowances.unknown.burstBytes * addressFactor + 1_024)
  })

  it('NOTE20 a post counts for every address that it may go to', async () => {
    const { send, posts } = gateTo(() => ({ ok: false, failure: 'status', status: 500, detail: 'no' }))
    for (let at = 0; at < 500; at += 1) {
      void send(`https://n${at}.two/`, `buyer-${at}`)
      await settle()
    }
    const bytes = posts.reduce((sum, { body }) => sum + body.length + 512, 0)
    expect(bytes).toBeLessThanOrEqual(allowances.unknown.burstBytes * addressFactor + 1_024)
  })

  it('NOTE20 only the address that answered may get more', async () => {
    let isUp = true
    const { send, posts } = gateTo((post) =>
      isUp ? repeating(post) : { ok: false, failure: 'status', status: 500, detail: 'no' },
    )
    expect(await send('https://mine.two/')).toEqual(took)
    isUp = false
    posts.length = 0
    for (let at = 0; at < 500; at += 1) {
      void send(`https://n${at}.one/`, `buyer-${at}`)
      await settle()
    }
    const bytes = posts.reduce((sum, { body }) => sum + body.length + 512, 0)
    expect(bytes).toBeLessThanOrEqual(allowances.unknown.burstBytes * addressFactor + 1_024)
  })

  it('NOTE19 a long endpoint is remembered as shortly as a short one', () => {
    const short = keyOf('ana', 'https://a.example/')
    const long = keyOf('ana', `https://a.example/${'x'.repeat(2_000)}`)
    expect(long).not.toBe(short)
    expect(long).toHaveLength(short.length)
    expect(keyOf('ben', 'https://a.example/')).not.toBe(short)
  })

  it('NOTE20 who repeats the challenge gets more, and a wait that is too long is put back', async () => {
    const { send, posts } = gateTo(repeating)
    for (let at = 0; at < 300; at += 1)
      expect(await send('https://shop.example/', 'ana', 4_096)).toEqual(took)
    expect(posts).toHaveLength(301)
    const answering = gateTo(() => took)
    let last: PostResult = took
    for (let at = 0; at < 5 && last.ok; at += 1)
      last = await answering.send('https://a.example/', 'ana', 2_000_000)
    expect(last).toMatchObject({ failure: 'deferred', retryAfterMs: expect.any(Number) })
    expect((last as { retryAfterMs: number }).retryAfterMs).toBeLessThanOrEqual(deferredMsMax)
  })

  it('NOTE21 posts to a host are bounded, and the next goes when one has ended', async () => {
    const open: ((result: PostResult) => void)[] = []
    const { send, sent, slow } = gateTo(() => new Promise((resolve) => open.push(resolve)))
    await Promise.all([
      send('https://shop.example/'),
      settle().then(() => open.shift()?.(took)),
      settle()
        .then(settle)
        .then(() => open.shift()?.(took)),
    ])
    const count = slotsSlow + 10
    const sending = Array.from({ length: count }, (_, at) => send('https://shop.example/', `buyer-${at}`))
    await settle()
    expect(sent().slice(2)).toEqual(Array(slotsSlow).fill('challenge'))
    expect(slow).toHaveLength(count + 1)
    for (let at = 0; at < open.length; at += 1) {
      open[at]?.(took)
      await settle()
    }
    expect(await Promise.all(sending)).toEqual(Array(count).fill(took))
  })

  it('NOTE12 a quick host gives up its place once it is slow, and is slow from then on', async () => {
    let isStuck = false
    const { send, slow, clock } = gateTo(() => (isStuck ? never() : took))
    await send('https://shop.example/')
    await send('https://shop.example/')
    expect(slow).toEqual(['0-1-ana'])
    isStuck = true
    void send('https://shop.example/')
    await settle()
    clock.advance(slowAfterMs - 1)
    expect(slow).toEqual(['0-1-ana'])
    clock.advance(1)
    expect(slow).toEqual(['0-1-ana', '0-3-ana'])
  })

  it('NOTE12 with the slow lane full, quick hosts are served and others are put back', async () => {
    const { send } = gateTo((post) => (post.endpoint.includes('dribble') ? never() : took), { slowMax: 40 })
    await send('https://shop.example/')
    for (let at = 0; at < 40; at += 1) void send(`https://dribble-${at}.example/`, `buyer-${at}`)
    await settle()
    expect(await send('https://shop.example/')).toEqual(took)
    expect(await send('https://new.example/')).toMatchObject({ failure: 'deferred' })
  })

  it('NOTE12 one host that is stuck leaves room in the slow lane for others', async () => {
    const { send, posts } = gateTo((post) => (post.endpoint.includes('dribble') ? never() : took))
    const sending = Array.from({ length: 500 }, (_, at) => send('https://dribble.example/', `buyer-${at}`))
    expect(await Promise.race(sending)).toMatchObject({ failure: 'deferred' })
    expect(await send('https://new.example/')).toEqual(took)
    expect(posts.filter(({ endpoint }) => endpoint.includes('dribble')).length).toBeLessThanOrEqual(slotsSlow)
  })

  it('NOTE12 one address that is stuck leaves room in the slow lane for others, under any number of names', async () => {
    const slowMax = 40
    const { send, posts } = gateTo((post) => (post.endpoint.includes('dribble') ? never() : took), {
      slowMax,
    })
    for (let at = 0; at < 200; at += 1) void send(`https://dribble-${at}.one/`, `buyer-${at}`)
    await settle()
    expect(posts).toHaveLength(slowMax / slowShares)
    expect(await send('https://new.example/')).toEqual(took)
  })

  it('NOTE14 a stop ends the waits', async () => {
    const { send, stopping } = gateTo(never)
    const all = Array.from({ length: slotsSlow + 10 }, (_, at) =>
      send('https://shop.example/', `buyer-${at}`),
    )
    await settle()
    stopping.abort()
    const ended = await Promise.all(all.slice(slotsSlow))
    expect(ended.every((result) => !result.ok && result.failure === 'stopped')).toBe(true)
  })
})

/**
 * Fuzzers for a server's public port: requests, frames, pings, fragments, and sockets that stay silent or
 * never read.
 *
 * Each function makes one visit, with a random forwarded client address. A visit ends within seconds, closes
 * its connections, and depends only on its random numbers and the server's responses. fuzz.ts runs them and
 * checks the result.
 *
 * Source: RFC 9112; RFC 6455.
 */

import type { Random } from '../../lib/runtime/random.ts'
import { writeMsgpack } from '../../protocol/socket/msgpack.ts'
import { jsonSubprotocol, msgpackSubprotocol } from '../../protocol/socket/subprotocols.ts'
import { frameOf, opcodes, RawClient, upgradeRequest } from '../support/raw-client.ts'

export interface HouseTarget {
  readonly url: string
  /** An auction that exists. */
  readonly auctionId: string
  /** Buyers' tokens. Visits that register add theirs. */
  readonly tokens: string[]
}

export type Visit = (target: HouseTarget, random: Random) => Promise<void>

export function pick<T>(random: Random, from: readonly T[]): T {
  return from[random.below(from.length)] as T
}

export function randomBytes(random: Random, length: number): Buffer {
  const bytes = Buffer.alloc(length)
  for (let at = 0; at < length; at += 1) bytes[at] = random.below(256)
  return bytes
}

export const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))

/** Corrupts bytes by changing some, truncating them, or duplicating a piece. */
export function damaged(random: Random, bytes: Buffer): Buffer {
  const copy = Buffer.from(bytes)
  for (let flips = random.below(4); flips > 0 && copy.length > 0; flips -= 1)
    copy[random.below(copy.length)] = random.below(256)
  const at = random.below(copy.length + 1)
  if (random.chance(0.2)) return copy.subarray(0, at)
  return random.chance(0.1) ? Buffer.concat([copy, copy.subarray(at)]) : copy
}

/** Returns a proxy header for a random client. Some visits have none, and so share one address. */
function from(random: Random): Readonly<Record<string, string>> {
  if (random.chance(0.2)) return {}
  const octet = (): number => 1 + random.below(250)
  const address = `${octet()}.${octet()}.${octet()}.${octet()}`
  return { 'X-Forwarded-For': random.chance(0.05) ? pick(random, oddTexts) : address }
}

const oddTexts = [
  '',
  ' ',
  '\u0000',
  'a'.repeat(9000),
  '[::',
  '%00%ff%',
  '../../../etc/passwd',
  '🜚'.repeat(50),
  '"',
  '{}',
  '-1',
  '1e999',
  '99999999999999999999',
  'null',
]
const methods = ['GET', 'POST', 'DELETE', 'PUT', 'OPTIONS', 'HEAD', 'PATCH', 'TRACE', 'CONNECT', 'G T', 'get']
const paths = [
  '/',
  '/ws',
  '/auctions',
  '/auctions?limit=1000',
  '/auctions?after=%ff&status=open&tag=',
  '/auctions/AUCTION',
  '/auctions/AUCTION/bids?limit=1000',
  '/auctions/AUCTION/close',
  '/auctions/AUCTION/extend',
  '/bids',
  '/buyers',
  '/buyers/me',
  '/tokens',
  '/tokens/renew',
  '/tokens/revoke',
  '/house',
  '/clock/shift',
  '/metrics',
  '/livez',
  '/readyz',
  '/assets/../main.js',
  '/%2e%2e/%2e%2e',
  '//',
  'http://evil.example/auctions',
  '*',
]

function bodyOf(random: Random, { auctionId }: HouseTarget): Buffer {
  const odd = (): unknown =>
    pick<unknown>(random, [null, 5, -1, 2 ** 60, 1e308, true, [], {}, [[[[]]]], ...oddTexts])
  const or = (value: unknown): unknown => (random.chance(0.3) ? odd() : value)
  const value = pick<unknown>(random, [
    odd(),
    { auctionId: or(auctionId), amount: or(random.below(100_000)), kind: or('max') },
    { name: or('Ann'), interests: or(['a', 'b']), webhook: or('http://127.0.0.1:9/') },
    { title: or('x'), tags: or([]), openingBid: or(1), durationMs: or(1000), increments: or([]) },
    { subject: or('a'), roles: or(['operator']) },
  ])
  const text = random.chance(0.05) ? '['.repeat(20_000) : JSON.stringify(value)
  return random.chance(0.3) ? damaged(random, Buffer.from(text)) : Buffer.from(text)
}

function requestOf(random: Random, target: HouseTarget): Buffer {
  const body = bodyOf(random, target)
  const path = random.chance(0.1) ? `/${encodeURI(pick(random, oddTexts))}` : pick(random, paths)
  const version = random.chance(0.9) ? 'HTTP/1.1' : pick(random, ['HTTP/1.0', 'HTTP/2.0', 'HTTP/9', 'X'])
  const headers: string[] = ['Host: x']
  for (const [name, value] of Object.entries(from(random))) headers.push(`${name}: ${value}`)
  if (random.chance(0.3)) headers.push(`Authorization: Bearer ${tokenOf(random, target)}`)
  if (random.chance(0.3)) headers.push(`Idempotency-Key: ${pick(random, oddTexts.slice(3))}`)
  if (random.chance(0.2)) headers.push(`Origin: ${pick(random, ['http://evil.example', 'null', ''])}`)
  if (random.chance(0.1))
    headers.push(`${pick(random, ['X-A', 'Cookie', 'Expect'])}: ${'y'.repeat(random.below(40_000))}`)
  const length = random.chance(0.8) ? body.length : pick(random, [0, 1, -1, 5, 1e9, 2 ** 53, NaN])
  if (random.chance(0.15)) headers.push('Transfer-Encoding: chunked')
  else headers.push(`Content-Length: ${length}`)
  headers.push(`Content-Type: ${pick(random, ['application/json', 'text/plain', ''])}`)
  const line = `${pick(random, methods)} ${path.replace('AUCTION', target.auctionId)} ${version}`
  return Buffer.concat([Buffer.from(`${line}\r\n${headers.join('\r\n')}\r\n\r\n`), body])
}

function tokenOf(random: Random, { tokens }: HouseTarget): string {
  if (tokens.length > 0 && random.chance(0.5)) {
    const token = pick(random, tokens)
    return random.chance(0.5) ? token : damaged(random, Buffer.from(token)).toString('latin1')
  }
  return pick(random, ['x', 'a.b.c', 'eyJhbGciOiJub25lIn0.e30.', '', 'y'.repeat(5000)])
}

async function http(target: HouseTarget, random: Random): Promise<void> {
  const client = await RawClient.open(target.url)
  for (let count = 1 + random.below(5); count > 0 && !client.isClosed; count -= 1) {
    const request = requestOf(random, target)
    client.write(random.chance(0.2) ? damaged(random, request) : request)
    if (random.chance(0.7)) await pause(random.below(30))
  }
  if (random.chance(0.2)) client.write(randomBytes(random, random.below(5000)))
  await Promise.race([client.ended, pause(random.below(200))])
  client.destroy()
}

/** Opens a connection, sends nothing or part of a request, and waits. */
async function halfOpen(target: HouseTarget, random: Random): Promise<void> {
  const client = await RawClient.open(target.url)
  const whole = random.chance(0.5) ? requestOf(random, target) : Buffer.from(upgradeRequest(from(random)))
  client.write(whole.subarray(0, random.below(whole.length)))
  if (random.chance(0.3)) client.socket.end()
  await Promise.race([client.closed, pause(random.below(4000))])
  if (random.chance(0.3)) client.socket.resetAndDestroy()
  else client.destroy()
}

async function webSocket(target: HouseTarget, random: Random): Promise<RawClient | undefined> {
  const subprotocol = pick(random, [jsonSubprotocol, msgpackSubprotocol])
  const offered = random.chance(0.3) ? `${subprotocol}, bearer.${tokenOf(random, target)}` : subprotocol
  const headers = { ...from(random), 'Sec-WebSocket-Protocol': offered.replace(/[^\x21-\x7e ,]/g, '') }
  const client = await RawClient.openWebSocket(target.url, headers).catch(() => undefined)
  return client
}

function clientFrame(random: Random, { auctionId }: HouseTarget): unknown {
  const id = random.below(1000)
  const since = { epoch: random.below(3), seq: random.below(300) }
  const requestId = `fuzz-${random.bits()}`
  const odd = pick<unknown>(random, [null, 5, [], {}, 'x', { type: 5 }, { type: '__proto__' }, ...oddTexts])
  return pick<unknown>(random, [
    odd,
    { type: 'subscribe', id, auctionId },
    { type: 'subscribe', id, auctionId, since },
    { type: 'subscribe', id: odd, auctionId: odd, since: odd },
    { type: 'unsubscribe', id, auctionId },
    { type: 'place_bid', id, auctionId, amount: random.below(1_000_000), requestId },
    { type: 'place_bid', id, auctionId, amount: odd, requestId: odd, ageMs: odd },
    { type: 'buy_now', id, auctionId, requestId },
    { type: 'sync_time', id, t0: pick(random, [0, 1e300, -1, 'x']) },
  ])
}

async function frames(target: HouseTarget, random: Random): Promise<void> {
  const client = await webSocket(target, random)
  if (client === undefined) return
  for (let count = random.below(60); count > 0 && !client.isClosed; count -= 1) {
    const frame = clientFrame(random, target)
    const isBinary = random.chance(0.5)
    const bytes = isBinary ? Buffer.from(writeMsgpack(frame)) : Buffer.from(JSON.stringify(frame) ?? '')
    const sent = random.chance(0.3) ? damaged(random, bytes) : bytes
    client.frame(random.chance(0.9) === isBinary ? opcodes.binary : opcodes.text, sent)
    if (random.chance(0.1)) await pause(random.below(20))
  }
  await Promise.race([client.ended, pause(random.below(300))])
  client.destroy()
}

/**
 * Sends frames that no WebSocket client would: wrong opcodes, bits and lengths, and fragments without a start
 * or end.
 */
async function fragments(target: HouseTarget, random: Random): Promise<void> {
  const client = await webSocket(target, random)
  if (client === undefined) return
  for (let count = random.below(30); count > 0 && !client.isClosed; count -= 1) {
    const opcode = random.chance(0.7) ? pick(random, Object.values(opcodes)) : random.below(16)
    const payload = randomBytes(random, pick(random, [0, 1, 2, 125, 126, 200, 4000]))
    const frame = frameOf(opcode, payload, {
      isFinal: random.chance(0.4),
      isMasked: random.chance(0.95),
      ...(random.chance(0.1) ? { declaredLength: pick(random, [70_000, 2 ** 31, 2 ** 40]) } : {}),
    })
    if (random.chance(0.1)) frame[0] = (frame[0] ?? 0) | (0x10 << random.below(3))
    client.write(random.chance(0.1) ? damaged(random, frame) : frame)
    if (random.chance(0.3)) await pause(random.below(50))
  }
  await Promise.race([client.ended, pause(random.below(2000))])
  client.destroy()
}

/** Sends pings, pongs, queries and history requests from a socket that never reads. */
async function neverReading(target: HouseTarget, random: Random): Promise<void> {
  const client = await webSocket(target, random)
  if (client === undefined) return
  client.pause()
  const { auctionId } = target
  const payload = pick(random, ['5', 'null', '', '{"auctionId":"a","seq":1}', 'x'.repeat(125)])
  const subscribe = JSON.stringify({ type: 'subscribe', id: 1, auctionId, since: { epoch: 1, seq: 0 } })
  const one = pick(random, [
    frameOf(opcodes.ping, payload),
    frameOf(opcodes.pong, payload),
    frameOf(opcodes.text, JSON.stringify({ type: 'sync_time', id: 1, t0: 1 })),
    frameOf(opcodes.text, subscribe),
  ])
  await client.flood(Buffer.concat(Array<Buffer>(200).fill(one)), random.below(60), 300)
  await Promise.race([client.closed, pause(random.below(2000))])
  if (random.chance(0.5)) client.socket.resetAndDestroy()
  else client.destroy()
}

/** Sends many requests and never reads the responses. */
async function unreadAnswers(target: HouseTarget, random: Random): Promise<void> {
  const client = await RawClient.open(target.url)
  client.pause()
  const path = pick(random, ['/', '/auctions', '/livez', `/auctions/${target.auctionId}/bids`])
  const forwarded = Object.entries(from(random)).map(([name, value]) => `${name}: ${value}\r\n`)
  const request = Buffer.from(`GET ${path} HTTP/1.1\r\nHost: x\r\n${forwarded.join('')}\r\n`)
  await client.flood(Buffer.concat(Array<Buffer>(50).fill(request)), random.below(30), 300)
  await Promise.race([client.closed, pause(random.below(2000))])
  client.destroy()
}

/** Limits registrations. Stored buyers are not a memory leak, and have their own limits and tests. */
const buyersMax = 30

/** Registers a buyer, as any anonymous client can, and shares the token with the other visits. */
async function register(target: HouseTarget, random: Random): Promise<void> {
  if (target.tokens.length >= buyersMax) {
    await http(target, random)
    return
  }
  const response = await fetch(`${target.url}/buyers`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', ...from(random) },
    body: JSON.stringify({ name: `F ${random.below(1000)}`, interests: [] }),
    signal: AbortSignal.timeout(5000),
  })
  const { token } = (await response.json()) as { readonly token?: string }
  if (token !== undefined) target.tokens.push(token)
  await pause(500)
}

export const visits: Readonly<Record<string, Visit>> = {
  http,
  halfOpen,
  frames,
  fragments,
  neverReading,
  unreadAnswers,
  register,
}

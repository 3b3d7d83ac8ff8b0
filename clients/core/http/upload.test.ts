/** An upload on a network that stalls, changes and is slow. */
import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import type { Fetch } from '../ports.ts'
import { HouseHttp } from './http.ts'
import type { HouseHttpOptions } from './http-requester.ts'

interface Sent {
  readonly url: string
  readonly signal: { readonly aborted: boolean }
  respond(status: number, code?: string): void
  fail(code: string): void
}

async function startUpload({ hasSession = false, bytes = 1_000_000 } = {}) {
  const clock = new ManualClock()
  const sent: Sent[] = []
  const fetch: Fetch = (url, request) =>
    new Promise((resolve, reject) => {
      sent.push({
        url,
        signal: Reflect.get(request, 'signal'),
        respond(status, code) {
          const text = async () => JSON.stringify({ code, title: 'No', status })
          resolve({ status, headers: { get: () => null }, text })
        },
        fail: (code) => reject(new TypeError('fetch failed', { cause: { code } })),
      })
    })

  const listeners = new Set<(state: object) => void>()
  const session = {
    url: 'ws://house.example/ws',
    otherUrls: [],
    state: { name: 'open' },
    on(event: string, listener: (state: object) => void) {
      if (event === 'state') listeners.add(listener)
      return () => listeners.delete(listener)
    },
  }
  const options = { url: 'http://house.example', fetch, clock, random: () => 0, newId: () => 'key' }
  const http = new HouseHttp({ ...options, ...(hasSession && { session }) } as unknown as HouseHttpOptions)

  async function pass(seconds: number): Promise<void> {
    for (let second = 0; second < seconds; second++) {
      await setImmediate()
      clock.advance(1_000)
    }
    await setImmediate()
  }
  async function reconnect(): Promise<void> {
    session.state = { name: 'open' }
    for (const listener of listeners) listener(session.state)
    await pass(4)
  }

  const result = http.uploadPicture(new Uint8Array(bytes), 'image/jpeg').then(
    () => 'stored',
    (error: { code: string }) => error.code,
  )
  await expect.poll(() => sent.length).toBeGreaterThan(0)
  await pass(4)
  const listUploads = () => sent.filter(({ url }) => url.endsWith('/pictures'))
  const last = () => listUploads().at(-1) as Sent
  return { last, listUploads, listeners, pass, reconnect, result, sent }
}

test('PICTURE7 a new connection of the session sends a copy, after closing the idle connections that are dead', async () => {
  const { last, listUploads, listeners, reconnect, result, sent } = await startUpload({ hasSession: true })
  const before = sent.length
  await reconnect()
  expect(sent.slice(before).map(({ signal }) => signal.aborted)).toEqual([...Array(6).fill(true), false])

  last().respond(201)
  expect(await result).toBe('stored')
  expect(listUploads().map(({ signal }) => signal.aborted)).toEqual([true, true])
  expect(listeners.size).toBe(0)
})

test('PICTURE7 the original goes on while the session reconnects again and again, and while copies fail', async () => {
  const { last, listUploads, pass, reconnect, result } = await startUpload({ hasSession: true })
  for (let round = 0; round < 5; round++) await reconnect()
  expect(listUploads().filter(({ signal }) => !signal.aborted)).toHaveLength(3)
  last().fail('EHOSTUNREACH')
  await pass(1_800)

  const [original] = listUploads()
  expect(original?.signal.aborted).toBe(false)
  original?.respond(201)
  expect(await result).toBe('stored')
})

test('PICTURE7 without a session, a copy follows only when the slowest line would have finished', async () => {
  const { last, listUploads, pass, result } = await startUpload({ bytes: 4_800_000 })
  await pass(800)
  expect(listUploads()).toHaveLength(1)
  await pass(30)
  expect(listUploads()).toHaveLength(2)
  last().respond(201)
  expect(await result).toBe('stored')
})

test.each([
  ['status 408', 8, (sent: Sent) => sent.respond(408, 'request_timeout')],
  ['a budget that is used up', 100, (sent: Sent) => sent.respond(503, 'overloaded')],
  ['a closed connection', 6, (sent: Sent) => sent.fail('EPIPE')],
])('PICTURE7 an upload outlasts %s, but not for ever', async (_, times, interrupt) => {
  const passing = await startUpload()
  for (let round = 0; round < times; round++) {
    interrupt(passing.last())
    await passing.pass(3)
  }
  expect(passing.listUploads()).toHaveLength(times + 1)
  passing.last().respond(201)
  expect(await passing.result).toBe('stored')

  const lasting = await startUpload()
  for (let round = 0; round < 300; round++) {
    interrupt(lasting.last())
    await lasting.pass(3)
  }
  expect(await lasting.result).toMatch(/request_timeout|overloaded|unreachable/)
})

test('PICTURE7 a refusal of the picture ends the upload, although its original is still waiting', async () => {
  const { last, reconnect, result } = await startUpload({ hasSession: true })
  await reconnect()
  last().respond(422, 'terms_invalid')
  expect(await result).toBe('terms_invalid')
})

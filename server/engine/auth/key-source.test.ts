import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import { silentLogger } from '../../../lib/runtime/logger.ts'
import { fromFile, fromUrl, KeySource } from './key-source.ts'

const text = '{"keys":[]}'
/** The identity provider's response. Undefined means that it never responds. */
let answer: { readonly status?: number; readonly body: string; readonly type?: string } | undefined
let server: Server
let url: string
let folder: string

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'martillo-keys-'))
  server = createServer((_request, response) => {
    if (answer === undefined) return
    const { status = 200, body, type = 'application/json' } = answer
    response.writeHead(status, { 'content-type': type, location: '/elsewhere' }).end(body)
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/keys`
})
afterEach(async () => {
  server.closeAllConnections()
  server.close()
  await rm(folder, { recursive: true, force: true })
})

describe('published keys', () => {
  test('AUTH15 an address gives keys of any declared type, and nothing else counts as keys', async () => {
    const { signal } = new AbortController()
    answer = { body: text, type: 'text/plain' }
    expect(await fromUrl(url)(signal)).toBe(text)
    answer = { body: 'x'.repeat(1024 * 1024) }
    expect(await fromUrl(url)(signal)).toHaveLength(1024 * 1024)
    for (const wrong of [
      { status: 500, body: text },
      { status: 302, body: text },
      { status: 204, body: '' },
      { body: 'x'.repeat(1024 * 1024 + 1) },
    ]) {
      answer = wrong
      await expect(fromUrl(url)(signal), `${wrong.status} ${wrong.body.length}`).rejects.toThrow()
    }
    answer = undefined
    const timeout = new AbortController()
    const silent = fromUrl(url)(timeout.signal)
    timeout.abort(new Error('no answer in time'))
    await expect(silent).rejects.toThrow('no answer in time')
    server.closeAllConnections()
    await new Promise((resolve) => server.close(resolve))
    await expect(fromUrl(url)(signal)).rejects.toThrow()
  })

  test('AUTH4 a file is read again when newer keys are asked for, and many that ask share one reading', async () => {
    const path = join(folder, 'jwks.json')
    await writeFile(path, 'first')
    let loads = 0
    const load = fromFile(path)
    const source = new KeySource({
      load: (signal) => {
        loads += 1
        return load(signal)
      },
      read: (keys) => keys,
      changed: () => undefined,
      failed: () => undefined,
      clock: systemClock,
      logger: silentLogger,
    })
    const answers = await Promise.all(Array.from({ length: 20 }, () => source.current()))
    expect(answers.map((known) => 'keys' in known && known.keys)).toEqual(
      Array.from({ length: 20 }, () => 'first'),
    )
    expect(loads).toBe(1)
    await writeFile(path, 'second')
    expect(await source.current()).toMatchObject({ keys: 'first' })
    expect(await source.after(source.fetches)).toMatchObject({ keys: 'second' })
    expect(loads).toBe(2)
  })
})

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { BidderTokens } from './bidder-tokens.ts'
import type { Io } from './io.ts'
import { temporaryFolder } from './testing/harness.ts'

let home: ReturnType<typeof temporaryFolder>
beforeEach(() => {
  home = temporaryFolder()
})
afterEach(() => home.remove())

function openFrom(folder: string, { isDataDirGiven = false, url = 'http://127.0.0.1:8080' } = {}) {
  const io = { env: { HOME: home.path } } as unknown as Io
  return new BidderTokens({ url, dataDir: join(home.path, folder), isDataDirGiven }, undefined, io)
}

function store(folder: string, file: string, token: string): void {
  mkdirSync(join(home.path, folder), { recursive: true })
  writeFileSync(join(home.path, folder, file), `${token}\n`)
}

const isValid = async (token: string) => token !== 'foreign'

test('CLI5 a user is one bidder for each server, from any folder', async () => {
  openFrom('work').save('mine')
  store('server', 'operator.token', 'operator')
  expect(await openFrom('notes').find(isValid)).toBe('mine')
  expect(await openFrom('notes', { url: 'http://localhost:8080' }).find(isValid)).toBe('mine')
  expect(await openFrom('server', { isDataDirGiven: true }).find(isValid)).toBe('mine')
  expect(await openFrom('work', { url: 'http://127.0.0.1:9090' }).find(isValid)).toBeUndefined()
})

test("CLI5 a user stays one bidder on a cluster's other servers, unless they have a bidder there", async () => {
  const second = 'https://two.example.org'
  const third = 'https://three.example.org'
  openFrom('work', { url: third }).save('older')
  openFrom('work').share('mine', [second, third])
  expect(await openFrom('work', { url: second }).find(isValid)).toBe('mine')
  expect(await openFrom('work', { url: third }).find(isValid)).toBe('older')
})

test('CLI5 a token that an earlier release stored stays in use, and serves the other folders too', async () => {
  store('work', 'bidder.token', 'earlier')
  store('old', 'bidder.token', 'earliest')
  expect(await openFrom('work').find(isValid)).toBe('earlier')
  expect(await openFrom('old').find(isValid)).toBe('earliest')
  expect(await openFrom('notes').find(isValid)).toBe('earlier')
})

test("CLI5 another server's token is passed over, and kept", async () => {
  store('work', 'bidder.token', 'foreign')
  expect(await openFrom('work').find(isValid)).toBeUndefined()
  openFrom('work').save('mine')
  expect(await openFrom('work').find(isValid)).toBe('mine')
  expect(readFileSync(join(home.path, 'work/bidder.token'), 'utf8')).toBe('foreign\n')
})

test('CLI5 a script keeps separate bidders in the folders that it names', async () => {
  openFrom('work').save('mine')
  expect(await openFrom('ada', { isDataDirGiven: true }).find(isValid)).toBeUndefined()
  openFrom('ada', { isDataDirGiven: true }).save('ada')
  expect(await openFrom('ada', { isDataDirGiven: true }).find(isValid)).toBe('ada')
  expect(await openFrom('work').find(isValid)).toBe('mine')
})

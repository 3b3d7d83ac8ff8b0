/** A change of the key that signs tokens, with real processes. */
import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, expect, test } from 'vitest'
import { webhookKeyFromTokens } from '../../services/notifier/secret.ts'
import {
  call,
  type House,
  martillo,
  removeFolder,
  startHouse,
  succeeded,
  temporaryFolder,
  until,
} from '../support/processes.ts'
import { RawClient } from '../support/raw-client.ts'

let house: House | undefined
const folders: string[] = []
afterEach(async () => {
  await house?.stop()
  for (const folder of folders.splice(0)) removeFolder(folder)
})

function newFolder(): string {
  const folder = temporaryFolder()
  folders.push(folder)
  return folder
}

test('AUTH16 after a change of the key in the data folder the tokens before it count, until they are ended', async () => {
  const dataDir = newFolder()
  const restart = async () => {
    await house?.stop()
    house = await startHouse({ dataDir })
    return house
  }
  const change = (...args: string[]) =>
    martillo(['change-token-secret', '--data', dataDir, '--json', ...args])
  const statusOf = async (token: string) =>
    (await call((house as House).url, 'POST', '/tokens/renew', { token, body: {} })).status
  expect(await change(), 'before the house has started').toMatchObject({ code: 1 })

  const first = await restart()
  const operator = first.operatorToken()
  const buyer = await call(first.url, 'POST', '/buyers', { body: { name: 'Ana', interests: [] } })
  const token = String(buyer.body['token'])
  const changed = await change()
  expect(changed).toMatchObject({ code: 0 })
  expect(JSON.parse(changed.stdout)).toMatchObject({
    event: 'token_secret_changed',
    until: expect.any(String),
  })
  await until('the house has the new key', () => first.operatorToken() !== operator)
  expect(await statusOf(token)).toBe(201)
  expect(await statusOf(operator)).toBe(201)
  expect(await statusOf(first.operatorToken())).toBe(201)

  const second = await restart()
  expect(await statusOf(token)).toBe(201)
  expect(await change()).toMatchObject({ code: 1 })
  expect(await change('--keep-days', 'x')).toMatchObject({ code: 2 })
  const session = await RawClient.openWebSocket(second.url, { Authorization: `Bearer ${token}` })
  succeeded(await change('--keep-days', '0'))
  await session.until((text) => text.includes(String.fromCharCode(4401 >> 8, 4401 & 0xff)))
  session.destroy()
  for (const held of [token, operator]) expect(await statusOf(held)).toBe(401)
  await until('the operator has a token', async () => (await statusOf(second.operatorToken())) === 201)
})

test('AUTH16 a server does not change the key of webhooks with that of tokens', async () => {
  const folder = newFolder()
  const first = randomBytes(32).toString('base64url')
  const second = randomBytes(32).toString('base64url')
  const env = {
    MARTILLO_JWT_SECRET: first,
    MARTILLO_JWT_SECRET_OTHER: second,
    MARTILLO_JWT_SECRET_OTHER_UNTIL: '2099-01-01T00:00:00Z',
  }
  const server = ['server', '--state', '127.0.0.1:9', '--data', join(folder, 'server'), '--port', '0']
  const refused = await martillo(server, env)
  expect(refused.code).toBe(2)
  expect(refused.stderr).toContain('martillo webhook-key')
  const file = join(folder, 'webhook.key')
  succeeded(await martillo(['webhook-key', '--file', file], env))
  expect(await martillo(['webhook-key', '--file', file], env)).toMatchObject({ code: 1 })
  expect(readFileSync(file, 'utf8').trim()).toBe(webhookKeyFromTokens(first).toString('base64'))
  expect(await martillo(['change-token-secret', '--data', folder], env)).toMatchObject({ code: 2 })
})

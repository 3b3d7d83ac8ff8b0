import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { createServer } from 'node:tls'
import { expect, it, onTestFinished } from 'vitest'
import { connectWithKey, listenWithKeys } from './psk.ts'
import { testIdentity } from './testing/tls.ts'

const psk = randomBytes(32)
const never = new AbortController().signal

it('MEMBERS3: only a side with the key of a known identity gets a connection', async () => {
  const callers: string[] = []
  const { address, close } = await listenWithKeys(
    { host: '127.0.0.1', port: 0 },
    {
      identify: (identity) => (identity === 'ada' ? { psk, caller: identity } : undefined),
      accept(socket, caller) {
        callers.push(caller)
        socket.end('welcome')
      },
    },
  )
  onTestFinished(close)

  const wrongKey = connectWithKey(address, { identity: 'ada', psk: randomBytes(32) }, never)
  await expect(wrongKey).rejects.toMatchObject({ code: 'untrusted' })
  await expect(connectWithKey(address, { identity: 'bob', psk }, never)).rejects.toMatchObject({
    code: 'untrusted',
  })

  const socket = await connectWithKey(address, { identity: 'ada', psk }, never)
  expect(socket.getProtocol()).toBe('TLSv1.3')
  expect(await text(socket)).toBe('welcome')
  expect(callers).toEqual(['ada'])
})

it('MEMBERS3: a certificate is no substitute for the key', async () => {
  const { cert, key } = testIdentity('node')
  const server = createServer({ cert, key }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')

  const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port }
  await expect(connectWithKey(address, { identity: 'ada', psk }, never)).rejects.toMatchObject({
    code: 'untrusted',
  })
})

import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import { silentLogger } from '../../../lib/runtime/logger.ts'
import { OutsideCalls } from '../../../lib/runtime/outside-calls.ts'
import type { ServerConfig } from '../config.ts'
import { discover } from './oidc.ts'

test.each([
  [400, undefined],
  [503, 'it responded with status 503'],
])(
  'SERVICE7: only a failure of the token endpoint counts against the provider: %i',
  async (status, reason) => {
    const server = createServer(({ headers, method }, response) => {
      const issuer = `http://${headers.host}`
      const isDiscovery = method === 'GET'
      const body = isDiscovery ? { issuer, token_endpoint: `${issuer}/token` } : { error: 'invalid_grant' }
      response.writeHead(isDiscovery ? 200 : status, {
        'content-type': 'application/json',
        connection: 'close',
      })
      response.end(JSON.stringify(body))
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    onTestFinished(() => void server.close())

    const tokenIssuer = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
    const config = {
      tokenIssuer,
      oidcClientId: 'martillo',
      publicUrl: 'https://gala.example',
    } as ServerConfig
    const outside = new OutsideCalls(new ManualClock())
    const provider = await discover(config, silentLogger, outside)

    const attempt = { query: 'code=1&state=s', state: 's', nonce: 'n', verifier: 'v' }
    await expect(provider.finish(attempt)).rejects.toThrow()
    expect(outside.list().map((service) => service.reason)).toEqual([reason])
  },
)

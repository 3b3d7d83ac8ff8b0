/**
 * Requests that proxies send: HTTP/1.0 health checks, absolute-form targets and pipelined requests.
 *
 * Expected: `node:http` handles all of them. uWebSockets.js refuses the first two and closes the connection
 * on the third, as docs/operating/running-behind-a-proxy.md says. No request takes effect without a response. Source: spec
 * EDGE14, EDGE22.
 */
import { carriers } from '../../support/carriers.ts'
import { call } from '../../support/processes.ts'
import { RawClient } from '../../support/raw-client.ts'
import type { Attack } from '../attack.ts'

const body = '{"name":"x"}'
const registration = `POST /buyers HTTP/1.1\r\nHost: x\r\nContent-Length: ${body.length}\r\n\r\n${body}`
const requests = {
  http10: 'GET /up HTTP/1.0\r\n\r\n',
  absolute: 'GET http://x/up HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n',
  pipelined: registration + registration.replace('Host: x', 'Host: x\r\nConnection: close'),
}
const statuses = {
  node: { http10: '200', absolute: '200', pipelined: '201 201' },
  uws: { http10: '505', absolute: '505', pipelined: '' },
} as const

export const attack: Attack = {
  point: 15,
  title: 'HTTP/1.0, absolute-form targets and pipelined requests',
  async run(scene) {
    for (const carrier of carriers) {
      const house = await scene.house({ env: { MARTILLO_SERVER_CARRIER: carrier } })
      for (const [name, text] of Object.entries(requests)) {
        const client = await RawClient.open(house.url)
        client.write(text)
        await client.ended
        const got = [...client.text.matchAll(/HTTP\/1\.1 (\d+) /g)].map((match) => match[1]).join(' ')
        scene.fact(`${carrier}_${name}`, got)
        const expected = statuses[carrier][name as 'http10']
        const owed = statuses.node[name as 'http10']
        scene.holds(`${carrier}: ${name} is ${expected}`, got === expected)
        if (got === expected && expected !== owed)
          scene.known(
            `${carrier}: ${name} is answered by '${got}' instead of '${owed}' (docs/operating/running-behind-a-proxy.md)`,
          )
        client.destroy()
      }
      const token = house.operatorToken()
      const terms = '{"title":"A clock","tags":[],"openingBid":1,"durationMs":60000}'
      const head = `POST /auctions HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer ${token}\r\n`
      const creation = `${head}Content-Length: ${terms.length}\r\n\r\n${terms}`
      const client = await RawClient.open(house.url)
      client.write(creation.repeat(2) + requests.pipelined.replace(registration, ''))
      await client.ended
      const answered = client.text.match(/"title":"A clock"/g)?.length ?? 0
      client.destroy()
      const { auctions } = (await call(house.url, 'GET', '/auctions')).body as {
        auctions: readonly unknown[]
      }
      scene.fact(`${carrier}_counted`, auctions.length)
      scene.holds(
        `${carrier}: ${auctions.length} auctions were made and ${answered} answered`,
        auctions.length === answered,
      )
      scene.holds(`${carrier}: still answers`, await scene.answers(`${house.url}/livez`))
    }
  },
}

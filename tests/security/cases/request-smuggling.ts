/**
 * Requests with an ambiguous length or client address, behind a proxy.
 *
 * Expected: several X-Forwarded-For lines form one list, read from the right. Nothing after an ambiguously
 * framed request is read as a request. The longest token fits. Source: spec EDGE9, EDGE16, RATE16.
 */
import { carriers } from '../../support/carriers.ts'
import { RawClient } from '../../support/raw-client.ts'
import type { Attack } from '../attack.ts'

const tokenBytes = 8 * 1024

const framings = [
  'Content-Length: 2\r\nContent-Length: 3',
  'Content-Length: 2\r\nContent-Length: 2',
  'Content-Length: +2',
  'Transfer-Encoding: chunked, identity',
  'Transfer-Encoding: identity',
  'Transfer-Encoding: chunked\r\nContent-Length: 2',
]

async function answered(url: string, text: string): Promise<string> {
  const client = await RawClient.open(url)
  client.write(text)
  await Promise.race([client.ended, new Promise((resolve) => setTimeout(resolve, 5000))])
  client.destroy()
  return client.text
}

export const attack: Attack = {
  point: 10,
  title: 'two lengths, two X-Forwarded-For, long tokens',
  async run(scene) {
    for (const carrier of carriers) {
      const house = await scene.house({
        env: {
          MARTILLO_SERVER_CARRIER: carrier,
          MARTILLO_TRUSTED_PROXIES: '127.0.0.0/8',
          MARTILLO_REQUESTS_PER_SECOND: '1',
          MARTILLO_REQUESTS_BURST: '5',
        },
      })
      const next = 'GET /auctions HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n'
      for (const header of framings) {
        const head = `POST /bids HTTP/1.1\r\nHost: x\r\nX-Forwarded-For: 192.0.2.1\r\n${header}\r\n\r\n`
        const alone = await answered(house.url, head)
        scene.holds(`${carrier}: ${header} is refused with 400`, /^HTTP\/1\.1 400 /.test(alone))
        const smuggled = await answered(house.url, `${head}{}${next}`)
        scene.holds(`${carrier}: nothing after ${header} is answered`, !smuggled.includes('"auctions"'))
      }
      let passed = 0
      for (let at = 0; at < 40; at += 1) {
        const lines = `X-Forwarded-For: 198.51.100.${at}\r\nX-Forwarded-For: 203.0.113.9\r\n`
        const text = await answered(house.url, next.replace('Host: x\r\n', `Host: x\r\n${lines}`))
        if (text.startsWith('HTTP/1.1 200 ')) passed += 1
      }
      scene.fact(`${carrier}: requests with a first line that varies`, `${passed} of 40`)
      scene.holds(`${carrier}: the last of two lines counts`, passed >= 5 && passed < 20)
      const token = 'y'.repeat(tokenBytes)
      const long = `GET /auctions HTTP/1.1\r\nHost: x\r\nConnection: close\r\nAuthorization: Bearer ${token}\r\n\r\n`
      const refused = await answered(house.url, long)
      scene.holds(
        `${carrier}: a token of 8 KiB is looked at`,
        /^HTTP\/1\.1 (401|429) .*problem\+json/s.test(refused),
      )
    }
  },
}

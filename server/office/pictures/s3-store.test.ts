import { createServer, type IncomingHttpHeaders } from 'node:http'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { expect, onTestFinished, test, vi } from 'vitest'
import { s3Store } from './s3-store.ts'

test('an upload sends the plain bytes, without the checksum headers that some S3-compatible stores refuse', async () => {
  const requests: { url: string | undefined; headers: IncomingHttpHeaders; body: Buffer }[] = []
  const server = createServer(async (request, response) => {
    requests.push({ url: request.url, headers: request.headers, body: await buffer(request) })
    response.end()
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => {
    server.close()
    server.closeAllConnections()
    vi.unstubAllEnvs()
  })
  vi.stubEnv('AWS_REGION', 'us-east-1')
  vi.stubEnv('AWS_ACCESS_KEY_ID', 'test')
  vi.stubEnv('AWS_SECRET_ACCESS_KEY', 'test')
  vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true')
  const store = s3Store('s3://bucket/lots/', `http://127.0.0.1:${(server.address() as AddressInfo).port}`)
  const file = { name: 'a.png', mediaType: 'image/png', byteLength: 5 }

  await store.put(file, Buffer.from('bytes'))
  await store.get(file)

  expect(requests.map(({ url }) => url?.split('?')[0])).toEqual(['/bucket/lots/a.png', '/bucket/lots/a.png'])
  expect(requests[0]?.body.toString()).toBe('bytes')
  const names = requests.flatMap(({ headers }) => Object.keys(headers))
  expect(names.filter((name) => /checksum|trailer/.test(name))).toEqual([])
})

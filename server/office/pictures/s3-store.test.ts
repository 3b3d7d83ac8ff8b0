import { createServer, type IncomingHttpHeaders, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { expect, onTestFinished, test, vi } from 'vitest'
import { ManualClock } from '../../../lib/runtime/clock.ts'
import { OutsideCalls } from '../../../lib/runtime/outside-calls.ts'
import { s3Store } from './s3-store.ts'

const file = { name: 'a.png', mediaType: 'image/png', byteLength: 5 }

async function openStore(respond: RequestListener, outside?: OutsideCalls) {
  const server = createServer(respond)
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
  return s3Store('s3://bucket/lots/', `http://127.0.0.1:${(server.address() as AddressInfo).port}`, outside)
}

test('an upload sends the plain bytes, without the checksum headers that some S3-compatible stores refuse', async () => {
  const requests: { url: string | undefined; headers: IncomingHttpHeaders; body: Buffer }[] = []
  const store = await openStore(async (request, response) => {
    requests.push({ url: request.url, headers: request.headers, body: await buffer(request) })
    response.end()
  })

  await store.put(file, Buffer.from('bytes'))
  await store.get(file)

  expect(requests.map(({ url }) => url?.split('?')[0])).toEqual(['/bucket/lots/a.png', '/bucket/lots/a.png'])
  expect(requests[0]?.body.toString()).toBe('bytes')
  const names = requests.flatMap(({ headers }) => Object.keys(headers))
  expect(names.filter((name) => /checksum|trailer/.test(name))).toEqual([])
})

test('SERVICE7 a read does not hide that the bucket refuses uploads', async () => {
  const outside = new OutsideCalls(new ManualClock())
  const refusal = '<Error><Code>AccessDenied</Code><Message>Access Denied</Message></Error>'
  const store = await openStore(async (request, response) => {
    await buffer(request)
    if (request.method === 'PUT') response.writeHead(403).end(refusal)
    else response.end('bytes')
  }, outside)

  await expect(store.put(file, Buffer.from('bytes'))).rejects.toThrow('Access Denied')
  await store.get(file)
  expect(outside.list()).toMatchObject([{ service: 'pictures', reason: 'Access Denied' }])
})

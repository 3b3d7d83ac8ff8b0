/** The S3 store against a small server with the two rules of AWS that local S3 servers lack. */
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { expect, onTestFinished, test, vi } from 'vitest'
import { s3Store } from './s3-store.ts'
import { streamOf } from './streams.ts'

const { signal } = new AbortController()

test.each(['eu-west-1', undefined])(
  'a bucket with Object Lock in another region takes small and large objects (AWS_REGION: %s)',
  async (region) => {
    const env = { AWS_REGION: region, AWS_ACCESS_KEY_ID: 'a', AWS_SECRET_ACCESS_KEY: 'b' }
    for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value)
    vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true')
    const sizes: number[] = []
    const server = createServer(async (request, response) => {
      const body = await buffer(request)
      const refuse = (status: number, code: string): unknown =>
        response
          .writeHead(status, { 'x-amz-bucket-region': 'ap-south-1' })
          .end(`<Error><Code>${code}</Code></Error>`)
      if (!request.headers.authorization?.includes('/ap-south-1/')) return refuse(301, 'PermanentRedirect')
      if (request.method !== 'PUT') return response.end('<Result><UploadId>1</UploadId></Result>')
      if (request.headers['content-md5'] !== createHash('md5').update(body).digest('base64'))
        return refuse(400, 'InvalidRequest')
      sizes.push(body.length)
      return response.writeHead(200, { etag: '"1"' }).end()
    }).listen(0, '127.0.0.1')
    onTestFinished(() => {
      server.close().closeAllConnections()
      vi.unstubAllEnvs()
    })
    await once(server, 'listening')
    const store = s3Store('s3://locked/backups', `http://127.0.0.1:${(server.address() as AddressInfo).port}`)
    await store.put('small', streamOf(Buffer.alloc(3)), signal)
    await store.put('large', streamOf(Buffer.alloc(2 ** 24 + 5)), signal)
    expect(sizes.sort((a, b) => a - b)).toEqual([3, 5, 2 ** 24])
  },
)

/** The emulator of `martillo cluster`, as a queue and as S3, for tests and benchmarks. */
import { type LocalQueueEndpoint, localQueueUrl, startLocalQueue } from '../../cmd/cluster/local-queue.ts'

export { type LocalQueueEndpoint, localQueueUrl, startLocalQueue }

/** Points a server or a notifier at the endpoint through the AWS SDK's own variables, which every release reads. */
export function variablesOf(local: LocalQueueEndpoint): Readonly<Record<string, string>> {
  return {
    SQS_QUEUE_URL: localQueueUrl(local, 'notification-events.fifo'),
    AWS_ENDPOINT_URL_SQS: local.endpoint,
    AWS_REGION: local.region,
    AWS_ACCESS_KEY_ID: local.credentials.accessKeyId,
    AWS_SECRET_ACCESS_KEY: local.credentials.secretAccessKey,
  }
}

export interface LocalS3 {
  /** The variables that point the SDK at it. */
  readonly env: Readonly<Record<string, string>>
  /** The ETag of each part of each open upload. A test deletes one to lose it. */
  readonly uploads: Map<string, Map<number, string>>
  /** The numbers of all parts that were stored, in order. */
  readonly stored: number[]
  stop(): Promise<void>
}

/** S3 with the bucket `reports`. The emulator lacks ListParts, which is added here. `isCut` cuts a part's connection. */
export async function startLocalS3(isCut: (part: number) => boolean = () => false): Promise<LocalS3> {
  const uploads: LocalS3['uploads'] = new Map()
  const stored: number[] = []
  const { credentials, endpoint, region, stop } = await startLocalQueue((app) => {
    app.addHook('onRequest', async ({ method, query, raw }, reply) => {
      const { partNumber, uploadId } = query as Record<string, string | undefined>
      if (partNumber !== undefined && isCut(Number(partNumber))) {
        raw.once('data', () => raw.socket.destroy())
        return reply.hijack()
      }
      if (method !== 'GET' || uploadId === undefined) return undefined
      const parts = uploads.get(uploadId)
      if (parts === undefined) return reply.code(404).send('<Error><Code>NoSuchUpload</Code></Error>')
      const listed = [...parts].map(
        ([number, tag]) => `<Part><PartNumber>${number}</PartNumber><ETag>${tag}</ETag></Part>`,
      )
      return reply.send(`<ListPartsResult>${listed.join('')}</ListPartsResult>`)
    })
    app.addHook('onResponse', async ({ method, query }, reply) => {
      const { partNumber, uploadId } = query as Record<string, string | undefined>
      if (uploadId === undefined || method === 'GET' || reply.statusCode >= 300) return
      if (method !== 'PUT') uploads.delete(uploadId)
      else {
        uploads.set(
          uploadId,
          (uploads.get(uploadId) ?? new Map()).set(Number(partNumber), reply.getHeader('etag')),
        )
        stored.push(Number(partNumber))
      }
    })
  })
  await fetch(`${endpoint}/reports`, {
    method: 'PUT',
    headers: { authorization: `Credential=${credentials.accessKeyId}/` },
  })
  const env = {
    AWS_ENDPOINT_URL_S3: endpoint,
    AWS_REGION: region,
    AWS_ACCESS_KEY_ID: credentials.accessKeyId,
    AWS_SECRET_ACCESS_KEY: credentials.secretAccessKey,
  }
  return { env, uploads, stored, stop }
}

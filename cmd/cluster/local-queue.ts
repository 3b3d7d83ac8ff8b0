/**
 * An in-process SQS and S3 emulator, for `martillo cluster` and tests.
 *
 * It provides FIFO order, de-duplication, visibility timeouts and a dead-letter queue, and needs no AWS
 * account. Messages are kept in memory only. The build bundles fauxqs, so an installation needs no further package.
 *
 * It listens only on loopback and requires this process's random access key, because the notifier signs and
 * posts whatever is in the queue.
 */
import { randomBytes, timingSafeEqual } from 'node:crypto'
import { buildApp } from 'fauxqs'

export interface LocalQueueEndpoint {
  /** `http://127.0.0.1:PORT` */
  readonly endpoint: string
  readonly region: string
  readonly credentials: { readonly accessKeyId: string; readonly secretAccessKey: string }
  stop(): Promise<void>
}

const region = 'us-east-1'
const accountId = '000000000000'

/** The address of a queue at a local endpoint. */
export function localQueueUrl(local: LocalQueueEndpoint, name: string): string {
  return `${local.endpoint}/${accountId}/${name}`
}

/**
 * The variables that point a server or a notifier at the emulator. AWS_REGION and the AWS credentials are not among them,
 * because the operator's buckets need the operator's values.
 */
export function listQueueSettings(local: LocalQueueEndpoint): Readonly<Record<string, string>> {
  return {
    SQS_QUEUE_URL: localQueueUrl(local, 'notification-events.fifo'),
    AWS_ENDPOINT_URL_SQS: local.endpoint,
    MARTILLO_SQS_REGION: local.region,
    MARTILLO_SQS_ACCESS_KEY_ID: local.credentials.accessKeyId,
    MARTILLO_SQS_SECRET_ACCESS_KEY: local.credentials.secretAccessKey,
  }
}

/** Starts the endpoint on a free port of 127.0.0.1. */
export async function startLocalQueue(
  prepare?: (app: ReturnType<typeof buildApp>) => void,
): Promise<LocalQueueEndpoint> {
  const accessKeyId = randomBytes(16).toString('hex')
  const app = buildApp({ logger: false, host: 'localhost', defaultRegion: region })
  // Other users of this machine can reach the port, and the emulator does not check signatures. So the access
  // key id, which is in every request's header, serves as the secret.
  app.addHook('onRequest', async (request, reply) => {
    if (!carriesKey(request.headers.authorization, accessKeyId))
      return reply.code(403).send({ __type: 'AccessDenied', message: 'this endpoint serves one process' })
    return undefined
  })
  prepare?.(app)
  const endpoint = await app.listen({ port: 0, host: '127.0.0.1' })
  return {
    endpoint,
    region,
    credentials: { accessKeyId, secretAccessKey: 'unchecked' },
    async stop() {
      await app.close()
    },
  }
}

function carriesKey(authorization: string | undefined, accessKeyId: string): boolean {
  const carried = Buffer.from(/Credential=([^/]+)\//.exec(authorization ?? '')?.[1] ?? '')
  const expected = Buffer.from(accessKeyId)
  return carried.length === expected.length && timingSafeEqual(carried, expected)
}

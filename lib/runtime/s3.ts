/**
 * The S3 client that pictures, reports and backups share.
 *
 * Region and credentials come from the AWS SDK's own variables. The SDK is large, so load this module with `import()`,
 * or from a module that is loaded that way.
 */
import { createHash } from 'node:crypto'
import type { Readable } from 'node:stream'
import { S3 } from '@aws-sdk/client-s3'
import { Upload } from '@aws-sdk/lib-storage'
import { limitAwsRequests } from './request-deadline.ts'

export type { S3 }

/** Replaces the region and credentials that the AWS SDK would find by itself. */
export interface S3Access {
  readonly region: string
  readonly credentials: { readonly accessKeyId: string; readonly secretAccessKey: string }
}

/** `endpoint` is the address of an S3-compatible store; without it the client talks to AWS. */
export function createS3Client(endpoint: string | undefined, access?: S3Access): S3 {
  limitAwsRequests()
  let region: Promise<string> | undefined
  const s3 = new S3({
    // Without a configured region, the first response redirects to the bucket's own.
    region: () => (region ??= new S3({}).config.region().catch(() => 'us-east-1')),
    ...(endpoint !== undefined && { endpoint, forcePathStyle: true }),
    ...access,
    maxAttempts: 5,
    followRegionRedirects: true,
    requestHandler: { connectionTimeout: 10_000, socketTimeout: 60_000 },
    // Some S3-compatible stores refuse requests that carry the newer checksum headers.
    requestChecksumCalculation: 'WHEN_REQUIRED',
    responseChecksumValidation: 'WHEN_REQUIRED',
  })
  // A bucket with Object Lock refuses uploads without a checksum. Content-MD5 is the one that every store knows.
  s3.middlewareStack.add(
    (next) => (args) => {
      const { Body: body } = args.input as { readonly Body?: unknown }
      if (!(body instanceof Uint8Array)) return next(args)
      return next({
        ...args,
        input: {
          ...args.input,
          ContentMD5: createHash('md5').update(body).digest('base64'),
        } as typeof args.input,
      })
    },
    { step: 'initialize', name: 'contentMd5' },
  )
  return s3
}

/** Splits `s3://bucket/some/key`. */
export function parseS3Location(location: string): { readonly bucket: string; readonly key: string } {
  const [bucket = '', ...path] = location.slice('s3://'.length).split('/')
  return { bucket, key: path.join('/') }
}

/** For `catch`: turns "no such object or upload" into `undefined`, and throws any other error again. */
export function unlessMissing(error: Error): undefined {
  if (['NoSuchKey', 'NoSuchUpload', 'NotFound'].includes(error.name)) return undefined
  throw error
}

/** S3 takes 10,000 parts, so an object can have 160 GiB. */
const partBytes = 16 * 2 ** 20

/** Uploads a stream of unknown length: in one request if it is small, and in parts otherwise. */
export async function uploadStream(
  s3: S3,
  object: { readonly Bucket: string; readonly Key: string },
  body: Readable,
  signal: AbortSignal,
): Promise<void> {
  signal.throwIfAborted()
  const upload = new Upload({
    client: s3,
    params: { ...object, Body: body },
    partSize: partBytes,
    queueSize: 2,
  })
  const abort = (): void => void upload.abort()
  signal.addEventListener('abort', abort)
  try {
    await upload.done()
  } finally {
    signal.removeEventListener('abort', abort)
    body.destroy()
  }
}

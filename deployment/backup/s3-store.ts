/** Keeps a continuous backup in an S3 bucket. */
import { Readable } from 'node:stream'
import {
  createS3Client,
  parseS3Location,
  type S3Access,
  unlessMissing,
  uploadStream,
} from '../../lib/runtime/s3.ts'
import { BackupError, describeError, StoreUnavailableError } from './backup-error.ts'
import type { ObjectStore } from './object-store.ts'
import type { Bytes } from './streams.ts'

/** `location` is `s3://bucket/prefix`. */
export function s3Store(location: string, endpoint: string | undefined, access?: S3Access): ObjectStore {
  const { bucket, key: prefix } = parseS3Location(location)
  const s3 = createS3Client(endpoint, access)
  const objectOf = (key: string) => ({
    Bucket: bucket,
    Key: `${prefix}/${key}`.split('/').filter(Boolean).join('/'),
  })
  function fail(cause: Error): never {
    if (cause.name === 'AbortError' || cause instanceof BackupError) throw cause
    const advice = access
      ? 'check Settings in the office'
      : 'check the bucket, MARTILLO_BACKUP_S3_ENDPOINT and the AWS_* variables'
    throw new StoreUnavailableError(`${location}: ${describeError(cause)} (${advice})`, { cause })
  }
  async function* explained(body: Bytes): Bytes {
    try {
      yield* body
    } catch (error) {
      fail(error as Error)
    }
  }
  return {
    isMetered: true,
    put: (key, body, signal) =>
      uploadStream(s3, objectOf(key), Readable.from(body, { objectMode: false }), signal).catch(fail),
    async get(key, abortSignal) {
      const found = await s3.getObject(objectOf(key), { abortSignal }).catch(unlessMissing).catch(fail)
      return found && explained(found.Body as Bytes)
    },
    async list(folder, abortSignal, after = '') {
      const { Key: path } = objectOf(folder)
      const start = path === '' ? '' : `${path}/`
      const query = {
        Bucket: bucket,
        Prefix: start,
        Delimiter: '/',
        ...(after !== '' && { StartAfter: start + after }),
      }
      const names: string[] = []
      let token: string | undefined
      do {
        const page = await s3
          .listObjectsV2({ ...query, ContinuationToken: token }, { abortSignal })
          .catch(fail)
        const keys = [
          ...(page.Contents ?? []).map(({ Key }) => Key),
          ...(page.CommonPrefixes ?? []).map(({ Prefix }) => Prefix),
        ]
        names.push(...keys.map((key = '') => key.slice(start.length).replace(/\/$/, '')))
        token = page.IsTruncated === true ? page.NextContinuationToken : undefined
      } while (token !== undefined)
      return names.filter((name) => name > after).sort()
    },
    async remove(key, abortSignal) {
      await s3.deleteObject(objectOf(key), { abortSignal }).catch(fail)
    },
  }
}

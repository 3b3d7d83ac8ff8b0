/**
 * Stores pictures in an S3 bucket.
 *
 * The bucket stays private: servers check uploads and serve downloads, so pages contact no other host. Region and credentials
 * come from the AWS SDK's own variables.
 * Invariant: every call ends within `timeoutMs`. Source: docs/internals/spec.md PICTURE4.
 */
import type { OutsideCalls } from '../../../lib/runtime/outside-calls.ts'
import { createS3Client, parseS3Location, unlessMissing } from '../../../lib/runtime/s3.ts'
import type { PictureFile, PictureStore } from './picture.ts'

/** S3 sets no limit for one object, and advises to retry a slow request. A client waits 30 s for a picture, and retries. */
const timeoutMs = 20_000

/** `location` is `s3://bucket/prefix`. */
export function s3Store(
  location: string,
  endpoint: string | undefined,
  outside?: OutsideCalls,
): PictureStore {
  const { bucket, key } = parseS3Location(location)
  const prefix = key.split('/').filter(Boolean)
  const s3 = createS3Client(endpoint)
  const objectOf = ({ name }: PictureFile) => ({ Bucket: bucket, Key: [...prefix, name].join('/') })
  const deadline = () => ({ abortSignal: AbortSignal.timeout(timeoutMs) })
  // A bucket that is full, or that lacks a permission, still serves reads.
  const watch = <Value>(part: 'read' | 'write', call: Promise<Value>): Promise<Value> =>
    outside?.watch('pictures', call, part) ?? call

  async function read(file: PictureFile): Promise<Uint8Array | undefined> {
    const found = await s3.getObject(objectOf(file), deadline()).catch(unlessMissing)
    return await found?.Body?.transformToByteArray()
  }

  return {
    async put(file, bytes) {
      await watch(
        'write',
        s3.putObject({ ...objectOf(file), Body: bytes, ContentType: file.mediaType }, deadline()),
      )
      return 'stored'
    },
    get: (file) => watch('read', read(file)),
    async remove(file) {
      await watch('write', s3.deleteObject(objectOf(file), deadline()))
    },
  }
}

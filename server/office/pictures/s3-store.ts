/**
 * Stores pictures in an S3 bucket.
 *
 * The bucket stays private: servers check uploads and serve downloads, so pages contact no other host. Region and credentials
 * come from the AWS SDK's own variables.
 * Invariant: every call ends within `timeoutMs`. Source: docs/internals/spec.md PICTURE4.
 */
import { createS3Client, parseS3Location, unlessMissing } from '../../../lib/runtime/s3.ts'
import type { PictureFile, PictureStore } from './picture.ts'

const timeoutMs = 20_000

/** `location` is `s3://bucket/prefix`. */
export function s3Store(location: string, endpoint: string | undefined): PictureStore {
  const { bucket, key } = parseS3Location(location)
  const prefix = key.split('/').filter(Boolean)
  const s3 = createS3Client(endpoint)
  const objectOf = ({ name }: PictureFile) => ({ Bucket: bucket, Key: [...prefix, name].join('/') })
  const deadline = () => ({ abortSignal: AbortSignal.timeout(timeoutMs) })
  return {
    async put(file, bytes) {
      await s3.putObject({ ...objectOf(file), Body: bytes, ContentType: file.mediaType }, deadline())
      return 'stored'
    },
    async get(file) {
      const found = await s3.getObject(objectOf(file), deadline()).catch(unlessMissing)
      return await found?.Body?.transformToByteArray()
    },
    async remove(file) {
      await s3.deleteObject(objectOf(file), deadline())
    },
  }
}

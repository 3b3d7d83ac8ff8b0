/**
 * Stores pictures in an S3 bucket.
 *
 * The bucket stays private: servers check uploads and serve downloads, so pages contact no other host. Region and credentials
 * come from the AWS SDK's own variables.
 * Invariant: every call ends within `timeoutMs`. Source: docs/spec.md PICTURE4.
 */
import { NoSuchKey, S3 } from '@aws-sdk/client-s3'
import type { PictureFile, PictureStore } from './picture.ts'

const timeoutMs = 20_000

/** `location` is `s3://bucket/prefix`. */
export function s3Store(location: string, endpoint: string | undefined): PictureStore {
  const [bucket, ...prefix] = location.slice('s3://'.length).split('/').filter(Boolean)
  const s3 = new S3(endpoint === undefined ? {} : { endpoint, forcePathStyle: true })
  const objectOf = ({ name }: PictureFile) => ({ Bucket: bucket, Key: [...prefix, name].join('/') })
  const deadline = () => ({ abortSignal: AbortSignal.timeout(timeoutMs) })
  return {
    async put(file, bytes) {
      await s3.putObject({ ...objectOf(file), Body: bytes, ContentType: file.mediaType }, deadline())
      return 'stored'
    },
    async get(file) {
      try {
        return await (await s3.getObject(objectOf(file), deadline())).Body?.transformToByteArray()
      } catch (error) {
        if (error instanceof NoSuchKey) return undefined
        throw error
      }
    },
    async remove(file) {
      await s3.deleteObject(objectOf(file), deadline())
    },
  }
}

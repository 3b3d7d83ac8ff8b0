/** Opens the place where a continuous backup goes: a directory, or an S3 bucket (s3-store.ts). */

import { open, readdir, rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import pLimit from 'p-limit'
import type { S3Access } from '../../lib/runtime/s3.ts'
import type { ObjectStore } from './object-store.ts'
import { createFolder, publishFile, unlessAbsent } from './streams.ts'

export const isBucket = (location: string): boolean => location.startsWith('s3://')

export async function openObjectStore(
  location: string,
  s3Endpoint: string | undefined,
  s3Access?: S3Access,
): Promise<ObjectStore> {
  if (!isBucket(location)) return directoryStore(location)
  return (await import('./s3-store.ts')).s3Store(location, s3Endpoint, s3Access)
}

function directoryStore(root: string): ObjectStore {
  // The log is synced on Node's small thread pool. One call at a time means that a hung mount blocks one thread at most.
  const run = pLimit(1)
  return {
    isMetered: false,
    async put(key, body, signal) {
      const path = join(root, key)
      await run(() => createFolder(dirname(path)))
      await publishFile(path, body, {
        replace: true,
        signal,
        run,
      })
    },
    get: async (key, signal) =>
      (await run(() => open(join(root, key)).catch(unlessAbsent)))?.createReadStream({ signal }),
    async list(folder, _, after = '') {
      const names = (await run(() => readdir(join(root, folder)).catch(unlessAbsent))) ?? []
      return names.filter((name) => name > after).sort()
    },
    remove: (key) => run(() => rm(join(root, key), { force: true })),
  }
}

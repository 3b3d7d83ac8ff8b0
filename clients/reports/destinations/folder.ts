/**
 * Writes a report to a folder: `NAME.part` grows, and is renamed when it is complete.
 *
 * Each part is on disk by the time `put` resolves.
 */
import { createHash } from 'node:crypto'
import { constants, existsSync, statSync } from 'node:fs'
import { open, rename, rm } from 'node:fs/promises'
import { fileMode, readText, writeAtomically } from '../files.ts'
import { type Destination, manifestBytesMax, manifestSuffix, partBytes } from './destination.ts'

/** Small synced writes keep the disk responsive for a server that shares it. */
const stepBytes = 256 * 1024

async function* bytesOf(path: string, from = 0, to = Number.POSITIVE_INFINITY): AsyncGenerator<Uint8Array> {
  await using file = await open(path)
  const buffer = Buffer.allocUnsafe(stepBytes)
  for (let at = from; at < to;) {
    const { bytesRead } = await file.read(buffer, 0, Math.min(stepBytes, to - at), at)
    if (bytesRead === 0) return
    at += bytesRead
    yield buffer.subarray(0, bytesRead)
  }
}

export function folderDestination(path: string): Destination {
  const partial = `${path}.part`
  return {
    location: path,
    begin: async () => 'folder',
    async put(_, index, bytes) {
      await using file = await open(
        partial,
        constants.O_WRONLY | constants.O_CREAT | constants.O_DSYNC,
        fileMode,
      )
      for (let at = 0; at < bytes.length;)
        at += (await file.write(bytes, at, Math.min(stepBytes, bytes.length - at), index * partBytes + at))
          .bytesWritten
      await file.truncate(index * partBytes + bytes.length)
      await file.sync()
      return ''
    },
    async countIntact(_, parts) {
      if (!existsSync(partial)) return 0
      for (const [index, { sha256 }] of parts.entries()) {
        const hash = createHash('sha256')
        for await (const chunk of bytesOf(partial, index * partBytes, (index + 1) * partBytes))
          hash.update(chunk)
        if (hash.digest('hex') !== sha256) return index
      }
      return parts.length
    },
    complete: () => rename(partial, path),
    abort: () => rm(partial, { force: true }),
    exists: async () => existsSync(path),
    read: async () => (existsSync(path) ? bytesOf(path) : undefined),
    async readManifest() {
      const manifest = `${path}${manifestSuffix}`
      const stats = statSync(manifest, { throwIfNoEntry: false })
      return stats?.isFile() === true && stats.size <= manifestBytesMax ? readText(manifest) : undefined
    },
    writeManifest: async (text) => writeAtomically(`${path}${manifestSuffix}`, text),
  }
}

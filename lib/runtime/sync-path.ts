/**
 * Makes a folder's list of names durable. Windows refuses to flush a folder that Node has opened, so names there rely on the
 * journal of NTFS. Both functions throw the system's error.
 */
import { closeSync, fsyncSync, openSync } from 'node:fs'
import { open, stat } from 'node:fs/promises'

const isWindows = process.platform === 'win32'

export function syncFolder(folder: string): void {
  if (isWindows) return
  const handle = openSync(folder, 'r')
  try {
    fsyncSync(handle)
  } finally {
    closeSync(handle)
  }
}

/** Also takes a file, whose contents it makes durable. */
export async function syncPath(path: string): Promise<void> {
  if (isWindows && (await stat(path)).isDirectory()) return
  // Windows flushes only a file that is open for writing.
  await using handle = await open(path, isWindows ? 'r+' : 'r')
  await handle.sync()
}

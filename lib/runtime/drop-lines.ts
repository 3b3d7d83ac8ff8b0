/** Removes lines from a text file, plain or gzipped, by replacing the file atomically. */
import { existsSync } from 'node:fs'
import { readFile, rename, rm, writeFile } from 'node:fs/promises'
import { setImmediate } from 'node:timers/promises'
import { promisify } from 'node:util'
import { gunzip, gzip } from 'node:zlib'

/** Yields to the event loop after this many lines. */
const linesPerSlice = 500

export type LineFilter = (line: string) => Promise<boolean> | boolean

/** Leaves the file alone if it is missing or no line matches. Nothing may append to it in the meantime. */
export async function dropLines(path: string, shouldDrop: LineFilter): Promise<void> {
  const stored = await readFile(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT') throw error
  })
  if (stored === undefined) return
  const isCompressed = path.endsWith('.gz')
  const content = isCompressed ? await promisify(gunzip)(stored) : stored
  const lines = content.toString().split('\n').filter(Boolean)
  const kept: string[] = []
  for (const [index, line] of lines.entries()) {
    if (index % linesPerSlice === 0) await setImmediate()
    if (!(await shouldDrop(line))) kept.push(`${line}\n`)
  }
  if (kept.length === lines.length) return
  const text = kept.join('')
  const aside = `${path}.new`
  try {
    await writeFile(aside, isCompressed ? await promisify(gzip)(text) : text, { mode: 0o600, flush: true })
    // Rotation may have deleted the file by now.
    if (existsSync(path)) await rename(aside, path)
  } finally {
    await rm(aside, { force: true })
  }
}

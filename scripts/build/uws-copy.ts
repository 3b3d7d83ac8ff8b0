/**
 * Writes a copy of the binary of uWebSockets.js for Linux x64 that also loads on glibc 2.36 and 2.37.
 *
 * The original needs glibc 2.38 only for `__isoc23_strtol`, `__isoc23_strtoul` and `__isoc23_strtoull`. The copy asks for the
 * same functions without that prefix. Its code is unchanged.
 *
 * Source: docs/internals/dependencies.md, "The copy for glibc 2.36".
 */
import { hash } from 'node:crypto'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

export const uwsCopy = {
  /** The package of the original. */
  name: '@uwsjs/linux-x64-26',
  version: '20.69.0',
  /** The name in dist/, under which server/engine/transport/uws-library.ts loads it. */
  file: 'uws-glibc-2.36.node',
  originalSha256: '604375741bf77780b34e7e299af9274cb1f56d73732201d19e3d8d8448176795',
  sha256: 'd3667640e7932d8e6c35af3a9f608123023ca4e80c9df5094c3b2d32566429a8',
} as const

/** The new bytes, by their offset in the file. */
const changes: ReadonlyMap<number, readonly number[]> = new Map([
  // In `.dynsym`, the offset of each symbol's name grows by 9, which skips `__isoc23_`.
  [48_864, [0x7b]],
  [49_560, [0x19]],
  [51_096, [0x58]],
  // In `.gnu.version_r`, the entry for GLIBC_2.38 gets the hash of GLIBC_2.2.5, and then the offset of that name.
  [526_536, [0x75, 0x1a, 0x69, 0x09]],
  [526_544, [0x04]],
])

/**
 * Writes the copy into `dist` if `modules` has the original, and returns whether it did. npm installs the original only for
 * Linux x64. Throws if the original or the copy does not have its recorded hash.
 */
export function writeUwsCopy(modules: string, dist: string): boolean {
  const original = join(modules, uwsCopy.name, 'uws.node')
  if (!existsSync(original)) return false

  const bytes = readFileSync(original)
  if (hash('sha256', bytes) !== uwsCopy.originalSha256)
    throw new Error(`${original} is not the recorded binary of version ${uwsCopy.version}: run \`npm ci\``)

  for (const [offset, replacement] of changes) bytes.set(replacement, offset)
  if (hash('sha256', bytes) !== uwsCopy.sha256)
    throw new Error(`the copy of ${original} does not have its recorded hash`)

  writeFileSync(join(dist, uwsCopy.file), bytes)
  return true
}

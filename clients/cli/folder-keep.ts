/**
 * Keeps what hides sealed bids in a folder of the bidder.
 *
 * It is not the data folder, which may be that of the house.
 *
 * Invariant: a text is on the disk before `setItem` returns, and only its owner can read it (0600).
 * Source: docs/reference/protocol.md, "Commitments"; docs/reference/spec.md COMMIT8.
 */
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import type { Keep } from '../core/index.ts'
import { usageFailure } from './failure.ts'
import type { Io } from './io.ts'

/** The folder that was given, or `martillo` in the reader's configuration folder. */
export function keepFolder(given: string | undefined, { env }: Io): string {
  return given ?? join(env['XDG_CONFIG_HOME'] || join(env['HOME'] || homedir(), '.config'), 'martillo')
}

export function folderKeep(folder: string): Keep {
  return {
    getItem(key) {
      try {
        return readFileSync(join(folder, key), 'utf8')
      } catch {
        return null
      }
    },
    setItem(key, value) {
      const path = join(folder, key)
      try {
        mkdirSync(folder, { recursive: true, mode: 0o700 })
        writeFileSync(`${path}.new`, `${value}\n`, { mode: 0o600, flush: true })
        renameSync(`${path}.new`, path)
      } catch (cause) {
        const why = cause instanceof Error ? cause.message : String(cause)
        throw usageFailure(
          `cannot save the bid in ${path}, so it was not sent: ${why} (choose another folder with --keep)`,
        )
      }
    },
  }
}

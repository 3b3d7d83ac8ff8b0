/**
 * Stores the amounts and nonces of commit-reveal bids in a folder that belongs to the bidder.
 *
 * The data folder is not used, because it may be the server's. Each value is flushed to disk before `setItem`
 * returns, in a file that only its owner can read (0600).
 * Source: docs/reference/protocol.md, "Commitments"; docs/internals/spec.md COMMIT8.
 */
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import type { Keep } from '../core/index.ts'
import { usageFailure } from './failure.ts'
import type { Io } from './io.ts'

/** Returns the given folder, or `martillo` in the user's configuration folder. */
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

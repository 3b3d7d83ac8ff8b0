/**
 * The key with which a node signs ledger checkpoints.
 *
 * It is a separate file next to the state, so a rebuild keeps it and snapshots never contain it. A new key is
 * durable before it is used, and a damaged key is never silently replaced.
 *
 * Source: docs/internals/spec.md LEDGER5.
 */
import { randomBytes } from 'node:crypto'
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { syncFolder } from '../../lib/runtime/sync-path.ts'
import { StoreError } from './store.ts'
import { storeError } from './store-error.ts'

/** Returns the Ed25519 seed in a locked folder, creating it on first use. Throws StoreError. */
export function signingKeyIn(dataDir: string): Uint8Array {
  const file = join(dataDir, 'ledger.key')
  let text: string
  try {
    if (!existsSync(file)) {
      writeFileSync(`${file}.new`, `${randomBytes(32).toString('hex')}\n`, { mode: 0o600, flush: true })
      renameSync(`${file}.new`, file)
      syncFolder(dataDir)
    }
    text = readFileSync(file, 'utf8').trim()
  } catch (error) {
    throw storeError(error, dataDir)
  }
  if (/^[0-9a-f]{64}$/.test(text)) return Buffer.from(text, 'hex')
  throw new StoreError(
    'foreign_data',
    `${file} is not a key: restore it, or delete it and publish the node's new key`,
  )
}

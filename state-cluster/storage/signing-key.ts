/**
 * The key with which a node signs checkpoints of the ledger.
 *
 * It is a file beside the state, so that a rebuild keeps it, and no snapshot for another node carries it.
 * Invariant: a key is durable before it signs, and a damaged one is never silently replaced. Source: docs/reference/spec.md LEDGER5.
 */
import { randomBytes } from 'node:crypto'
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { syncFolder } from './folder.ts'
import { StoreError } from './store.ts'
import { storeError } from './store-error.ts'

/** The Ed25519 seed of a locked folder, made at first use. Throws StoreError. */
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

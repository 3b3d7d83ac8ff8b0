/**
 * Verifies a receipt, a bundle, a consignor's statement or a checkpoint offline. The CLI and the web page both use this function.
 *
 * Source: docs/internals/spec.md LEDGER9.
 */
import { type Verified, verifyBundle } from './bundle.ts'
import { type Policy, verifyCheckpoint } from './checkpoint.ts'
import { readReceipt, receiptFormat, verifyEntry } from './entry.ts'
import type { Primitives } from './primitives.ts'
import { verifyPromised } from './promised.ts'
import { isStatementProof, verifyStatement } from './statement.ts'

/** Rejects with `ProofError`. Line ends of Windows and a byte order mark, which mail and editors add, are ignored. */
export async function verifyText(crypto: Primitives, policy: Policy, given: string): Promise<Verified> {
  const text = given.replace(/^\uFEFF/, '').replaceAll('\r\n', '\n')
  if (text.startsWith(receiptFormat)) {
    const { checkpoint, entry } = readReceipt(text)
    const head = await verifyCheckpoint(crypto, policy, checkpoint)
    const opened = verifyEntry(crypto.sha256, head, entry)
    const promised = verifyPromised(crypto.sha256, head, checkpoint, opened)
    return { checkpoints: [head], entries: [opened], promised }
  }
  if (isStatementProof(text)) {
    const { head, statement } = await verifyStatement(crypto, policy, text)
    return { checkpoints: [head], entries: [], statement }
  }
  if (text.startsWith('{') || text.includes('\n{')) return verifyBundle(crypto, policy, text.split('\n'))
  return { checkpoints: [await verifyCheckpoint(crypto, policy, text)], entries: [] }
}

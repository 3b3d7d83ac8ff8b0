/** Against the published vectors of RFC 6962 proofs. Left out, and said so, where `../shared` is not there. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { sha256 } from '../../lib/runtime/signatures.ts'
import { sharedFile } from '../../tests/support/processes.ts'
import { isConsistent } from './merkle.ts'
import { base64 } from './primitives.ts'
import { ProofChecker } from './proof-checker.ts'

const folder = sharedFile('merkle-proofs')
const bytes = (text: string | null): Uint8Array => Buffer.from(text ?? '', 'base64')

if (folder === undefined) it.skip('LEFT OUT: ../shared/merkle-proofs is not there', () => undefined)
else
  it('LEDGER2: every published vector is accepted or refused as it says', () => {
    const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
      name.endsWith('.json'),
    )
    expect(files.length).toBeGreaterThan(50)
    for (const name of files) {
      const one = JSON.parse(readFileSync(join(folder, name), 'utf8'))
      const proof = (one.proof ?? []).map(bytes)
      const holds =
        'leafIdx' in one
          ? new ProofChecker(sha256, { size: one.treeSize, root: bytes(one.root) }).isIncluded(
              one.leafIdx,
              bytes(one.leafHash),
              proof.map(base64),
            )
          : isConsistent(
              sha256,
              { size: one.size1, root: bytes(one.root1) },
              { size: one.size2, root: bytes(one.root2) },
              proof,
            )
      expect(holds, name).toBe(!one.wantErr)
    }
  })

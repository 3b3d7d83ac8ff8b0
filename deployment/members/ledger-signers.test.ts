import { randomBytes } from 'node:crypto'
import { expect, it } from 'vitest'
import { nodePrimitives, sha256, signerOf } from '../../lib/runtime/signatures.ts'
import {
  checkpointText,
  cosignedMessage,
  readPolicy,
  signatureLine,
  signatureTypes,
  verifyCheckpoint,
  writeKey,
  writePolicy,
} from '../../protocol/ledger/checkpoint.ts'
import { noteSigners } from './ledger-signers.ts'

function createNode(nodeId: number) {
  const signer = signerOf(randomBytes(32))
  const key = {
    name: `martillo/node-${nodeId}`,
    type: signatureTypes.cosignature,
    publicKey: signer.publicKey,
  }
  return {
    key: writeKey(sha256, key),
    signAlone(origin: string, size: number): string {
      const text = checkpointText({ origin, size, root: sha256('root') })
      return `${text}\n${signatureLine(sha256, key, signer.sign(cosignedMessage(text, 1)), 1)}`
    },
  }
}

it('MEMBERS9: earlier signers count only for their ledger, and only up to its size when they were replaced', async () => {
  const first = createNode(1)
  const second = createNode(2)
  const keys = [first.key, second.key, createNode(3).key]
  const earlier = [{ origin: 'log', size: 10, quorum: 1, keys: [first.key] }]
  const policy = readPolicy(sha256, writePolicy({ origins: ['log'], keys, quorum: 2, earlier }))
  const verify = (note: string) => verifyCheckpoint(nodePrimitives, policy, note)

  expect(await verify(first.signAlone('log', 10))).toMatchObject({ signers: [{ name: 'martillo/node-1' }] })
  for (const note of [first.signAlone('log', 11), first.signAlone('other', 5), second.signAlone('log', 5)])
    await expect(verify(note)).rejects.toThrow('signed by 1 of the given keys, and needs 2')
})

it('MEMBERS9: a set of voters keeps the keys of those that are down, and ends at the size when it is replaced', () => {
  const alone = { origin: 'log', voters: [1], keys: ['a'], quorum: 1 }
  const three = { origin: 'log', voters: [1, 2, 3], keys: ['a', 'b', 'c'], quorum: 2 }

  const grown = noteSigners(noteSigners([], alone, 3), three, 10)
  expect(grown).toEqual([{ ...alone, size: 10 }, three])
  expect(noteSigners(grown, { ...three, keys: ['b', 'c'] }, 20)).toEqual(grown)
})

import { expect, it } from 'vitest'
import { sha256 } from '../../lib/runtime/signatures.ts'
import { inclusionSpans, leafHash, nodeHash, type Span, splitOf } from './merkle.ts'
import { base64, concat, hashText, utf8 } from './primitives.ts'
import { ProofChecker } from './proof-checker.ts'

const hashLeaf = (index: number): Uint8Array => leafHash(sha256, `leaf ${index}`)

function hashSpan(span: Span): Uint8Array {
  if (span.to - span.from === 1) return hashLeaf(span.from)
  const split = splitOf(span)
  return nodeHash(sha256, hashSpan({ ...span, to: split }), hashSpan({ ...span, from: split }))
}

function createTree(size: number) {
  const proofs = Array.from({ length: size }, (_, index) =>
    inclusionSpans(index, size).map(hashSpan).map(base64),
  )
  return { head: { size, root: hashSpan({ from: 0, to: size }) }, proofs }
}

it('AUDIT5 proofs in the order of their leaves hash each node once', () => {
  const { head, proofs } = createTree(77)
  let hashes = 0
  const checker = new ProofChecker((bytes) => {
    hashes += 1
    return sha256(bytes)
  }, head)
  expect(proofs.every((proof, index) => checker.isIncluded(index, hashLeaf(index), proof))).toBe(true)
  expect(hashes).toBe(76)
})

it.each([1, 2, 7, 13])(
  'LEDGER9 among %i leaves, an earlier proof lets no wrong one pass, and stops no right one',
  (size) => {
    const { head, proofs } = createTree(size)
    const other = base64(sha256('other'))
    for (const [earlier, earlierProof] of proofs.entries())
      for (const [index, proof] of proofs.entries()) {
        const checker = new ProofChecker(sha256, head)
        expect(checker.isIncluded(earlier, hashLeaf(earlier), earlierProof)).toBe(true)

        const wrongProofs = [
          [...proof, other],
          ...proof.flatMap((_, at) => [
            proof.with(at, other),
            proof.with(at, 'AAAA'),
            proof.toSpliced(at, 1),
          ]),
        ]
        expect(wrongProofs.filter((wrong) => checker.isIncluded(index, hashLeaf(index), wrong))).toEqual([])
        expect(checker.isIncluded(index, hashLeaf(index + 1), proof)).toBe(false)
        expect(checker.isIncluded(index + 1, hashLeaf(index), proof)).toBe(false)
        expect(checker.isIncluded(index, hashLeaf(index), proof)).toBe(true)
      }
  },
)

it('hashes a text of any length whole', () => {
  for (const text of ['', 'é'.repeat(4_095), `${'a'.repeat(8_189)}😀`, 'a'.repeat(8_191), 'a'.repeat(8_192)])
    expect(hashText(sha256, text, [7])).toEqual(sha256(concat([7], utf8(text))))
})

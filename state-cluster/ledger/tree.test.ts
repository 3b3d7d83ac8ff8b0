import { expect, it } from 'vitest'
import { sha256 } from '../../lib/runtime/signatures.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { consistencySpans, inclusionSpans, isConsistent, nodeHash } from '../../protocol/ledger/merkle.ts'
import { base64 } from '../../protocol/ledger/primitives.ts'
import { ProofChecker } from '../../protocol/ledger/proof-checker.ts'
import { removalsAfter } from '../storage/history-end.ts'
import { encodeBytes, eventsRange } from '../storage/layout.ts'
import { MemoryDisk } from '../storage/memory-store.ts'
import type { Store, StoreRow } from '../storage/store.ts'
import { Tree } from './tree.ts'

const groupId = 0 as GroupId
const base = 17
const leaves = Array.from({ length: 65_800 }, (_, at) => Buffer.from(sha256(String(at))))
const rowsOf = (store: Store) => [...store.range(eventsRange(groupId))]

/** Pairs neighbours, and lifts the odd one. */
function plainRoot(size: number): Uint8Array {
  let level: readonly Uint8Array[] = leaves.slice(0, size)
  while (level.length > 1)
    level = level.flatMap((left, at, all) => {
      const right = all[at + 1]
      return at % 2 === 1 ? [] : [right === undefined ? left : nodeHash(sha256, left, right)]
    })
  return level[0] as Uint8Array
}

/** Starts from the disk, grows, and makes a checkpoint. */
async function grow(reader: Store, from: number, to: number): Promise<Tree> {
  const tree = new Tree({ reader, groupId, base }, from)
  for (const leaf of leaves.slice(from, to)) tree.append(leaf.toString('latin1'))
  await reader.commit(tree.freeze().flatMap((writes) => [...writes]))
  tree.thaw()
  return tree
}

it('LEDGER2: roots and proofs hold at the edges of blocks, tiles and levels, with a restart at each', async () => {
  const store = new MemoryDisk().open()
  const heads: { size: number; root: Uint8Array }[] = []
  for (const size of [1, 2, 3, 125, 126, 127, 255, 256, 257, 768, 4_097, 65_536, 65_800]) {
    const tree = await grow(store, heads.at(-1)?.size ?? 0, size)
    const head = { size, root: plainRoot(size) }
    heads.push(head)
    for (const old of heads) {
      const leaf = { index: old.size - 1, hash: leaves[old.size - 1] as Buffer }
      expect(tree.hashOf({ from: 0, to: old.size })).toEqual(old.root)
      expect(
        new ProofChecker(sha256, head).isIncluded(leaf.index, leaf.hash, tree.prove(leaf.index, size)),
      ).toBe(true)
      // A proof in an older tree must not take the upper hashes that were remembered for this one.
      for (const each of [size, old.size])
        expect(tree.prove(0, each)).toEqual(inclusionSpans(0, each).map((span) => base64(tree.hashOf(span))))
      expect(
        isConsistent(
          sha256,
          old,
          head,
          consistencySpans(old.size, size).map((span) => tree.hashOf(span)),
        ),
      ).toBe(true)
    }
  }
})

it('LEDGER2: a replay never shortens the disk, and a restore cuts it to the state', async () => {
  for (const size of [0, 126, 300, 511, 512]) {
    const ahead = new MemoryDisk().open()
    const exact = new MemoryDisk().open()
    await grow(ahead, 0, 900)
    const whole = rowsOf(ahead)
    await grow(ahead, 0, size)
    expect(rowsOf(ahead)).toEqual(whole)
    await ahead.commit([...removalsAfter(ahead, groupId, base + size)].flat())
    await grow(exact, 0, size)
    expect(rowsOf(ahead)).toEqual(rowsOf(exact))
  }
})

it('LEDGER2: a tile that is cut off is damage, named by its position', async () => {
  const reader = new MemoryDisk().open()
  await grow(reader, 0, 200)
  const { key, value } = rowsOf(reader)[1] as StoreRow
  await reader.commit([{ key, value: encodeBytes(key, value.subarray(4, -32)) }])
  expect(() => new Tree({ reader, groupId, base }, 200).hashOf({ from: 0, to: 200 })).toThrow(
    /from position 144 .* cut off/,
  )
})

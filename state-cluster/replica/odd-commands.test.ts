import { expect, it } from 'vitest'
import { Random } from '../../lib/runtime/random.ts'
import {
  apply,
  type Command,
  decodeEntry,
  emptyState,
  isApplicable,
  type Row,
  rows,
  stateHash,
} from '../machine/index.ts'
import { restored } from '../machine/testing/restored.ts'
import { Stream } from '../machine/testing/streams.ts'
import { partsOfRowName, rowName } from '../storage/layout.ts'
import { pack, unpack } from '../storage/pack.ts'
import { batchOf, entryOf } from './command-batch.ts'
import { encodeForLog } from './command-bytes.ts'
import { received } from './testing/workload.ts'

const numbers = [0, -1, 0.5, 2 ** 32, 2 ** 48, 2 ** 53 - 1, 2 ** 53, 4e15, 1e300, Number.NaN]
const texts = ['', '__proto__', 'constructor', 'a:b', '\u0000', '\u0141', '\ud800', 'x'.repeat(129)]

/** The same with one value in it replaced by an odd one of its type. */
function odd(value: unknown, random: Random): unknown {
  if (typeof value === 'number') return random.pick(numbers)
  if (typeof value === 'string') return random.pick(texts)
  if (Array.isArray(value)) {
    const at = random.below(value.length + 1)
    return value.toSpliced(at, 1, odd(value[at] ?? 'a', random))
  }
  if (typeof value !== 'object' || value === null) return value
  const names = Object.keys(value).filter((name) => name !== 'type')
  const name = names.length === 0 ? 'none' : random.pick(names)
  return { ...value, [name]: odd((value as Record<string, unknown>)[name], random) }
}

/** As the disk gives it back. */
const stored = ({ kind, key, value }: Row): Row => {
  const [kindAgain, keyAgain] = partsOfRowName(rowName(kind, key))
  return { kind: kindAgain, key: keyAgain, value: unpack(pack(value)) as Row['value'] }
}

it('STORE18: whatever one command holds, replicas apply it or it is refused, and their state can be loaded', () => {
  let taken = 0
  for (let seed = 1; seed <= 30; seed++) {
    const random = new Random(seed)
    const stream = new Stream(seed)
    const state = emptyState()
    for (let i = 0; i < 150; i++) {
      const { atMs, commands } = stream.next()
      const logged = commands
        .map((command) => (random.below(2) === 0 ? odd(command, random) : command) as Command)
        .filter((command) => isApplicable(command, state.group))
        .map(encodeForLog)
        .filter((encoded): encoded is Uint8Array => !('ok' in encoded))
      taken += logged.length
      const batches = logged.map((command) => received(batchOf([command])))
      apply(state, decodeEntry(unpack(entryOf(atMs, batches))))
    }
    expect(stateHash(restored([...rows(state)].map(stored))), `seed ${seed}`).toBe(stateHash(state))
  }
  expect(taken).toBeGreaterThan(5_000)
})

/** Any value that the real codecs accept must survive each way in which it is stored or sent. */
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { packTuple, unpackTuple } from '../../lib/wire/tuples.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { decodeCommand, encodeCommand } from '../machine/commands.ts'
import { hashPlain } from '../machine/core/plain.ts'
import { decodeEntry, decodeHistory, encodeHistory, keyOfEvent, streamRulesOf } from '../machine/index.ts'
import { recordLiveSale } from '../machine/testing/live-stream.ts'
import { recordResale } from '../machine/testing/resale.ts'
import { TestGroup } from '../machine/testing/test-group.ts'
import { History } from '../storage/history.ts'
import { MemoryDisk } from '../storage/memory-store.ts'
import { pack, packTogether, unpack, unpackTogether } from '../storage/pack.ts'

const most = Number.MAX_SAFE_INTEGER
const numRuns = Number(process.env['MARTILLO_CASES'] ?? 100)
const logs = [recordLiveSale(), recordResale()].map((log) => log.map((tuple) => decodeEntry(tuple)))
const events = logs.flatMap((log) => {
  const group = new TestGroup()
  return log.flatMap((entry) => group.apply(entry).events)
})
const commands = logs.flat().flatMap((entry) => entry.commands)

const awkward = fc.oneof(
  fc.constantFrom(0, -1, 471.2, 2 ** 31, 2 ** 32, -(2 ** 31) - 1, most, -most, 2 ** 53),
  fc.maxSafeInteger(),
  fc.double({ noNaN: true, noDefaultInfinity: true }).map((value) => value + 0),
  fc.string({ unit: 'binary', maxLength: 80, size: 'max' }),
)

/** A sample's tuple, with those awkward values put in that its codec accepts. */
function vary(tuple: readonly unknown[], values: readonly unknown[], decode: (tuple: unknown) => unknown) {
  return values.reduce<readonly unknown[]>((varied, value, at) => {
    // The code comes first.
    if (at + 1 >= varied.length) return varied
    try {
      decode(varied.with(at + 1, value))
      return varied.with(at + 1, value)
    } catch {
      return varied
    }
  }, tuple)
}

const values = fc.array(awkward, { minLength: 24, maxLength: 24 })
const eventTuple = fc.tuple(fc.constantFrom(...events), values).map(([event, chosen]) => {
  const stream = { kind: streamRulesOf(event).code, key: keyOfEvent(event) }
  return vary(encodeHistory(event), chosen, (tuple) => decodeHistory(stream, tuple))
})
const commandTuple = fc
  .tuple(fc.constantFrom(...commands), values)
  .map(([command, chosen]) => vary(encodeCommand(command) as unknown[], chosen, decodeCommand))

it('STORE9: events and commands are the same, with the same hash, after packing and after sending', async () => {
  await fc.assert(
    fc.property(fc.oneof(eventTuple, commandTuple), (tuple) => {
      const copies = [unpack(pack(tuple)), unpackTogether(packTogether(tuple)), unpackTuple(packTuple(tuple))]
      for (const copy of copies) {
        expect(copy).toEqual(tuple)
        expect(hashPlain(0, copy as [])).toEqual(hashPlain(0, tuple as []))
      }
    }),
    { numRuns: 5 * numRuns },
  )
})

it('STORE9: the history gives back every event exactly, wherever the checkpoints fall', async () => {
  const stream = { kind: 1, key: 'a' }
  const checkpoints = fc.array(fc.array(eventTuple, { maxLength: 40, size: 'max' }), { maxLength: 4 })
  await fc.assert(
    fc.property(checkpoints, async (batches) => {
      const store = new MemoryDisk().open()
      const tuples = batches.flat()
      const history = new History<readonly unknown[]>(
        store,
        0 as GroupId,
        {
          kindOf: () => stream.kind,
          keyOf: () => stream.key,
          hasPlaces: () => false,
          placeOf: () => 0,
          isLast: () => false,
          encode: (tuple) => tuple,
          decode: (tuple) => tuple as unknown[],
        },
        ({ event, position }) => JSON.stringify(event) === JSON.stringify(tuples[position - 1]),
      )
      let position = 0
      for (const batch of batches) {
        for (const tuple of batch) history.add(tuple, ++position)
        await store.commit([...history.freeze().writes])
        history.thaw()
      }
      const read = history.after(stream, { after: 0, upTo: position, limit: position })
      expect(read.map(({ event }) => event)).toEqual(tuples)
    }),
    { numRuns: Math.ceil(numRuns / 5) },
  )
})

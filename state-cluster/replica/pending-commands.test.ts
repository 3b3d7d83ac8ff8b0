import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { type PendingBatch, PendingCommands } from './pending-commands.ts'

const limits = { commandsMax: 20, commandBytesMax: 100 }

/** What became of a batch: its replies, the only one of a single command, or why there are none. */
type Fate = { answer?: number | string | readonly number[] | undefined }

type Pending = PendingCommands<PendingBatch<number>, number>

/** A command takes a byte. */
const restOf = (batch: PendingBatch<number>, count: number): PendingBatch<number> => ({
  ...batch,
  count: batch.count - count,
  byteLength: batch.byteLength - count,
})

/** Asks for space first, as leading.ts does. */
function add(pending: Pending, byteLength: number, untilTick = 10, count = 1): Fate {
  const fate: Fate = {}
  const settle: PendingBatch<number>['settle'] = (outcome) => {
    expect(fate, 'it settles once').toEqual({})
    fate.answer = typeof outcome === 'string' || count > 1 ? outcome : outcome[0]
  }
  if (pending.commandsLeft < count || pending.bytesLeft < byteLength) settle('overloaded')
  else pending.add({ count, byteLength, untilTick, settle })
  return fate
}

describe('pending commands', () => {
  it('ENTRY6: a cut queues again what is in flight in its lane, also where nobody waits for the entry itself', () => {
    const pending = new PendingCommands<PendingBatch<number>, number>(limits, restOf)
    const late = add(pending, 3, 1, 3)
    pending.proposed(1, 5, 1)
    const passed = add(pending, 2, 10, 2)
    pending.proposed(1, 6, 1)
    pending.add({ count: 1, byteLength: 1, lane: 1, untilTick: 10, settle: () => undefined })
    pending.proposed(1, 7, 1)
    pending.expire(1)
    pending.applied(5, 1, [1], true)
    expect([late.answer, pending.queuedCommands, pending.inFlightCommands]).toEqual(['unknown', 2, 1])
    pending.proposed(1, 8, 1)
    pending.applied(6, 1, [])
    pending.applied(7, 1, [2])
    pending.applied(8, 1, [3], true)
    pending.proposed(1, 9, 1)
    pending.applied(9, 1, [4])
    expect([passed.answer, pending.commandsLeft, pending.bytesLeft]).toEqual([[3, 4], 20, 100])
  })

  it('ENTRY6: the rest of a batch that finds no entry in time makes all of it unknown', () => {
    const pending = new PendingCommands<PendingBatch<number>, number>(limits, restOf)
    const fate = add(pending, 3, 1, 3)
    pending.proposed(1, 5, 1)
    pending.applied(5, 1, [1], true)
    pending.expire(1)
    expect([fate.answer, pending.unknownCount, pending.bytesLeft]).toEqual(['unknown', 3, 100])
  })

  it('ENTRY6: counts each command of a cut batch as unknown once, if its rest is in flight', () => {
    const pending = new PendingCommands<PendingBatch<number>, number>(limits, restOf)
    add(pending, 3, 1, 3)
    pending.proposed(1, 5, 1)
    pending.applied(5, 1, [1], true)
    pending.proposed(1, 6, 1)
    pending.expire(1)
    expect(pending.unknownCount).toBe(3)
  })

  it('ENTRY6: a batch that was cut before its first command is known not to have run', () => {
    const pending = new PendingCommands<PendingBatch<number>, number>(limits, restOf)
    const fate = add(pending, 3, 1, 3)
    pending.proposed(1, 5, 1)
    pending.applied(5, 1, [], true)
    pending.expire(1)
    expect(fate.answer).toBe('unavailable')
  })

  it.each([
    [0, [1, 3, 0, 2]],
    [1, [0, 2, 1, 3]],
    [2, [0, 1, 2, 3]],
  ])('puts the batches of lane %i first, and keeps the order within each lane', (lane, order) => {
    const pending = new PendingCommands<PendingBatch<number>, number>(limits, restOf)
    const settled: number[] = []
    for (const [at, place] of [{ lane: 1 }, {}, { lane: 1 }, { lane: 0 }].entries())
      pending.add({ count: 1, byteLength: 1, untilTick: 10, settle: () => void settled.push(at), ...place })

    pending.prefer(lane)
    pending.dropQueued()
    expect(settled).toEqual(order)
  })

  it('ENTRY5: an entry that ran nothing, after a cut within a snapshot, was not proposed', () => {
    const pending = new PendingCommands<PendingBatch<number>, number>(limits, restOf)
    const fate = add(pending, 1)
    pending.proposed(1, 6, 1)
    pending.skipTo(5, 1)
    pending.applied(6, 1, [])
    expect([fate.answer, pending.commandsLeft]).toEqual(['unavailable', 20])
  })

  it('STORE11: commands in flight count in bytes until they are answered', () => {
    const pending = new PendingCommands<PendingBatch<number>, number>(limits, restOf)
    const first = add(pending, 60)
    pending.proposed(1, 5, 1)
    const second = add(pending, 40)
    const third = add(pending, 1)
    expect([first.answer, second.answer, third.answer]).toEqual([undefined, undefined, 'overloaded'])
    pending.applied(5, 1, [7])
    const fourth = add(pending, 61)
    const fifth = add(pending, 60)
    expect([first.answer, second.answer, fourth.answer, fifth.answer]).toEqual([
      7,
      undefined,
      'overloaded',
      undefined,
    ])
  })

  it('STORE11: it counts what is queued, in flight, in flight in a term, and unknown', () => {
    const pending = new PendingCommands<PendingBatch<number>, number>(limits, restOf)
    const counts = (term: number): readonly number[] => [
      pending.queuedCommands,
      pending.inFlightCommands,
      pending.inFlightEntries,
      pending.inFlightEntriesOf(term),
      pending.unknownCount,
    ]
    expect(counts(1)).toEqual([0, 0, 0, 0, 0])
    for (let at = 0; at < 6; at++) add(pending, 1, 2)
    pending.proposed(2, 5, 1)
    pending.proposed(1, 6, 1)
    expect([counts(1), counts(2)]).toEqual([
      [3, 3, 2, 2, 0],
      [3, 3, 2, 0, 0],
    ])
    pending.proposed(1, 6, 2)
    expect([counts(1), counts(2)]).toEqual([
      [2, 4, 3, 2, 0],
      [2, 4, 3, 1, 0],
    ])
    // The entries of term 1 wait for their outcome in term 2, and only their callers wait no longer.
    pending.expire(2)
    expect([counts(1), counts(2)]).toEqual([
      [0, 0, 1, 0, 4],
      [0, 0, 1, 1, 4],
    ])
  })

  it('STORE11: what is in flight counts against the bound on commands', () => {
    const pending = new PendingCommands<PendingBatch<number>, number>(
      {
        commandsMax: 3,
        commandBytesMax: 100,
      },
      restOf,
    )
    const fates = [add(pending, 1), add(pending, 1)]
    pending.proposed(2, 1, 1)
    fates.push(add(pending, 1), add(pending, 1))
    expect(fates.map(({ answer }) => answer)).toEqual([undefined, undefined, undefined, 'overloaded'])
  })

  it('STORE10: proposals that do not rise by term and index end the replica', () => {
    const pending = new PendingCommands<PendingBatch<number>, number>(limits, restOf)
    for (let at = 0; at < 3; at++) add(pending, 1)
    pending.proposed(1, 5, 1)
    pending.proposed(1, 6, 1)
    expect(() => pending.proposed(1, 6, 1)).toThrow('proposals rise')
    expect(() => pending.proposed(1, 9, 0)).toThrow('proposals rise')
  })

  it('STORE10: an entry settles by its own term and index', () => {
    const pending = new PendingCommands<PendingBatch<number>, number>(limits, restOf)
    const first = add(pending, 1)
    const second = add(pending, 1)
    const third = add(pending, 1)
    pending.proposed(1, 5, 1)
    pending.proposed(1, 6, 1)
    pending.proposed(1, 7, 1)
    // Another leader's entry of the same term cannot be; one before, of the same term, settles nothing.
    pending.applied(4, 1, [9])
    pending.applied(5, 1, [1])
    expect([first.answer, second.answer, third.answer]).toEqual([1, undefined, undefined])
    pending.applied(6, 2, [])
    expect([second.answer, third.answer]).toEqual(['unavailable', 'unavailable'])
    expect([pending.inFlightEntries, pending.inFlightCommands, pending.unknownCount]).toEqual([0, 0, 0])
  })

  it('STORE10: each batch of an entry gets the replies to its own commands', () => {
    const pending = new PendingCommands<PendingBatch<number>, number>(limits, restOf)
    const counts = [2, 1, 3, 4]
    const fates = counts.map((count) => add(pending, 10, 10, count))
    expect([pending.queuedCommands, pending.commandsLeft, pending.bytesLeft]).toEqual([10, 10, 60])
    pending.proposed(3, 5, 1)
    pending.proposed(1, 6, 1)
    expect([pending.queuedCommands, pending.inFlightCommands]).toEqual([0, 10])
    pending.applied(5, 1, [1, 2, 3, 4, 5, 6])
    expect(fates.map(({ answer }) => answer)).toEqual([[1, 2], 3, [4, 5, 6], undefined])
    expect([pending.inFlightCommands, pending.commandsLeft, pending.bytesLeft]).toEqual([4, 16, 90])
    pending.expire(10)
    expect([fates[3]?.answer, pending.unknownCount, pending.inFlightCommands]).toEqual(['unknown', 4, 0])
  })

  it('STORE10: an entry of a later term at the same index settles its own, and the earlier is not proposed', () => {
    const pending = new PendingCommands<PendingBatch<number>, number>(limits, restOf)
    const earlier = add(pending, 1)
    const own = add(pending, 1)
    pending.proposed(1, 6, 1)
    pending.proposed(1, 6, 2)
    pending.applied(6, 2, [5])
    expect([earlier.answer, own.answer]).toEqual(['unavailable', 5])
  })

  it('STORE10: a snapshot settles what it covers, by index and by term', () => {
    const pending = new PendingCommands<PendingBatch<number>, number>(limits, restOf)
    const covered = add(pending, 1)
    const later = add(pending, 1)
    pending.proposed(1, 5, 2)
    pending.proposed(1, 6, 2)
    pending.skipTo(5, 2)
    expect([covered.answer, later.answer, pending.unknownCount]).toEqual(['unknown', undefined, 1])
    pending.skipTo(5, 3)
    expect([later.answer, pending.inFlightEntries]).toEqual(['unavailable', 0])
  })

  it('STORE11: time runs out at its tick, queued or in flight, and bounds count up to the last one', () => {
    const pending = new PendingCommands<PendingBatch<number>, number>(
      {
        commandsMax: 2,
        commandBytesMax: 100,
      },
      restOf,
    )
    const early = add(pending, 50, 3)
    const late = add(pending, 50, 4)
    const refused = add(pending, 0, 4)
    expect(refused.answer).toBe('overloaded')
    expect(pending.queued.slice(0, 1).map(({ untilTick }) => untilTick)).toEqual([3])
    pending.expire(2)
    expect([early.answer, late.answer]).toEqual([undefined, undefined])
    pending.expire(3)
    expect([early.answer, late.answer]).toEqual(['unavailable', undefined])
    const patient = add(pending, 50, 9)
    pending.proposed(2, 1, 1)
    pending.expire(4)
    expect([late.answer, patient.answer]).toEqual([undefined, undefined])
    pending.expire(9)
    expect([late.answer, patient.answer]).toEqual(['unknown', 'unknown'])
    // Its entry still bounds what is proposed, until the log says what became of it.
    expect(pending.inFlightEntries).toBe(1)
    pending.applied(1, 1, [])
    expect([pending.inFlightEntries, pending.inFlightCommands]).toEqual([0, 0])
  })

  it('STORE10: where the replica ends, what was queued gets its reason and what was in flight is unknown', () => {
    const pending = new PendingCommands<PendingBatch<number>, number>(limits, restOf)
    const inFlight = add(pending, 1)
    pending.proposed(1, 1, 1)
    const queued = add(pending, 1)
    pending.end('stopped')
    expect([inFlight.answer, queued.answer, pending.unknownCount]).toEqual(['unknown', 'stopped', 1])
    expect([pending.queuedCommands, pending.inFlightCommands]).toEqual([0, 0])
  })

  it('STORE10: where the replica leads no more, what was queued is unavailable at once, and the rest waits', () => {
    const pending = new PendingCommands<PendingBatch<number>, number>(limits, restOf)
    const proposed = add(pending, 1)
    const queued = add(pending, 2)
    const last = add(pending, 3)
    pending.proposed(1, 5, 1)
    pending.dropQueued()
    expect([proposed.answer, queued.answer, last.answer]).toEqual([undefined, 'unavailable', 'unavailable'])
    expect([pending.queuedCommands, pending.inFlightCommands, pending.bytesLeft]).toEqual([0, 1, 99])
    pending.applied(5, 1, [7])
    expect(proposed.answer).toBe(7)
  })

  it('STORE11: however a command ends, its bytes are free again', async () => {
    const step = fc.oneof(
      fc.record({
        kind: fc.constant('add' as const),
        bytes: fc.nat(120),
        count: fc.integer({ min: 1, max: 9 }),
        patience: fc.integer({ min: 1, max: 5 }),
      }),
      fc.record({ kind: fc.constantFrom('propose', 'apply', 'tick', 'drop', 'skip', 'term') }),
    )
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
        const pending = new PendingCommands<PendingBatch<number>, number>(limits, restOf)
        const waiting: { fate: Fate; bytes: number; count: number }[] = []
        let tick = 0
        let index = 1
        let applied = 1
        let term = 1
        for (const one of steps) {
          if (one.kind === 'add') {
            const left = waiting.filter(({ fate }) => fate.answer === undefined)
            const bytes = left.reduce((sum, { bytes }) => sum + bytes, 0)
            const commands = left.reduce((sum, { count }) => sum + count, 0)
            const fits =
              commands + one.count <= limits.commandsMax && bytes + one.bytes <= limits.commandBytesMax
            const fate = add(pending, one.bytes, tick + one.patience, one.count)
            waiting.push({ fate, bytes: one.bytes, count: one.count })
            expect(fate.answer, `${bytes} bytes wait, ${one.bytes} come`).toBe(
              fits ? undefined : 'overloaded',
            )
          } else if (one.kind === 'propose') {
            const { length } = pending.queued
            if (length > 0) pending.proposed(Math.min(2, length), ++index, term)
          } else if (one.kind === 'apply') {
            if (applied < index) pending.applied(++applied, term, Array(limits.commandsMax).fill(1))
          } else if (one.kind === 'tick') pending.expire(++tick)
          else if (one.kind === 'drop') pending.dropQueued()
          else if (one.kind === 'term') term += 1
          else {
            applied = index
            pending.skipTo(index, term)
          }
        }
        pending.end('stopped')
        expect(waiting.filter(({ fate }) => fate.answer === undefined)).toEqual([])
        const last = add(pending, limits.commandBytesMax)
        expect(last.answer).toBeUndefined()
      }),
      { numRuns: 200 },
    )
  })
})

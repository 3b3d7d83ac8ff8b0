import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { CodecError } from '../../lib/wire/codec.ts'
import type { RefusedRequest } from '../machine/core/requested.ts'
import { type Command, decodeEntry, entryVersion, type MachineEntry, refusalOf } from '../machine/index.ts'
import { Stream } from '../machine/testing/streams.ts'
import { pack, unpack } from '../storage/pack.ts'
import { BatchWriter, type WrittenBatch } from './batch-writer.ts'
import { batchCommandsMax, batchOf, type CommandBatch, entryOf, readBatch } from './command-batch.ts'
import { commandBytesMax, encodeForLog } from './command-bytes.ts'
import { createAuction, enlistServer, placeBid, received } from './testing/workload.ts'

const bytesOf = (command: Command): Uint8Array => encodeForLog(command) as Uint8Array
const bids = Array.from({ length: 5 }, (_, number) => placeBid(number, 0))
const endless = { commandsMax: 1_000_000, bytesMax: 2 ** 30 }
const read = (batches: readonly CommandBatch[]): MachineEntry => decodeEntry(unpack(entryOf(5, batches)))

describe('batches of commands', () => {
  it('LINK15: the log holds the commands of one turn as they were written, in order, across batches', () => {
    const stream = new Stream(3)
    const commands = Array.from({ length: 300 }, () => stream.next().commands).flat()
    const writer = new BatchWriter({ commandsMax: 40, bytesMax: 3_000 })
    const kept = commands.filter((command) => !('ok' in (writer.add(command, endless) as object)))
    const written = writer.take()
    expect(written.length).toBeGreaterThan(10)
    for (const { count, byteLength, alone } of written) {
      expect(count === 1 || (alone === undefined && count <= 40 && byteLength <= 3_000)).toBe(true)
    }
    const batches = written.map((batch) => batch.written())
    expect(batches.map(({ bytes }) => bytes.length)).toEqual(written.map(({ byteLength }) => byteLength))
    expect(batches.map(({ bytes, ageMs }) => received(bytes, ageMs))).toMatchObject(batches)
    const before = kept.map((command) => decodeEntry([1, 5, [unpack(bytesOf(command))]]).commands[0])
    expect(read(batches)).toEqual({ version: entryVersion, atMs: 5, commands: before })
    expect([writer.count, writer.byteLength, writer.take()]).toEqual([0, 0, []])
  })

  it('LINK15: commands that belong together are in one batch, or none of them is', () => {
    const writer = new BatchWriter({ commandsMax: 4, bytesMax: 100_000 })
    writer.add(bids[0] as Command, endless)
    writer.add(bids[1] as Command, endless)
    const together = [2, 3, 4].map((at, done) => writer.add(bids[at] as Command, endless, 2 - done))
    expect(new Set(together).size).toBe(1)
    expect(writer.take().map(({ count }) => count)).toEqual([2, 3])
    expect(writer.add(bids[0] as Command, { ...endless, commandsMax: 3 }, 3)).toBe('overloaded')
    expect(writer.add(bids[0] as Command, { ...endless, bytesMax: 3_000 }, 3)).toBe('overloaded')
    expect(writer.take()).toEqual([])
  })

  it('LINK6: a command that may not be repeated travels alone, and the others keep their places', () => {
    const writer = new BatchWriter()
    const all = [bids[0], bids[1], enlistServer, bids[2], enlistServer, enlistServer] as Command[]
    const added = all.map((command) => writer.add(command, endless) as WrittenBatch)
    expect(writer.take().map(({ count, alone }) => [count, alone?.type])).toEqual([
      [2, undefined],
      [1, 'enlist_server'],
      [1, undefined],
      [1, 'enlist_server'],
      [1, 'enlist_server'],
    ])
    expect(new Set(added).size).toBe(5)
  })

  it('LINK15: of commands of one turn, one that is too long or cannot be read is refused alone', () => {
    const writer = new BatchWriter()
    const long = createAuction(1)
    const item = 'x'.repeat(commandBytesMax)
    const refused = { ok: false, code: 'terms_invalid' }
    expect(writer.add(bids[0] as Command, endless)).toMatchObject({ count: 1 })
    expect(writer.add({ ...long, terms: { ...long.terms, item } }, endless)).toEqual(refused)
    expect(writer.add({ ...bids[1], subject: '' } as Command, endless)).toEqual(refused)
    expect(writer.add(bids[2] as Command, endless)).toMatchObject({ count: 2 })
    expect(read(writer.take().map((batch) => batch.written())).commands).toEqual([bids[0], bids[2]])
  })

  it('STORE11: where there is no more space a command is refused, and what was added stays', () => {
    const writer = new BatchWriter()
    const first = bytesOf(bids[0] as Command).length
    expect(writer.add(bids[0] as Command, { commandsMax: 0, bytesMax: 1_000 })).toBe('overloaded')
    expect(writer.add(bids[0] as Command, { commandsMax: 2, bytesMax: first - 1 })).toBe('overloaded')
    expect(writer.add(bids[0] as Command, { commandsMax: 2, bytesMax: first })).toMatchObject({ count: 1 })
    expect(writer.add(bids[1] as Command, { commandsMax: 1, bytesMax: 1_000 })).toBe('overloaded')
    expect([writer.count, writer.byteLength]).toEqual([1, first])
  })

  it('REQUEST9: the age of a batch is that of its requests, in the entry with others', () => {
    const conduct: Command = { type: 'conduct', serverId: 'server-1' as never, epoch: 1 }
    const batch = (ageMs: number, ...commands: Command[]): CommandBatch =>
      received(batchOf(commands.map(bytesOf)), ageMs)
    const [a, b, c, d] = bids as [Command, Command, Command, Command]
    const { commands } = read([
      batch(0, a),
      batch(70, b, conduct, { ...c, ageMs: 5 } as Command),
      batch(0, d),
    ])
    expect(commands).toEqual([a, { ...b, ageMs: 70 }, conduct, { ...c, ageMs: 75 }, d])
    expect(unpack(entryOf(5, [batch(0, a)]))).toHaveLength(3)
    const most = { ...a, ageMs: Number.MAX_SAFE_INTEGER } as Command
    expect(read([batch(9, most)]).commands).toEqual([most])
  })
})

describe('a batch of another process', () => {
  const good = batchOf(bids.map(bytesOf))
  const others = batchOf([bytesOf(createAuction(1)), ...bids.map(bytesOf)])
  const counted = (count: number, ...commands: Uint8Array[]): Uint8Array => {
    const bytes = new Uint8Array(batchOf(commands))
    bytes.set([count >> 8, count & 0xff], 1)
    return bytes
  }
  const raw = (...values: number[]): Uint8Array => counted(1, new Uint8Array(values))
  const nested = new Uint8Array(100_000).fill(0x91)
  const bid = bytesOf(bids[0] as Command)
  /** A definition after which msgpack reads the code of a bid as a record. */
  const definition = [0xd4, 0x72, 0x41, 0x91, 0xa1, 0x61]
  const bad: Readonly<Record<string, Uint8Array>> = {
    'no bytes': new Uint8Array(),
    'no command': batchOf([]),
    'a header alone': good.subarray(0, 3),
    'half a header': good.subarray(0, 2),
    'a count that is too low': counted(4, ...bids.map(bytesOf)),
    'a count that is too high': counted(6, ...bids.map(bytesOf)),
    'more commands than a batch may have': batchOf(Array(batchCommandsMax + 1).fill(bid)),
    'a list that is no batch': pack(bids.map(() => 5)),
    'a command that is no list': raw(0x05),
    'a record definition before a bid': counted(2, new Uint8Array([...definition, 5]), bid),
    'a record definition in a command': batchOf([new Uint8Array([0x92, 0x30, ...definition, 5]), bid]),
    'a map': raw(0x92, 0x30, 0x81, 0xa1, 0x61, 0x01),
    'bytes in the place of text': raw(0x92, 0x30, 0xc4, 0x01, 0x61),
    'text that is no UTF-8': batchOf([
      pack([33, 'x']).subarray(0, 2),
      new Uint8Array([0xa3, 0xed, 0xa0, 0x80]),
    ]),
    'lists without end': counted(1, nested),
    'a command that may not be repeated, in company': batchOf([bytesOf(enlistServer), bid]),
  }
  for (const [what, bytes] of Object.entries(bad)) {
    it(`LINK15: ${what} is refused, and never reaches the log`, () => {
      expect(() => received(bytes)).toThrow(CodecError)
    })
  }

  it('COMPAT7, COMPAT8: a refusal takes the place of a command that is not admitted, or that a newer version knows', () => {
    const [a, b, c] = bids as [Command, Command, Command]
    const lot = createAuction(1)
    const newCode = pack([250, 'ann', 'r1', ['what']])
    const newField = pack([48, 'server-1', null, 1])
    const bytes = batchOf([newCode, bytesOf(a), newField, bytesOf(lot), bytesOf(b), bytesOf(c), newField])
    const batch = readBatch(bytes, 7, ({ type }) => type !== 'create_auction')
    const unread = { subject: 'ann', requestId: 'r1', digestA: 0, digestB: 0 } as RefusedRequest
    const withoutId: Command = { type: 'refuse_command' }
    const admitted = [{ ...withoutId, request: unread }, a, withoutId, refusalOf(lot), b, c, withoutId]
    expect(batch).toEqual(received(batchOf(admitted.map(bytesOf)), 7))
    expect(batch.count).toBe(7)
    expect(readBatch(batchOf([bytesOf(enlistServer)]), 0, () => false)).toEqual(
      received(batchOf([bytesOf(withoutId)])),
    )
  })

  it('LINK15: a batch that is cut off anywhere is refused', () => {
    for (const whole of [good, others]) {
      expect(received(whole).count).toBe(whole === good ? 5 : 6)
      for (let length = 0; length < whole.length; length++)
        expect(() => received(whole.subarray(0, length)), `${length} bytes`).toThrow(CodecError)
    }
  })

  it('LINK15: a damaged batch is refused or is another whole one, and the commands beside it stay as they are', async () => {
    const damage = fc.record({ isGood: fc.boolean(), at: fc.nat(), byte: fc.nat(255), cut: fc.boolean() })
    const beside = received(good)
    let taken = 0
    await fc.assert(
      fc.property(damage, ({ isGood, at, byte, cut }) => {
        const bytes = new Uint8Array(isGood ? good : others)
        bytes[at % bytes.length] = byte
        let batch: CommandBatch
        try {
          batch = received(cut ? bytes.subarray(0, at % bytes.length) : bytes)
        } catch (error) {
          expect(error).toBeInstanceOf(CodecError)
          return
        }
        taken += 1
        const { commands } = read([batch, beside])
        expect(commands).toHaveLength(batch.count + 5)
        expect(commands.slice(-5)).toEqual(bids)
      }),
      { numRuns: 5_000 },
    )
    expect(taken).toBeGreaterThan(500)
  })
})

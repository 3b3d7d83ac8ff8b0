import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { AuctionId, RequestId, ServerId, SubjectId } from '../../protocol/ids.ts'
import { type Command, decodeCommand, encodeCommand, type PlaceBid } from '../machine/index.ts'
import { Stream } from '../machine/testing/streams.ts'
import { pack, unpack } from '../storage/pack.ts'
import { endOfBid, writeBid } from './bid-bytes.ts'
import { commandAt, commandBytesMax, encodeForLog } from './command-bytes.ts'

const bid: Command = {
  type: 'place_bid',
  subject: 'bidder-1' as SubjectId,
  requestId: 'r1' as RequestId,
  auctionId: 'a1' as AuctionId,
  amount: 100,
  kind: 'max',
}
const arrival = { serverId: 's1' as ServerId, atMs: 1_800_000_000_000, wallMs: 1_800_000_000_003 }
const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }
const refused = { ok: false, code: 'terms_invalid' }

const bytesOf = (command: Command): Uint8Array => encodeForLog(command) as Uint8Array

describe('the bytes of a command', () => {
  it('STORE18: every command that replicas can compute is taken, also one that they reject', () => {
    const lawful: Command[] = [
      bid,
      { ...bid, auctionId: 'no such auction' as AuctionId },
      { ...bid, amount: 2 ** 40, ageMs: 70_000 },
      { ...bid, quantity: 3 },
      { ...bid, arrival },
      { ...bid, ageMs: 5, quantity: 3, arrival },
      { ...bid, arrival: { ...arrival, wallMs: 0 } },
      { ...bid, ageMs: 70_000, quantity: 3 },
      { type: 'configure_house', settings, features: [60_000] },
      { type: 'enlist_server', serverId: 'server-1' as ServerId },
    ]
    for (const command of lawful) expect(decodeCommand(unpack(bytesOf(command)))).toEqual(command)
  })

  it('STORE18: a command that would end every replica, at each start, is refused', () => {
    const poison = [
      { type: 'no_such_command', subject: 's', requestId: 'r' },
      { type: 'constructor' },
      { type: 'toString' },
      { ...bid, amount: '100' },
      { ...bid, amount: undefined },
      { ...bid, amount: 5n },
      { ...bid, auctionId: 7 },
      { ...bid, subject: undefined },
      { ...bid, ageMs: -1 },
      { ...bid, arrival: { ...arrival, atMs: 2 ** 40 + 0.5 } },
      { type: 'conduct', serverId: 'server-1', epoch: -1 },
      { type: 'conduct', serverId: 'server-1', epoch: 1.5 },
      { type: 'acknowledge_positions', serverId: 's', epoch: 1, positions: 'all' },
      { type: 'create_auction', subject: 's', requestId: 'r', serverId: 'x', auctionId: 'a' },
    ] as unknown as Command[]
    // Ids are parts of keys on the disk, which would name another one there: no state could be loaded again.
    for (const auctionId of ['', '\u0141', 'a\u0000', 'a'.repeat(129)] as AuctionId[])
      poison.push({ ...bid, auctionId }, { ...bid, type: 'buy_now', auctionId } as Command)
    for (const command of poison)
      expect(encodeForLog(command), String(Object.values(command))).toEqual(refused)
  })

  it('STORE18: half a pair of surrogates, which is no UTF-8, enters the log as the replacement character', () => {
    const encodeWith = (expected: string): number[] => [
      ...bytesOf({ type: 'configure_house', settings, features: [], expected }),
    ]
    expect(encodeWith('a\ud800')).toEqual(encodeWith('a\ufffd'))
  })

  it('LINK15: a command that is longer than any may be is refused', () => {
    const named = (length: number): Command => ({
      type: 'register_buyer',
      subject: 'b' as SubjectId,
      requestId: 'r1' as RequestId,
      buyerId: 'b' as SubjectId,
      name: 'x'.repeat(length),
      interests: [],
      serverId: 'server-1' as ServerId,
    })
    expect(bytesOf(named(commandBytesMax - 100)).length).toBeGreaterThan(commandBytesMax - 100)
    expect(encodeForLog(named(commandBytesMax))).toEqual(refused)
  })

  it('LINK15: bids are known without being decoded, and nothing is taken for a bid that is none', () => {
    const stream = new Stream(5)
    const commands = Array.from({ length: 200 }, () => stream.next().commands).flat()
    const found = commands.filter((command) => {
      const bytes = bytesOf(command)
      expect(commandAt(bytes, 0).end).toBe(bytes.length)
      return endOfBid(bytes, 0) === bytes.length
    })
    const bids = commands.filter((one) => one.type === 'place_bid' && one.quantity === undefined)
    expect(found.every(({ type }) => type === 'place_bid')).toBe(true)
    expect(found.length).toBeGreaterThan(0.9 * bids.length)
  })

  it('LINK15: a bid is written as the codec writes it, whatever is in it', async () => {
    const odd = <T>(usual: fc.Arbitrary<T>) => fc.oneof({ weight: 9, arbitrary: usual }, fc.anything())
    const id = odd(fc.oneof(fc.string({ maxLength: 140 }), fc.stringMatching(/^[ -~]{1,128}$/)))
    const count = odd(fc.oneof(fc.nat(300), fc.nat(), fc.maxSafeNat(), fc.double(), fc.constant(-0)))
    const any = fc.record(
      {
        type: fc.constant('place_bid'),
        subject: id,
        requestId: id,
        auctionId: id,
        amount: count,
        ageMs: count,
        quantity: fc.oneof({ weight: 9, arbitrary: fc.constant(undefined) }, count),
      },
      { requiredKeys: ['type', 'subject', 'requestId', 'auctionId', 'amount'] },
    )
    // An object that is no number says so by itself; `encodeForLog` refuses it.
    const endOf = (write: () => number): number => {
      try {
        return write()
      } catch (error) {
        expect(error).toBeInstanceOf(TypeError)
        return 0
      }
    }
    let written = 0
    await fc.assert(
      fc.property(any, fc.constantFrom('max', 'exact', 'least', undefined), (fields, kind) => {
        const given = { ...fields, kind } as unknown as PlaceBid
        const into = new Uint8Array(500)
        const end = endOf(() => writeBid(into, given))
        if (end === 0) return
        written += 1
        expect(into.slice(0, end)).toEqual(new Uint8Array(pack(encodeCommand(given))))
        expect(endOfBid(into, 0)).toBe(end)
      }),
      { numRuns: 3_000 },
    )
    // About a tenth of them is lawful.
    expect(written).toBeGreaterThan(100)
  })

  it("LINK15: a page's bid takes the quick way", () => {
    const versions = [{ version: 1 }, { version: 127, conditionsVersion: 1 }]
    for (const seen of versions)
      for (const amount of [100, 2 ** 32, Number.MAX_SAFE_INTEGER]) {
        const given = { ...bid, amount, arrival, seen } as PlaceBid
        const into = new Uint8Array(500)
        const end = writeBid(into, given)
        expect(into.slice(0, end)).toEqual(pack(encodeCommand(given)))
        expect(endOfBid(into, 0)).toBe(end)
      }
    for (const version of [0, 128, 1.5])
      expect(writeBid(new Uint8Array(500), { ...bid, arrival, seen: { version } } as PlaceBid)).toBe(0)
  })

  it('STORE18: whatever bytes are taken for a bid decode to one, and so does what stands after them', async () => {
    const good = [
      bid,
      { ...bid, ageMs: 300 },
      { ...bid, arrival },
      { ...bid, amount: 2 ** 40, arrival, seen: { version: 2 } },
      { ...bid, amount: 2 ** 40 },
      { ...bid, amount: 70_000 },
    ] as Command[]
    const damage = fc.record({
      which: fc.nat(good.length - 1),
      at: fc.nat(),
      byte: fc.nat(255),
      second: fc.option(fc.record({ at: fc.nat(), byte: fc.nat(255) }), { nil: undefined }),
    })
    let taken = 0
    await fc.assert(
      fc.property(damage, ({ which, at, byte, second }) => {
        const bytes = Buffer.from(bytesOf(good[which] as Command))
        bytes[at % bytes.length] = byte
        if (second !== undefined) bytes[second.at % bytes.length] = second.byte
        const end = endOfBid(bytes, 0)
        if (end === 0 || end > bytes.length) return
        taken += 1
        const [first, next] = unpack(
          Buffer.concat([Buffer.from([0x92]), bytes.subarray(0, end), pack(7)]),
        ) as unknown[]
        expect(decodeCommand(first).type).toBe('place_bid')
        expect(next).toBe(7)
      }),
      { numRuns: 5_000 },
    )
    expect(taken).toBeGreaterThan(300)
  })
})

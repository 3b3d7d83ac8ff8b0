import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { encodeMessage, FixMessage, FixReader, type Read, readTimestamp, timestamp } from './message.ts'
import { averageText, priceText, readPrice } from './prices.ts'

const soh = String.fromCharCode(1)
const heartbeat = (number: number): Buffer =>
  encodeMessage([
    [35, '0'],
    [34, number],
  ])
const numbers = (read: readonly Read[]): readonly (number | string)[] =>
  read.map((one) => (one instanceof FixMessage ? (one.number(34) ?? 'none') : one))

describe('messages of FIX', () => {
  test('FIX6 have the length and checksum of the standard', () => {
    // A widely published example message.
    const text = '8=FIX.4.2|9=65|35=A|49=SERVER|56=CLIENT|34=177|52=20090107-18:15:16|98=0|108=30|10=062|'
    const [read] = new FixReader().push(Buffer.from(text.replaceAll('|', soh)))
    expect(read instanceof FixMessage && [read.version, read.get(49), read.number(34)]).toEqual([
      ...['FIX.4.2', 'SERVER', 177],
    ])
    expect(heartbeat(7).toString('latin1').replaceAll(soh, '|')).toBe('8=FIX.4.4|9=10|35=0|34=7|10=171|')
  })

  test('FIX6 come out whole, however the bytes are cut and whatever is between them', async () => {
    const garbage = fc.oneof(
      fc.uint8Array({ maxLength: 40 }),
      fc
        .constantFrom('8=FIX', '8=FIX.4.4', `8=FIX.4.4${soh}9=5${soh}`, 'GET / HTTP/1.1', soh)
        .map(Buffer.from),
      // A message that was cut off, and one that was changed.
      fc.nat(30).map((length) => heartbeat(9).subarray(0, length)),
      fc.nat(30).map((at) => Buffer.from(heartbeat(9)).fill(0x23, at, at + 1)),
    )
    await fc.assert(
      fc.property(
        fc.array(garbage, { maxLength: 8 }),
        fc.array(fc.integer({ min: 1, max: 50 })),
        (between, cuts) => {
          const sent = between.flatMap((bytes, at) => [Buffer.from(bytes), heartbeat(100 + at)])
          let rest = Buffer.concat([...sent, heartbeat(500), heartbeat(501)])
          const reader = new FixReader()
          const read: Read[] = []
          for (const cut of cuts) {
            read.push(...reader.push(rest.subarray(0, cut)))
            rest = rest.subarray(cut)
          }
          read.push(...reader.push(rest))
          const found = numbers(read).filter((one) => typeof one === 'number' && one !== 9)
          // Messages covered by a garbled length may be lost, but none may be invented or reordered.
          expect(found).toEqual([...new Set(found)].toSorted())
          if (between.length === 0) expect(found).toEqual([500, 501])
        },
      ),
      { numRuns: 2_000 },
    )
  })

  test('FIX6 a garbled message is skipped through the first CheckSum after its declared length', () => {
    const wrong = Buffer.from(heartbeat(1))
    wrong[20] = 0x39
    expect(numbers(new FixReader().push(Buffer.concat([wrong, heartbeat(2), heartbeat(3)])))).toEqual([
      ...['garbled', 2, 3],
    ])
    const long = Buffer.from(heartbeat(1).toString('latin1').replace('9=10', '9=40'), 'latin1')
    expect(numbers(new FixReader().push(Buffer.concat([long, heartbeat(2), heartbeat(3)])))).toEqual([
      ...['garbled', 3],
    ])
    const backwards = encodeMessage([
      [35, '0'],
      [95, -10],
      [96, 'x'],
    ])
    expect(new FixReader().push(backwards)).toEqual(['garbled'])
  })

  test('FIX8 more than a message may have is refused by its length', () => {
    const reader = new FixReader()
    expect(reader.push(Buffer.from(`8=FIX.4.4${soh}9=16385${soh}35=`))).toEqual(['too_large'])
  })

  test('FIX6 a field of data may have any bytes', () => {
    const data = `a${soh}10=000${soh}`
    const bytes = encodeMessage([
      [35, 'A'],
      [95, data.length],
      [96, data],
      [34, 7],
    ])
    const [read] = new FixReader().push(bytes)
    expect(read instanceof FixMessage && [read.get(96), read.number(34)]).toEqual([data, 7])
  })

  test('times and prices are read exactly, or not at all', () => {
    expect(readTimestamp(timestamp(1_766_289_600_123))).toBe(1_766_289_600_123)
    expect(readTimestamp('20261221-04:00:00')).toBe(Date.UTC(2026, 11, 21, 4))
    expect(readTimestamp('20261221-04:00:00.123456')).toBe(Date.UTC(2026, 11, 21, 4) + 123)
    expect(readTimestamp('20260230-04:00:00')).toBeUndefined()
    expect(['20261321-04:00:00', '2026-12-21', ''].map(readTimestamp)).toEqual([
      undefined,
      undefined,
      undefined,
    ])
    expect(['10.5', '0010.5000', '10', '0.01'].map((one) => readPrice(one, 'USD'))).toEqual([
      1_050, 1_050, 1_000, 1,
    ])
    for (const text of ['10.505', '0', '-1', '1e3', '1,000', '', '.5', '99999999999999999'])
      expect(readPrice(text, 'USD'), text).toBeUndefined()
    expect([readPrice('10.5', 'JPY'), readPrice('10.0', 'JPY'), readPrice('7', 'GOLD')]).toEqual([
      undefined,
      10,
      7,
    ])
    expect([priceText(5, 'USD'), priceText(1_050, 'USD'), priceText(7, 'GOLD')]).toEqual([
      '0.05',
      '10.50',
      '7',
    ])
    expect(averageText(3_001, 3, 'USD')).toBe('10.003333')
  })
})

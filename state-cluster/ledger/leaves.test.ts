import { createCipheriv, hash } from 'node:crypto'
import { expect, it } from 'vitest'
import { sha256 } from '../../lib/runtime/signatures.ts'
import type { ServerId } from '../../protocol/ids.ts'
import { openEntry } from '../../protocol/ledger/entry.ts'
import {
  type Command,
  decodeEntry,
  decodeEvent,
  encodeEntry,
  encodeEvent,
  type StreamEvent,
} from '../machine/index.ts'
import { domains } from '../machine/registry.ts'
import { Sale } from '../machine/testing/sale.ts'
import { Stream } from '../machine/testing/streams.ts'
import { TestGroup } from '../machine/testing/test-group.ts'
import { leafOf, partsOf, quickPartsOf, saltsFrom } from './leaves.ts'

const arrival = { serverId: 'a "b" \\' as ServerId, atMs: 1_700_000_000_000, wallMs: 5 }

it('LEDGER3: an event has one leaf, fresh or read from the history', () => {
  for (let seed = 1; seed <= 15; seed++) {
    const stream = new Stream(seed)
    const group = new TestGroup()
    group.apply({ version: 1, atMs: 1, commands: [{ type: 'open_ledger', seed: 's' }] })
    for (let at = 0; at < 300; at++) {
      const entry = stream.next()
      const commands = entry.commands.map(
        (one): Command => (one.type === 'place_bid' && at % 2 === 0 ? { ...one, arrival } : one),
      )
      for (const event of group.apply(decodeEntry(encodeEntry({ ...entry, commands }))).events) {
        const parts = quickPartsOf(event)
        expect(parts).toEqual(partsOf(decodeEvent(encodeEvent(event))))
      }
    }
  }
})

it('LEDGER3: the names of events and their fields stay', () => {
  // A name that leaves this file makes the stored leaves of its events unprovable. New ones do no harm.
  const variants = domains.flatMap(({ events = {} }) => Object.values(events).flat())
  const lines = variants.map(({ fields, type }) => `${[type, ...(fields.names ?? [])].join(' ')}\n`)
  return expect(lines.sort().join('')).toMatchFileSnapshot('testdata/fields.txt')
})

it('LEDGER3: a maximum is disclosed apart from its bidder, and only with its own leaf', () => {
  const sale = new Sale()
  sale.auction()
  sale.accept('ann', 98_765)
  const bid = sale.events.at(-1) as StreamEvent
  const { amount = '', leaf } = leafOf(bid, 7, saltsFrom('seed', 7, 1)(7))
  expect(leaf).toBe(leafOf(bid, 7, saltsFrom('seed', 1, 100)(7)).leaf)
  expect(leaf).toMatchInlineSnapshot(
    `"{"event":{"askingBid":125,"atMs":1700000000000,"auctionId":"a1","bidCount":1,"bidder":"bidder-1","epoch":1,"highBidder":"bidder-1","price":100,"reserve":"none","seq":2,"type":"bid_placed"},"position":7,"salt":"KC_vWixjCg6Hhw30Q1Izu","secrets":["Vp7QcgJCeqs/cNmyLG/fJPCbcLK35M2MZ8SnVcGOLV4=","BPUTpH4rBgI7NULDBsL9t78/DoY6FYfeow2Lj+PaNW8="]}"`,
  )
  const { event, withheld } = openEntry(sha256, { leaf, secrets: [amount] })
  expect([event['amount'], event['bidderId'], withheld]).toEqual([98_765, undefined, 1])
  const other = leafOf(bid, 8, saltsFrom('seed', 8, 1)(8)).amount ?? ''
  for (const secret of [amount.replace('98765', '98766'), other])
    expect(() => openEntry(sha256, { leaf, secrets: [secret] })).toThrow('does not belong')
})

it('LOWER3: the leaf of a lowered maximum shows neither its amount nor its bidder', () => {
  const open = { type: 'maximum_lowered', auctionId: 'a1', atMs: 1, bidder: 'bidder-1', afterSeq: 2 }
  const lowered = { ...open, bidderId: 'ann', amount: 98_765 } as StreamEvent
  const { amount = '', leaf, party = '' } = leafOf(lowered, 7, saltsFrom('seed', 7, 1)(7))
  expect(JSON.parse(leaf).event).toEqual(open)
  expect(openEntry(sha256, { leaf, secrets: [party] }).event).toEqual({ ...open, bidderId: 'ann' })
  expect(openEntry(sha256, { leaf, secrets: [party, amount] }).event).toEqual(lowered)
})

it.each([0, 7, Math.floor(2 ** 32 / 3), 2 ** 47])(
  'LEDGER3: the salts from position %i are the AES-CTR key stream',
  (first) => {
    const counter = Buffer.alloc(16)
    counter.writeBigUInt64BE(BigInt(3 * first), 8)
    const cipher = createCipheriv('aes-256-ctr', hash('sha256', 'salts seed', 'buffer'), counter)
    const saltsAt = saltsFrom('seed', first, 2)

    expect(saltsAt(first) + saltsAt(first + 1)).toBe(cipher.update(Buffer.alloc(96)).toString('base64url'))
  },
)

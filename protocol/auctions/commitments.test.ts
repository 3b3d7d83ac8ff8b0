import { createHash } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { Random } from '../../lib/runtime/random.ts'
import { sha256 } from '../values/sha256.ts'
import { commitmentOf, isCommitment, isNonce, type SealedBid } from './commitments.ts'

const ascii = (text: string): Uint8Array => new TextEncoder().encode(text)

describe('SHA-256', () => {
  it('COMMIT2: gives the digests of the examples of FIPS 180-4', () => {
    const examples = {
      '': 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855',
      abc: 'ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad',
      abcdbcdecdefdefgefghfghighijhijkijkljklmklmnlmnomnopnopq:
        '248d6a61d20638b8e5c026930c3e6039a33ce45964ff2167f6ecedd419db06c1',
    }
    for (const [text, digest] of Object.entries(examples)) expect(sha256(ascii(text))).toBe(digest)
    expect(sha256(ascii('a'.repeat(1_000_000)))).toBe(
      'cdc76e5c9914fb9281a1c7e284d73e67f1809a48a497200e046d39ccc7112cd0',
    )
  })

  it('COMMIT2: equals node:crypto for messages of every length around the ends of blocks', () => {
    const random = new Random(180)
    for (let length = 0; length < 260; length++) {
      const message = Uint8Array.from({ length }, () => random.below(256))
      expect(sha256(message), `${length} bytes`).toBe(createHash('sha256').update(message).digest('hex'))
    }
  })
})

describe('a commitment', () => {
  const bid: SealedBid = {
    auctionId: 'lot-7' as never,
    bidder: 'buyer:ada' as never,
    amount: 125_000,
    nonce: '00112233445566778899aabbccddeeff',
  }

  it('COMMIT2: is the digest of the five lines that docs/reference/protocol.md shows', () => {
    // printf 'martillo bid 1\nlot-7\nbuyer:ada\n125000\n00112233445566778899aabbccddeeff' | sha256sum
    expect(commitmentOf(bid)).toBe('26b2b372c02adf6f9a258fb2a737d587a17961f2d7611d005ae56000b5324389')
    expect(isCommitment(commitmentOf(bid))).toBe(true)
  })

  it('COMMIT2: differs with every part of the bid', () => {
    const others = [
      { ...bid, auctionId: 'lot-8' as never },
      { ...bid, bidder: 'buyer:bob' as never },
      { ...bid, amount: 125_001 },
      { ...bid, nonce: `${bid.nonce}00` },
    ]
    expect(new Set([bid, ...others].map(commitmentOf)).size).toBe(5)
  })

  it('COMMIT2: a nonce has at least 128 bits, and one way to be written', () => {
    for (const nonce of [bid.nonce, 'a'.repeat(64)]) expect(isNonce(nonce)).toBe(true)
    for (const nonce of ['a'.repeat(31), 'a'.repeat(65), 'A'.repeat(32), `${bid.nonce}\n`, 7, undefined])
      expect(isNonce(nonce)).toBe(false)
  })
})

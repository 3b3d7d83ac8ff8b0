/**
 * Hashes the plain values that make up rows, log entries and request digests.
 *
 * The hash has 64 bits in two 32-bit lanes. It detects accidental differences and is not cryptographic. Rows
 * hold only safe integers; other numbers occur only in requests that will be rejected.
 *
 * Invariant: equal values have equal hashes on every machine. Types and lengths are hashed too, so different
 * values never produce the same input words.
 * Source: docs/internals/spec.md HASH2; the mixing steps are those of MurmurHash3 (public domain).
 */
import { integer, type Plain } from '../../../lib/wire/codec.ts'

/** Two 32-bit lanes, signed as JavaScript's bit operations leave them. */
export interface Lanes {
  a: number
  b: number
}

/** The codec of one lane. */
export const lane = integer(-(2 ** 31), 2 ** 31 - 1)

const markNull = 0x11
const markFalse = 0x12
const markTrue = 0x13
const markNumber = 0x14
const markString = 0x15
const markArray = 0x16
const markOtherNumber = 0x17
const markBytes = 0x18

function mix(lanes: Lanes, word: number): void {
  let k = Math.imul(word, 0xcc9e2d51)
  k = Math.imul((k << 15) | (k >>> 17), 0x1b873593)
  const a = lanes.a ^ k
  lanes.a = (Math.imul((a << 13) | (a >>> 19), 5) + 0xe6546b64) | 0
  k = Math.imul(word, 0x239b961b)
  k = Math.imul((k << 16) | (k >>> 16), 0xab0e9789)
  const b = lanes.b ^ k
  lanes.b = (Math.imul((b << 17) | (b >>> 15), 5) + 0x561ccd1b) | 0
}

/** Mixes two characters per word. Most input is text, so `mix` is inlined to keep the lanes in registers. */
function mixText(lanes: Lanes, text: string): void {
  const { length } = text
  let { a, b } = lanes
  for (let i = 0; i < length; i += 2) {
    const word = i + 1 < length ? text.charCodeAt(i) | (text.charCodeAt(i + 1) << 16) : text.charCodeAt(i)
    let k = Math.imul(word, 0xcc9e2d51)
    a ^= Math.imul((k << 15) | (k >>> 17), 0x1b873593)
    a = (Math.imul((a << 13) | (a >>> 19), 5) + 0xe6546b64) | 0
    k = Math.imul(word, 0x239b961b)
    b ^= Math.imul((k << 16) | (k >>> 16), 0xab0e9789)
    b = (Math.imul((b << 17) | (b >>> 15), 5) + 0x561ccd1b) | 0
  }
  lanes.a = a
  lanes.b = b
}

function mixPlain(lanes: Lanes, value: Plain): void {
  if (typeof value === 'number') {
    if (!Number.isSafeInteger(value)) {
      mix(lanes, markOtherNumber)
      mixPlain(lanes, String(value))
    } else {
      mix(lanes, markNumber)
      mix(lanes, value | 0)
      mix(lanes, Math.floor(value / 0x1_0000_0000) | 0)
    }
  } else if (typeof value === 'string') {
    mix(lanes, markString)
    mix(lanes, value.length)
    mixText(lanes, value)
  } else if (value === null) mix(lanes, markNull)
  else if (value === true) mix(lanes, markTrue)
  else if (value === false) mix(lanes, markFalse)
  else if (!Array.isArray(value)) {
    mix(lanes, markBytes)
    mix(lanes, value.length)
    for (const byte of value as Uint8Array) mix(lanes, byte)
  } else {
    mix(lanes, markArray)
    mix(lanes, value.length)
    // An iterator would allocate an object per item, and this runs for every changed row.
    for (let at = 0; at < value.length; at++) mixPlain(lanes, value[at] as Plain)
  }
}

function avalanche(word: number): number {
  let h = word ^ (word >>> 16)
  h = Math.imul(h, 0x85ebca6b)
  h ^= h >>> 13
  h = Math.imul(h, 0xc2b2ae35)
  return (h ^ (h >>> 16)) | 0
}

/** The hash of a value; `seed` keeps values of different kinds apart. O(size of the value). */
export function hashPlain(seed: number, value: Plain): Lanes {
  const lanes: Lanes = { a: seed | 0, b: ~seed }
  mixPlain(lanes, value)
  const a = avalanche(lanes.a ^ (lanes.b << 7))
  const b = avalanche((lanes.b + a) | 0)
  lanes.a = a
  lanes.b = b
  return lanes
}

/** 16 lower-case hexadecimal digits. */
export function hexOf(lanes: Lanes): string {
  const digits = (lane: number): string => (lane >>> 0).toString(16).padStart(8, '0')
  return digits(lanes.a) + digits(lanes.b)
}

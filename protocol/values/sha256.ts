/**
 * SHA-256 in plain JavaScript, for code that cannot use a platform API.
 *
 * The state machine uses it, and so do pages served without TLS, where browsers have no `crypto.subtle`. It
 * is meant for short public texts and is not constant-time. A test compares it with `node:crypto`.
 * Source: FIPS 180-4 §4.1.2, §4.2.2, §5.1.1, §5.3.3 and §6.2.
 */

const blockBytes = 64
const rounds = 64

/** The first 64 primes. */
function primes(): number[] {
  const found: number[] = []
  for (let next = 2; found.length < rounds; next++)
    if (found.every((prime) => next % prime !== 0)) found.push(next)
  return found
}

/** The first 32 bits of the fraction of the `degree`-th root of a prime. */
function fractionOfRoot(prime: number, degree: 2 | 3): number {
  const power = BigInt(prime) << BigInt(32 * degree)
  let root = 0n
  // No prime here has a root of 2^5 or more.
  for (let bit = 1n << 36n; bit > 0n; bit >>= 1n) if ((root + bit) ** BigInt(degree) <= power) root += bit
  return Number(root & 0xffff_ffffn) | 0
}

/** The 72 constants are computed, because a typed table could contain a mistake. */
const roundConstants = Int32Array.from(primes(), (prime) => fractionOfRoot(prime, 3))
const firstState = Int32Array.from(primes().slice(0, 8), (prime) => fractionOfRoot(prime, 2))

const turned = (word: number, by: number): number => (word >>> by) | (word << (32 - by))

/** Pads a message to whole blocks with a 1 bit, zeros, and its length in bits. */
function padded(message: Uint8Array): DataView {
  const blocks = Math.ceil((message.length + 9) / blockBytes)
  const bytes = new Uint8Array(blocks * blockBytes)
  bytes.set(message)
  bytes[message.length] = 0x80
  const view = new DataView(bytes.buffer)
  view.setUint32(bytes.length - 8, Math.floor(message.length / 2 ** 29))
  view.setUint32(bytes.length - 4, message.length << 3)
  return view
}

/** Expands one block into the message schedule, with one word per round. */
function schedule(words: Int32Array, block: DataView, from: number): void {
  for (let at = 0; at < 16; at++) words[at] = block.getInt32(from + 4 * at)
  for (let at = 16; at < rounds; at++) {
    const early = words[at - 15] as number
    const late = words[at - 2] as number
    const one = turned(early, 7) ^ turned(early, 18) ^ (early >>> 3)
    const other = turned(late, 17) ^ turned(late, 19) ^ (late >>> 10)
    words[at] = ((words[at - 16] as number) + one + (words[at - 7] as number) + other) | 0
  }
}

function addBlock(state: Int32Array, words: Int32Array): void {
  let [a = 0, b = 0, c = 0, d = 0, e = 0, f = 0, g = 0, h = 0] = state
  for (let at = 0; at < rounds; at++) {
    const choice = (e & f) ^ (~e & g)
    const majority = (a & b) ^ (a & c) ^ (b & c)
    const one =
      (h +
        (turned(e, 6) ^ turned(e, 11) ^ turned(e, 25)) +
        choice +
        (roundConstants[at] as number) +
        (words[at] as number)) |
      0
    const other = ((turned(a, 2) ^ turned(a, 13) ^ turned(a, 22)) + majority) | 0
    h = g
    g = f
    f = e
    e = (d + one) | 0
    d = c
    c = b
    b = a
    a = (one + other) | 0
  }
  const sums = [a, b, c, d, e, f, g, h]
  for (let at = 0; at < sums.length; at++) state[at] = (state[at] as number) + (sums[at] as number)
}

function digestOf(message: Uint8Array): Int32Array {
  const blocks = padded(message)
  const state = firstState.slice()
  const words = new Int32Array(rounds)
  for (let from = 0; from < blocks.byteLength; from += blockBytes) {
    schedule(words, blocks, from)
    addBlock(state, words)
  }
  return state
}

export function sha256Bytes(message: Uint8Array): Uint8Array {
  const words = digestOf(message)
  return new Uint8Array(32).map((_, at) => (words[at >> 2] as number) >>> (24 - 8 * (at & 3)))
}

/** The digest, as 64 lower-case hexadecimal digits. */
export function sha256(message: Uint8Array): string {
  return Array.from(digestOf(message), (word) => (word >>> 0).toString(16).padStart(8, '0')).join('')
}

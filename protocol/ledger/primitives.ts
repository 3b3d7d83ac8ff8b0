/**
 * The cryptographic primitives, encodings and error type of the verifier.
 *
 * Node and browsers supply their own SHA-256 and Ed25519, so that both run the same verifier. Only canonical
 * base64 is accepted. Source: RFC 4648 §3.5, §4.
 */
import { readJson } from '../socket/json.ts'

// Node and browsers have these, but this folder is compiled without the types of either.
declare function atob(text: string): string
declare function btoa(text: string): string
declare const TextEncoder: new () => {
  encode(text: string): Uint8Array
  encodeInto(text: string, bytes: Uint8Array): { readonly read: number; readonly written: number }
}
declare const TextDecoder: new () => { decode(bytes: Uint8Array): string }

export type Sha256 = (bytes: Uint8Array) => Uint8Array

export interface Primitives {
  readonly sha256: Sha256
  /** Ed25519 (RFC 8032), with a public key of 32 bytes. */
  verify(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): Promise<boolean>
}

/** A proof is invalid or malformed. The message says what is wrong, and where. */
export class ProofError extends Error {
  override readonly name = 'ProofError'
  readonly code = 'proof_invalid'
  readonly retryable = false
}

export function invalid(why: string): never {
  throw new ProofError(why)
}

/** Far more levels of arrays and objects than any event has. */
const levelsMax = 64

const encoder = new TextEncoder()

export const utf8 = (text: string): Uint8Array => encoder.encode(text)
export const fromUtf8 = (bytes: Uint8Array): string => new TextDecoder().decode(bytes)

/** Allocating the input of each hash would cost more than hashing it, so most texts share this one. */
const textInput = new Uint8Array(8_192)

/** The hash of `prefix`, followed by the text in UTF-8. */
export function hashText(sha256: Sha256, text: string, prefix: ArrayLike<number> = []): Uint8Array {
  const { read, written } = encoder.encodeInto(text, textInput.subarray(prefix.length))
  if (read < text.length) return sha256(concat(prefix, utf8(text)))
  textInput.set(prefix)
  return sha256(textInput.subarray(0, prefix.length + written))
}

/** The bits of the last digit that belong to no byte are zero. */
const canonicalBase64 = /^[A-Za-z0-9+/]*(?:[AQgw]==|[AEIMQUYcgkosw048]=)?$/

export function base64(bytes: Uint8Array): string {
  let text = ''
  for (const byte of bytes) text += String.fromCharCode(byte)
  return btoa(text)
}

/** Throws `ProofError`, which names `what`. */
export function fromBase64(text: string, what: string): Uint8Array {
  if (text.length % 4 !== 0 || !canonicalBase64.test(text)) invalid(`${what} is not base64`)

  const binary = atob(text)
  const bytes = new Uint8Array(binary.length)
  for (let at = 0; at < bytes.length; at++) bytes[at] = binary.charCodeAt(at)
  return bytes
}

/** A safe integer without sign or leading zeros. Throws `ProofError`, which names `what`. */
export function fromDecimal(text: string, what: string): number {
  const isNumber = /^(0|[1-9]\d*)$/.test(text) && Number.isSafeInteger(Number(text))
  return isNumber ? Number(text) : invalid(`${what} is not a number`)
}

function countOccurrences(text: string, character: string): number {
  let count = 0
  for (let at = text.indexOf(character); at !== -1; at = text.indexOf(character, at + 1)) count += 1
  return count
}

/** Throws `ProofError`, which names `what`. */
export function fromJson(text: string, what: string): unknown {
  // A text with few brackets cannot be deep, and counting them is far quicker than following their nesting.
  const isShallow = countOccurrences(text, '{') + countOccurrences(text, '[') <= levelsMax
  const read = readJson(text, isShallow ? Number.POSITIVE_INFINITY : levelsMax)
  if (read.ok) return read.value
  return invalid(read.code === 'too_deep' ? `${what} is nested too deeply` : `${what} is not JSON`)
}

export const isTexts = (value: unknown): value is readonly string[] =>
  Array.isArray(value) && value.every((item) => typeof item === 'string')

export function concat(...parts: readonly ArrayLike<number>[]): Uint8Array {
  const bytes = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0))
  let at = 0
  for (const part of parts) {
    bytes.set(part, at)
    at += part.length
  }
  return bytes
}

export function areEqual(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false
  for (let at = 0; at < a.length; at++) if (a[at] !== b[at]) return false
  return true
}

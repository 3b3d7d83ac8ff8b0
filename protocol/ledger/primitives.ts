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

export function base64(bytes: Uint8Array): string {
  let text = ''
  for (const byte of bytes) text += String.fromCharCode(byte)
  return btoa(text)
}

/** Throws `ProofError`, which names `what`. */
export function fromBase64(text: string, what: string): Uint8Array {
  const binary = text.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text) ? atob(text) : undefined
  if (binary === undefined || btoa(binary) !== text) invalid(`${what} is not base64`)
  const bytes = new Uint8Array(binary.length)
  for (let at = 0; at < bytes.length; at++) bytes[at] = binary.charCodeAt(at)
  return bytes
}

/** A safe integer without sign or leading zeros. Throws `ProofError`, which names `what`. */
export function fromDecimal(text: string, what: string): number {
  const isNumber = /^(0|[1-9]\d*)$/.test(text) && Number.isSafeInteger(Number(text))
  return isNumber ? Number(text) : invalid(`${what} is not a number`)
}

/** Throws `ProofError`, which names `what`. */
export function fromJson(text: string, what: string): unknown {
  const read = readJson(text, levelsMax)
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

export const areEqual = (a: Uint8Array, b: Uint8Array): boolean =>
  a.length === b.length && a.every((byte, at) => byte === b[at])

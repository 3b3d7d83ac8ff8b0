/**
 * SHA-256 and Ed25519 on plain bytes, using `node:crypto`.
 *
 * A malformed key or signature fails verification without throwing.
 *
 * Source: RFC 8032; RFC 8410 §4, §7.
 */
import { createPrivateKey, createPublicKey, hash, sign, verify } from 'node:crypto'

/** PKCS #8 up to the 32 bytes of an Ed25519 seed. */
const seedPrefix = Buffer.from('302e020100300506032b657004220420', 'hex')
const keyBytes = 32

/** The digest passes through text, because allocating a buffer of its own would cost more than the hash. */
export const sha256 = (bytes: Uint8Array | string): Uint8Array =>
  Buffer.from(hash('sha256', bytes, 'binary'), 'latin1')

export interface Signer {
  readonly publicKey: Uint8Array
  sign(message: Uint8Array): Uint8Array
}

/** `seed`: 32 secret bytes. */
export function signerOf(seed: Uint8Array): Signer {
  const key = createPrivateKey({ key: Buffer.concat([seedPrefix, seed]), format: 'der', type: 'pkcs8' })
  const publicKey = createPublicKey(key).export({ format: 'der', type: 'spki' }).subarray(-keyBytes)
  return { publicKey, sign: (message) => sign(null, message, key) }
}

export function isSignedBy(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
  if (publicKey.length !== keyBytes) return false
  const key = { kty: 'OKP', crv: 'Ed25519', x: Buffer.from(publicKey).toString('base64url') }
  return verify(null, message, createPublicKey({ key, format: 'jwk' }), signature)
}

/** Node's implementation of the cryptography that the verifier in `protocol/ledger` needs. */
export const nodePrimitives = {
  sha256,
  verify: async (...given: Parameters<typeof isSignedBy>): Promise<boolean> => isSignedBy(...given),
}

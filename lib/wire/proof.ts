/**
 * The cluster secret, and the proofs of it that both sides give in a handshake.
 *
 *     proof = HMAC-SHA256(secret, label ‖ 0 ‖ length ‖ dialler's greeting ‖ length ‖ acceptor's greeting ‖ hello)
 *
 * The greetings contain the versions and fresh nonces from both sides, so a recorded proof cannot be
 * replayed. The label names the sender and the step, so a proof cannot be reflected. The secret itself is
 * never sent, and proofs are compared in constant time.
 *
 * Source: RFC 2104; docs/internals/spec.md PEER18, PEER19.
 */
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto'

/** At least `secretBytesMin` bytes. */
export type ClusterSecret = Uint8Array & { readonly brand?: 'ClusterSecret' }

export const secretBytesMin = 32
export const secretsMax = 2
export const nonceBytes = 32
export const proofBytes = 32

/** Names the sender and the step. A proof with one label is never valid for another. */
export type ProofLabel = 'dialler proof' | 'acceptor hello' | 'dialler hello'

/** The first frames of both sides, exactly as they were sent. */
export interface Greetings {
  readonly dialler: Uint8Array
  readonly acceptor: Uint8Array
}

/** A new secret as text: 256 random bits. */
export function newSecretText(): string {
  return randomBytes(secretBytesMin).toString('base64url')
}

/**
 * Parses one or two secrets, separated by commas or newlines. The first is used and both are accepted. Throws
 * a RangeError whose message never quotes the text.
 */
export function parseSecrets(text: string): readonly ClusterSecret[] {
  const words = text
    .split(/[,\r\n]/)
    .map((word) => word.trim())
    .filter((word) => word !== '')
  if (words.length === 0) throw new RangeError('is empty')
  if (words.length > secretsMax) {
    throw new RangeError(
      `has ${words.length} secrets; at most ${secretsMax} are allowed: the current secret, and a second one for rotation`,
    )
  }
  const secrets = words.map((word) => Buffer.from(word, 'utf8'))
  const short = secrets.find((secret) => secret.length < secretBytesMin)
  if (short !== undefined) {
    throw new RangeError(
      `has a secret of ${short.length} bytes, but at least ${secretBytesMin} are required; \`martillo cluster-secret\` generates one`,
    )
  }
  return secrets
}

export function proofOf(
  secret: ClusterSecret,
  label: ProofLabel,
  greetings: Greetings,
  hello: Uint8Array = new Uint8Array(),
): Uint8Array {
  const hmac = createHmac('sha256', secret).update(`martillo cluster ${label}\0`)
  for (const greeting of [greetings.dialler, greetings.acceptor]) {
    const length = Buffer.allocUnsafe(4)
    length.writeUInt32BE(greeting.length)
    hmac.update(length).update(greeting)
  }
  return hmac.update(hello).digest()
}

export function isProof(shown: Uint8Array, expected: Uint8Array): boolean {
  return shown.length === expected.length && timingSafeEqual(shown, expected)
}

/** Derives an access token for one `purpose`. The token does not reveal the secret. */
export function tokenOfSecret(secret: ClusterSecret, purpose: string): string {
  return createHmac('sha256', secret).update(`martillo token ${purpose}\0`).digest('base64url')
}

/**
 * Signed checkpoints of a ledger, verifier keys, and the policy that lists the trusted keys.
 *
 * A checkpoint is valid only with cosignatures from a quorum of distinct trusted keys. Signatures of unknown
 * keys are ignored, but a wrong signature of a trusted key invalidates the checkpoint.
 * Source: c2sp.org/signed-note, c2sp.org/tlog-checkpoint, c2sp.org/tlog-cosignature; docs/internals/spec.md LEDGER5.
 */
import { hashBytes, type TreeHead } from './merkle.ts'
import {
  areEqual,
  base64,
  concat,
  fromBase64,
  fromDecimal,
  invalid,
  type Primitives,
  type Sha256,
  utf8,
} from './primitives.ts'

/** The first byte of an encoded key says what it signs: the text itself, or the text with a time. */
export const signatureTypes = { note: 1, cosignature: 4 } as const

const keyIdBytes = 4
const timeBytes = 8
const publicKeyBytes = 32
const signaturesMax = 100

export interface Checkpoint extends TreeHead {
  /** The ledger's permanent, unique name. */
  readonly origin: string
}

export interface VerifierKey {
  readonly name: string
  readonly type: number
  readonly publicKey: Uint8Array
}

export interface Policy {
  readonly keys: readonly VerifierKey[]
  readonly quorum: number
  /** The trusted ledger names. An empty list accepts any. */
  readonly origins: readonly string[]
  /** Keys that signed before the cluster's members changed. */
  readonly earlier?: readonly EarlierSigners<VerifierKey>[]
}

/** A quorum of these keys is trusted too, but only for this ledger, and only up to this size. */
export interface EarlierSigners<Key = string> {
  readonly origin: string
  readonly size: number
  readonly quorum: number
  readonly keys: readonly Key[]
}

/** It begins like a comment, so that verifiers of older releases can still read the policy. */
const earlierMark = '#earlier '

export interface SignedCheckpoint extends Checkpoint {
  /** The trusted keys that signed it. */
  readonly signers: readonly VerifierKey[]
}

export const checkpointText = ({ origin, root, size }: Checkpoint): string =>
  `${origin}\n${size}\n${base64(root)}\n`

/** Builds the message that a cosigner signs. `seconds` is Unix time. */
export const cosignedMessage = (text: string, seconds: number | bigint): Uint8Array =>
  utf8(`cosignature/v1\ntime ${seconds}\n${text}`)

const keyIdOf = (sha256: Sha256, { name, publicKey, type }: VerifierKey): Uint8Array =>
  sha256(concat(utf8(`${name}\n`), [type], publicKey)).subarray(0, keyIdBytes)

/** Formats one signature line of a note, with its line ending. Pass `seconds` for a cosignature. */
export function signatureLine(
  sha256: Sha256,
  key: VerifierKey,
  signature: Uint8Array,
  seconds?: number,
): string {
  const time = new Uint8Array(seconds === undefined ? 0 : timeBytes)
  if (seconds !== undefined) new DataView(time.buffer).setBigUint64(0, BigInt(seconds))
  return `— ${key.name} ${base64(concat(keyIdOf(sha256, key), time, signature))}\n`
}

/** Formats a verifier key as `NAME+ID+KEY`. */
export function writeKey(sha256: Sha256, key: VerifierKey): string {
  const id = Array.from(keyIdOf(sha256, key), (byte) => byte.toString(16).padStart(2, '0')).join('')
  return `${key.name}+${id}+${base64(concat([key.type], key.publicKey))}`
}

function readKey(sha256: Sha256, text: string): VerifierKey {
  const [, name, encoded] = /^([^\s+]+)\+[0-9a-f]{8}\+(\S+)$/.exec(text) ?? []
  if (name === undefined || encoded === undefined) invalid('a key has the form NAME+ID+KEY')
  const bytes = fromBase64(encoded, `the key ${name}`)
  const key = { name, type: signatureTypes.cosignature, publicKey: bytes.subarray(1) }
  if (key.publicKey.length !== publicKeyBytes || writeKey(sha256, key) !== text)
    invalid(`the key ${name} is damaged, or is not an Ed25519 cosigner key`)
  return key
}

/** The text that `readPolicy` reads. */
export function writePolicy(
  policy: Pick<Policy, 'origins' | 'quorum'> & {
    readonly keys: readonly string[]
    readonly earlier?: readonly EarlierSigners[]
  },
): string {
  const { earlier = [] } = policy
  return [
    ...policy.origins.map((origin) => `origin ${origin}`),
    ...policy.keys,
    `quorum ${policy.quorum}`,
    ...earlier.map(
      ({ keys, origin, quorum, size }) => earlierMark + [origin, size, quorum, ...keys].join(' '),
    ),
  ].join('\n')
}

function readEarlier(sha256: Sha256, line: string): EarlierSigners<VerifierKey> {
  const [origin = '', size = '', quorumText = '', ...texts] = line.slice(earlierMark.length).split(/\s+/)
  const all = texts.map((text) => readKey(sha256, text))
  const keys = [...new Map(all.map((key) => [base64(key.publicKey), key])).values()]
  const quorum = fromDecimal(quorumText, 'the quorum of earlier keys')
  if (quorum < 1 || quorum > keys.length) invalid(`the quorum of earlier keys must be 1 to ${keys.length}`)
  return { origin, size: fromDecimal(size, 'the size for earlier keys'), quorum, keys }
}

/**
 * Reads lines that each hold a key, `origin NAME`, `quorum N`, `#earlier ORIGIN SIZE QUORUM KEY…` or a `#` comment.
 * Without a quorum, a majority of the keys must sign. Throws `ProofError`.
 */
export function readPolicy(sha256: Sha256, text: string): Policy {
  const keys = new Map<string, VerifierKey>()
  const origins: string[] = []
  const earlier: EarlierSigners<VerifierKey>[] = []
  let quorum: number | undefined
  for (const line of text.split('\n').map((one) => one.trim())) {
    if (line.startsWith(earlierMark)) earlier.push(readEarlier(sha256, line))
    if (line === '' || line.startsWith('#')) continue
    if (line.startsWith('origin ')) origins.push(line.slice('origin '.length))
    else if (line.startsWith('quorum ')) quorum = fromDecimal(line.slice('quorum '.length), 'the quorum')
    else {
      // One key under two names is still one signer.
      const key = readKey(sha256, line)
      keys.set(base64(key.publicKey), key)
    }
  }
  if (keys.size === 0) invalid('no key is given')
  quorum ??= Math.floor(keys.size / 2) + 1
  if (quorum < 1 || quorum > keys.size) invalid(`the quorum must be 1 to ${keys.size}, the number of keys`)
  return { keys: [...keys.values()], quorum, origins, ...(earlier.length > 0 && { earlier }) }
}

/**
 * The policy's keys as plain signed-note keys, which Go's `sumdb/note` accepts. The node that serves a checkpoint signs
 * it under the name of its origin, so there is one key for each origin and node.
 */
export function writeNoteKeys(sha256: Sha256, { keys, origins }: Policy): string[] {
  return origins.flatMap((name) =>
    keys.map(({ publicKey }) => writeKey(sha256, { name, type: signatureTypes.note, publicKey })),
  )
}

/** Reads a signed note without checking its signatures. Throws `ProofError`. */
export function readCheckpoint(note: string) {
  const end = note.lastIndexOf('\n\n') + 1
  if (end === 0 || !note.endsWith('\n')) invalid('the checkpoint has no signatures, or is cut off')
  const text = note.slice(0, end)
  const [origin = '', size = '', root = ''] = text.split('\n')
  const checkpoint: Checkpoint = {
    origin,
    size: fromDecimal(size, 'the size of the checkpoint'),
    root: fromBase64(root, 'the root of the checkpoint'),
  }
  if (origin === '' || checkpoint.root.length !== hashBytes)
    invalid('the checkpoint has no origin or no root')
  const lines = note.slice(end + 1, -1).split('\n')
  if (lines.length > signaturesMax) invalid(`the checkpoint has more than ${signaturesMax} signatures`)
  const signatures = lines.map((line) => {
    const [, name, encoded] = /^— ([^\s+]+) (\S+)$/.exec(line) ?? []
    if (name === undefined || encoded === undefined)
      return invalid('a signature of the checkpoint is malformed')
    return { name, bytes: fromBase64(encoded, 'a signature of the checkpoint') }
  })
  return { checkpoint, text, signatures }
}

/** Rejects with `ProofError` unless the policy is met. */
export async function verifyCheckpoint(
  crypto: Primitives,
  policy: Policy,
  note: string,
): Promise<SignedCheckpoint> {
  const read = readCheckpoint(note)
  const { checkpoint } = read
  const signers = await listSigners(crypto, policy.keys, read)
  const isTrustedOrigin = policy.origins.length === 0 || policy.origins.includes(checkpoint.origin)
  if (signers.length >= policy.quorum && isTrustedOrigin) return { ...checkpoint, signers }

  for (const { keys, origin, quorum, size } of policy.earlier ?? []) {
    if (origin !== checkpoint.origin || size < checkpoint.size) continue
    const earlier = await listSigners(crypto, keys, read)
    if (earlier.length >= quorum) return { ...checkpoint, signers: earlier }
  }

  if (signers.length < policy.quorum)
    invalid(`the checkpoint is signed by ${signers.length} of the given keys, and needs ${policy.quorum}`)
  return invalid(`the checkpoint is of another ledger: ${checkpoint.origin}`)
}

/** The keys that signed a note. Rejects with `ProofError` if the signature of one of them is wrong. */
async function listSigners(
  crypto: Primitives,
  keys: readonly VerifierKey[],
  { signatures, text }: ReturnType<typeof readCheckpoint>,
): Promise<readonly VerifierKey[]> {
  const signers: VerifierKey[] = []
  for (const key of keys) {
    const id = keyIdOf(crypto.sha256, key)
    const own = signatures.find(
      ({ bytes, name }) => name === key.name && areEqual(bytes.subarray(0, keyIdBytes), id),
    )
    if (own === undefined) continue
    const signature = own.bytes.subarray(keyIdBytes + timeBytes)
    const seconds = signature.length === 0 ? 0 : new DataView(own.bytes.buffer).getBigUint64(keyIdBytes)
    if (!(await crypto.verify(key.publicKey, cosignedMessage(text, seconds), signature)))
      invalid(`the signature of ${key.name} does not match the checkpoint`)
    signers.push(key)
  }
  return signers
}

/**
 * Detects a fork: two different roots for the same size. Returns the names of the keys that signed both, or
 * `undefined` if there is no fork.
 */
export function forkBetween(a: SignedCheckpoint, b: SignedCheckpoint): readonly string[] | undefined {
  if (a.origin !== b.origin || a.size !== b.size || areEqual(a.root, b.root)) return undefined
  const signedBoth = (key: VerifierKey): boolean =>
    b.signers.some(({ publicKey }) => areEqual(publicKey, key.publicKey))
  return a.signers.filter(signedBoth).map(({ name }) => name)
}

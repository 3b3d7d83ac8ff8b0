/**
 * One side of the handshake, in which both sides prove the cluster secret and identify themselves.
 *
 *     dialler                          acceptor
 *        greeting ──►       ◄── greeting          at once: magic, versions, random bytes, whether there is a secret
 *        proof ──►                                of the secret
 *                        ◄── hello with its proof once the dialler's proof holds
 *        hello with its proof ──►                 once the acceptor's proof holds
 *
 * Without a secret, the same frames are sent with empty proofs. A side that has a secret reveals nothing
 * about itself until the other side has proved it. connection.ts handles the framing and the deadline.
 *
 * Source: docs/internals/spec.md PEER1, PEER2, PEER18, PEER20.
 */

import { judgeCertificate } from './certificate.ts'
import { bytes, record } from './codec.ts'
import {
  decodeGreeting,
  decodeHello,
  encodeGreeting,
  encodeHello,
  type GreetingBody,
  type Hello,
  helloBytesMax,
  type Refusal,
} from './handshake.ts'
import { type FrameKind, frameKinds } from './kinds.ts'
import { type ClusterSecret, type Greetings, isProof, type ProofLabel, proofBytes, proofOf } from './proof.ts'
import type { ByteStream } from './stream.ts'
import { malformed, packed, unpacked } from './tuples.ts'

export interface GreetingOptions {
  readonly stream: Pick<ByteStream, 'isDialled' | 'trust'>
  readonly hello: Hello
  readonly nonce: Uint8Array
  /** A reason to refuse the other side, or none. */
  readonly judge: (theirs: Hello) => Refusal | undefined
  readonly say: (kind: FrameKind, body: Uint8Array) => void
}

export type GreetingStep = { readonly refusal: Refusal } | { readonly theirs: Hello } | undefined

/** A hello, with the proof that its sender has the secret. */
const proved = record('proved hello', { hello: bytes(helloBytesMax), proof: bytes(proofBytes) })

/** Reads who sent a hello frame, without checking its proof. Throws `malformed`. */
export function readIntroduction(body: Uint8Array): Hello {
  return decodeHello(unpacked(proved, body).hello)
}

const noProof = new Uint8Array()

const unproved: Refusal = {
  code: 'wrong_secret',
  reason: 'its proof of the cluster secret is invalid: do both sides have the same MARTILLO_CLUSTER_SECRET?',
}

export class Greeting {
  readonly #options: GreetingOptions
  readonly #own: Uint8Array
  /** Both greetings, once the other side's has arrived. */
  #greetings: Greetings | undefined
  /** The secret that both sides use. */
  #secret: ClusterSecret | undefined
  #isProved = false

  constructor(options: GreetingOptions) {
    this.#options = options
    const { trust } = options.stream
    this.#own = encodeGreeting(options.nonce, trust.secrets.length > 0)
    options.say(frameKinds.greeting, this.#own)
  }

  /** Whether the other side's greeting has been read. */
  get hasArrived(): boolean {
    return this.#greetings !== undefined
  }

  /** Whether the other side has proved the secret, or none is required. */
  get isProved(): boolean {
    return this.#isProved
  }

  /** Handles a handshake frame. Returns `undefined` while the handshake continues. Throws `malformed`. */
  receive(kind: number, body: Uint8Array): GreetingStep {
    if (this.#greetings === undefined) {
      if (kind !== frameKinds.greeting) throw malformed('no greeting at the beginning')
      return this.#greeted(decodeGreeting(body), body)
    }
    const { isDialled } = this.#options.stream
    if (!isDialled && !this.#isProved) {
      if (kind !== frameKinds.proof) throw malformed('no proof after the greeting')
      return this.#proved(body, this.#greetings)
    }
    if (kind !== frameKinds.hello) throw malformed('no hello in its place')
    return this.#introduced(body, this.#greetings)
  }

  #greeted(theirs: GreetingBody | Refusal, body: Uint8Array): GreetingStep {
    if ('code' in theirs) return { refusal: theirs }
    const { stream, say } = this.#options
    const { isDialled, trust } = stream
    const hasSecret = trust.secrets.length > 0
    if (theirs.hasSecret !== hasSecret) return { refusal: oneSided(hasSecret) }
    // The decoder's bytes may be a view of a larger chunk.
    const other = Uint8Array.from(body)
    this.#greetings = isDialled
      ? { dialler: this.#own, acceptor: other }
      : { dialler: other, acceptor: this.#own }
    if (!isDialled) return undefined
    this.#secret = trust.secrets[0]
    say(frameKinds.proof, this.#prove('dialler proof'))
    return undefined
  }

  /** The acceptor accepts any of its secrets, and then uses the one that the dialler proved. */
  #proved(proof: Uint8Array, greetings: Greetings): GreetingStep {
    const { secrets } = this.#options.stream.trust
    if (secrets.length > 0) {
      const matching = secrets.filter((secret) => isProof(proof, proofOf(secret, 'dialler proof', greetings)))
      this.#secret = matching[0]
      if (this.#secret === undefined) return { refusal: unproved }
    } else if (proof.length > 0) throw malformed('a proof where there is no secret')
    this.#isProved = true
    this.#introduce('acceptor hello')
    return undefined
  }

  #introduced(body: Uint8Array, greetings: Greetings): GreetingStep {
    const { stream, judge } = this.#options
    const { isDialled, trust } = stream
    const { hello, proof } = unpacked(proved, body)
    const label = isDialled ? 'acceptor hello' : 'dialler hello'
    const expected = this.#secret === undefined ? noProof : proofOf(this.#secret, label, greetings, hello)
    if (!isProof(proof, expected)) return { refusal: unproved }
    this.#isProved = true
    const theirs = decodeHello(hello)
    // The acceptor has proved the secret, so it may learn who this is, even if it is then refused.
    if (isDialled) this.#introduce('dialler hello')
    const refusal = judgeCertificate(theirs, trust.principals) ?? judge(theirs)
    return refusal === undefined ? { theirs } : { refusal }
  }

  #introduce(label: ProofLabel): void {
    const hello = encodeHello(this.#options.hello)
    this.#options.say(frameKinds.hello, packed(proved, { hello, proof: this.#prove(label, hello) }))
  }

  #prove(label: ProofLabel, hello?: Uint8Array): Uint8Array {
    if (this.#secret === undefined || this.#greetings === undefined) return noProof
    return proofOf(this.#secret, label, this.#greetings, hello)
  }
}

function oneSided(hasSecret: boolean): Refusal {
  return {
    code: 'wrong_secret',
    reason: hasSecret
      ? 'it has no cluster secret: give it MARTILLO_CLUSTER_SECRET or MARTILLO_CLUSTER_SECRET_FILE'
      : 'it has a cluster secret, and the other side has none: set MARTILLO_CLUSTER_SECRET or ' +
        'MARTILLO_CLUSTER_SECRET_FILE on the other side',
  }
}

/**
 * This server's copy of the sign-outs, which end tokens whatever the clock said when they were issued.
 *
 * A token states the newest sign-out that its server knew (`seen`). So one that is dated after a sign-out which it has not seen
 * came from a clock that was ahead. Source: docs/internals/spec.md AUTH10.
 */
import type { Clock } from '../../../lib/runtime/clock.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import type { RevokedTokens } from '../../../state-cluster/engine.ts'

type SignOut = NonNullable<RevokedTokens['signOuts']>[number]

/** The member of staff or the backend that handed a session out, and the newest sign-out at that moment. */
export interface Sponsor {
  readonly id: SubjectId
  readonly seen: number
  /** Only for a backend: when the token that it used was issued. A revocation of that token ends the session too. */
  readonly issuedAtMs?: number
}

interface Session {
  readonly subject: string
  readonly issuedAtMs: number
  readonly seen?: number
  readonly sponsor?: Sponsor | undefined
}

/** A token has `seen` only if the copy was read this recently. */
const freshMs = 2_000
/** So a token that is dated this soon after a sign-out may have been issued after it without seeing it. */
const unseenMs = 5_000

export const findNewestSerial = ({ signOuts }: Pick<RevokedTokens, 'signOuts'>): number =>
  signOuts?.at(-1)?.serial ?? 0

export const isSponsorRevoked = ({ id, seen }: Sponsor, signOuts: readonly SignOut[] = []): boolean =>
  signOuts.some(({ kind, serial, subject }) => subject === id && kind === 'revocation' && seen < serial)

export class SignOuts {
  readonly #clock: Clock
  #bySubject = new Map<SubjectId | undefined, SignOut[]>()
  #newest = 0
  #readAtMs = Number.NEGATIVE_INFINITY

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** `undefined` while the copy may be out of date. */
  get seen(): number | undefined {
    return this.#clock.monotonicMs() - this.#readAtMs < freshMs ? this.#newest : undefined
  }

  replace(revoked: Pick<RevokedTokens, 'signOuts'>): void {
    this.#newest = findNewestSerial(revoked)
    this.#bySubject = new Map()
    for (const one of revoked.signOuts ?? [])
      this.#bySubject.set(one.subject, [...(this.#bySubject.get(one.subject) ?? []), one])
  }

  /** Notes that a read which began at this monotonic time found what the copy now holds. */
  confirm(readAtMs: number): void {
    this.#readAtMs = readAtMs
  }

  ends({ issuedAtMs, seen = Number.POSITIVE_INFINITY, sponsor, subject }: Session): boolean {
    if (this.#bySubject.size === 0) return false
    const isEndedBy = ({ atMs, serial }: SignOut): boolean =>
      issuedAtMs <= atMs || (seen < serial && issuedAtMs > atMs + unseenMs)
    if ([undefined, subject].some((key) => this.#bySubject.get(key)?.some(isEndedBy))) return true
    return sponsor !== undefined && isSponsorRevoked(sponsor, this.#bySubject.get(sponsor.id))
  }
}

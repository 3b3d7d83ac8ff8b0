/** A rule reports every case that it has looked at, so that a rule which never looks can be told from one which always holds. */

export interface Verdict {
  /** A part of a law. It has no ids or amounts. */
  readonly rule: string
  readonly outcome: 'held' | 'broken' | 'exempt'
  /** The evidence if the rule is broken, or the reason for an exemption. */
  readonly detail: string
}

export interface LawVerdict extends Verdict {
  /** The number of the law, or 0 if the server itself failed. */
  readonly law: number
}

/** Call it only for a case to which the rule applies, because each call is counted. */
export const check = (rule: string, holds: boolean, detail: string): Verdict => ({
  rule,
  outcome: holds ? 'held' : 'broken',
  detail,
})

/** Records a case that the rule lets pass. The reason has no ids or amounts. */
export const exempt = (rule: string, reason: string): Verdict => ({ rule, outcome: 'exempt', detail: reason })

export const isBroken = ({ outcome }: Verdict): boolean => outcome === 'broken'

export const underLaw = (law: number, verdicts: readonly Verdict[]): LawVerdict[] =>
  verdicts.map((verdict) => ({ ...verdict, law }))

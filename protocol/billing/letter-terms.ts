/** The kinds and limits of the organiser's letters. Pages and the state machine load this file, so it must not import zod. */

/** A reminder to pay, thanks for buyers and givers of money, and thanks for the donors of lots. */
export const letterKinds = ['reminder', 'buyers', 'donors'] as const
export type LetterKind = (typeof letterKinds)[number]

/** The subject of a letter. */
export const letterSubjectLengthMax = 150
/** The text of a letter. */
export const letterTextLengthMax = 4_000
export const recipientsPerMailing = 2_000

/** A little under a day, so that a daily reminder need not be later each time. */
const reminderGapMs = 20 * 3_600_000
/** A second request within this time is a double click. */
const repeatGapMs = 60_000

/** `sinceMs` is the time since this person's last letter of this kind. `again` means that staff asked for another copy. */
export function isLetterDue(kind: LetterKind, sinceMs: number | undefined, again = false): boolean {
  if (sinceMs === undefined) return true
  // The time is negative after the clock was set back.
  return again ? Math.abs(sinceMs) >= repeatGapMs : kind === 'reminder' && Math.abs(sinceMs) >= reminderGapMs
}

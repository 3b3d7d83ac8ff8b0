/** The kinds and limits of the organiser's letters. Pages and the state machine load this file, so it must not import zod. */

/** A reminder to pay, thanks for buyers and givers of money, and thanks for the donors of lots. */
export const letterKinds = ['reminder', 'buyers', 'donors'] as const
export type LetterKind = (typeof letterKinds)[number]

/** The messages that the organiser can word. An invitation is sent to one person at a time, and is never printed. */
export const wordedKinds = [...letterKinds, 'invitation'] as const
export type WordedKind = (typeof wordedKinds)[number]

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

/** Whether a letter of thanks stated another amount than a new one would. An amount that was not recorded outdates nothing. */
export const isLetterOutdated = (queued: number | undefined, now: number | undefined): boolean =>
  queued !== undefined && now !== undefined && queued !== now

export const splitParagraphs = (text: string): string[] =>
  text
    .replace(/\r\n?/g, '\n')
    .trim()
    .split(/\n\s*\n/)

/** A value that contains braces is not filled in again. */
export const fillWording = (pattern: string, fields: Readonly<Record<string, string>>): string =>
  pattern.replace(/\{(name|sale|amount)\}/g, (whole, name: string) => fields[name] ?? whole)

/** Whether the organiser's words greet the reader, so that the standard greeting is left out. */
export const hasGreeting = (text: string): boolean =>
  text.includes('{name}') || /^\s*(dear|hello|hi|hola|querid\S+|estimad\S+)[ ,]/i.test(text)

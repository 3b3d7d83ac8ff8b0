/**
 * Checks a well-framed message against the FIX 4.4 dictionary. A violation is answered with a session-level Reject (35=3).
 *
 * Source: FIX 4.4 specification, volume 2, "Reject (session-level)"; spec FIX6.
 */
import {
  enumerations,
  formats,
  groups,
  headerTags,
  layouts,
  standardTags,
  standardTypes,
  trailerTags,
} from './dictionary.ts'
import type { FixMessage } from './message.ts'
import { tag, type } from './tags.ts'

export interface Violation {
  /** SessionRejectReason (373). */
  readonly reason: number
  readonly text: string
  /** The offending tag, if there is one. */
  readonly tag?: number
}

/** SessionRejectReason values, with the names that the standard gives them. */
export const violations = {
  invalidTag: { reason: 0, text: 'Invalid tag number' },
  missingTag: { reason: 1, text: 'Required tag missing' },
  foreignTag: { reason: 2, text: 'Tag not defined for this message type' },
  emptyValue: { reason: 4, text: 'Tag specified without a value' },
  wrongValue: { reason: 5, text: 'Value is incorrect (out of range) for this tag' },
  wrongFormat: { reason: 6, text: 'Incorrect data format for value' },
  compId: { reason: 9, text: 'CompID problem' },
  sendingTime: { reason: 10, text: 'SendingTime accuracy problem' },
  invalidType: { reason: 11, text: 'Invalid MsgType' },
  repeatedTag: { reason: 13, text: 'Tag appears more than once' },
  outOfOrder: { reason: 14, text: 'Tag specified out of required order' },
  groupOrder: { reason: 15, text: 'Repeating group fields out of order' },
  groupCount: { reason: 16, text: 'Incorrect NumInGroup count for repeating group' },
} as const satisfies Record<string, Violation>

/**
 * How far SendingTime may be from the gateway's clock. The standard suggests two minutes. A message outside this gets a
 * Reject, and the session ends.
 */
const clockSkewMsMax = 120_000
const requiredHeader = [tag.msgSeqNum, tag.senderCompId, tag.sendingTime, tag.targetCompId]
/** BeginString, BodyLength and CheckSum. The reader has removed them, so any that is left is a second one. */
const framingTags = [8, 9, 10]

export const isTimely = (sentMs: number, nowMs: number): boolean => Math.abs(nowMs - sentMs) <= clockSkewMsMax

/** Returns the first violation, or `undefined` for a valid message. */
export function validate(message: FixMessage): Violation | undefined {
  if (!standardTypes.test(message.type)) return violations.invalidType
  return checkSections(message) ?? checkRequired(message) ?? checkFields(message) ?? checkRepeats(message)
}

/** The header comes first, then the body, then the trailer. */
function checkSections({ fields }: FixMessage): Violation | undefined {
  let reached = 0
  for (const [name] of fields) {
    const section = headerTags.has(name) ? 0 : trailerTags.has(name) ? 2 : 1
    // Clients that add a flag or a SenderSubID by hand often put it in the body. That is unambiguous, so it is accepted.
    if (section < reached && !isTolerated(name)) return { ...violations.outOfOrder, tag: name }
    reached = Math.max(reached, section)
  }
  return undefined
}

const isTolerated = (name: number): boolean =>
  name === tag.possDupFlag ||
  name === tag.possResend ||
  name === tag.origSendingTime ||
  name === tag.senderSubId

function checkRequired(message: FixMessage): Violation | undefined {
  const required = [...requiredHeader, ...(layouts.get(message.type)?.required ?? [])]
  const missing = required.find((name) => message.get(name) === undefined)
  return missing === undefined ? undefined : { ...violations.missingTag, tag: missing }
}

function checkFields(message: FixMessage): Violation | undefined {
  const allowed = layouts.get(message.type)?.allowed
  const isLogon = message.type === type.logon
  for (const [name, value] of message.fields) {
    const isBody = !headerTags.has(name) && !trailerTags.has(name)
    // Engines add their own fields, or an empty Username, to a Logon. Those cannot change an order, so they are ignored.
    if (isLogon && isBody && (value === '' || !allowed?.has(name))) continue
    const violation =
      checkValue(name, value) ?? (isBody && allowed?.has(name) === false && violations.foreignTag)
    if (violation) return { ...violation, tag: name }
  }
  return undefined
}

function checkValue(name: number, value: string): Violation | undefined {
  if (!standardTags.has(name)) return violations.invalidTag
  if (value === '') return violations.emptyValue
  if (formats.get(name)?.(value) === false) return violations.wrongFormat
  return enumerations.get(name)?.(value) === false ? violations.wrongValue : undefined
}

/** A tag may repeat only in separate entries of a repeating group, and the group's count must be right. */
function checkRepeats(message: FixMessage): Violation | undefined {
  // The groups of an unsupported message type are unknown here. The message gets a business reject anyway.
  const fields = layouts.has(message.type)
    ? message.fields
    : message.fields.filter(([name]) => headerTags.has(name))
  const seen = new Set(framingTags)
  let at = 0

  /** Consumes one field and, if it is a group's count, the group's entries. */
  function readField(scope: Set<number>): Violation | undefined {
    const [name = 0, value] = fields[at++] ?? []
    if (scope.has(name)) return { ...violations.repeatedTag, tag: name }
    scope.add(name)
    const members = groups.get(name)
    if (members === undefined) return undefined
    const [delimiter] = members
    let entry: Set<number> | undefined
    let count = 0
    for (let next = fields[at]; next !== undefined && members.has(next[0]); next = fields[at]) {
      if (next[0] === delimiter) {
        entry = new Set()
        count += 1
      }
      if (entry === undefined) return { ...violations.groupOrder, tag: next[0] }
      const violation = readField(entry)
      if (violation !== undefined) return violation
    }
    return count === Number(value) ? undefined : { ...violations.groupCount, tag: name }
  }

  while (at < fields.length) {
    const violation = readField(seen)
    if (violation !== undefined) return violation
  }
  return undefined
}

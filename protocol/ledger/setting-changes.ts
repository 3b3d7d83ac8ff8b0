/**
 * Describes a change of settings for its audit event, which may hold numbers and the names of fields, but no text.
 *
 * The state machine stores this result, so it must stay the same for old input. Source: docs/internals/spec.md AUDIT9.
 */

/** Ends the name of an amount whose setting was removed. Its `after` is 0. */
export const removedSuffix = 'Removed'

interface AmountChange {
  readonly name: string
  /** Absent if the setting had no value. */
  readonly before?: number
  readonly after: number
}

export interface SettingChanges {
  /** The names of all settings that differ, in alphabetical order. */
  readonly fields: readonly string[]
  /** The numbers that differ. A switch counts as 1 or 0. */
  readonly amounts: readonly AmountChange[]
}

const listNames = (one: object, other: object): string[] => Object.keys({ ...one, ...other }).sort()

const isRecord = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/** A switch that is off equals one that was never set. */
function isSameSetting(one: unknown, other: unknown): boolean {
  if (typeof one !== 'object' || typeof other !== 'object' || one === null || other === null)
    return (one ?? false) === (other ?? false)
  return listNames(one, other).every((name) =>
    isSameSetting(Reflect.get(one, name), Reflect.get(other, name)),
  )
}

/** For example, `cardFee` and `basisPoints` give `cardFeeRate`. */
const namePart = (name: string, part: string): string =>
  name + (part === 'basisPoints' ? 'Rate' : part.charAt(0).toUpperCase() + part.slice(1))

function listAmounts(name: string, before: unknown, after: unknown): AmountChange[] {
  if (isSameSetting(before, after)) return []
  if (typeof before === 'boolean' || typeof after === 'boolean')
    return [{ name, before: Number(before === true), after: Number(after === true) }]
  if (typeof after === 'number') return [{ name, ...(typeof before === 'number' && { before }), after }]
  if (typeof before === 'number') return [{ name: name + removedSuffix, before, after: 0 }]

  const oldParts = isRecord(before) ? before : {}
  const newParts = isRecord(after) ? after : {}
  return listNames(oldParts, newParts).flatMap((part) =>
    listAmounts(namePart(name, part), Reflect.get(oldParts, part), Reflect.get(newParts, part)),
  )
}

/** Texts and lists are only named. */
export function compareSettings(before: object, after: object): SettingChanges {
  const fields = listNames(before, after).filter(
    (name) => !isSameSetting(Reflect.get(before, name), Reflect.get(after, name)),
  )
  const amounts = fields.flatMap((name) =>
    listAmounts(name, Reflect.get(before, name), Reflect.get(after, name)),
  )
  return { fields, amounts }
}

/**
 * The part of the shared record in which members compare their settings, and the rules for changing it.
 *
 * Source: docs/internals/spec.md MEMBERS19, MEMBERS20.
 */
import { maxBy, pick, union } from 'es-toolkit'
import { z } from 'zod'
import { type InheritedSettings, listAccountVariables } from '../settings/inherited-settings.ts'

export const comparedSchema = z.looseObject({
  /** By member, then by variable: a digest of each value that is not the default. */
  digests: z.record(z.string(), z.record(z.string(), z.string())),
  /** By variable: the value that members inherit, and the member that set it, which may be gone. */
  inherited: z.record(z.string(), z.object({ value: z.unknown(), from: z.string().optional() })),
  /** By member: the variables that it inherited at its start, and uses until its next one. */
  taken: z.record(z.string(), z.array(z.string()).readonly()).optional(),
})
export type Compared = z.infer<typeof comparedSchema>

export interface OwnSettings {
  readonly name: string
  readonly digests: Readonly<Record<string, string>>
  readonly inheritable: InheritedSettings
  /** The variables of MARTILLO_DROP_SETTINGS. */
  readonly dropped: readonly string[]
  readonly taken?: readonly string[]
}

/** A backup that was written in the clear cannot be taken back, so a missing line in a file must not cause one. */
const endsOnlyIfDropped = 'MARTILLO_BACKUP_RECIPIENT'

/** A member that has this sends nothing, so the others must never be told to copy it. */
const drillVariable = 'MARTILLO_DRILL'
export const mailVariable = 'MARTILLO_SMTP_URL'

/** Returns the part with one member's settings. `names` are those of all present members. */
export function noteSettings(before: Compared, own: OwnSettings, names: readonly string[]): Compared {
  const all = Object.entries({ ...before.digests, [own.name]: own.digests })
  const digests = Object.fromEntries(all.filter(([name]) => names.includes(name)))

  const dropped = [...own.dropped, ...listAccountVariables(own.dropped)]
  const inherited = { ...before.inherited }
  for (const variable of Object.keys({ ...inherited, ...own.inheritable })) {
    const value = own.inheritable[variable]
    const setters = names.filter((name) => digests[name]?.[variable] !== undefined)
    const wasSetHere = before.digests[own.name]?.[variable] !== undefined
    const { from = '' } = inherited[variable] ?? {}

    // The loss or the removal of a machine ends nothing. An operator does, by restarting the last setter without it.
    const isEnded = dropped.includes(variable) || (wasSetHere && variable !== endsOnlyIfDropped)
    if (value !== undefined && (from === own.name || !setters.includes(from)))
      inherited[variable] = { value, from: own.name }
    else if (setters.length === 0 && isEnded) delete inherited[variable]
  }

  const taken = pick({ ...before.taken, [own.name]: own.taken ?? [] }, names)
  return { ...before, digests, inherited, taken }
}

/** The variables that any member sets or inherits. */
function listVariables({ digests, inherited }: Compared): string[] {
  return [...new Set([inherited, ...Object.values(digests)].flatMap((one) => Object.keys(one)))].sort()
}

/** The variables that a further member needs. */
export function listNeeded(compared: Compared): string[] {
  return listVariables(compared).filter((variable) => variable !== drillVariable)
}

/** The higher, the better a member can deliver notifications. An inherited mail account may not work on its machine. */
export function rankSender({ digests }: Compared, name: string): number {
  const own = digests[name] ?? {}
  if (drillVariable in own) return 0
  return mailVariable in own ? 2 : 1
}

/**
 * The variables that a member lacks, gives another value than most that set them, or still uses after they have ended.
 * A member that has not reported yet has none.
 */
export function listDiffering(compared: Compared, name: string): string[] {
  const own = compared.digests[name]
  if (own === undefined) return []

  return union(listVariables(compared), compared.taken?.[name] ?? []).filter((variable) => {
    const values = Object.values(compared.digests).flatMap((one) => one[variable] ?? [])
    if (variable === drillVariable)
      return variable in own && values.length < Object.keys(compared.digests).length

    const usual = maxBy(values, (value) => values.filter((other) => other === value).length)
    return own[variable] === undefined || own[variable] !== usual
  })
}

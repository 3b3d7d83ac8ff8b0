/**
 * The commands about incidents, with their fields and stable codes.
 *
 * Source: docs/reference/spec.md INCIDENT1 to INCIDENT4.
 */
import { any, flag, id, optional, text, type VariantOf, variant, word } from '../../../../lib/wire/codec.ts'
import type { RequestId } from '../../../../protocol/ids.ts'
import { sender } from '../house/acts.ts'
import { causeLengthMax, commandTraits } from './incidents.ts'

/** Takes the place of a command that threw. Nobody proposes it: a replica writes it into the failed entry. */
export const setAside = variant('set_aside', 352, {
  id: id(),
  cause: text(causeLengthMax),
  ...commandTraits,
  /** The failed command's request id. */
  request: optional(id<RequestId>()),
  /** False if pausing the lot failed too. */
  pauses: flag,
  /** The failed command as the entry held it, for diagnosis. It is never decoded. */
  original: any,
})

/** Lets a lot or sale continue after an incident. It is safe to repeat. */
export const resolveIncident = variant('resolve_incident', 353, {
  id: id(),
  /** Also forgets the incident, so that the failed command can be tried again. */
  closes: flag,
  by: sender,
  role: word({ operator: 1, seller: 2 }),
})

export type SetAside = VariantOf<typeof setAside>
export type ResolveIncident = VariantOf<typeof resolveIncident>

declare module '../../core/domain.ts' {
  interface CommandTypes {
    readonly set_aside: SetAside
    readonly resolve_incident: ResolveIncident
  }
}

/**
 * Maps an identity provider's subjects and roles to Martillo's. auth.ts verifies the tokens.
 *
 * Two external subjects never get the same id, and no id collides with one of the deployment's own subjects.
 * Roles come only from the configured mapping.
 * Source: docs/internals/spec.md AUTH13, AUTH14; RFC 7519 §4.1.2.
 */

import { createHash } from 'node:crypto'
import { idLengthMax, type SubjectId } from '../../../protocol/ids.ts'
import { type Role, roles } from '../../../protocol/socket/server-frames.ts'

export { isOutside } from '../../../protocol/user-ids.ts'

/*
 * An external subject's id has one of two forms:
 *   ext:ana_2Bsales@example.com   each UTF-8 byte outside A-Z a-z 0-9 . : @ - becomes _ and two hex digits
 *   exth:…                        the SHA-256 in base64url, if the first form would be too long for an id
 */
const prefix = 'ext:'
const hashedPrefix = 'exth:'
/** Length of the subject in an identity provider's token (401). */
const subjectLengthMax = 255
const printable = /^[^\p{C}\p{Zl}\p{Zp}]+$/u

/** Returns the id for a `sub` claim of 1 to 255 printable characters, or `undefined` for anything else. */
export function outsideSubject(subject: unknown): SubjectId | undefined {
  if (typeof subject !== 'string' || subject.length > 2 * subjectLengthMax) return undefined
  if (!printable.test(subject) || [...subject].length > subjectLengthMax) return undefined
  const quoted = subject.replace(/[^A-Za-z0-9.:@-]/gu, quote)
  if (prefix.length + quoted.length <= idLengthMax) return `${prefix}${quoted}` as SubjectId
  return `${hashedPrefix}${createHash('sha256').update(subject).digest('base64url')}` as SubjectId
}

function quote(character: string): string {
  return Array.from(
    Buffer.from(character),
    (byte) => `_${byte.toString(16).toUpperCase().padStart(2, '0')}`,
  ).join('')
}

/**
 * Maps values of the provider's roles claim to Martillo's roles. The value `*` matches every token of the
 * provider.
 */
export type RoleMapping = readonly (readonly [value: string, role: Role])[]

/** Parses `value=role` pairs. Malformed pairs are ignored. */
export function roleMapping(pairs: readonly string[]): RoleMapping {
  return pairs.flatMap((pair) => {
    const at = pair.lastIndexOf('=')
    const role = roles.find((one) => one === pair.slice(at + 1))
    return role === undefined || at < 1 ? [] : [[pair.slice(0, at), role] as const]
  })
}

/**
 * Returns the roles that a claim grants. The claim is a list of strings, or one space-separated string like
 * `scope`. Its name may be a dotted path, such as `realm_access.roles`.
 */
export function outsideRoles(claims: object, claim: string, mapping: RoleMapping): readonly Role[] {
  const held = claimOf(claims, claim)
  const values = typeof held === 'string' ? held.split(' ') : Array.isArray(held) ? held : []
  return roles.filter((role) =>
    mapping.some(([value, gives]) => gives === role && (value === '*' || values.includes(value))),
  )
}

/** Reads a claim by its full name or, failing that, by a dotted path. */
export function claimOf(claims: object, claim: string): unknown {
  if (Object.hasOwn(claims, claim)) return (claims as Record<string, unknown>)[claim]
  let held: unknown = claims
  for (const name of claim.split('.')) {
    if (typeof held !== 'object' || held === null || !Object.hasOwn(held, name)) return undefined
    held = (held as Record<string, unknown>)[name]
  }
  return held
}

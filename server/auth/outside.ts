/**
 * Names and roles of an outside authority's subjects in this house.
 *
 * What such an authority signs is checked in `auth.ts`. Invariant: two subjects never get one name, and no name is one
 * that the house gives to its own subjects; a role comes from the mapping of the settings alone. Source: docs/reference/spec.md
 * AUTH13, AUTH14; RFC 7519 §4.1.2.
 */
import { createHash } from 'node:crypto'
import { idLengthMax, type SubjectId } from '../../protocol/ids.ts'
import { type Role, roles } from '../../protocol/server-frames.ts'

/*
 * ext:ana_2Bsales@example.com   each byte of UTF-8 outside A-Z a-z 0-9 . : @ - is _ and two hex digits
 * exth:…                        SHA-256 in base64url, where that would be longer than an id
 */
const prefix = 'ext:'
const hashedPrefix = 'exth:'
const subjectLengthMax = 255
const printable = /^[^\p{C}\p{Zl}\p{Zp}]+$/u

/** The name of a printable subject of 1 to 255 characters; `undefined` for anything else. */
export function outsideSubject(subject: unknown): SubjectId | undefined {
  if (typeof subject !== 'string' || subject.length > 2 * subjectLengthMax) return undefined
  if (!printable.test(subject) || [...subject].length > subjectLengthMax) return undefined
  const quoted = subject.replace(/[^A-Za-z0-9.:@-]/gu, quote)
  if (prefix.length + quoted.length <= idLengthMax) return `${prefix}${quoted}` as SubjectId
  return `${hashedPrefix}${createHash('sha256').update(subject).digest('base64url')}` as SubjectId
}

/** Whether a subject is one of an outside authority. */
export function isOutside(subject: SubjectId): boolean {
  return subject.startsWith(prefix) || subject.startsWith(hashedPrefix)
}

function quote(character: string): string {
  return Array.from(
    Buffer.from(character),
    (byte) => `_${byte.toString(16).toUpperCase().padStart(2, '0')}`,
  ).join('')
}

/** From a value of the authority's claim to a role of the house. `*` is every token of the authority. */
export type RoleMapping = readonly (readonly [value: string, role: Role])[]

/** The mapping of texts `value=role`; others give nothing. */
export function roleMapping(pairs: readonly string[]): RoleMapping {
  return pairs.flatMap((pair) => {
    const at = pair.lastIndexOf('=')
    const role = roles.find((one) => one === pair.slice(at + 1))
    return role === undefined || at < 1 ? [] : [[pair.slice(0, at), role] as const]
  })
}

/**
 * The roles that a claim gives: a list of texts, or one text of values separated by spaces as `scope` is. A claim that
 * is not there by its whole name is a path: `realm_access.roles`.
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

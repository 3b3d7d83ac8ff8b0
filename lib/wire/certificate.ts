/**
 * Reads a process's identity from the subject alternative names of its certificate.
 *
 *     URI:martillo:state:1          the state node 1                     (roles `peer` and `node`)
 *     URI:martillo:server:server-1  the server of this name              (`heartbeat` and `link`)
 *     URI:martillo:monitor:m1       the monitor of this name             (`monitor` and `link`)
 *     URI:martillo:tool:ops         an operator's command                (`link`)
 *
 * `*` in place of a name grants the role under any name. Only whole URI entries count: a name in the subject,
 * or inside another entry, grants nothing.
 *
 * Source: RFC 5280, 4.2.1.6; docs/internals/spec.md PEER20.
 */
import { type Hello, principalOf, type Refusal } from './handshake.ts'

const prefix = 'martillo:'

/**
 * Extracts the principals from Node's format for subject alternative names: `URI:a, DNS:"b, c"`. Node writes
 * entries with unusual characters as JSON strings.
 */
export function principalsOf(subjectAltName: string): readonly string[] {
  const principals: string[] = []
  const entry = /([A-Za-z ]+):("(?:[^"\\]|\\.)*"|[^,"]*)(?:, |$)/y
  while (entry.lastIndex < subjectAltName.length) {
    const [, type, value = ''] = entry.exec(subjectAltName) ?? []
    // Grant nothing if any part cannot be parsed.
    if (type === undefined) return []
    if (type === 'URI' && value.startsWith(prefix)) principals.push(value.slice(prefix.length))
  }
  return principals
}

/** Refuses a hello whose principal the certificate does not grant. `principals` is undefined without TLS. */
export function judgeCertificate(
  theirs: Hello,
  principals: readonly string[] | undefined,
): Refusal | undefined {
  if (principals === undefined) return undefined
  const principal = principalOf(theirs)
  const [kind] = principal.split(':', 1)
  if (principals.includes(principal) || principals.includes(`${kind}:*`)) return undefined
  const granted = principals.length === 0 ? 'nobody' : principals.join(', ')
  return {
    code: 'wrong_certificate',
    reason: `its certificate is for ${granted}, but it identifies as ${principal}: it needs the subject alternative name URI:${prefix}${principal}`,
  }
}

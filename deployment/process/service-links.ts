/** Recognises the variables that Kubernetes sets by itself. Source: docs/internals/spec.md CONFIG4. */

const linkName = /_(SERVICE_(HOST|PORT(_\w+)?)|PORT_\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)$/
const linkAddress = /^(tcp|udp|sctp):\/\//

/**
 * Lists the variables that Kubernetes sets for each Service named `martillo` or `martillo-…`. They look like settings, and
 * only its value tells such a `MARTILLO_PORT` from ours.
 */
export function listServiceLinks(env: Readonly<Record<string, string | undefined>>): string[] {
  const isLink = (name: string): boolean =>
    linkName.test(name) || (name.endsWith('_PORT') && linkAddress.test(env[name] ?? ''))
  return Object.keys(env).filter((name) => name.startsWith('MARTILLO_') && isLink(name))
}

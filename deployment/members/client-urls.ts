/** The addresses at which clients reach single members, so that an open page can move to another one. */
import { isLoopback } from '../../lib/runtime/networks.ts'
import { formatAddress, parseAddress } from '../../lib/wire/stream.ts'
import type { Member } from './member.ts'

/**
 * Where clients reach a member that has no name of its own. Returns `undefined` if only a proxy or a balancer in
 * front of it does, because clients must then keep to that address.
 */
export function findDirectUrl(
  listeningUrl: string,
  { memberAddress, publicUrl }: Readonly<Record<'memberAddress' | 'publicUrl', string | undefined>>,
): string | undefined {
  if (publicUrl !== undefined || memberAddress === undefined) return undefined
  const { hostname, port, protocol } = new URL(listeningUrl)
  const { host } = parseAddress(memberAddress)

  const isWildcard = hostname === '0.0.0.0' || hostname === '[::]'
  if (isWildcard)
    return `${protocol}//${formatAddress({ host, port: Number(port) || (protocol === 'https:' ? 443 : 80) })}`
  return isLoopback(hostname.replace(/^\[|\]$/g, '')) && !isLoopback(host) ? undefined : listeningUrl
}

/** Returns the server's `readServerUrls`, which is called often. */
export function followUrls(
  member: Member,
): () => readonly { readonly serverId: string; readonly url: string }[] {
  const list = () =>
    member.list().flatMap(({ name, url }) => (url === undefined ? [] : [{ serverId: name, url }]))
  let urls = list()
  member.onChange(() => {
    urls = list()
  })
  return () => urls
}

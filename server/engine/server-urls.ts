/**
 * The public addresses of a deployment's servers, to which clients move when their own server fails.
 *
 * Source: docs/internals/spec.md HTTP34.
 */
import { serverUrlsMax } from '../../protocol/limits.ts'

export interface ServerUrl {
  /** Without it, a server cannot leave its own address out, and its clients may try that address first. */
  readonly serverId?: string
  /** Such as `https://b.auctions.example`, without a trailing slash. */
  readonly url: string
}

/** The characters are limited, because the origin goes into a Content-Security-Policy. */
const entryPattern = /^(?:([\w.:@-]+)=)?(https?:\/\/[\w.:[\]-]+(?:\/[\w.~%-]+)*)$/

/** Reads `ID=URL` or `URL`. Returns `undefined` for anything else. */
export function parseServerUrl(entry: string): ServerUrl | undefined {
  const [, serverId, url] = entryPattern.exec(entry) ?? []
  if (url === undefined || !URL.canParse(url)) return undefined
  return serverId === undefined ? { url } : { serverId, url }
}

export function listOtherUrls(servers: readonly ServerUrl[], ownId: string): string[] {
  const others = servers.filter(({ serverId }) => serverId !== ownId)
  return others.slice(0, serverUrlsMax).map(({ url }) => url)
}

export function listOrigins(servers: readonly ServerUrl[]): string[] {
  return [...new Set(servers.map(({ url }) => new URL(url).origin))]
}

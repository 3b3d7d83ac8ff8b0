/**
 * Parses IP addresses and networks, and tests membership.
 *
 * An IPv4-mapped IPv6 address (`::ffff:127.0.0.1`) is treated as its IPv4 address. Node's `isIP` decides what is valid,
 * because ipaddr.js also accepts octal, hexadecimal and shortened IPv4 forms. Source: docs/internals/spec.md CONFIG9;
 * RFC 4291 §2.5.5.2.
 */
import { isIP, isIPv4 } from 'node:net'
import ipaddr from 'ipaddr.js'

/** IPv4 networks are stored in their IPv4-mapped form, so that one comparison serves both families. */
type Network = [address: ipaddr.IPv6, bits: number]
export type Networks = readonly Network[]

const mappedPrefixBits = 96

/** Parses an address that `isIP` accepts. IPv4 is mapped to IPv6, and a zone is dropped. */
export function parseAddress(address: string): ipaddr.IPv6 {
  if (isIPv4(address)) return ipaddr.IPv4.parse(address).toIPv4MappedAddress()
  // ipaddr.js would read `::127.0.0.1` as `::ffff:127.0.0.1`, which is a different address.
  return ipaddr.IPv6.parse(address.replace(/%.*$/s, '').replace(/^::(?=\d+\.)/, '::0:'))
}

/** Parses `10.0.0.0/8`, `::1/128` or `192.0.2.7`. */
function parseNetwork(text: string): Network | undefined {
  const [, address = '', prefix] = /^([^/]+)(?:\/(\d{1,3}))?$/.exec(text) ?? []
  if (isIP(address) === 0) return undefined
  const bits = prefix === undefined ? 128 : Number(prefix) + (isIPv4(address) ? mappedPrefixBits : 0)
  return bits <= 128 ? [parseAddress(address), bits] : undefined
}

export function isNetwork(text: string): boolean {
  return parseNetwork(text) !== undefined
}

/** Parses networks for `isIn`. Entries that `isNetwork` rejects are skipped. */
export function networks(texts: readonly string[]): Networks {
  return texts.map(parseNetwork).filter((network) => network !== undefined)
}

/** Whether an address is in one of the networks. False if the text is not an IP address. */
export function isIn(list: Networks, address: string): boolean {
  if (list.length === 0 || isIP(address) === 0) return false
  const parsed = parseAddress(address)
  return list.some((network) => parsed.match(network))
}

/** The name or address in a `Host` header, in lower case: without port and brackets. */
export function hostIn(header: string): string {
  const [, bracketed, plain = ''] = /^(?:\[([0-9a-f:.]+)\]|([^:]+))(?::\d+)?$/i.exec(header) ?? []
  return (bracketed ?? plain).toLowerCase()
}

const loopback = networks(['127.0.0.0/8', '::1'])

/** Whether a host is reached from this machine alone: `localhost` or a loopback address, with or without brackets. */
export function isLoopback(host: string): boolean {
  return host === 'localhost' || isIn(loopback, host.replace(/^\[(.*)\]$/, '$1'))
}

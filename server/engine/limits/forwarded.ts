/**
 * Reads client addresses from `X-Forwarded-For` and `Forwarded`. `auth/client-limits.ts` decides which of them to trust.
 *
 * Addresses are normalized: no port, brackets, quotes or zone, and IPv4-mapped addresses become IPv4. An entry that is
 * not an address becomes `undefined` and ends the chain of trust. The proxy-addr package is not used, because it skips
 * empty entries and reads neither ports nor `Forwarded`.
 * Source: RFC 7239; RFC 5952; docs/internals/spec.md RATE5, RATE16.
 */
import { isIP, isIPv4, isIPv6 } from 'node:net'
import { parseAddress } from '../../../lib/runtime/networks.ts'

/**
 * Proxy hops read from the right of a forwarding header. No deployment has this many proxies in a row, so the rest came
 * from the client.
 */
const hopsMax = 32

/** The addresses in an `X-Forwarded-For` header, last hop first. Repeated headers are already joined into one list. */
export function hopsOfList(header: string): (string | undefined)[] {
  return lastFirst(header.split(',')).map(addressIn)
}

/** The `for=` of each element of a `Forwarded`, the last first; `undefined` where there is none. */
export function hopsOfForwarded(header: string): (string | undefined)[] {
  return lastFirst(splitOutsideQuotes(header, ',')).map((element) => {
    for (const pair of splitOutsideQuotes(element, ';')) {
      const [, value] = /^\s*for\s*=(.*)$/is.exec(pair) ?? []
      if (value !== undefined) return addressIn(value)
    }
    return undefined
  })
}

/**
 * The address in `203.0.113.10`, `203.0.113.10:47110`, `2001:db8::1`, `[2001:db8::1]:443`, with quotes or without;
 * `undefined` for `unknown`, `_name` and everything else.
 */
export function addressIn(text: string): string | undefined {
  const bare = text.trim().replace(/^"(.*)"$/s, '$1')
  const [, inBrackets] = /^\[(.*)\](?::\w{1,6})?$/s.exec(bare) ?? []
  if (inBrackets !== undefined) return isIPv6(inBrackets) ? plainAddress(inBrackets) : undefined
  if (isIP(bare) !== 0) return plainAddress(bare)
  const [, host = ''] = /^(.*):\w{1,6}$/s.exec(bare) ?? []
  // Without brackets, a port can be distinguished from a group of IPv6 only after all eight.
  return isIPv4(host) || (isIPv6(host) && !host.includes('::')) ? plainAddress(host) : undefined
}

/**
 * Returns an address in canonical form: IPv6 as in RFC 5952 without a zone, and IPv4-mapped IPv6
 * (`::ffff:192.0.2.7`) as IPv4.
 */
export function plainAddress(address: string): string {
  if (!isIPv6(address)) return address
  const parsed = parseAddress(address)
  return parsed.isIPv4MappedAddress() ? parsed.toIPv4Address().toString() : parsed.toRFC5952String()
}

function lastFirst(all: readonly string[]): string[] {
  return all.slice(-hopsMax).reverse()
}

function splitOutsideQuotes(text: string, separator: ',' | ';'): string[] {
  const parts = ['']
  let isQuoted = false
  for (const character of text) {
    if (character === '"') isQuoted = !isQuoted
    if (character === separator && !isQuoted) parts.push('')
    else parts[parts.length - 1] += character
  }
  return parts
}

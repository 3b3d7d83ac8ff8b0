/**
 * Decides which network addresses a webhook may reach.
 *
 * A buyer chooses the URL and the notifier makes the request, so without this guard any buyer could reach the internal
 * network. The check runs inside the socket's DNS lookup, so the checked address is the one that is connected to.
 * Source: IANA special-purpose address registries (RFC 6890 and its updates); OWASP "SSRF prevention".
 */
import type { LookupAddress } from 'node:dns'
import { isIP, isIPv4, type LookupFunction } from 'node:net'
import { networkInterfaces } from 'node:os'
import { isIn, networks, parseAddress } from '../../lib/runtime/networks.ts'
import type { Resolve } from './addresses.ts'

/** Length of a webhook URL. A message to a longer one becomes a dead letter. */
const endpointLengthMax = 2_048
/** Length of a host name (RFC 1035). A message to a longer one becomes a dead letter. */
const hostLengthMax = 253

/** Azure serves its platform services to every machine at this address, which is inside a public range. */
const azurePlatform = '168.63.129.16'
const globalUnicast = networks(['2000::/3'])

/**
 * Whether an IP address is public: not in a special-purpose range, and not one of this machine's own. Traffic to the
 * machine's own public address stays local and so bypasses the firewall.
 */
export function isPublicAddress(address: string, own: readonly string[] = ownAddresses()): boolean {
  if (!isIPv4(address) && !isIn(globalUnicast, address)) return false
  const parsed = parseAddress(address)
  const range = (isIPv4(address) ? parsed.toIPv4Address() : parsed).range()
  return range === 'unicast' && !isIn(networks([azurePlatform, ...own]), address)
}

let knownOwn: readonly string[] = []

/**
 * Returns this machine's IP addresses. Listing them needs a file descriptor, so it can fail, and then the
 * last known list is returned.
 */
export function ownAddresses(interfaces = networkInterfaces): readonly string[] {
  try {
    knownOwn = Object.values(interfaces()).flatMap((all = []) => all.map(({ address }) => address))
  } catch {
    // Special-purpose ranges are still refused, and the next call tries again.
  }
  return knownOwn
}

/** The message names the setting, because new users hit this error when they test with a local receiver. */
const notOpen =
  'not a public internet address (MARTILLO_WEBHOOK_PRIVATE_ADDRESSES=allow permits private ones)'

/** A name that resolves to addresses which webhooks may not reach. */
export class AddressRefused extends Error {
  readonly code = 'address_refused'
  constructor(host: string) {
    super(`${host} is ${notOpen}`)
    this.name = 'AddressRefused'
  }
}

/**
 * Explains why a URL cannot be a webhook, or returns `undefined` if it can. Host names are not resolved here.
 */
export function endpointFault(endpoint: string, privateAllowed: boolean): string | undefined {
  if (endpoint.length > endpointLengthMax) return `longer than ${endpointLengthMax} characters`
  if (!URL.canParse(endpoint)) return 'not a valid URL'
  const url = new URL(endpoint)
  if (url.protocol !== 'http:' && url.protocol !== 'https:') return 'not an http or https URL'
  if (url.username !== '' || url.password !== '') return 'contains a user name or password'
  if (url.hostname.length > hostLengthMax) return `its host has more than ${hostLengthMax} characters`
  const literal = url.hostname.replace(/^\[|\]$/g, '')
  if (!privateAllowed && isIP(literal) !== 0 && !isPublicAddress(literal)) return notOpen
  return undefined
}

/** Filters a host's addresses down to those that webhooks may reach. */
export function openAddresses(addresses: readonly LookupAddress[], privateAllowed: boolean): LookupAddress[] {
  return addresses.filter(({ address }) => privateAllowed || isPublicAddress(address))
}

/**
 * Creates a socket `lookup` function that returns only addresses that webhooks may reach. It fails with
 * `AddressRefused` if there are none.
 */
export function guardedLookup(resolve: Resolve, privateAllowed = false): LookupFunction {
  return (host, options, callback) => {
    resolve(host, (error, addresses) => {
      if (error) return callback(error, [])
      const open = openAddresses(addresses, privateAllowed)
      const [first] = open
      if (first === undefined) return callback(new AddressRefused(host), [])
      if (options.all) return callback(null, open)
      callback(null, first.address, first.family)
    })
  }
}

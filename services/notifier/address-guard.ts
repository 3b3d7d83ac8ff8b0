/**
 * Which network addresses a webhook may reach.
 * A buyer chooses the address, and the house's machine makes the request. Without a guard, every registered buyer
 * could make it send requests to its own network.
 * Invariant: the address that was checked is the address that is connected to (the check is in the lookup), so a
 * name whose address changes between the two gains nothing.
 * Source: IANA special-purpose address registries (RFC 6890 and its updates); OWASP "SSRF prevention".
 */
import type { LookupAddress } from 'node:dns'
import { isIP, isIPv4, type LookupFunction } from 'node:net'
import { networkInterfaces } from 'node:os'
import { isIn, networks } from '../../lib/runtime/networks.ts'
import type { Resolve } from './addresses.ts'

/** Longest webhook address, in characters. */
const endpointLengthMax = 2_048
/** Longest name of a host (RFC 1035); no longer one has an address. */
const hostLengthMax = 253

const special = networks([
  '0.0.0.0/8',
  '10.0.0.0/8',
  '100.64.0.0/10',
  '127.0.0.0/8',
  '169.254.0.0/16',
  // Azure gives each machine its platform's services here, in the midst of public addresses.
  '168.63.129.16',
  '172.16.0.0/12',
  '192.0.0.0/24',
  '192.0.2.0/24',
  '192.88.99.0/24',
  '192.168.0.0/16',
  '198.18.0.0/15',
  '198.51.100.0/24',
  '203.0.113.0/24',
  '224.0.0.0/4',
  '240.0.0.0/4',
  // Parts of global unicast that are reserved or tunnel to IPv4.
  '2001::/23',
  '2001:db8::/32',
  '2002::/16',
  '3fff::/20',
])
const globalUnicast = networks(['2000::/3'])

/**
 * Whether an IP address is one of the open internet: not loopback, private, link-local, reserved or tunnelled, and not
 * this machine's own. What a machine sends to its public address stays on it, behind the firewall that others meet.
 */
export function isPublicAddress(address: string, own: readonly string[] = ownAddresses()): boolean {
  const isGlobal = (isIPv4(address) || isIn(globalUnicast, address)) && !isIn(special, address)
  return isGlobal && !isIn(networks(own), address)
}

let knownOwn: readonly string[] = []

/** As they are now; as they were when the system does not say: it needs a file to ask, and all may be open. */
export function ownAddresses(interfaces = networkInterfaces): readonly string[] {
  try {
    knownOwn = Object.values(interfaces()).flatMap((all = []) => all.map(({ address }) => address))
  } catch {
    // Special addresses are refused all the same, and it is asked again for the next one.
  }
  return knownOwn
}

/** The setting is named, because a newcomer with a receiver on the same machine meets this first. */
const notOpen =
  'not an address of the open internet (MARTILLO_WEBHOOK_PRIVATE_ADDRESSES=allow permits private ones)'

/** A name that resolves to addresses which webhooks may not reach. */
export class AddressRefused extends Error {
  readonly code = 'address_refused'
  constructor(host: string) {
    super(`${host} is ${notOpen}`)
    this.name = 'AddressRefused'
  }
}

/** Why an address cannot serve as a webhook, in words, or `undefined` when it can. Names are not resolved here. */
export function endpointFault(endpoint: string, privateAllowed: boolean): string | undefined {
  if (endpoint.length > endpointLengthMax) return `longer than ${endpointLengthMax} characters`
  if (!URL.canParse(endpoint)) return 'not an address'
  const url = new URL(endpoint)
  if (url.protocol !== 'http:' && url.protocol !== 'https:') return 'neither http nor https'
  if (url.username !== '' || url.password !== '') return 'carries a user name or password'
  if (url.hostname.length > hostLengthMax) return `its host has more than ${hostLengthMax} characters`
  const literal = url.hostname.replace(/^\[|\]$/g, '')
  if (!privateAllowed && isIP(literal) !== 0 && !isPublicAddress(literal)) return notOpen
  return undefined
}

/** Of the addresses of a host, those that webhooks may reach. */
export function openAddresses(addresses: readonly LookupAddress[], privateAllowed: boolean): LookupAddress[] {
  return addresses.filter(({ address }) => privateAllowed || isPublicAddress(address))
}

/**
 * A lookup for sockets that yields addresses which webhooks may reach; where there are none it fails with
 * `AddressRefused`.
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

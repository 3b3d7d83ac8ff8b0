/** The settings of `martillo start --domain`, and the server's settings that follow from them. */
import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import { domainToASCII } from 'node:url'
import {
  ConfigError,
  type ConfigOf,
  configSection,
  integer,
  isHttpUrl,
  text,
} from '../../lib/runtime/config.ts'

const isDomain = (name: string): boolean =>
  !/[/\\?#\s]/.test(name) &&
  /^(?=.{4,253}$)([a-z\d]([a-z\d-]{0,61}[a-z\d])?\.)+[a-z][a-z\d-]+$/.test(domainToASCII(name))

export const domainSection = configSection('domain', {
  domain: {
    is: text()
      .refine(isDomain, 'must be a name such as bids.example.org, without https:// or a port')
      .optional(),
    notInherited:
      "It needs DNS records and open ports for this machine. The invitation's command includes it",
    doc: "Name that points to this machine. Martillo obtains its certificate, which accepts the authority's terms, and serves HTTPS on port 443 of every address",
  },
  memberDomain: {
    is: text()
      .refine(isDomain, 'must be a name such as a.bids.example.org, without https:// or a port')
      .optional(),
    scope: 'machine',
    doc: 'With a domain that all members share: name that points to this member alone. Open pages move to it when their own member fails',
  },
  acmeDirectory: {
    is: text()
      .refine(isHttpUrl, 'must be an http or https address')
      .default('https://acme-v02.api.letsencrypt.org/directory'),
    notInherited: 'It decides which certificate file this machine opens, before it reaches the others',
    doc: "ACME directory of the authority that issues the domain's certificate",
  },
  acmeRetryMs: {
    is: integer(100, 3_600_000).default(120_000),
    scope: 'machine',
    doc: 'Delay after a failed request for a certificate. It doubles with each failure, up to 32 times this value',
  },
  httpPort: {
    is: integer(1, 65_535).default(80),
    scope: 'machine',
    doc: "With a domain: port that responds to the authority's challenges, and redirects everything else to HTTPS",
  },
})

export type DomainConfig = ConfigOf<typeof domainSection.settings>

/** `options` are the settings from the command line. Returns overrides of the settings, or `undefined` without a valid domain. */
export function planDomain(
  options: Readonly<Record<string, unknown>>,
  env: Readonly<Record<string, string | undefined>>,
): Readonly<Record<string, string>> | undefined {
  const read = (key: string, variable: string, standard: string): string =>
    String(options[key] ?? (env[variable] || standard))
  const name = read('domain', 'MARTILLO_DOMAIN', '')
  const ownName = read('memberDomain', 'MARTILLO_MEMBER_DOMAIN', '')
  if (name === '' && ownName !== '')
    throw new ConfigError(['--member-domain needs --domain, the name that all members share'])
  if (!isDomain(name)) return undefined
  if (env['MARTILLO_SERVER_TLS_CERT'])
    throw new ConfigError([
      '--domain obtains its own certificate: leave it out, or unset MARTILLO_SERVER_TLS_CERT',
    ])
  const port = read('port', 'MARTILLO_PORT', '443')
  if (port === '0') throw new ConfigError(['--domain needs a fixed port'])
  const domain = domainToASCII(name)
  const memberDomain = isDomain(ownName) ? domainToASCII(ownName) : undefined
  if (memberDomain === domain)
    throw new ConfigError([`--member-domain must differ from --domain: use a name such as a.${domain}`])
  const publicUrl = env['MARTILLO_PUBLIC_URL'] || `https://${domain}${port === '443' ? '' : `:${port}`}`
  if (!publicUrl.startsWith(`https://${domain}`))
    throw new ConfigError([
      `MARTILLO_PUBLIC_URL must begin with https://${domain}: unset it, because --domain sets it`,
    ])
  const hasIpv6 = Object.values(networkInterfaces())
    .flat()
    .some((one) => one?.family === 'IPv6' && /^[23]/.test(one.address))
  // A trial with a staging authority must not leave its certificate in use.
  const directory = env['MARTILLO_ACME_DIRECTORY'] || domainSection.settings.acmeDirectory.is.parse(undefined)
  const authority = directory.replace(/^https?:\/\//, '').replace(/[^\w.-]/g, '_')
  // One file holds the certificate and its key, so that a renewal replaces both in one step.
  const file = join(read('dataDir', 'MARTILLO_DATA_DIR', './data'), 'acme', authority, `${domain}.pem`)
  const host = read('host', 'MARTILLO_HOST', hasIpv6 ? '::' : '0.0.0.0')
  return {
    domain,
    ...(memberDomain && { memberDomain }),
    host,
    port,
    publicUrl,
    serverTlsCert: file,
    serverTlsKey: file,
  }
}

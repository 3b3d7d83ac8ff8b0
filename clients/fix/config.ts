/**
 * Settings of `martillo fix`.
 *
 * Invariant: tokens travel as passwords, so an address that other machines reach is listened on with TLS or not at all.
 * Source: docs/guides/fix.md, "Run it".
 */
import { type ConfigOf, configSection, integer, isHttpUrl, list, text } from '../../lib/runtime/config.ts'
import { isLoopback } from '../../lib/runtime/networks.ts'

export const fixSection = configSection(
  'fix',
  {
    fixHost: { is: text().default('127.0.0.1'), doc: 'Address on which the FIX gateway listens' },
    fixPort: { is: integer(0, 65_535).default(9_878), doc: 'Port for FIX; 0 picks one' },
    houseUrls: {
      is: list(isHttpUrl, 'must be an http or https address').default(['http://127.0.0.1:8080']),
      doc: 'Server URLs, separated by commas. If a server does not respond, the next is tried',
    },
    fixSessionsMax: {
      is: integer(1, 100_000).default(1_000),
      doc: 'Maximum number of connections, including those that have not logged on yet',
    },
    fixTlsCertFile: { is: text().optional(), doc: 'Certificate (PEM) of the port for FIX' },
    fixTlsKeyFile: { is: text().optional(), doc: 'The key of that certificate (PEM)' },
  },
  [
    {
      reason: 'fixTlsCertFile and fixTlsKeyFile belong together; set both or none',
      holds: ({ fixTlsCertFile, fixTlsKeyFile }) =>
        (fixTlsCertFile === undefined) === (fixTlsKeyFile === undefined),
    },
    {
      reason:
        'tokens would travel in clear text: set fixTlsCertFile and fixTlsKeyFile, or a fixHost of this machine alone',
      holds: ({ fixHost, fixTlsCertFile }) => fixTlsCertFile !== undefined || isLoopback(fixHost),
    },
    { reason: 'houseUrls must name a server', holds: ({ houseUrls }) => houseUrls.length > 0 },
  ],
)

export type FixConfig = ConfigOf<(typeof fixSection)['settings']>

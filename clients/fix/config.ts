/**
 * Settings of `martillo fix`.
 *
 * Clients send their tokens as passwords, so listening on an address that other machines can reach requires
 * TLS.
 * Source: docs/guides/fix.md, "Run it".
 */
import { type ConfigOf, configSection, integer, isHttpUrl, list, text } from '../../lib/runtime/config.ts'
import { isLoopback } from '../../lib/runtime/networks.ts'

export const fixSection = configSection(
  'fix',
  {
    fixHost: { is: text().default('127.0.0.1'), doc: 'Address that the FIX gateway listens on' },
    fixPort: {
      is: integer(0, 65_535).default(9_878),
      doc: 'Port that the FIX gateway listens on; 0 picks a free one',
    },
    houseUrls: {
      is: list(isHttpUrl, 'must be an http or https address').default(['http://127.0.0.1:8080']),
      doc: 'Server URLs, separated by commas. If a server does not respond, the next is tried',
    },
    fixSessionsMax: {
      is: integer(1, 100_000).default(1_000),
      doc: 'Maximum number of connections, including those that have not logged on yet',
    },
    fixTlsCertFile: { is: text().optional(), doc: 'TLS certificate file (PEM) for the FIX port' },
    fixTlsKeyFile: { is: text().optional(), doc: 'Private key file (PEM) for fixTlsCertFile' },
  },
  [
    {
      reason: 'fixTlsCertFile and fixTlsKeyFile belong together; set both or none',
      holds: ({ fixTlsCertFile, fixTlsKeyFile }) =>
        (fixTlsCertFile === undefined) === (fixTlsKeyFile === undefined),
    },
    {
      reason:
        'tokens would travel in clear text: set fixTlsCertFile and fixTlsKeyFile, or set fixHost to a loopback address',
      holds: ({ fixHost, fixTlsCertFile }) => fixTlsCertFile !== undefined || isLoopback(fixHost),
    },
    { reason: 'houseUrls must name a server', holds: ({ houseUrls }) => houseUrls.length > 0 },
  ],
)

export type FixConfig = ConfigOf<(typeof fixSection)['settings']>

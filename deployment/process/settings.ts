/**
 * Settings that several roles share, and the values derived from them.
 *
 * A setting means the same in every role. An invalid address is rejected before anything starts.
 * Source: docs/internals/style.md, "Configuration".
 */

import { fileURLToPath } from 'node:url'
import { readSmallFile } from '../../lib/runtime/bounded-file.ts'
import { checkCertificates } from '../../lib/runtime/certificates.ts'
import type { Clock } from '../../lib/runtime/clock.ts'
import {
  ConfigError,
  type ConfigOf,
  choice,
  configSection,
  flag,
  integer,
  list,
  text,
} from '../../lib/runtime/config.ts'
import { type Logger, logLevels } from '../../lib/runtime/logger.ts'
import { NoteLimit } from '../../lib/runtime/note-limit.ts'
import { type ClusterSecret, parseSecrets, secretBytesMin, tokenOfSecret } from '../../lib/wire/proof.ts'
import { type Address, parseAddress } from '../../lib/wire/stream.ts'
import { isProtected, type TcpOptions } from '../../lib/wire/tcp.ts'
import { systemTiming, type Timing } from '../../lib/wire/timing.ts'

/** Settings of every role that runs as a separate process. */
export const roleSection = configSection('process', {
  logLevel: {
    is: choice(logLevels).optional(),
    doc: 'Minimum log level. Default: warn for `martillo start`, info for single roles',
  },
  healthPort: {
    is: integer(0, 65_535).optional(),
    doc: 'Separate port for /livez, /readyz, /status and /metrics; 0 picks a free one. Default: off',
  },
  healthHost: { is: text().default('127.0.0.1'), doc: 'Address for the health port to listen on' },
  healthNames: {
    is: list().default([]),
    doc: 'Host names that the health port accepts in addition to IP addresses, localhost and healthHost, separated by commas',
  },
  healthToken: {
    is: text().refine(isLongToken, 'must be at least 32 characters').optional(),
    secret: true,
    doc:
      "Token required by /status, /backup and the monitor's page. Default: derived from the cluster secret " +
      '(`martillo health-token` prints it)',
  },
  timeoutScale: {
    is: integer(1, 10).default(1),
    notInherited: 'The replica needs it before the shared settings can be read',
    doc:
      'For a cluster on slow or busy machines: multiplies the timeouts of connections, elections, requests and ' +
      'monitors. Failover from a process that hangs takes that much longer',
  },
})

/** The timing of a process's connections to the rest of the cluster. */
export function createTiming(clock: Clock, { timeoutScale }: { readonly timeoutScale: number }): Timing {
  return { ...systemTiming, clock, timeoutScale }
}

/** The data folder of roles that store only a few files. */
export const folderSection = configSection('folder', {
  dataDir: { is: text().default('./data'), doc: 'Folder for all persistent data' },
})

/** A setting of every role that holds the replicated state. */
export const acceptClockSetting = {
  is: flag().default(false),
  scope: 'machine' as const,
  doc:
    'Skip the clock check when starting as the only node. The check refuses a clock that is before the ' +
    'last log entry, or more than 30 days after it',
}

export const ledgerSetting = {
  is: flag().default(true),
  notInherited: 'The replica needs it before the shared settings can be read',
  doc: 'Enable the ledger, which receipts and audits need (docs/guides/ledger.md). Once enabled, it cannot be disabled',
}

/** Mutual TLS between state nodes, and between them and their clients. */
export const tlsSection = configSection(
  'tls',
  {
    tlsCertFile: {
      is: text().optional(),
      doc: 'Certificate file (PEM) of this process for connections within the cluster',
    },
    tlsKeyFile: { is: text().optional(), doc: 'Private key file (PEM) for tlsCertFile' },
    tlsCaFile: {
      is: text().optional(),
      doc: "Certificate file (PEM) of the CA that signed the cluster's certificates",
    },
    tlsServerName: {
      is: text().optional(),
      doc: "Name required in the peer's certificate. Default: the host being connected to",
    },
  },
  [
    {
      reason: 'tlsCertFile, tlsKeyFile and tlsCaFile belong together; set all three or none',
      holds: ({ tlsCertFile, tlsKeyFile, tlsCaFile }) =>
        (tlsCertFile === undefined) === (tlsKeyFile === undefined) &&
        (tlsKeyFile === undefined) === (tlsCaFile === undefined),
    },
  ],
)

export const clusterSection = configSection('cluster', {
  cluster: {
    is: text().default('martillo'),
    doc: 'Name of the cluster, the same on all its nodes. Nodes with different cluster names refuse to connect',
  },
})

/** The shared secret with which cluster processes authenticate, instead of or in addition to certificates. */
export const secretSection = configSection(
  'secret',
  {
    clusterSecret: {
      is: text().refine(areSecrets, 'must be one or two secrets of at least 32 bytes').optional(),
      secret: true,
      doc: 'Shared cluster secret of at least 32 bytes. To rotate it, add a second accepted secret after a comma',
    },
    clusterSecretFile: {
      is: text().optional(),
      doc: 'File containing the cluster secret (`martillo cluster-secret` creates it). To rotate the secret, add another on a second line',
    },
  },
  [
    {
      reason: 'clusterSecret and clusterSecretFile are the same setting; set one',
      holds: ({ clusterSecret, clusterSecretFile }) =>
        clusterSecret === undefined || clusterSecretFile === undefined,
    },
  ],
)

export const stateNodesSection = configSection('link', {
  stateNodes: {
    is: list(isAddress, 'must be host:port').default([]),
    doc: 'Addresses (host:port) of state nodes, separated by commas. The other nodes are discovered from any node that responds',
  },
  stateWaitMs: {
    is: integer(1_000, 3_600_000).default(30_000),
    doc: 'How long a starting process waits for a state node to respond before it exits',
  },
})

export const monitorsSection = configSection('watch', {
  monitors: {
    is: list(isAddress, 'must be host:port').default([]),
    doc: 'Addresses (host:port) of all monitors, separated by commas. Without monitors, no other server takes over if this one fails',
  },
})

/** The page that `npm run build` makes: beside the compiled folder, or in dist/ when run from source. */
export const webDir = fileURLToPath(
  new URL(import.meta.url.endsWith('.ts') ? '../../dist/web' : './web', import.meta.url),
)

/** How long a part of a role may take to start, and to stop. */
export const deadlines = { startDeadlineMs: 60_000, stopDeadlineMs: 30_000 }

/** Loading a state of millions of auctions takes minutes; the other starts are bounded by their own retries. */
export const loadDeadlineMs = 60 * 60_000

/** Deadlines for the `link` service, whose start may take `stateWaitMs` plus half the usual deadline. */
export function linkDeadlines({
  stateWaitMs,
}: ConfigOf<typeof stateNodesSection.settings>): typeof deadlines {
  return { ...deadlines, startDeadlineMs: stateWaitMs + deadlines.startDeadlineMs / 2 }
}

/** Throws ConfigError where no state node is named. */
export function stateNodesOf(link: ConfigOf<typeof stateNodesSection.settings>): readonly Address[] {
  if (link.stateNodes.length === 0)
    throw new ConfigError(['state nodes are missing: give --state host:port,host:port'])
  return addressesOf(link.stateNodes)
}

/** Parses addresses that the settings have already validated. */
export function addressesOf(checked: readonly string[]): readonly Address[] {
  return checked.map(parseAddress)
}

/** The minimum interval between log lines for the same error code and node. */
const faultNoteEveryMs = 5_000
const faultKindsMax = 100

/** Logs a state node that cannot be reached or breaks the protocol. */
export function linkFault(logger: Logger, clock: Clock, reword = (text: string): string => text) {
  const limit = new NoteLimit({ clock, everyMs: faultNoteEveryMs, kindsMax: faultKindsMax })
  return ({ host, port }: Address, { code, message }: { code: string; message: string }): void => {
    const node = reword(`${host}:${port}`)
    const reason = reword(message)
    const omitted = limit.pass(`${node} ${code}`)
    if (omitted !== undefined)
      logger.warn('state_node_fault', { node, code, reason, ...(omitted > 0 && { omitted }) })
  }
}

export function addressOf(text: string): Address | undefined {
  try {
    return parseAddress(text)
  } catch (error) {
    if (error instanceof RangeError) return undefined
    throw error
  }
}

function isAddress(text: string): boolean {
  return addressOf(text) !== undefined
}

/** A file that a setting names could not be read. */
export class SettingFileError extends Error {
  readonly code = 'setting_file'
  readonly retryable = false
}

type SecretSettings = ConfigOf<typeof secretSection.settings>

/** Loads the cluster secrets, or an empty list if none is set. Rejects with SettingFileError. */
export async function secretsOf(config: SecretSettings): Promise<readonly ClusterSecret[]> {
  const { clusterSecret, clusterSecretFile } = config
  if (clusterSecretFile === undefined) return clusterSecret === undefined ? [] : parseSecrets(clusterSecret)
  const found = await textOf(clusterSecretFile)
  try {
    return parseSecrets(found)
  } catch (error) {
    if (!(error instanceof RangeError)) throw error
    throw new SettingFileError(`${clusterSecretFile} ${error.message}`)
  }
}

export interface KeySettings {
  readonly tls: ConfigOf<typeof tlsSection.settings>
  readonly secret: SecretSettings
}

/** Loads the keys for connecting to other processes. Rejects with SettingFileError. */
export async function tcpOptionsOf(config: KeySettings): Promise<TcpOptions> {
  const secrets = await secretsOf(config.secret)
  const { tlsCertFile, tlsKeyFile, tlsCaFile, tlsServerName } = config.tls
  if (tlsCertFile === undefined || tlsKeyFile === undefined || tlsCaFile === undefined) return { secrets }
  const files = [tlsCertFile, tlsKeyFile, tlsCaFile]
  const [cert = '', key = '', ca = ''] = await Promise.all(files.map(textOf))
  try {
    checkCertificates({ cert, key, ca })
  } catch (cause) {
    const why = (cause as Error).message
    throw new SettingFileError(`${files.join(', ')} cannot be used together: ${why}`, { cause })
  }
  return {
    secrets,
    tls: { cert, key, ca, ...(tlsServerName === undefined ? {} : { serverName: tlsServerName }) },
  }
}

/** The text of a file that a setting names. Rejects with SettingFileError. */
export async function textOf(path: string): Promise<string> {
  try {
    return readSmallFile(path)
  } catch (cause) {
    const why = cause instanceof Error ? cause.message : String(cause)
    throw new SettingFileError(`cannot read ${path}: ${why}`, { cause })
  }
}

function areSecrets(text: string): boolean {
  try {
    return parseSecrets(text).length > 0
  } catch (error) {
    if (error instanceof RangeError) return false
    throw error
  }
}

function isLongToken(text: string): boolean {
  return text.length >= secretBytesMin
}

/** The valid health tokens: the configured one, or else one derived from each cluster secret. */
export function healthTokensOf(
  { healthToken }: { readonly healthToken: string | undefined },
  secrets: readonly ClusterSecret[] = [],
): readonly string[] {
  return healthToken === undefined ? secrets.map((secret) => tokenOfSecret(secret, 'health')) : [healthToken]
}

/** Logs a warning if cluster connections are not authenticated. */
export function warnIfOpen(logger: Logger, tcp: TcpOptions): void {
  if (isProtected(tcp)) return
  const reason = 'no cluster secret and no certificates: any process on this machine may connect'
  logger.warn('cluster_open', { reason })
}

/**
 * Loads the cluster secret and certificates, and reloads them when their files change.
 *
 * `lib/wire/` reads the current keys for each new connection; open connections are not affected. An unusable
 * or missing file never replaces the keys in use, and never turns protection off.
 * Source: docs/internals/spec.md PEER24.
 */

import { deadlines, type KeySettings, secretsOf, tcpOptionsOf } from '../../deployment/process/settings.ts'
import { followChanges } from '../../lib/runtime/changes.ts'
import type { Clock } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import type { Service } from '../../lib/runtime/services.ts'
import type { ClusterSecret } from '../../lib/wire/proof.ts'
import type { TcpOptions } from '../../lib/wire/tcp.ts'

export interface Followed<Value> {
  /** Its fields always return the latest valid contents of the files. */
  readonly inUse: Value
  readonly end: () => void
}

interface Parts {
  readonly clock: Clock
  readonly logger: Logger
}

/**
 * The keys for connecting to other processes. Rejects with SettingFileError if they are unusable at start.
 */
export async function followClusterKeys(config: KeySettings, parts: Parts): Promise<Followed<TcpOptions>> {
  const read = (): Promise<TcpOptions> => tcpOptionsOf(config)
  let now = await read()
  const end = follow(now, read, (next) => (now = next), parts)
  const inUse = {
    get tls() {
      return now.tls
    },
    get secrets() {
      return now.secrets
    },
  }
  return { inUse, end }
}

/** The secrets alone, for a process that makes no connections to the others. */
export async function followSecrets(
  config: KeySettings['secret'],
  parts: Parts,
): Promise<Followed<{ readonly secrets: readonly ClusterSecret[] }>> {
  let now = await secretsOf(config)
  const end = follow(
    now,
    () => secretsOf(config),
    (next) => (now = next),
    parts,
  )
  const inUse = {
    get secrets() {
      return now
    },
  }
  return { inUse, end }
}

/** Wraps `followClusterKeys` or `followSecrets` as a service that stops with its role. */
export function keysService<Value>(start: () => Promise<Followed<Value>>): Service<Followed<Value>> {
  return { ...deadlines, name: 'keys', start, stop: async ({ end }) => end() }
}

function follow<Value>(
  inUse: Value,
  read: () => Promise<Value>,
  take: (value: Value) => void,
  { clock, logger }: Parts,
): () => void {
  return followChanges(inUse, {
    clock,
    read,
    take(next) {
      take(next)
      logger.info('cluster_keys_renewed')
    },
    refused: (error) => logger.warn('cluster_keys_unusable', { error }),
  })
}

/**
 * The secret and the certificates of the cluster, followed while a process runs.
 *
 * What they prove is `lib/wire/`'s matter: it reads them for each new connection, and open ones stay. Invariant: keys that
 * cannot be used never replace those in use, and protection never ends because a file does. Source: docs/reference/spec.md PEER24.
 */
import { followChanges } from '../../lib/runtime/changes.ts'
import type { Clock } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import type { Service } from '../../lib/runtime/services.ts'
import type { ClusterSecret } from '../../lib/wire/proof.ts'
import type { TcpOptions } from '../../lib/wire/tcp.ts'
import { deadlines, type KeySettings, secretsOf, tcpOptionsOf } from './settings.ts'

export interface Followed<Value> {
  /** Its fields are those of the files as they are now. */
  readonly inUse: Value
  readonly end: () => void
}

interface Parts {
  readonly clock: Clock
  readonly logger: Logger
}

/** How this process reaches the others. Rejects with SettingFileError where the files cannot be used at the start. */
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

/** Either of them, as a part of a role that ends with it. */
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

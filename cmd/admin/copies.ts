/**
 * `martillo state backup`, `restore`, `recover` and `drop-entry`: node backups, and last-resort repairs.
 *
 * A backup file gets its final name only when it is complete and durable, and never overwrites an existing
 * file.
 * Source: docs/internals/spec.md BACKUP1, BACKUP2, MEMBER5, STORE18.
 */
import { createReadStream, existsSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { gzipMagic } from '../../deployment/backup/archive.ts'
import { BackupError } from '../../deployment/backup/backup-error.ts'
import { describeRestored, writeDrillRecord } from '../../deployment/backup/drill-record.ts'
import { ageMagic, loadEncryption } from '../../deployment/backup/encryption.ts'
import { formatTime } from '../../deployment/backup/layout.ts'
import type { NodeIdentity } from '../../deployment/backup/restore.ts'
import { withNodeState } from '../../deployment/backup/state-nodes.ts'
import {
  createFolder,
  inspected,
  peek,
  publishFile,
  startsWith,
  streamOfFile,
} from '../../deployment/backup/streams.ts'
import { systemClock } from '../../lib/runtime/clock.ts'
import { ConfigError } from '../../lib/runtime/config.ts'
import type { Address } from '../../lib/wire/stream.ts'
import type { GroupId } from '../../protocol/ids.ts'
import {
  checkBackup,
  clusterIdOf,
  type DroppedEntry,
  dropEntry,
  type Recovered,
  type Restored,
  recoverFolder,
  restoreBackup,
} from '../../state-cluster/index.ts'
import { memberOf } from '../state.ts'
import type { RestorePurpose } from './restore-purpose.ts'

/** Writes `<folder>/martillo-<time>.backup[.age]` from the first node that has caught up, and resolves with its path and size. */
export async function backUp(options: {
  readonly folder: string
  /** Health addresses of nodes, separated by commas. */
  readonly healthUrls: string
  /** The health token. */
  readonly token: string | undefined
  /** The public key to encrypt to. */
  readonly recipient: string | undefined
}): Promise<{ readonly path: string; readonly bytes: number; readonly encrypted: boolean }> {
  const encrypt = await loadEncryption(options)
  const { folder, healthUrls, token } = options
  const urls = healthUrls.split(',').flatMap((url) => url.trim() || [])
  return await withNodeState({ urls, token }, async (state) => {
    await createFolder(folder)
    const path = join(
      folder,
      `martillo-${formatTime(systemClock.nowMs()).replace('.', '-')}.backup${encrypt ? '.age' : ''}`,
    )
    const checked = inspected(state, checkBackup)
    return {
      path,
      bytes: await publishFile(path, encrypt?.(checked) ?? checked),
      encrypted: encrypt !== undefined,
    }
  })
}

interface NodeOptions {
  readonly nodeId: string
  readonly cluster: string
  readonly members: string | undefined
}

/** Reads the options that say which node a restored folder is for. Throws ConfigError. */
export function readNodeIdentity(options: NodeOptions): NodeIdentity {
  const entries = (options.members ?? '').split(',').filter((entry) => entry !== '')
  const members = new Map<number, Address>(
    entries.map((entry) => {
      const member = memberOf(entry)
      if (member === undefined) throw new ConfigError([`a member must be number=host:port, not ${entry}`])
      return member
    }),
  )
  const nodeId = Number(options.nodeId)
  if (!Number.isSafeInteger(nodeId) || nodeId < 1)
    throw new ConfigError(['--node-id must be a positive integer'])
  if (members.size > 0 && !members.has(nodeId))
    throw new ConfigError([`node ${nodeId} is not among the members`])
  return { nodeId, members, clusterId: clusterIdOf(options.cluster) }
}

export async function restore(
  options: NodeOptions & {
    readonly file: string
    readonly dataDir: string
    readonly purpose: RestorePurpose
  },
): Promise<Restored> {
  const { file, dataDir } = options
  const node = readNodeIdentity(options)
  if (!existsSync(file)) throw new BackupError(`there is no backup ${file}`)
  const { all, head } = await peek(createReadStream(file), ageMagic.length)
  if (startsWith(head, gzipMagic) || startsWith(head, ageMagic))
    throw new BackupError(
      `${file} is an archive or encrypted: restore it with martillo restore, which takes the same options`,
    )
  // A first pass, so that a damaged file leaves no half-filled folder behind. A pipe can be read only once.
  const isFile = statSync(file).isFile()
  if (isFile) await checkBackup(all)
  const restored = await restoreBackup(isFile ? streamOfFile(file) : all, {
    ...node,
    dataDir,
    nowMs: systemClock.nowMs(),
  })
  await writeDrillRecord(dataDir, describeRestored(restored.sourceId, options.purpose))
  return restored
}

/** Discards a log entry that no node can apply. Rejects with ConfigError, or with StoreError if the entry does not exist. */
export async function drop(options: {
  readonly data: string
  readonly index: string
  readonly term: string
  readonly group: string
  readonly acceptLoss?: boolean
}): Promise<DroppedEntry> {
  if (options.acceptLoss !== true) {
    throw new ConfigError([
      'the command in this entry will be discarded: give --accept-loss if no node can apply it',
    ])
  }
  const number = (name: 'index' | 'term' | 'group'): number => {
    const text = options[name]
    if (!/^\d{1,15}$/.test(text)) throw new ConfigError([`--${name} must be a whole number, not ${text}`])
    return Number(text)
  }
  const place = { groupId: number('group') as GroupId, index: number('index'), term: number('term') }
  return await dropEntry({ dataDir: options.data, ...place, nowMs: systemClock.nowMs() })
}

export async function recover(options: {
  readonly dataDir: string
  readonly cluster: string
  readonly isLossAccepted: boolean
}): Promise<Recovered> {
  if (!options.isLossAccepted) {
    throw new ConfigError([
      'data that only the other nodes had will be lost, even if it was acknowledged; give --accept-loss if ' +
        'the majority is lost permanently',
    ])
  }
  const { dataDir, cluster } = options
  return await recoverFolder({ dataDir, clusterId: clusterIdOf(cluster), nowMs: systemClock.nowMs() })
}

/** `martillo restore`, and `martillo verify` for backups, which restores into a temporary folder and discards it. */

import { createReadStream } from 'node:fs'
import { mkdtempDisposable, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { type Io, ProgressLine, printJson, printLine } from '../../clients/cli/index.ts'
import { BackupError } from '../../deployment/backup/backup-error.ts'
import { restoreContinuous } from '../../deployment/backup/continuous-restore.ts'
import { describeRestored, writeDrillRecord } from '../../deployment/backup/drill-record.ts'
import { type KeyOptions, loadDecrypter } from '../../deployment/backup/encryption.ts'
import { isPrefix } from '../../deployment/backup/layout.ts'
import { isBucket, openObjectStore } from '../../deployment/backup/open-store.ts'
import {
  blaming,
  intoEmptyFolder,
  looksLikeBackup,
  type NodeIdentity,
  type RestoreContext,
  type RestoreSummary,
  restoreFile,
  singleNode,
} from '../../deployment/backup/restore.ts'
import { backupSection } from '../../deployment/backup/settings.ts'
import { listFolder } from '../../deployment/backup/snapshot.ts'
import { unlessAbsent } from '../../deployment/backup/streams.ts'
import { ConfigError, loadConfig } from '../../lib/runtime/config.ts'
import { type ClearingBody, describeClearing } from '../../protocol/office/billing/clearing.ts'
import { parseMoment } from '../../protocol/values/moments.ts'
import { checkFolder } from '../../state-cluster/index.ts'
import { knownVariables } from '../roles.ts'
import { readNodeIdentity } from './copies.ts'
import { describeOverdueLots } from './overdue-lots.ts'
import { choosePurpose, type PurposeOptions } from './restore-purpose.ts'
import type { Shell } from './shell.ts'

export interface ReadOptions extends Pick<KeyOptions, 'identity' | 'passphraseFile'> {
  readonly at?: string
  readonly prefix?: string
  readonly json?: true
}

export interface RestoreCommandOptions extends ReadOptions, PurposeOptions {
  readonly data: string
  readonly cluster?: string
  readonly nodeId: string
  readonly members?: string
}

export async function runRestore(
  source: string,
  options: RestoreCommandOptions,
  { io }: Shell,
): Promise<void> {
  const node = chooseIdentity(options)
  const restore = await openSource(source, options, io)
  const purpose = await choosePurpose(options, io)
  const summary = await intoEmptyFolder(options.data, async (folder) => {
    const restored = await restore({ folder, node, keepsPictures: true })
    await writeDrillRecord(folder, {
      ...describeRestored(restored.sourceId, purpose),
      ...(restored.prefix !== undefined && { source: isBucket(source) ? source : resolve(source) }),
    })
    return restored
  })
  const next = startCommand(options, node, summary)
  if (options.json === true) return printJson(io, { event: 'restored', dataDir: options.data, ...summary })
  for (const line of [
    `Restored ${source} into ${options.data}`,
    ...describe(summary),
    ...describeOverdueLots(summary.overdueLots),
    `Start it with: ${next}`,
  ])
    printLine(io, line)
}

function startCommand(
  options: RestoreCommandOptions,
  { members, nodeId }: NodeIdentity,
  summary: RestoreSummary,
): string {
  const { cluster, data } = options
  if (cluster === undefined || (members.size === 0 && nodeId === 1))
    return `martillo start --data ${data}${summary.hasPostgres ? ' --after-sale' : ''}`
  const { host, port } = members.get(nodeId) ?? { host: 'HOST', port: 'PORT' }
  const groups = summary.groups.length === 1 ? '' : `MARTILLO_GROUP_COUNT=${summary.groups.length} `
  const node = `--node-id ${nodeId} --host ${host} --port ${port} --members ${options.members ?? `${nodeId}=HOST:PORT`}`
  return `${groups}martillo state --data ${data} --cluster ${cluster} ${node}`
}

/** Whether `martillo verify` should treat the path as a backup. */
export async function isBackup(path: string): Promise<boolean> {
  if (isBucket(path)) return true
  const stats = await stat(path).catch(() => undefined)
  if (stats?.isDirectory() === true) return (await listFolder(path).catch(() => [])).some(isPrefix)
  if (stats?.isFile() !== true) return false
  return await buffer(createReadStream(path, { end: 63 })).then(looksLikeBackup, () => false)
}

function onClearing(balances: ClearingBody['balances']): void {
  if (balances.length > 0) throw new BackupError(describeClearing(balances))
}

export async function verifyBackup(source: string, options: ReadOptions, io: Io): Promise<void> {
  const restore = await openSource(source, options, io)
  await using scratch = await mkdtempDisposable(join(tmpdir(), 'martillo-verify-'))
  const folder = scratch.path
  const summary = await restore({ folder, node: singleNode(), keepsPictures: false })
  await blaming(source, () => checkFolder(folder, { checkpoints: [], mayLackLedger: true, onClearing }))

  if (summary.damage !== undefined)
    throw new BackupError(
      `${source} is damaged, and martillo restore recovers the rest: ${summary.damage.join('; ')}`,
    )
  if (options.json === true) return printJson(io, { event: 'backup', path: source, ...summary })
  for (const line of [`${source} is a complete backup`, ...describe(summary)]) printLine(io, line)
}

type Restore = (target: Pick<RestoreContext, 'folder' | 'node' | 'keepsPictures'>) => Promise<RestoreSummary>

async function openSource(source: string, options: ReadOptions, io: Io): Promise<Restore> {
  const { env, signal } = io
  const { at, prefix } = options
  const decrypter = await loadDecrypter(options)
  if (!isBucket(source)) {
    const stats = await stat(source).catch(unlessAbsent)
    if (stats === undefined) throw new BackupError(`there is no backup ${source}`)
    if (!stats.isDirectory()) {
      if (at !== undefined || prefix !== undefined)
        throw new ConfigError([`--at and --prefix need a continuous backup, but ${source} is a single file`])
      const progress = new ProgressLine(io)
      const onProgress = (bytes: number): void =>
        progress.show(
          () => `${Math.round(bytes / 1e6)} of ${Math.round(stats.size / 1e6)} MB read`,
          Math.min(1, bytes / stats.size),
        )
      return (target) =>
        restoreFile(source, { ...target, decrypter, signal }, onProgress).finally(() => progress.end())
    }
  }
  const atMs = at === undefined ? Number.POSITIVE_INFINITY : readTime(at)
  const { backup } = loadConfig({ backup: backupSection }, { env, known: await knownVariables() })
  const store = await openObjectStore(source, backup.backupS3Endpoint)
  const location = source.replace(/(?<=.)\/+$/, '')
  return (target) => restoreContinuous({ location, store, prefix, atMs }, { ...target, decrypter, signal })
}

function readTime(text: string): number {
  const moment = parseMoment(text)
  if (moment?.hasZone === true) return moment.atMs
  throw new ConfigError([`--at must be a time with its zone, such as 2027-03-01T18:30:00Z, not ${text}`])
}

function chooseIdentity({ cluster, members, nodeId }: RestoreCommandOptions): NodeIdentity {
  if (cluster !== undefined) return readNodeIdentity({ cluster, members, nodeId })
  if (members === undefined && nodeId === '1') return singleNode()
  throw new ConfigError(['--members and --node-id need --cluster, the new name of the cluster'])
}

function describe(summary: RestoreSummary): readonly string[] {
  const { auctions, buyers, elsewhere, hasPostgres, keys, lastEntryAtMs, pictures, prefix, warnings } =
    summary
  return [
    ...(prefix === undefined ? [] : [`  prefix        ${prefix}`]),
    `  last change   ${new Date(lastEntryAtMs).toISOString()}`,
    `  auctions      ${auctions} (archived ones are included but not counted)`,
    `  buyers        ${buyers}`,
    `  pictures      ${pictures}`,
    `  keys          ${keys.join(', ') || 'none'}`,
    `  PostgreSQL    ${hasPostgres ? 'included' : 'none'}`,
    ...elsewhere.map((what) => `Not included: ${what}`),
    ...warnings.map((warning) => `Warning: ${warning}`),
  ]
}

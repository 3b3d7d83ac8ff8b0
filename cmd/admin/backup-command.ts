/**
 * `martillo backup` and `martillo backup-key`.
 *
 * A single server builds the archive, and this command downloads it. For a cluster this command builds the archive from a
 * node's state and from the pictures and keys that its own settings name.
 */
import { existsSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import {
  CliFailure,
  exitCodes,
  type Io,
  ProgressLine,
  Target,
  type TargetOptions,
} from '../../clients/cli/index.ts'
import { readArchive, readEntry, writeArchive } from '../../deployment/backup/archive.ts'
import { BackupError, describeError } from '../../deployment/backup/backup-error.ts'
import {
  ageMagic,
  type Encrypt,
  generateKey,
  type KeyOptions,
  loadEncryption,
} from '../../deployment/backup/encryption.ts'
import { backupSection, describeDeployment } from '../../deployment/backup/settings.ts'
import { headName, snapshotEntries, snapshotHead } from '../../deployment/backup/snapshot.ts'
import { withNodeState } from '../../deployment/backup/state-nodes.ts'
import {
  type Bytes,
  counted,
  createFolder,
  inspected,
  peek,
  publishFile,
  startsWith,
  streamOf,
} from '../../deployment/backup/streams.ts'
import { afterSaleSection, servicesSection } from '../../deployment/process/after-sale-settings.ts'
import { systemClock } from '../../lib/runtime/clock.ts'
import { ConfigError, loadConfig } from '../../lib/runtime/config.ts'
import { serverSection } from '../../server/index.ts'
import { notifierConfig } from '../../services/notifier/index.ts'
import { checkBackup } from '../../state-cluster/index.ts'
import { knownVariables } from '../roles.ts'
import { healthTokenOf } from './secrets.ts'
import { print, type Shell } from './shell.ts'

export interface BackupOptions extends TargetOptions, Pick<KeyOptions, 'recipient' | 'passphraseFile'> {
  readonly health?: string
}

const sections = {
  backup: backupSection,
  server: serverSection,
  notifier: notifierConfig,
  afterSale: afterSaleSection,
  services: servicesSection,
}

interface Written {
  readonly bytes: number
  readonly encrypted: boolean
  /** Absent if the server encrypted the archive. */
  readonly elsewhere?: readonly string[]
}

export async function runBackup(file: string, options: BackupOptions, shell: Shell): Promise<void> {
  const { io } = shell
  const overrides = { backupNodes: options.health, dataDir: options.data }
  const config = loadConfig(sections, { env: io.env, known: await knownVariables(), overrides })
  const encrypt = await loadEncryption({ recipient: config.backup.backupRecipient, ...options })
  if (existsSync(file)) throw new BackupError(`${file} already exists: choose another file name`)
  await createFolder(dirname(file))
  const isCluster =
    options.health !== undefined ||
    (config.backup.backupNodes.length > 0 && options.url === undefined && options.house === undefined)
  let written: Written
  if (isCluster) {
    const deployment = describeDeployment(config)
    const { picturesDir } = deployment
    if (picturesDir !== undefined && statSync(picturesDir, { throwIfNoEntry: false })?.isDirectory() !== true)
      throw new BackupError(
        `the picture folder ${picturesDir} (MARTILLO_PICTURES) does not exist on this machine`,
      )
    const nodes = { urls: config.backup.backupNodes, token: await healthTokenOf(shell) }
    written = await withNodeState(nodes, (received) => {
      const state = inspected(received, checkBackup)
      const archive = writeArchive(snapshotEntries({ ...deployment, state, nowMs: systemClock.nowMs() }))
      return save(file, archive, encrypt, io)
    })
  } else written = await download(file, options, encrypt, shell)
  const { bytes, elsewhere = [], encrypted } = written
  const note = encrypted ? 'encrypted' : 'not encrypted; it holds keys and personal data, so keep it private'
  const text = [`Wrote ${file}: ${bytes} bytes, ${note}`, ...elsewhere.map((what) => `Not included: ${what}`)]
  print(shell, options, { text: text.join('\n'), facts: { event: 'backed_up', path: file, ...written } })
}

async function download(
  file: string,
  options: BackupOptions,
  encrypt: Encrypt | undefined,
  { io }: Shell,
): Promise<Written> {
  const target = new Target(options, io)
  const headers = { authorization: `Bearer ${await target.requireManagingToken()}` }
  const request = new AbortController()
  // `fetch` gives up after 5 minutes of silence, before the response or within it, and has no limit on the whole.
  const response = await fetch(`${target.url}/backups`, {
    method: 'POST',
    headers,
    redirect: 'manual',
    signal: AbortSignal.any([io.signal, request.signal]),
  }).catch((error: unknown) => {
    const text = `no response from ${target.url} (${describeError(error)}): a backup needs a running server (name another with --url)`
    throw new CliFailure(exitCodes.unreachable, text, { code: 'unreachable' })
  })
  if (response.status !== 200 || response.body === null) {
    const problem = (await response.json().catch(() => ({}))) as { detail?: string; title?: string }
    throw new BackupError(
      `${target.url} gave no backup: ${problem.detail ?? problem.title ?? response.status}`,
    )
  }
  try {
    const { all, head } = await peek(response.body, ageMagic.length)
    if (!startsWith(head, ageMagic)) return await save(file, all, encrypt, io)
    if (options.recipient !== undefined || options.passphraseFile !== undefined)
      throw new ConfigError([
        'the server already encrypts its backups (MARTILLO_BACKUP_RECIPIENT): give no key here',
      ])
    return { bytes: await publishWithProgress(file, all, io), encrypted: true }
  } catch (cause) {
    if (cause instanceof ConfigError || (cause as NodeJS.ErrnoException).syscall !== undefined) throw cause
    const text = `the backup broke off, and no file was written (${describeError(cause)}); see the server's log`
    throw new BackupError(text, { cause })
  } finally {
    request.abort()
  }
}

/** Checks the archive while it is written, because it may not be possible to decrypt it here afterwards. */
async function save(file: string, archive: Bytes, encrypt: Encrypt | undefined, io: Io): Promise<Written> {
  let elsewhere: readonly string[] = []
  const checked = inspected(archive, (copy) =>
    readArchive(copy, async (entry) => {
      io.signal.throwIfAborted()
      if (entry.name === headName)
        elsewhere = snapshotHead.parse(JSON.parse((await readEntry(entry)).toString())).elsewhere
    }),
  )
  const bytes = await publishWithProgress(file, encrypt?.(checked) ?? checked, io)
  return { bytes, encrypted: encrypt !== undefined, elsewhere }
}

/** The size of a backup is known only at its end, so the progress has no total. */
async function publishWithProgress(file: string, source: Bytes, io: Io): Promise<number> {
  const progress = new ProgressLine(io)
  const onProgress = (bytes: number): void => progress.show(() => `${Math.round(bytes / 1e6)} MB written`)
  return await publishFile(file, counted(source, onProgress)).finally(() => progress.end())
}

export async function createKey(
  file: string,
  options: { readonly json?: true },
  shell: Shell,
): Promise<void> {
  if (existsSync(file)) throw new BackupError(`${file} already exists: choose another file name`)
  const { identity, recipient } = await generateKey()
  await publishFile(file, streamOf(Buffer.from(`# public key: ${recipient}\n${identity}\n`)))
  print(shell, options, { text: recipient, facts: { event: 'backup_key_made', file, recipient } })
  if (options.json !== true)
    shell.io.stderr.write(`Keep ${file} on another machine; without it the backups cannot be restored\n`)
}

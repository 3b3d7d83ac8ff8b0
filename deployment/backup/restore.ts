/**
 * Builds a data directory from a backup.
 *
 * Everything is unpacked and checked in a staging folder inside the target, and moved into place only when all of it has
 * passed. A restore that fails leaves the target as it found it.
 */

import { randomBytes } from 'node:crypto'
import { mkdir, readdir, rename, rm, rmdir, stat, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { Decrypter } from 'age-encryption'
import pLimit from 'p-limit'
import { systemClock } from '../../lib/runtime/clock.ts'
import { ConfigError } from '../../lib/runtime/config.ts'
import { syncPath } from '../../lib/runtime/sync-path.ts'
import {
  EntryError,
  isDiskFault,
  type Restored,
  type RestoreOptions,
  restoreBackup,
  StateHashError,
} from '../../state-cluster/index.ts'
import { type ArchiveEntry, gzipMagic, readArchive, readEntry } from './archive.ts'
import { BackupError, describeError, VersionError } from './backup-error.ts'
import { ageMagic, decrypt } from './encryption.ts'
import {
  archiveFormat,
  headName,
  isKeptFile,
  listFolder,
  type SnapshotHead,
  snapshotHead,
} from './snapshot.ts'
import { type Bytes, counted, createFolder, peek, startsWith, streamOfFile } from './streams.ts'

const stateMagic = 'martillo backup '
/** File systems commit concurrent syncs together, and PostgreSQL has thousands of files. */
const concurrentSyncs = 16
const stagingName = '.restoring'
/** In the staging folder: the state as the node sent it. */
const stateFileName = 'state.backup'

export type NodeIdentity = Pick<RestoreOptions, 'clusterId' | 'nodeId' | 'members'>

export interface RestoreContext {
  /** An empty folder that becomes the data directory. */
  readonly folder: string
  readonly node: NodeIdentity
  readonly decrypter: Decrypter | undefined
  /** False: pictures are checked but not written. */
  readonly keepsPictures: boolean
  readonly signal: AbortSignal
}

export interface RestoreSummary extends Restored {
  /** Set for a continuous backup. */
  readonly prefix?: string
  /** What was damaged or missing in a continuous backup. Each is among the warnings too. */
  readonly damage?: readonly string[]
  readonly pictures: number
  readonly keys: readonly string[]
  readonly hasPostgres: boolean
  readonly elsewhere: readonly string[]
  readonly warnings: readonly string[]
}

export interface UnpackedSnapshot {
  readonly head: SnapshotHead | undefined
  readonly pictures: number
}

/** The identity of a restored `martillo start`. Its name is random, like that of a new one. */
export const singleNode = (): NodeIdentity => ({
  clusterId: randomBytes(16).toString('hex'),
  nodeId: 1,
  members: new Map(),
})

/** Whether the first bytes of a file are those of a backup. An empty file counts, so that it is reported as one. */
export const looksLikeBackup = (head: Buffer): boolean =>
  head.length === 0 || [gzipMagic, ageMagic, stateMagic].some((magic) => startsWith(head, magic))

/** Runs `build` in a staging folder, then moves the result into `dataDir`, which must be empty or absent. */
export async function intoEmptyFolder<Result>(
  dataDir: string,
  build: (folder: string) => Promise<Result>,
): Promise<Result> {
  if ((await stat(dataDir).catch(() => undefined))?.isDirectory() === false)
    throw new BackupError(`${dataDir} is a file: --data takes a folder that is empty or absent`)
  // A new volume has lost+found.
  const present = (await listFolder(dataDir)).filter((name) => name !== 'lost+found')
  const staging = join(dataDir, stagingName)
  if (present.includes(stagingName))
    throw new BackupError(
      `another restore is running or was interrupted: if none is running, delete ${staging}`,
    )
  if (present.length > 0)
    throw new BackupError(`${dataDir} is not empty: restore into a new folder, or move this one aside first`)
  const wasCreated = await createFolder(dataDir)
  await mkdir(staging, { mode: 0o700 })
  try {
    const result = await build(staging)
    await pLimit(concurrentSyncs).map(await readdir(staging, { recursive: true }), (name) =>
      syncPath(join(staging, name)),
    )
    if ((await readdir(dataDir)).some((name) => name !== stagingName && name !== 'lost+found'))
      throw new BackupError(
        `another process started to use ${dataDir}: stop it, and restore into a new folder`,
      )
    // A folder that has the marker but no state refuses to start, so an interruption cannot pass for a restore.
    const rank = (name: string): number => (name === 'state.made' ? 0 : name === 'state' ? 2 : 1)
    const names = (await readdir(staging)).filter((name) => !/^lock\b/.test(name))
    for (const name of names.sort((a, b) => rank(a) - rank(b)))
      await rename(join(staging, name), join(dataDir, name))
    await syncPath(dataDir)
    return result
  } finally {
    await rm(staging, { recursive: true, force: true })
    // This succeeds only if the folder is still empty.
    if (wasCreated) await rmdir(dataDir).catch(() => undefined)
  }
}

/** Restores an archive of `martillo backup`, or a file of `martillo state backup`. `onProgress` gets the bytes read so far. */
export async function restoreFile(
  path: string,
  context: RestoreContext,
  onProgress: (bytes: number) => void = () => undefined,
): Promise<RestoreSummary> {
  return await blaming(path, async () => {
    const unpacked = await unpackSnapshot(counted(streamOfFile(path, context.signal), onProgress), context)
    return await summarize(context, unpacked, await loadState(context, () => unpacked.head?.version))
  })
}

/** Turns a failure to read a backup into one sentence that names it. Failures of the local disk stay as they are. */
export async function blaming<Result>(name: string, read: () => Promise<Result>): Promise<Result> {
  try {
    return await read()
  } catch (cause) {
    if (isLocalFailure(cause)) throw cause
    const { code = '' } = cause as NodeJS.ErrnoException
    const isRaw = code.startsWith('Z_') || code === ''
    const reason = isRaw ? `it is truncated or damaged (${describeError(cause)})` : describeError(cause)
    throw new BackupError(`cannot use ${name}: ${reason}`, { cause })
  }
}

function isLocalFailure(error: unknown): boolean {
  const { code = '', name, syscall } = error as NodeJS.ErrnoException
  return error instanceof ConfigError || syscall !== undefined || name === 'AbortError' || /^disk_/.test(code)
}

/** Writes the files of a snapshot into the folder. The state stays in one file until `loadState`. */
export async function unpackSnapshot(source: Bytes, context: RestoreContext): Promise<UnpackedSnapshot> {
  const { decrypter, folder, keepsPictures } = context
  const stateFile = join(folder, stateFileName)
  const { all, head: magic } = await peek(decrypt(source, decrypter), stateMagic.length)
  if (magic.length === 0) throw new BackupError('the file is empty')
  if (startsWith(magic, stateMagic)) {
    await writeFile(stateFile, all, { mode: 0o600 })
    return { head: undefined, pictures: 0 }
  }
  if (!startsWith(magic, gzipMagic)) throw new BackupError('it is not a Martillo backup')
  let head: SnapshotHead | undefined
  let pictures = 0
  let hasState = false
  await readArchive(all, async (entry) => {
    const { body, name } = entry
    if (head === undefined) head = await readHead(entry)
    else if (name.startsWith('state/') && body !== undefined) {
      hasState = true
      await writeFile(stateFile, body, { flag: 'a', mode: 0o600 })
    } else if (name.startsWith('data/pictures/')) {
      pictures += 1
      if (keepsPictures) await writeDataEntry(entry, context)
    } else await writeDataEntry(entry, context)
  })
  if (!hasState) throw new BackupError('it has no state')
  return { head, pictures }
}

async function readHead(entry: ArchiveEntry): Promise<SnapshotHead> {
  if (entry.name !== headName) throw new BackupError('it is not a Martillo backup')
  const head = JSON.parse((await readEntry(entry)).toString()) as Partial<SnapshotHead>
  if (head.format !== archiveFormat)
    throw new BackupError(
      `it has format ${head.format}, and this version reads ${archiveFormat}: use the version that wrote it`,
    )
  return snapshotHead.parse(head)
}

/** Writes an entry named `data/…` to its place in the data directory. */
export async function writeDataEntry(
  { body, name }: ArchiveEntry,
  { folder, node }: RestoreContext,
): Promise<void> {
  const [root, first = '', ...rest] = name.split('/')
  const isKnown = rest.length === 0 ? isKeptFile(first) : first === 'pictures' || first === 'after-sale'
  if (root !== 'data' || !isKnown) throw new BackupError(`it has an unexpected entry, ${name}`)
  // Members of a cluster sign the ledger independently, so no two may share a key.
  if (first === 'ledger.key' && node.members.size > 1) return
  const path = join(folder, first, ...rest)
  await mkdir(body === undefined ? path : dirname(path), { recursive: true, mode: 0o700 })
  if (body !== undefined) await writeFile(path, body, { mode: 0o600 })
}

/**
 * Turns the unpacked state into a store in a new timeline, which checks every row and the state's hash. Damage shows as a bad
 * checksum or a gap, so any other failure is this version's, and rejects with VersionError. `writtenBy` names the version that
 * wrote the part being read.
 */
export async function loadState(
  { folder, node, signal }: RestoreContext,
  writtenBy: () => string | undefined,
  replay: Pick<RestoreOptions, 'log' | 'untilMs'> = {},
): Promise<Restored> {
  const stateFile = join(folder, stateFileName)
  const restored = await restoreBackup(streamOfFile(stateFile, signal), {
    ...node,
    ...replay,
    dataDir: folder,
    nowMs: systemClock.nowMs(),
  }).catch((error: unknown) => {
    const isOfData =
      error instanceof BackupError || (isDiskFault(error) && !(error instanceof StateHashError))
    if (isOfData || isLocalFailure(error)) throw error
    throw new VersionError(writtenBy(), error instanceof EntryError ? error.cause : error)
  })
  await rm(stateFile)
  return restored
}

export async function summarize(
  { folder }: RestoreContext,
  { head, pictures }: UnpackedSnapshot,
  restored: Restored,
  warnings: readonly string[] = [],
): Promise<RestoreSummary> {
  const names = await readdir(folder)
  return {
    ...restored,
    pictures,
    keys: names.filter((name) => /\.(key|secret)$/.test(name)),
    hasPostgres: names.includes('after-sale'),
    elsewhere: head?.elsewhere ?? ['pictures, keys and orders: martillo state backup copies only the state'],
    warnings,
  }
}

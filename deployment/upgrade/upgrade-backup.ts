/**
 * Backs a server up into its data folder before each step of an upgrade that the previous version cannot undo: the first start
 * of a new version, and the switch of its features. The switch shares the start's backup if it follows that start directly.
 *
 * Source: docs/internals/spec.md COMPAT17.
 */
import { readFile, rm, stat, statfs } from 'node:fs/promises'
import { join } from 'node:path'
import pLimit from 'p-limit'
import type { Logger } from '../../lib/runtime/logger.ts'
import { Loop } from '../../lib/runtime/loop.ts'
import { type Cluster, floorFeatures } from '../../state-cluster/index.ts'
import { BackupError, describeError } from '../backup/backup-error.ts'
import { type DownloadOptions, openArchive } from '../backup/downloads.ts'
import { listFolder } from '../backup/snapshot.ts'
import { type Bytes, createFolder, publishFile, streamOf, unlessAbsent } from '../backup/streams.ts'
import { readSwitchState } from './features.ts'

const dayMs = 86_400_000
const mebibyte = 2 ** 20
/** A backup gives up before it takes the space that bids need. */
const reserveBytes = 128 * mebibyte

interface UpgradeOptions {
  readonly archives: DownloadOptions
  readonly isWanted: boolean
  readonly version: string
  readonly logger: Logger
  readonly cluster: Pick<Cluster, 'groups' | 'read'>
}

/** What a single server knows about its data. A member's data is not its own, and its start changes nothing. */
export interface OwnData {
  /** The data has just come from a backup, which the operator still has. */
  readonly isRestored: boolean
}

export class UpgradeBackup {
  readonly #options: UpgradeOptions
  readonly #folder: string
  readonly #versionPath: string
  readonly #inTurn = pLimit(1)
  #expiry: Loop | undefined

  constructor(options: UpgradeOptions) {
    this.#options = options
    this.#folder = join(options.archives.deployment.dataDir, 'before-upgrade')
    this.#versionPath = join(options.archives.deployment.dataDir, 'last-version')
  }

  /**
   * Resolves with whether a single server's switch can follow without another backup. Rejects if the backup fails and the
   * floor is off, because switching that on shuts the data's own release out. Any other failure is only logged: the previous
   * version can still open the data, and a sale must be able to start.
   */
  async start(own: OwnData | undefined): Promise<boolean> {
    const { archives, cluster, logger } = this.#options
    const onFault = (error: unknown): void => logger.error('backup_failed', { part: 'upgrade', error })
    const isRequired = own !== undefined && (await readSwitchState(cluster, floorFeatures)) === 'off'

    const isBackedUp = await this.#backUpAtStart(isRequired, own?.isRestored === true).catch(
      (cause: unknown) => {
        if (isRequired) throw explainFailure('this data of an older release is not upgraded', cause)
        onFault(cause)
        return false
      },
    )

    this.#expiry = new Loop({
      clock: archives.clock,
      random: Math.random,
      idleMs: dayMs / 24,
      turn: () => this.#removeExpired(),
      onFault,
    })
    return isBackedUp && own !== undefined
  }

  async #backUpAtStart(isRequired: boolean, isRestored: boolean): Promise<boolean> {
    const { cluster, version } = this.#options
    const last = await readFile(this.#versionPath, 'utf8').catch(unlessAbsent)
    if (last === version && !isRequired) return false

    // A new folder, a restored one, and one of release 0.4.0 or earlier have no version.
    const isUpgrade = last !== undefined || (!isRestored && (await readSwitchState(cluster)) === 'off')
    if (isRequired || isUpgrade) await this.#write('start')
    await this.#noteVersion()
    return true
  }

  async #noteVersion(): Promise<void> {
    await publishFile(this.#versionPath, streamOf(Buffer.from(this.#options.version)), { replace: true })
  }

  async stop(): Promise<void> {
    await this.#expiry?.stop()
    await this.#inTurn(() => undefined)
  }

  /** Rejects with a message for the operator. */
  readonly beforeFeatures = async (): Promise<void> => {
    try {
      await this.#inTurn(() => this.#backUpBeforeSwitch())
    } catch (cause) {
      throw explainFailure('the features stay off', cause)
    }
  }

  async #backUpBeforeSwitch(): Promise<void> {
    const isOff = async (): Promise<boolean> => (await readSwitchState(this.#options.cluster)) === 'off'
    if (!(await isOff())) return

    const path = await this.#write('features')
    if (path === undefined) return
    // Another member has made its backup and switched meanwhile, so the previous version may be unable to restore this one.
    if (!(await isOff())) await rm(path)
    await this.#noteVersion()
  }

  /** Resolves with the file's path, unless the operator wants no backup. */
  async #write(step: 'start' | 'features'): Promise<string | undefined> {
    const { archives, isWanted, logger, version } = this.#options
    if (!isWanted) return undefined
    await createFolder(this.#folder)
    // A kill leaves an unfinished file, whose space this attempt may need.
    for (const name of await listFolder(this.#folder))
      if (name.endsWith('.part')) await rm(join(this.#folder, name))

    const { body, extension } = await openArchive(archives)
    const time = new Date(archives.clock.nowMs()).toISOString().replaceAll(':', '-')
    const path = join(this.#folder, `${time}-${version}-${step}.${extension}`)
    await publishFile(path, this.#whileThereIsSpace(body))
    logger.info('upgrade_backed_up', { path })
    return path
  }

  /** Once the space has run out, it reads the rest without writing it, so that the error can name the whole size. */
  async *#whileThereIsSpace(body: Bytes): Bytes {
    const freeBytes = await this.#readFreeBytes()
    let neededBytes = reserveBytes
    let fits = true
    for await (const chunk of body) {
      neededBytes += chunk.length
      fits &&= (await this.#readFreeBytes()) - chunk.length >= reserveBytes
      if (fits) yield chunk
    }
    if (fits) return

    const needed = `${Math.ceil(neededBytes / mebibyte)} MiB`
    const free = `${Math.floor(freeBytes / mebibyte)} MiB`
    throw new Error(
      `the disk is nearly full: the backup needs ${needed} of free space, and there are ${free}`,
    )
  }

  async #readFreeBytes(): Promise<number> {
    const { bavail, bsize } = await statfs(this.#folder)
    return bavail * bsize
  }

  /** The files hold personal data, so they are kept as long as the continuous backup, and at least a day. */
  async #removeExpired(): Promise<boolean> {
    const { clock, config } = this.#options.archives
    const oldestMs = clock.nowMs() - Math.max(1, config.backupKeepDays) * dayMs
    for (const name of await listFolder(this.#folder)) {
      const path = join(this.#folder, name)
      if (/-(start|features)\.tar\.gz/.test(name) && (await stat(path)).mtimeMs < oldestMs) await rm(path)
    }
    return false
  }
}

function explainFailure(effect: string, cause: unknown): BackupError {
  const advice = 'fix that, or take your own backup and set MARTILLO_UPGRADE_BACKUP=false'
  return new BackupError(`${effect}, because the backup failed (${describeError(cause)}): ${advice}`, {
    cause,
  })
}

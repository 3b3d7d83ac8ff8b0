/**
 * Backs a single server up into its data folder at both steps of an upgrade: before a new version serves its first request, and
 * before new features are switched on, after which the previous version cannot open the data.
 */
import { readFile, rm, stat, statfs } from 'node:fs/promises'
import { join } from 'node:path'
import pLimit from 'p-limit'
import type { Logger } from '../../lib/runtime/logger.ts'
import { Loop } from '../../lib/runtime/loop.ts'
import { describeError } from './backup-error.ts'
import { type DownloadOptions, openArchive } from './downloads.ts'
import { listFolder } from './snapshot.ts'
import { type Bytes, createFolder, publishFile, streamOf, unlessAbsent } from './streams.ts'

const dayMs = 86_400_000
/** A backup gives up before it takes the space that bids need. */
const reserveBytes = 128 * 2 ** 20

interface UpgradeOptions {
  readonly archives: DownloadOptions
  readonly isWanted: boolean
  readonly version: string
  readonly logger: Logger
  readonly hasFeaturesOff: () => Promise<boolean>
}

export class UpgradeBackup {
  readonly #options: UpgradeOptions
  readonly #folder: string
  readonly #inTurn = pLimit(1)
  #expiry: Loop | undefined

  constructor(options: UpgradeOptions) {
    this.#options = options
    this.#folder = join(options.archives.deployment.dataDir, 'before-upgrade')
  }

  /** A failure is only logged, because the previous version can still open the data, and a sale must be able to start. */
  async start(): Promise<void> {
    const { archives, hasFeaturesOff, logger, version } = this.#options
    const path = join(archives.deployment.dataDir, 'last-version')
    const onFault = (error: unknown): void => logger.error('backup_failed', { part: 'upgrade', error })
    try {
      const last = await readFile(path, 'utf8').catch(unlessAbsent)
      // Release 0.4.0 did not record its version.
      if (last === undefined ? await hasFeaturesOff() : last !== version) await this.#write('start')
      if (last !== version) await publishFile(path, streamOf(Buffer.from(version)), { replace: true })
    } catch (error) {
      onFault(error)
    }
    this.#expiry = new Loop({
      clock: archives.clock,
      random: Math.random,
      idleMs: dayMs / 24,
      turn: () => this.#removeExpired(),
      onFault,
    })
  }

  async stop(): Promise<void> {
    await this.#expiry?.stop()
    await this.#inTurn(() => undefined)
  }

  /** Rejects with a message for the operator. */
  readonly beforeFeatures = async (): Promise<void> => {
    try {
      if (await this.#options.hasFeaturesOff()) await this.#inTurn(() => this.#write('features'))
    } catch (cause) {
      const advice = 'fix that, or take your own backup and set MARTILLO_UPGRADE_BACKUP=false'
      throw new Error(
        `the features stay off, because the backup failed (${describeError(cause)}): ${advice}`,
        { cause },
      )
    }
  }

  async #write(step: 'start' | 'features'): Promise<void> {
    const { archives, isWanted, logger, version } = this.#options
    if (!isWanted) return
    await createFolder(this.#folder)
    const { body, extension } = await openArchive(archives)
    const time = new Date(archives.clock.nowMs()).toISOString().replaceAll(':', '-')
    const path = join(this.#folder, `${time}-${version}-${step}.${extension}`)
    await publishFile(path, this.#whileThereIsSpace(body))
    logger.info('upgrade_backed_up', { path })
  }

  async *#whileThereIsSpace(body: Bytes): Bytes {
    for await (const chunk of body) {
      const { bavail, bsize } = await statfs(this.#folder)
      if (bavail * bsize < reserveBytes) throw new Error('the disk is nearly full')
      yield chunk
    }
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

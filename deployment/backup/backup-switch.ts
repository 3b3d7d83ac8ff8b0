/** A continuous backup whose destination can change while the process runs. Its code is loaded with the first destination. */
import pLimit from 'p-limit'
import type { BackupHealth } from '../../protocol/operating/backup.ts'
import type { BackupReadings, ContinuousBackup, ContinuousBackupOptions } from './continuous-backup.ts'
import type { BackupConfig } from './settings.ts'

export class BackupSwitch {
  readonly #options: Omit<ContinuousBackupOptions, 'config'>
  readonly #hasAfterSale: boolean
  readonly #inTurn = pLimit(1)
  #backup: ContinuousBackup | undefined
  #readings: BackupReadings | undefined
  #countFailure: (() => void) | undefined
  #isShipping = false

  constructor(options: Omit<ContinuousBackupOptions, 'config'>, hasAfterSale: boolean) {
    this.#options = options
    this.#hasAfterSale = hasAfterSale
  }

  readHealth(): BackupHealth {
    return this.#backup?.readHealth() ?? { state: 'off' }
  }

  /** The previous destination gets its last changes first, and stays restorable. */
  switchTo(config: BackupConfig): Promise<void> {
    return this.#inTurn(async () => {
      await this.releasePostgres()
      await this.stop()
      if (config.backupTo === undefined) return
      const { ContinuousBackup, measureBackup } = await import('./continuous-backup.ts')
      // A metric can be declared only once.
      const measure: typeof measureBackup = (metrics, readings) => {
        this.#readings = readings
        this.#countFailure ??= measureBackup(metrics, {
          lagMs: () => this.#readings?.lagMs() ?? Number.POSITIVE_INFINITY,
          isRestorable: () => this.#readings?.isRestorable() ?? false,
          snapshotAgeMs: () => this.#readings?.snapshotAgeMs() ?? 0,
          checkedAtMs: () => this.#readings?.checkedAtMs() ?? 0,
        })
        return this.#countFailure
      }
      this.#backup = await ContinuousBackup.open(config.backupTo, { ...this.#options, config, measure })
      if (this.#isShipping) await this.#backup.start(this.#hasAfterSale)
    })
  }

  startShipping(): Promise<void> {
    return this.#inTurn(async () => {
      this.#isShipping = true
      await this.#backup?.start(this.#hasAfterSale)
    })
  }

  async releasePostgres(): Promise<void> {
    await this.#backup?.releasePostgres()
  }

  async stop(): Promise<void> {
    await this.#backup?.stop()
    this.#backup = undefined
    this.#readings = undefined
  }
}

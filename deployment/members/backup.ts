/**
 * The continuous backup as a member's main process sees it. The replica process ships it (backup-shipping.ts).
 *
 * Only the writer watches the destination for the mark of a restored copy. The other members notice that the writer has
 * fallen silent, and then look for themselves. They learn in the same way that an operator has overruled the mark.
 *
 * Source: docs/internals/spec.md MEMBERS17, MEMBERS18.
 */
import type { StartService } from '../../lib/runtime/services.ts'
import { scaleTimeout } from '../../lib/wire/timing.ts'
import type { BackupHealth } from '../../protocol/operating/backup.ts'
import type { FolderDrill } from '../backup/folder-drill.ts'
import type { BackupConfig } from '../backup/settings.ts'
import type { Deployment } from '../backup/snapshot.ts'
import type { DrillState, ShippingOrder, ShippingStatus } from './backup-shipping.ts'
import { decodeJson, encodeJson } from './calls.ts'
import { loopService } from './link.ts'
import type { RunningMember } from './running-member.ts'
import type { SharedSettings } from './shared-settings.ts'

const compareEveryMs = 1_000
const statusTimeoutMs = 1_000
/** A change of destination first ships the last entries to the previous one. */
const switchTimeoutMs = 60_000
/** Each look at a bucket costs money, so members that keep disagreeing look only this often. */
const lookAgainMs = 15_000

export class MemberBackup {
  readonly #member: RunningMember
  readonly #settings: SharedSettings
  readonly #folder: FolderDrill
  readonly #deployment: Deployment
  #config: BackupConfig | undefined
  #isShipping = false
  #lookDueMs = 0

  /** Starts the loop that keeps the replica process and the other members in step with this one's drill mode. */
  static async start(
    start: StartService,
    member: RunningMember,
    settings: SharedSettings,
    { deployment, folder }: { readonly deployment: Deployment; readonly folder: FolderDrill },
  ): Promise<MemberBackup> {
    const backup = new MemberBackup(member, settings, folder, deployment)
    await start(loopService('drill of the members', member.parts, compareEveryMs, () => backup.#compare()))
    return backup
  }

  private constructor(
    member: RunningMember,
    settings: SharedSettings,
    folder: FolderDrill,
    deployment: Deployment,
  ) {
    this.#member = member
    this.#settings = settings
    this.#folder = folder
    this.#deployment = deployment
    member.handle('backup.look', async () => {
      await folder.lookAtDestination()
      return encodeJson(this.#drillState)
    })
  }

  async switchTo(config: BackupConfig): Promise<void> {
    this.#config = config
    if (!this.#isShipping) return

    const order: ShippingOrder = { config, deployment: this.#deployment, ...this.#drillState }
    await this.#member.call(this.#member.name, 'backup.ship', encodeJson(order), {
      timeoutMs: switchTimeoutMs,
    })
  }

  async startShipping(): Promise<void> {
    this.#isShipping = true
    if (this.#config !== undefined) await this.switchTo(this.#config)
  }

  /** The health that the writer reports, whichever member that is. */
  async readHealth(): Promise<BackupHealth> {
    const isWanted =
      this.#config?.backupTo !== undefined || this.#settings.listNeeded().includes('MARTILLO_BACKUP_TO')
    const writer = (await this.#collectStatuses()).find(({ isWriter }) => isWriter)
    if (writer === undefined) return { state: isWanted ? 'unknown' : 'off' }
    if (writer.health.state !== 'off' || !isWanted) return writer.health

    const problem = `${writer.name} leads, but has no destination: restart it, so that it inherits MARTILLO_BACKUP_TO`
    return { state: 'failing', problem }
  }

  get #drillState(): DrillState {
    return { drill: this.#folder.drill.reason }
  }

  async #compare(): Promise<void> {
    if (this.#config?.backupTo === undefined) return
    const { name, parts } = this.#member
    const { reason } = this.#folder.drill
    const statuses = await this.#collectStatuses()

    if (statuses.some((one) => one.name === name && one.drill !== reason))
      await this.#member.call(name, 'backup.drill', encodeJson(this.#drillState))

    const isDisputed = statuses.some(
      (one) => one.name !== name && (one.drill === 'replaced') !== (reason === 'replaced'),
    )
    const nowMs = parts.timing.clock.monotonicMs()
    if (!isDisputed) this.#lookDueMs = 0
    if (!isDisputed || nowMs < this.#lookDueMs) return

    this.#lookDueMs = nowMs + lookAgainMs
    await this.#folder.lookAtDestination()
  }

  /** Leaves out the members that do not respond. */
  async #collectStatuses(): Promise<(ShippingStatus & { readonly name: string })[]> {
    const member = this.#member
    const options = { timeoutMs: scaleTimeout(member.parts.timing, statusTimeoutMs) }
    const asked = member.list().filter(({ isUp }) => isUp)

    const results = await Promise.allSettled(
      asked.map(async ({ name }) => {
        const response = await member.call(name, 'backup.status', new Uint8Array(), options)
        return { ...(decodeJson(response) as ShippingStatus), name }
      }),
    )
    return results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []))
  }
}

/**
 * The continuous backup in a member's replica process, which has the log. It writes only while its replica leads the
 * first group. The main process (backup.ts) has the settings and decides on drill mode.
 *
 * Source: docs/internals/spec.md MEMBERS17, MEMBERS18.
 */
import { Drill, type DrillReason } from '../../lib/runtime/drill.ts'
import type { Service } from '../../lib/runtime/services.ts'
import type { BackupHealth } from '../../protocol/operating/backup.ts'
import { BackupSwitch } from '../backup/backup-switch.ts'
import type { BackupConfig } from '../backup/settings.ts'
import type { Deployment } from '../backup/snapshot.ts'
import { deadlines } from '../process/settings.ts'
import { decodeJson, encodeJson } from './calls.ts'
import type { ReplicaParts } from './replica-parts.ts'
import { MemberError } from './settings.ts'

export interface DrillState {
  readonly drill?: DrillReason | undefined
}

export interface ShippingOrder extends DrillState {
  readonly config: BackupConfig
  readonly deployment: Deployment
}

export interface ShippingStatus extends DrillState {
  readonly isWriter: boolean
  readonly health: BackupHealth
}

export function shippingService(parts: ReplicaParts): Service<void> {
  const { calls, clock, metrics, node, parent, self } = parts
  const drill = new Drill(undefined)
  let backup: BackupSwitch | undefined

  function handleOwn<Body>(handler: string, work: (body: Body) => Promise<void> | void): void {
    calls.handle(handler, async (body, from) => {
      if (from !== self.name) throw new MemberError('not_allowed', `only ${self.name} may call ${handler}`)
      await work(decodeJson(body) as Body)
      return new Uint8Array()
    })
  }

  async function lookForMark(): Promise<void> {
    const response = await parent.call('backup.look', new Uint8Array(), self.name)
    drill.follow((decodeJson(Buffer.from(response)) as DrillState).drill)
  }

  async function ship({ config, deployment, drill: reason }: ShippingOrder): Promise<void> {
    drill.follow(reason)
    if (backup === undefined) {
      const logger = parts.logger.child({ role: 'backup' })
      const source = () => node()?.backupSource
      const folder = { drill, lookForMark }
      backup = new BackupSwitch(
        { clock, deployment, folder, logger, metrics, source, sharesPictures: true },
        false,
      )
      void backup.startShipping()
    }
    await backup.switchTo(config)
  }

  function readStatus(): ShippingStatus {
    const isWriter = node()?.backupSource.leadsFirstGroup === true
    return { isWriter, health: backup?.readHealth() ?? { state: 'starting' }, drill: drill.reason }
  }

  return {
    ...deadlines,
    name: 'backup',
    async start() {
      handleOwn('backup.ship', ship)
      handleOwn<DrillState>('backup.drill', (state) => drill.follow(state.drill))
      calls.handle('backup.status', async () => encodeJson(readStatus()))
    },
    stop: async () => await backup?.stop(),
  }
}

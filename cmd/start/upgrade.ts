/** The upgrade of `martillo start`: a backup, then the floor of features, and after the whole start the newest ones. */
import type { DownloadOptions } from '../../deployment/backup/downloads.ts'
import { readVersion } from '../../deployment/process/installation.ts'
import { deadlines, loadDeadlineMs } from '../../deployment/process/settings.ts'
import { FeatureSwitch } from '../../deployment/upgrade/feature-switch.ts'
import { UpgradeBackup } from '../../deployment/upgrade/upgrade-backup.ts'
import type { Drill } from '../../lib/runtime/drill.ts'
import type { StartService } from '../../lib/runtime/services.ts'
import type { ServerOptions } from '../../server/index.ts'
import type { Options } from './settings.ts'
import type { Topology } from './topology.ts'

interface PreparedUpgrade {
  readonly forServer: Pick<ServerOptions, 'beforeUpgrade' | 'readUpgradeWait'>
  /** The last service to start. */
  readonly switchService: ReturnType<FeatureSwitch['service']>
}

/** Resolves when every group has the floor. */
export async function prepareUpgrade(
  start: StartService,
  { clock, config, logger }: Options,
  topology: Topology,
  { archives, drill }: { readonly archives: DownloadOptions; readonly drill: Drill },
): Promise<PreparedUpgrade> {
  const { cluster, isShared } = topology
  const backup = new UpgradeBackup({
    archives,
    cluster,
    isWanted: config.state.upgradeBackup,
    version: readVersion(),
    logger: logger.child({ role: 'backup' }),
  })
  const slow = { ...deadlines, startDeadlineMs: loadDeadlineMs }
  const isBackedUp = await start({
    ...slow,
    name: 'upgrade backup',
    start: () => backup.start(topology.ownData),
    stop: () => backup.stop(),
  })
  await start({ ...slow, name: 'floor', start: () => topology.reachFloor(), stop: async () => undefined })

  const featureSwitch = new FeatureSwitch({
    cluster,
    isShared,
    hold: config.upgrade.holdUpgrade,
    dataDir: config.server.dataDir,
    drill,
    ...(!isBackedUp && { backUp: backup.beforeFeatures }),
    clock,
    logger,
  })
  return {
    forServer: { beforeUpgrade: backup.beforeFeatures, readUpgradeWait: featureSwitch.readWait },
    switchService: featureSwitch.service(isBackedUp),
  }
}

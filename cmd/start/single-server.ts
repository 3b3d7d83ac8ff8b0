/** `martillo start` on its own, with the state in the same process. */

import { BackupSwitch } from '../../deployment/backup/backup-switch.ts'
import { openLocalState } from '../../deployment/backup/downloads.ts'
import { certificateService } from '../../deployment/certificates/certificate-keeper.ts'
import { readSignersFile } from '../../deployment/members/ledger-signers.ts'
import { prepareAlone } from '../../deployment/members/prepare.ts'
import { takeOverService } from '../../deployment/members/take-over.ts'
import { rareEvents } from '../../deployment/process/rare-events.ts'
import { deadlines, loadDeadlineMs } from '../../deployment/process/settings.ts'
import { readInheritedFile } from '../../deployment/settings/inherited-settings.ts'
import { openSingleNode } from '../../state-cluster/index.ts'
import { inheritSettings } from './settings.ts'
import type { StartTopology } from './topology.ts'

export const startSingleServer: StartTopology = async (start, options, onTraces) => {
  const { config, clock, logger, metrics, onProgress, onFatal } = options

  // The state starts later, so that the wait for a certificate counts as an outage.
  const certificate = await start(certificateService(options))

  const { dataDir, serverId } = config.server
  const { groupCount, acceptClock } = config.state
  const onRare = rareEvents(options)
  const cluster = await start({
    ...deadlines,
    name: 'state',
    startDeadlineMs: loadDeadlineMs,
    start: async () =>
      await openSingleNode({
        dataDir,
        clock,
        groupCount,
        holdsFloor: true,
        hold: config.upgrade.holdUpgrade,
        lastNodeId: await prepareAlone(options),
        settings: { acceptClock, opensLedger: config.state.ledger },
        onRare,
        onTraces,
        onProgress,
        onMigrated: (facts) => logger.warn('data_migrated', { ...facts }),
        onClock: (event, facts) => logger.warn(event, facts),
        onFatal,
      }),
    stop: (cluster) => cluster.close(),
  })

  const inherited = await readInheritedFile(dataDir, config.member.dropSettings)
  if (Object.keys(inherited).length > 0)
    logger.warn('settings_inherited', {
      settings: Object.keys(inherited).join(', '),
      remedy:
        'these settings of former members still apply: to end them, start once with their names in MARTILLO_DROP_SETTINGS',
    })

  return {
    config: inheritSettings(options, inherited).config,
    cluster,
    inheritance: { read: () => inherited },
    certificate,
    serverId,
    isShared: false,
    ownData: { isRestored: cluster.isRestored },
    startBackup: async (parts) =>
      new BackupSwitch({ ...parts, source: () => cluster.backupSource }, config.afterSale.afterSale),
    openState: () => openLocalState(cluster.backupSource),
    reachFloor: () => cluster.raiseFloor(),
    async prepareServer() {
      const signers = await readSignersFile(dataDir)
      return { metrics, listSigners: () => signers }
    },
    async takeOver() {
      await start(takeOverService({ cluster, serverId, clock, logger }))
    },
  }
}

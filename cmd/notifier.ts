/**
 * `martillo notifier`: posts notifications from the queue to the buyers' webhooks.
 *
 * Any number of notifiers can share one queue, and unfinished work stays in the queue. All notifiers and
 * servers need the same signing key: MARTILLO_WEBHOOK_KEY_FILE, or else a key derived from
 * MARTILLO_JWT_SECRET.
 *
 * Source: docs/internals/design.md, "Notifications".
 */

import { constants, getPriority, setPriority } from 'node:os'
import { followClusterDrill } from '../deployment/backup/cluster-drill.ts'
import { drillSection } from '../deployment/backup/settings.ts'
import { defineRole } from '../deployment/process/role.ts'
import {
  deadlines,
  folderSection,
  healthTokensOf,
  roleSection,
  secretSection,
  stateNodesSection,
  tlsSection,
} from '../deployment/process/settings.ts'
import { upgradeSection } from '../deployment/upgrade/settings.ts'
import { ConfigError, configSection } from '../lib/runtime/config.ts'
import { loggedTraces } from '../lib/runtime/logged-traces.ts'
import { startServices } from '../lib/runtime/services.ts'
import { serverSection } from '../server/index.ts'
import { notifierConfig, sharedWebhookKey, startNotifier } from '../services/notifier/index.ts'
import { linkBuyers } from './wiring/buyer-source.ts'
import { followSecrets, keysService } from './wiring/cluster-keys.ts'
import { openHealth } from './wiring/health.ts'
import { tracesSection, tracesService } from './wiring/traces.ts'

const tokensSection = configSection('tokens', {
  jwtSecret: {
    ...serverSection.settings.jwtSecret,
    doc: 'Token signing key, the same as on the servers. Without a webhook key file, the webhook signing key is derived from it',
  },
})

export const notifierRole = defineRole({
  name: 'notifier',
  sections: {
    process: roleSection,
    folder: folderSection,
    tokens: tokensSection,
    notifier: notifierConfig,
    traces: tracesSection,
    secret: secretSection,
    link: stateNodesSection,
    tls: tlsSection,
    upgrade: upgradeSection,
    backup: drillSection,
  },
  logLevel: 'info',
  async start({ config, clock, logger, logs, metrics }) {
    // Lower the priority, so that bids come before webhooks on a machine shared with servers.
    setPriority(Math.max(getPriority(), constants.priority.PRIORITY_BELOW_NORMAL))
    const { sqsQueueUrl: queueUrl } = config.notifier
    if (queueUrl === undefined)
      throw new ConfigError(['SQS_QUEUE_URL is missing: it names the queue that the servers publish to'])
    const key = sharedWebhookKey(config.notifier, config.tokens.jwtSecret)
    /** Until this is set, the process reports itself as alive but not ready. */
    let hasStarted = false
    const { started, stop } = await startServices({ clock, logger }, async (start) => {
      const { inUse } = await start(keysService(() => followSecrets(config.secret, { clock, logger })))
      const health = await start({
        ...deadlines,
        name: 'health',
        start: () =>
          openHealth(config.process, {
            logFolder: logs.folder,
            metrics,
            tokens: () => healthTokensOf(config.process, inUse.secrets),
            isReady: () => hasStarted,
            status: () => ({ queueUrl }),
          }),
        stop: async (health) => health?.close(),
      })
      const traces = await start(tracesService(config.traces, 'notifier', { clock, logger, metrics }))
      const link = await start({
        ...deadlines,
        name: 'link',
        start: () => linkBuyers({ config, clock, logger }),
        stop: (link) => link.close(),
      })
      const healthToken = () => healthTokensOf(config.process, inUse.secrets)[0]
      const drill = await followClusterDrill(
        start,
        { config: config.backup, healthToken, readLinkedDrill: link.readDrill, clock, logger, metrics },
        true,
      )
      const { countQueued } = await start({
        ...deadlines,
        name: 'notifier',
        stopDeadlineMs: deadlines.stopDeadlineMs + config.notifier.notifierStopGraceMs,
        start: () =>
          startNotifier({
            config: config.notifier,
            dataFolder: config.folder.dataDir,
            ...(key === undefined ? {} : { key }),
            buyers: link.current,
            drill,
            clock,
            logger,
            metrics,
            random: Math.random,
            traces: loggedTraces(traces, logger, clock),
          }),
        stop: (notifier) => notifier.stop(),
      })
      if (countQueued !== undefined) void link.reportQueue(countQueued)
      hasStarted = true
      return health
    })
    // Launchers wait for a line with a `url`. Without a health port, the queue's URL is used.
    return {
      facts: { url: started?.url ?? queueUrl, queueUrl, ...(started && { healthUrl: started.url }) },
      stop,
    }
  },
})

/**
 * `martillo server` runs one server of a multi-process deployment.
 *
 * All servers need the same token secret: MARTILLO_JWT_SECRET, or a copy of one data folder's jwt.secret. A
 * server that knows the webhook key (notifier.ts) gives buyers the secret that verifies their webhooks.
 *
 * The health port, if set, opens first. Clients are served once a state node has responded. Without a queue,
 * notifications stay in the outbox and a warning is logged.
 *
 * Source: ARCHITECTURE.md, "Processes"; docs/internals/spec.md HEALTH6.
 */

import { randomBytes } from 'node:crypto'
import { followClusterDrill, readClusterBackup } from '../deployment/backup/cluster-drill.ts'
import { backupDownloads } from '../deployment/backup/downloads.ts'
import { startUnlessDrill } from '../deployment/backup/drill-mode.ts'
import { backupService } from '../deployment/backup/service.ts'
import { backupSection, describeDeployment } from '../deployment/backup/settings.ts'
import { openWatchedState } from '../deployment/backup/state-nodes.ts'
import { servicesSection } from '../deployment/process/after-sale-settings.ts'
import { linkCounter } from '../deployment/process/node-metrics.ts'
import { defineRole, type RoleOptions } from '../deployment/process/role.ts'
import {
  addressesOf,
  createTiming,
  deadlines,
  healthTokensOf,
  linkDeadlines,
  linkFault,
  monitorsSection,
  roleSection,
  secretSection,
  stateNodesOf,
  stateNodesSection,
  tlsSection,
  warnIfOpen,
  webDir,
} from '../deployment/process/settings.ts'
import { FeatureSwitch } from '../deployment/upgrade/feature-switch.ts'
import { upgradeSection } from '../deployment/upgrade/settings.ts'
import { ConfigError, type LoadedConfig } from '../lib/runtime/config.ts'
import type { Drill } from '../lib/runtime/drill.ts'
import { loggedTraces } from '../lib/runtime/logged-traces.ts'
import { type Service, type StartService, startServices } from '../lib/runtime/services.ts'
import type { Traces } from '../lib/runtime/traces.ts'
import type { Address } from '../lib/wire/stream.ts'
import { type TcpOptions, tcpDial } from '../lib/wire/tcp.ts'
import { startHeartbeats } from '../monitor/index.ts'
import type { ServerId } from '../protocol/ids.ts'
import { type RunningServer, type ServerOptions, serverSection, startServer } from '../server/index.ts'
import {
  type AttemptLog,
  countQueuedLetters,
  createSitePoster,
  Erasure,
  eraseLetters,
  isUnlistedPush,
  notifierConfig,
  openAttemptLog,
  openSink,
  pushKeyOf,
  sharedWebhookKey,
  visitDeadLetters,
  webhookSecretOf,
} from '../services/notifier/index.ts'
import { connectCluster } from '../state-cluster/index.ts'
import { openRemoteDesk } from './wiring/after-sale.ts'
import { buyersIn } from './wiring/buyer-source.ts'
import { followClusterKeys, keysService } from './wiring/cluster-keys.ts'
import { floorService } from './wiring/floor.ts'
import { type Health, openHealth } from './wiring/health.ts'
import { houseLogs } from './wiring/house-logs.ts'
import { tracesSection, tracesService } from './wiring/traces.ts'

const sections = {
  process: roleSection,
  server: serverSection,
  link: stateNodesSection,
  watch: monitorsSection,
  notifier: notifierConfig,
  traces: tracesSection,
  secret: secretSection,
  tls: tlsSection,
  services: servicesSection,
  backup: backupSection,
  upgrade: upgradeSection,
}

type Options = RoleOptions<LoadedConfig<typeof sections>>

export const serverRole = defineRole({
  name: 'server',
  sections,
  logLevel: 'info',
  async start(options) {
    const { config, clock, logger } = options
    if (config.server.jwtSecretOther !== undefined && config.notifier.webhookKeyFile === undefined)
      throw new ConfigError([
        'MARTILLO_JWT_SECRET_OTHER would also change the webhook signing key, which is derived from ' +
          'MARTILLO_JWT_SECRET: save that key first (martillo webhook-key --file PATH) and set ' +
          'MARTILLO_WEBHOOK_KEY_FILE',
      ])
    const nodes = stateNodesOf(config.link)
    const { started, stop } = await startServices({ clock, logger }, async (start) => {
      const { inUse: tcp } = await start(keysService(() => followClusterKeys(config, options)))
      warnIfOpen(logger, tcp)
      /** Until this is set, the process reports itself as alive but not ready. */
      let server: RunningServer | undefined
      await start(healthService(options, tcp, () => server))
      server = await startParts(start, options, { nodes, tcp })
      return server
    })
    const { serverId, dataDir } = config.server
    return { facts: { url: started.url, serverId, dataDir }, stop }
  },
})

/** Probes get a separate port, so that clients of the public port can neither reach nor exhaust it. */
function healthService(
  { config, logs, metrics }: Options,
  tcp: TcpOptions,
  server: () => RunningServer | undefined,
): Service<Health | undefined> {
  return {
    ...deadlines,
    name: 'health',
    start: () =>
      openHealth(config.process, {
        logFolder: logs.folder,
        metrics,
        tokens: () => healthTokensOf(config.process, tcp.secrets),
        isReady: () => server()?.isReady() ?? false,
        status: () => ({ serverId: config.server.serverId, ...server()?.load() }),
      }),
    stop: async (health) => health?.close(),
  }
}

/** A server posts the site's webhooks itself, so it keeps the log of those attempts. */
function attemptLogService({ clock, config, logger }: Options): Service<AttemptLog> {
  const parts = {
    dataFolder: config.server.dataDir,
    megabytesMax: config.notifier.webhookAttemptsMb,
    clock,
    logger,
  }
  return {
    ...deadlines,
    name: 'webhook attempts',
    start: async () => openAttemptLog(parts),
    stop: (log) => log.close(),
  }
}

async function startParts(
  start: StartService,
  options: Options,
  { nodes, tcp }: { readonly nodes: readonly Address[]; readonly tcp: TcpOptions },
): Promise<RunningServer> {
  const { config, clock, logger, metrics } = options
  const instance = `${config.server.serverId}.${randomBytes(4).toString('hex')}`
  const cluster = await start({
    ...linkDeadlines(config.link),
    name: 'link',
    start: () =>
      connectCluster({
        nodes,
        dial: tcpDial(tcp),
        timing: createTiming(clock, config.process),
        instance,
        principal: `server:${config.server.serverId}`,
        hold: config.upgrade.holdUpgrade,
        limits: { startTimeoutMs: config.link.stateWaitMs },
        fault: linkFault(logger, clock),
        count: linkCounter(metrics),
      }),
    stop: (cluster) => cluster.close(),
  })
  await start(floorService(cluster, options))
  const traces = await start(tracesService(config.traces, 'server', options))
  const sink = await start({
    ...deadlines,
    name: 'queue',
    async start() {
      if (config.notifier.sqsQueueUrl !== undefined)
        return await openSink({ ...options, config: config.notifier, random: Math.random })
      logger.warn('notifications_kept', {
        reason: 'SQS_QUEUE_URL is not set: notifications stay in the outbox',
      })
      return undefined
    },
    stop: async (sink) => await sink?.close(),
  })
  const attempts = await start(attemptLogService(options))
  const desk = await openRemoteDesk(start, config.services, logger)
  const backups = { config: config.backup, deployment: describeDeployment(config), clock, metrics, logger }
  const healthToken = () => healthTokensOf(config.process, tcp.secrets)[0]
  const nodeOptions = { ...backups, healthToken }
  const drill = await followClusterDrill(start, { ...nodeOptions, readLinkedDrill: () => cluster.drill })
  // A server ships only pictures. The state nodes ship the rest.
  const pictures = await start(backupService({ ...backups, folder: { drill }, source: () => undefined }))
  await startUnlessDrill(start, drill, options, async () => await pictures?.start())
  const { backupNodes: urls } = config.backup
  const openState = () => openWatchedState({ urls, token: healthToken() }, options.outside)
  const featureSwitch = new FeatureSwitch({
    cluster,
    isShared: true,
    hold: config.upgrade.holdUpgrade,
    dataDir: config.server.dataDir,
    drill,
    clock,
    logger,
  })
  const { server } = await start({
    name: 'server',
    startDeadlineMs: deadlines.startDeadlineMs,
    stopDeadlineMs: deadlines.stopDeadlineMs + config.server.drainGraceMs,
    async start() {
      const server = await startServer({
        ...serverOptions(options, { attempts, cluster, drill, sink, traces }),
        readBackupHealth: () => readClusterBackup(nodeOptions),
        readUpgradeWait: featureSwitch.readWait,
        searchLogs: houseLogs(options.logs, healthToken, options.outside),
        ...(urls.length > 0 && backupDownloads({ ...backups, openState })),
        ...(desk && { orderDesk: () => desk }),
      })
      const heartbeats = startHeartbeats({
        monitors: addressesOf(config.watch.monitors),
        serverId: config.server.serverId as ServerId,
        instance,
        dial: tcpDial(tcp),
        timing: createTiming(clock, config.process),
        load: server.load,
      })
      return { server, heartbeats }
    },
    async stop({ server, heartbeats }) {
      heartbeats.leave()
      await server.drain()
      await server.close()
      heartbeats.close()
    },
  })
  await start(featureSwitch.service(false))
  return server
}

function serverOptions(
  { config, clock, logger, metrics, outside }: Options,
  {
    attempts,
    cluster,
    drill,
    sink,
    traces,
  }: {
    attempts: AttemptLog
    cluster: ServerOptions['cluster']
    drill: Drill
    sink: ServerOptions['sink']
    traces: Traces
  },
): ServerOptions {
  const key = sharedWebhookKey(config.notifier, config.server.jwtSecret)
  const visit = visitDeadLetters({ config: config.notifier, dataFolder: config.server.dataDir, clock })
  const erasure = new Erasure({
    buyers: () => buyersIn(cluster),
    drill,
    steps: [eraseLetters(visit)],
    clock,
    logger,
  })
  return {
    config: config.server,
    cluster,
    clock,
    random: Math.random,
    logger,
    metrics,
    outside,
    webDir,
    drill,
    traces: loggedTraces(traces, logger, clock),
    sitePoster:
      key &&
      createSitePoster({
        config: config.notifier,
        clock,
        metrics,
        attempts,
        secretOf: (signer) => webhookSecretOf(key, signer),
      }),
    ...(sink !== undefined && {
      sink,
      notifications: {
        pushKey: pushKeyOf(config.notifier, key, config.server),
        isUnlistedPush: (url) => isUnlistedPush(config.notifier, url),
        drill,
        visitDeadLetters: visit,
        countQueuedLetters: () => countQueuedLetters(config.notifier),
        eraseRemoved: () => erasure.run(),
      },
    }),
    ...(key === undefined ? {} : { webhookSecretOf: (buyerId) => webhookSecretOf(key, buyerId) }),
  }
}

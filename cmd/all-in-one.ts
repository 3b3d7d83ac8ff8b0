/**
 * `martillo start` runs a whole deployment in this process.
 *
 * The state, the notifier, the server and the optional after-sale services start in that order, and stop in
 * reverse. So no client is served before the state is loaded, and the state closes after everything that uses
 * it. A failed start leaves nothing running or locked.
 *
 * With a member address, the state is a link to the replicas of all members instead (start/topology.ts).
 *
 * Source: ARCHITECTURE.md, "Processes".
 */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { backupDownloads } from '../deployment/backup/downloads.ts'
import { startUnlessDrill, stopWhenReplaced } from '../deployment/backup/drill-mode.ts'
import { FolderDrill } from '../deployment/backup/folder-drill.ts'
import { describeDeployment } from '../deployment/backup/settings.ts'
import { chooseProviders, type Providers, saveProviders } from '../deployment/process/order-providers.ts'
import { defineRole } from '../deployment/process/role.ts'
import { deadlines, webDir } from '../deployment/process/settings.ts'
import { OfficeSettings } from '../deployment/settings/office-settings.ts'
import { readSavedSettings } from '../deployment/settings/saved-settings.ts'
import { checkDropped } from '../deployment/settings/start-settings.ts'
import type { Drill, DrillReason } from '../lib/runtime/drill.ts'
import { loggedTraces } from '../lib/runtime/logged-traces.ts'
import { type Service, type StartService, startServices } from '../lib/runtime/services.ts'
import type { BackupHealth } from '../protocol/operating/backup.ts'
import {
  explainNodeCarrier,
  type OrderDesk,
  type RunningServer,
  type ServerOptions,
  startServer,
} from '../server/index.ts'
import {
  countQueuedLetters,
  createSitePoster,
  isUnlistedPush,
  type NotifierParts,
  type RunningNotifier,
  startNotifier,
  visitDeadLetters,
} from '../services/notifier/index.ts'
import { startAlarms } from './start/alarms.ts'
import { type Options, sections } from './start/settings.ts'
import { startSingleServer } from './start/single-server.ts'
import type { StartTopology, Topology } from './start/topology.ts'
import { prepareUpgrade } from './start/upgrade.ts'
import { connectStoredSimulations, startOrders } from './wiring/after-sale.ts'
import { formatBanner } from './wiring/banner.ts'
import { buyersIn } from './wiring/buyer-source.ts'
import { FollowedOrders } from './wiring/followed-orders.ts'
import { houseLogs } from './wiring/house-logs.ts'
import { logSpans, tracesService } from './wiring/traces.ts'

export const allInOne = defineRole({
  name: 'house',
  sections,
  logLevel: 'warn',
  checkConfig: (config) => checkDropped(sections, config.member.dropSettings),
  async start(options, sources) {
    const { clock, logger, config } = options
    const { started, stop } = await startServices({ clock, logger }, (start) =>
      startHouse(start, { ...options, sources }),
    )
    const { drill, providers, server, topology } = started
    return {
      facts: {
        url: server.url,
        dataDir: config.server.dataDir,
        ...topology.facts,
        ...(providers && { providers }),
        ...(drill && { drill }),
        ...(config.process.demo && { demo: true }),
        ...(server.carrier === 'node' && { transport: explainNodeCarrier(config.server.carrier) }),
      },
      stop,
    }
  },
  greeting: formatBanner,
})

/** Starts every service. They stop in the reverse order, so each one starts after those that it uses. */
async function startHouse(
  start: StartService,
  own: Options,
): Promise<{
  readonly server: RunningServer
  readonly topology: Topology
  readonly providers: Providers | undefined
  readonly drill: DrillReason | undefined
}> {
  const { clock, logger, metrics } = own
  const { dataDir } = own.config.server

  // Check this first, because starting the state creates the folder.
  const hadBuyers = existsSync(join(dataDir, 'state'))

  const traces = await start(tracesService(own.config.traces, 'house', own))
  const tracesOf = (role: string) => loggedTraces(traces, logger.child({ role }), clock)
  const followed = new FollowedOrders(tracesOf('after-sale'))

  const startTopology = await chooseTopology(own)
  const topology = await startTopology(start, own, logSpans(tracesOf('state'), clock, followed))
  const { certificate, cluster, config, inheritance, settingsStore } = topology
  const options = { ...own, config }

  const saved = await readSavedSettings(dataDir, settingsStore)
  const office = new OfficeSettings(config, saved, options, settingsStore, inheritance)
  const backups = await startBackups(start, options, topology, office)
  const { drill } = backups
  const upgrade = await prepareUpgrade(start, options, topology, backups)

  const pictures = config.server.pictures ?? join(dataDir, 'pictures')
  const pictureStores = await topology.startPictures?.(pictures)
  const places = { config: { ...config.server, pictures }, pictureStores, webDir, outside: own.outside }
  const { notifier, forServer, sharedAlarms } = await startNotifications(start, options, topology, office, {
    hadBuyers,
    drill,
    outside: own.outside,
    buyers: () => buyersIn(cluster, places),
    traces: tracesOf('notifier'),
  })

  // The after-sale services start after the server, so the server gets their desk through a function.
  let orders: { readonly desk: OrderDesk; readonly providers: Providers } | undefined
  const server = await startServing(start, options, topology, {
    config: { ...places.config, ...office.mail, ...office.texts, ...office.cards, ...office.registration },
    ...forServer,
    mailer: notifier.mailer,
    pictureStores,
    setup: office,
    readRenewalProblem: () => certificate?.problem,
    ...backups.forServer,
    ...upgrade.forServer,
    traces: tracesOf('server'),
    isDemo: config.process.demo,
    readStoredSimulations: connectStoredSimulations(dataDir),
    ...(config.afterSale.afterSale && { orderDesk: () => orders?.desk }),
  })

  // Otherwise `doctor` would go on reporting the providers of an earlier start.
  if (!config.afterSale.afterSale) await saveProviders(dataDir, chooseProviders(config.afterSale))

  // Orders may share their databases and brokers with the original, so in drill mode they do not run at all.
  await startUnlessDrill(start, drill, options, async (start) => {
    if (config.afterSale.afterSale) {
      stopWhenReplaced(drill, options.onFatal)
      orders = await startOrders(start, {
        config: { ...config.afterSale, stripeKey: office.cards.stripeKey },
        dataDir,
        isShared: topology.isShared,
        isDemo: config.process.demo,
        followed,
        cluster,
        clock,
        logger: logger.child({ role: 'after-sale' }),
        metrics,
      })
    }
    await backups.startShipping(start)
  })

  await start(officeService(office, server, notifier, backups.followOffice))
  await startAlarms(start, options, {
    cluster,
    findMailer: () => (drill.isOn ? undefined : notifier.mailer),
    checkReadiness: server.checkReadiness,
    shared: sharedAlarms,
  })

  await topology.announce?.(server)
  await start(upgrade.switchService)
  return { server, topology, providers: orders?.providers, drill: drill.reason }
}

async function chooseTopology({ config }: Options): Promise<StartTopology> {
  const address = config.member.memberAddress
  if (address === undefined) return startSingleServer

  const { startAsMember } = await import('./start/member.ts')
  return (start, options, onTraces) => startAsMember(start, options, { address, onTraces })
}

/**
 * Starts the backups, except for shipping, which the caller starts once the keys and PostgreSQL exist. The
 * backup starts before the server and so stops after it, with the last bid.
 */
async function startBackups(
  start: StartService,
  { clock, config, logger, metrics }: Options,
  topology: Topology,
  office: OfficeSettings,
) {
  const { cluster } = topology
  const deployment = describeDeployment(config, join(config.server.dataDir, 'pictures'))
  const shared = {
    config: office.backup,
    deployment,
    clock,
    metrics,
    logger: logger.child({ role: 'backup' }),
  }

  const folder = await FolderDrill.open({
    ...shared,
    get config() {
      return office.backup
    },
    dataDir: deployment.dataDir,
    clusterId: cluster.clusterId,
    isOnlyNode: !topology.isShared,
  })
  const { drill } = folder
  await start({ ...deadlines, name: 'drill', start: async () => undefined, stop: async () => folder.stop() })

  const backup = await topology.startBackup({ ...shared, folder })
  const followOffice = (): Promise<void> => backup.switchTo(office.backup)
  await start({ ...deadlines, name: 'backup', start: followOffice, stop: async () => await backup.stop?.() })

  const archives = {
    clock,
    deployment,
    openState: topology.openState,
    get config() {
      return office.backup
    },
  }

  return {
    archives,
    drill,
    followOffice,
    forServer: {
      ...backupDownloads(archives),
      drill,
      readBackupHealth: async (): Promise<BackupHealth> => backup.readHealth(),
    },
    startShipping: (start: StartService) =>
      start({
        ...deadlines,
        name: 'backup shipping',
        start: () => backup.startShipping(),
        stop: async () => await backup.releasePostgres?.(),
      }),
  }
}

/** Starts the notifier. Returns it, and the server's options that concern it. */
async function startNotifications(
  start: StartService,
  { clock, config, logger, metrics }: Options,
  topology: Topology,
  office: OfficeSettings,
  parts: Pick<NotifierParts, 'buyers' | 'hadBuyers' | 'outside' | 'traces'> & { readonly drill: Drill },
) {
  const dataFolder = config.server.dataDir
  const shared = topology.shareNotifications?.()
  const notifier = await start({
    ...deadlines,
    name: 'notifier',
    start: () =>
      startNotifier({
        ...parts,
        ...shared?.forNotifier,
        site: config.server,
        isDemo: config.process.demo,
        config: { ...config.notifier, ...office.mail, ...office.texts },
        dataFolder,
        clock,
        logger: logger.child({ role: 'notifier' }),
        metrics,
        random: Math.random,
      }),
    stop: (started) => started.stop(),
  })

  const byHand = {
    config: config.notifier,
    dataFolder,
    clock,
    buyers: parts.buyers,
    sendMail: notifier.sendMail,
  }
  const notifications = {
    pushKey: notifier.pushKey,
    drill: parts.drill,
    isUnlistedPush: (url: string) => isUnlistedPush(config.notifier, url),
    eraseRemoved: () => notifier.eraseRemoved(),
    visitDeadLetters: visitDeadLetters(byHand),
    countQueuedLetters: () => countQueuedLetters(config.notifier),
    listRetriedMail: notifier.listRetriedMail,
    countPutBackMail: notifier.countPutBackMail,
    demoInbox: notifier.demoInbox,
  }
  const forServer = {
    sink: notifier.sink,
    sitePoster: createSitePoster({
      config: config.notifier,
      clock,
      metrics,
      attempts: notifier.attempts,
      secretOf: notifier.webhookSecretOf,
    }),
    webhookSecretOf: notifier.webhookSecretOf,
    notifications,
    ...(await shared?.start(start, notifier, { notifications, byHand, config, drill: parts.drill })),
  }
  return { notifier, forServer, sharedAlarms: shared?.shareAlarms() }
}

async function startServing(
  start: StartService,
  { clock, config, logger, logs, outside }: Options,
  topology: Topology,
  parts: Omit<ServerOptions, 'cluster' | 'clock' | 'random' | 'logger' | 'metrics'> & {
    readonly drill: Drill
  },
): Promise<RunningServer> {
  const { cluster, serverId } = topology
  const ofTopology = await topology.prepareServer(parts.drill)
  const { server } = await start({
    name: 'server',
    startDeadlineMs: deadlines.startDeadlineMs,
    stopDeadlineMs: deadlines.stopDeadlineMs + config.server.drainGraceMs,
    async start() {
      const server = await startServer({
        ...parts,
        config: { ...parts.config, serverId },
        cluster,
        clock,
        random: Math.random,
        logger: logger.child({ role: 'server' }),
        ...ofTopology,
        webDir,
        searchLogs: houseLogs(logs, () => config.process.healthToken, outside),
        outside,
      })
      return { server, heartbeats: topology.reportToMonitors?.(server) }
    },
    async stop({ heartbeats, server }) {
      // The monitors learn of the stop first, so that they do not take it for a failure.
      heartbeats?.leave()
      await server.drain()
      await server.close()
      heartbeats?.close()
    },
  })

  await topology.takeOver?.()
  return server
}

/** Accepts changes from the office once every service runs, and no longer when the first stops. */
function officeService(
  office: OfficeSettings,
  server: RunningServer,
  notifier: RunningNotifier,
  backup: () => Promise<void>,
): Service<void> {
  const cards = (): void => server.changeCards(office.cards)
  const registration = (): void => server.changeRegistration(office.registration)
  function texts(): void {
    notifier.changeTexts(office.texts)
    server.changeTexts(office.texts)
  }
  async function mail(): Promise<void> {
    await notifier.changeMail(office.mail)
    server.changeMail(office.mail, notifier.mailer)
  }
  return {
    ...deadlines,
    name: 'office setup',
    start: async () => office.open({ backup, cards, mail, registration, texts }),
    stop: () => office.close(),
  }
}

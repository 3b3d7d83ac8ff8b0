/**
 * `martillo start` runs a whole deployment in this process.
 *
 * The state, the notifier, the server and the optional after-sale services start in that order, and stop in
 * reverse. So no client is served before the state is loaded, and the state closes after everything that uses
 * it. A failed start leaves nothing running or locked.
 *
 * With a member address, the state is a link to the replicas of all members instead (members/start-member.ts).
 *
 * Source: ARCHITECTURE.md, "Processes".
 */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { BackupSwitch } from '../deployment/backup/backup-switch.ts'
import { backupDownloads, openLocalState } from '../deployment/backup/downloads.ts'
import { startUnlessDrill, stopWhenReplaced } from '../deployment/backup/drill-mode.ts'
import { FolderDrill } from '../deployment/backup/folder-drill.ts'
import { backupSection, describeDeployment } from '../deployment/backup/settings.ts'
import { UpgradeBackup } from '../deployment/backup/upgrade-backup.ts'
import { certificateService } from '../deployment/certificates/certificate-keeper.ts'
import { domainSection } from '../deployment/certificates/settings.ts'
import { administerMembers } from '../deployment/members/admin.ts'
import { MemberBackup } from '../deployment/members/backup.ts'
import { shareCertificates } from '../deployment/members/certificates.ts'
import { findDirectUrl, followUrls } from '../deployment/members/client-urls.ts'
import { startSigners } from '../deployment/members/ledger-signers.ts'
import { MemberNotifications } from '../deployment/members/notifications.ts'
import { startPictures } from '../deployment/members/pictures.ts'
import { prepareAlone } from '../deployment/members/prepare.ts'
import type { RunningMember } from '../deployment/members/running-member.ts'
import { reportToMonitors, servingService } from '../deployment/members/serving.ts'
import { memberSection } from '../deployment/members/settings.ts'
import { shareOfficeSettings } from '../deployment/members/shared-office.ts'
import { startMember } from '../deployment/members/start-member.ts'
import { takeOverService } from '../deployment/members/take-over.ts'
import { afterSaleSection } from '../deployment/process/after-sale-settings.ts'
import { listFeaturesOff, warnOfFeaturesOff } from '../deployment/process/features-off.ts'
import { readVersion } from '../deployment/process/installation.ts'
import type { Providers } from '../deployment/process/order-providers.ts'
import { rareEvents } from '../deployment/process/rare-events.ts'
import { defineRole, type RoleOptions } from '../deployment/process/role.ts'
import {
  acceptClockSetting,
  deadlines,
  ledgerSetting,
  loadDeadlineMs,
  roleSection,
  webDir,
} from '../deployment/process/settings.ts'
import { OfficeSettings, setupSection } from '../deployment/settings/office-settings.ts'
import { readSavedSettings } from '../deployment/settings/saved-settings.ts'
import { choice, configSection, flag, integer, type LoadedConfig } from '../lib/runtime/config.ts'
import type { Drill, DrillReason } from '../lib/runtime/drill.ts'
import { loggedTraces } from '../lib/runtime/logged-traces.ts'
import { logLevels } from '../lib/runtime/logger.ts'
import { type Service, type StartService, startServices } from '../lib/runtime/services.ts'
import type { BackupHealth } from '../protocol/operating/backup.ts'
import {
  type OrderDesk,
  type RunningServer,
  type ServerOptions,
  serverSection,
  startServer,
} from '../server/index.ts'
import {
  createSitePoster,
  isUnlistedPush,
  type NotifierParts,
  notifierConfig,
  type RunningNotifier,
  startNotifier,
  visitDeadLetters,
} from '../services/notifier/index.ts'
import { type BackupSource, type Cluster, openSingleNode } from '../state-cluster/index.ts'
import { startOrders } from './wiring/after-sale.ts'
import { formatBanner } from './wiring/banner.ts'
import { buyersIn } from './wiring/buyer-source.ts'
import { FollowedOrders } from './wiring/followed-orders.ts'
import { houseLogs } from './wiring/house-logs.ts'
import { logSpans, tracesSection, tracesService } from './wiring/traces.ts'

const processSection = configSection('process', {
  logLevel: {
    is: choice(logLevels).optional(),
    doc: 'Minimum log level. Default: warn for `martillo start`',
  },
  healthToken: roleSection.settings.healthToken,
  timeoutScale: roleSection.settings.timeoutScale,
})

const stateSection = configSection('state', {
  groupCount: {
    is: integer(1, 1024).default(1),
    doc: 'Number of Raft groups in a new data folder. An existing folder keeps its number',
  },
  acceptClock: acceptClockSetting,
  ledger: ledgerSetting,
  upgradeBackup: {
    is: flag().default(true),
    doc: 'Write a backup to before-upgrade/ in the data folder at the first start of a new version, and before new features are switched on',
  },
})

const sections = {
  process: processSection,
  server: serverSection,
  state: stateSection,
  member: memberSection,
  notifier: notifierConfig,
  afterSale: afterSaleSection,
  backup: backupSection,
  setup: setupSection,
  domain: domainSection,
  traces: tracesSection,
}

export const allInOne = defineRole({
  name: 'house',
  sections,
  logLevel: 'warn',
  async start(options) {
    const { clock, logger, config } = options
    const { started, stop } = await startServices({ clock, logger }, (start) => startHouse(start, options))
    const { drill, member, providers, server } = started
    return {
      facts: {
        url: server.url,
        dataDir: config.server.dataDir,
        ...(member && { member: member.name }),
        ...(providers && { providers }),
        ...(drill && { drill }),
      },
      stop,
    }
  },
  greeting: formatBanner,
})

type Options = RoleOptions<LoadedConfig<typeof sections>>

/** The replicated state, in this process or behind a member's link. */
interface State {
  readonly cluster: Cluster & { readonly clusterId: string }
  /** Absent for a member, whose replica runs in another process. */
  readonly backupSource?: BackupSource
  readonly member?: RunningMember
}

/** Starts every service. They stop in the reverse order, so each one starts after those that it uses. */
async function startHouse(
  start: StartService,
  options: Options,
): Promise<{
  readonly server: RunningServer
  readonly member: RunningMember | undefined
  readonly providers: Providers | undefined
  readonly drill: DrillReason | undefined
}> {
  const { config, clock, logger, metrics } = options
  const { dataDir } = config.server

  // Check this first, because starting the state creates the folder.
  const hadBuyers = existsSync(join(dataDir, 'state'))

  const traces = await start(tracesService(config.traces, 'house', options))
  const tracesOf = (role: string) => loggedTraces(traces, logger.child({ role }), clock)
  const followed = new FollowedOrders(tracesOf('after-sale'))

  // A single server's state starts later, so that the wait for a certificate counts as an outage.
  const isSingle = config.member.memberAddress === undefined
  let certificate = isSingle ? await start(certificateService(options)) : undefined
  const state = await startState(start, options, logSpans(tracesOf('state'), clock, followed))
  const { cluster, member } = state
  if (member)
    certificate = await start(certificateService({ ...options, sharing: shareCertificates(member) }))

  const store = member && shareOfficeSettings(member)
  const office = new OfficeSettings(config, await readSavedSettings(dataDir), options, store)
  const backups = await startBackups(start, options, state, office)
  const { drill } = backups

  const pictures = config.server.pictures ?? join(dataDir, 'pictures')
  const pictureStores = member && (await startPictures(start, member, { ...config.server, pictures }))
  const places = { config: { ...config.server, pictures }, pictureStores, webDir }
  const { notifier, forServer } = await startNotifications(start, options, state, office, {
    hadBuyers,
    drill,
    buyers: () => buyersIn(cluster, places),
    traces: tracesOf('notifier'),
  })

  // The after-sale services start after the server, so the server gets their desk through a function.
  let orders: { readonly desk: OrderDesk; readonly providers: Providers } | undefined
  const server = await startServing(start, options, state, {
    config: { ...places.config, ...office.mail, ...office.cards },
    ...forServer,
    mailer: notifier.mailer,
    pictureStores,
    setup: office,
    readRenewalProblem: () => certificate?.problem,
    ...backups.forServer,
    traces: tracesOf('server'),
    ...(config.afterSale.afterSale && { orderDesk: () => orders?.desk }),
  })
  await warnOfFeaturesOff(cluster, logger)

  // Orders may share their databases and brokers with the original, so in drill mode they do not run at all.
  await startUnlessDrill(start, drill, options, async (start) => {
    if (config.afterSale.afterSale) {
      stopWhenReplaced(drill, options.onFatal)
      orders = await startOrders(start, {
        config: { ...config.afterSale, stripeKey: office.cards.stripeKey },
        dataDir,
        isShared: member !== undefined,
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

  const directUrl = findDirectUrl(server.url, { ...config.member, ...config.server })
  if (member !== undefined) await start(servingService(member, () => certificate?.ownUrl ?? directUrl))
  return { server, member, providers: orders?.providers, drill: drill.reason }
}

/** Starts the state in this process or, for a member, its replica process and the link to all replicas. */
async function startState(
  start: StartService,
  options: Options,
  onTraces: ReturnType<typeof logSpans>,
): Promise<State> {
  const { config, clock, logger, onProgress, onFatal } = options
  const address = config.member.memberAddress
  if (address !== undefined) {
    const member = await startMember(start, options, { address, onTraces })
    return { cluster: member.cluster, member }
  }

  const { dataDir } = config.server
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
  return { cluster, backupSource: cluster.backupSource }
}

/**
 * Starts the backups, except for shipping, which the caller starts once the keys and PostgreSQL exist. The
 * backup starts before the server and so stops after it, with the last bid.
 */
async function startBackups(
  start: StartService,
  { clock, config, logger, metrics }: Options,
  { backupSource: source, cluster, member }: State,
  office: OfficeSettings,
) {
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
    isOnlyNode: member === undefined,
  })
  const { drill } = folder
  await start({ ...deadlines, name: 'drill', start: async () => undefined, stop: async () => folder.stop() })

  const backup =
    member === undefined
      ? new BackupSwitch({ ...shared, folder, source: () => source }, config.afterSale.afterSale)
      : await MemberBackup.start(start, member, folder, deployment)
  // A member's replica process stops its own backup, and there is no embedded PostgreSQL.
  const local = backup instanceof BackupSwitch ? backup : undefined
  const followOffice = (): Promise<void> => backup.switchTo(office.backup)
  await start({ ...deadlines, name: 'backup', start: followOffice, stop: async () => await local?.stop() })

  const archives = {
    clock,
    deployment,
    openState: () =>
      member?.callReplica(member.name, 'snapshot', new Uint8Array()) ??
      openLocalState(source as BackupSource),
    get config() {
      return office.backup
    },
  }
  const upgrade = new UpgradeBackup({
    archives,
    isWanted: config.state.upgradeBackup,
    version: readVersion(),
    logger: shared.logger,
    hasFeaturesOff: async () => (await listFeaturesOff(cluster)).length > 0,
  })
  await start({
    ...deadlines,
    name: 'upgrade backup',
    startDeadlineMs: loadDeadlineMs,
    start: () => upgrade.start(),
    stop: () => upgrade.stop(),
  })

  return {
    drill,
    followOffice,
    forServer: {
      ...backupDownloads(archives),
      beforeUpgrade: upgrade.beforeFeatures,
      drill,
      readBackupHealth: async (): Promise<BackupHealth> => backup.readHealth(),
    },
    startShipping: (start: StartService) =>
      start({
        ...deadlines,
        name: 'backup shipping',
        start: () => backup.startShipping(),
        stop: async () => await local?.releasePostgres(),
      }),
  }
}

/** Starts the notifier. Returns it, and the server's options that concern it. */
async function startNotifications(
  start: StartService,
  { clock, config, logger, metrics }: Options,
  { member }: State,
  office: OfficeSettings,
  parts: Pick<NotifierParts, 'buyers' | 'hadBuyers' | 'traces'> & { readonly drill: Drill },
) {
  const dataFolder = config.server.dataDir
  const shared = member && new MemberNotifications(member)
  const notifier = await start({
    ...deadlines,
    name: 'notifier',
    start: () =>
      startNotifier({
        ...parts,
        ...shared?.forNotifier,
        config: { ...config.notifier, ...office.mail },
        dataFolder,
        clock,
        logger: logger.child({ role: 'notifier' }),
        metrics,
        random: Math.random,
      }),
    stop: (started) => started.stop(),
  })

  const byHand = { config: config.notifier, dataFolder, clock, sendMail: notifier.sendMail }
  const notifications = {
    pushKey: notifier.pushKey,
    drill: parts.drill,
    isUnlistedPush: (url: string) => isUnlistedPush(config.notifier, url),
    eraseRemoved: () => notifier.eraseRemoved(),
    visitDeadLetters: visitDeadLetters(byHand),
    listRetriedMail: notifier.listRetriedMail,
    countPutBackMail: notifier.countPutBackMail,
  }
  const forServer = {
    sink: notifier.sink,
    sitePoster: createSitePoster(config.notifier, clock, notifier.webhookSecretOf),
    webhookSecretOf: notifier.webhookSecretOf,
    notifications,
    ...(await shared?.start(start, notifier, { notifications, byHand, config, drill: parts.drill })),
  }
  return { notifier, forServer }
}

/**
 * Starts the server. A member's server reports to the monitors. A single server takes over the work of any
 * earlier servers.
 */
async function startServing(
  start: StartService,
  { clock, config, logger, logs, metrics }: Options,
  { cluster, member }: State,
  parts: Omit<ServerOptions, 'cluster' | 'clock' | 'random' | 'logger' | 'metrics'>,
): Promise<RunningServer> {
  const serverId = member?.name ?? config.server.serverId
  const listSigners = await startSigners(start, config.server.dataDir, member)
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
        metrics: member?.addReplicaMetrics(metrics) ?? metrics,
        members:
          member &&
          administerMembers(member, {
            mayInvite: config.backup.backupDownloads,
            drill: parts.drill,
            domain: config.domain.domain,
          }),
        ...(member && config.server.serverUrls.length === 0 && { readServerUrls: followUrls(member) }),
        listSigners,
        webDir,
        searchLogs: houseLogs(logs, () => config.process.healthToken),
      })
      return { server, heartbeats: member && reportToMonitors(member, server) }
    },
    async stop({ heartbeats, server }) {
      // The monitors learn of the stop first, so that they do not take it for a failure.
      heartbeats?.leave()
      await server.drain()
      await server.close()
      heartbeats?.close()
    },
  })

  if (member === undefined) await start(takeOverService({ cluster, serverId, clock, logger }))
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
  async function mail(): Promise<void> {
    await notifier.changeMail(office.mail)
    server.changeMail(office.mail, notifier.mailer)
  }
  return {
    ...deadlines,
    name: 'office setup',
    start: async () => office.open({ backup, cards, mail }),
    stop: () => office.close(),
  }
}

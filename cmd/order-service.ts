/**
 * `martillo orders`, `payments`, `distribution`, `delivery` and `reporting`: one after-sale service in its own process.
 *
 * Only orders connects to the state cluster. Any number of processes can run the same service, and share its work.
 * Invariant: the process starts and waits while its database, the broker or another service is down. A service
 * whose database was restored does no work before orders has responded, because it may belong to a trial copy.
 * Source: docs/guides/after-sale.md; docs/internals/spec.md AFTER19.
 */

import { randomBytes } from 'node:crypto'
import { followClusterDrill } from '../deployment/backup/cluster-drill.ts'
import { startUnlessDrill, stopWhenReplaced } from '../deployment/backup/drill-mode.ts'
import { drillSection } from '../deployment/backup/settings.ts'
import {
  afterSaleSection,
  servicesSection,
  settingOfDatabase,
} from '../deployment/process/after-sale-settings.ts'
import { chooseProviders } from '../deployment/process/order-providers.ts'
import { defineRole, type Role, type RoleOptions } from '../deployment/process/role.ts'
import {
  createTiming,
  folderSection,
  healthTokensOf,
  linkDeadlines,
  linkFault,
  roleSection,
  secretSection,
  stateNodesOf,
  stateNodesSection,
  tlsSection,
} from '../deployment/process/settings.ts'
import { upgradeSection } from '../deployment/upgrade/settings.ts'
import { ConfigError, configSection, integer, type LoadedConfig, text } from '../lib/runtime/config.ts'
import { type StartService, startServices } from '../lib/runtime/services.ts'
import { type TcpOptions, tcpDial } from '../lib/wire/tcp.ts'
import type { ConsumerName, DatabaseName, Started } from '../services/after-sale/index.ts'
import { connectCluster, ordersPrincipal } from '../state-cluster/index.ts'
import { loadAfterSale, open, openBroker, openPeers, startConfigured } from './wiring/after-sale.ts'
import { awaitOrders, keepLiveMark } from './wiring/await-orders.ts'
import { followClusterKeys, keysService } from './wiring/cluster-keys.ts'
import { floorService } from './wiring/floor.ts'
import { openHealth } from './wiring/health.ts'

const sections = {
  process: roleSection,
  folder: folderSection,
  listen: configSection('listen', {
    host: { is: text().default('127.0.0.1'), doc: 'Address to listen on' },
    port: {
      is: integer(0, 65_535).default(7_200),
      doc: 'Port for servers and the other services; 0 picks one',
    },
  }),
  afterSale: afterSaleSection,
  services: servicesSection,
  backup: drillSection,
}
const ordersSections = {
  ...sections,
  link: stateNodesSection,
  secret: secretSection,
  tls: tlsSection,
  upgrade: upgradeSection,
}

type Options = RoleOptions<LoadedConfig<typeof sections>>
type Link = Awaited<ReturnType<typeof openLink>>

export function orderServiceRole(name: ConsumerName): Role {
  const common = { name, logLevel: 'info' } as const
  return name === 'orders'
    ? defineRole({
        ...common,
        sections: ordersSections,
        start: (options) => run(name, options, (start) => openLink(start, options)),
      })
    : defineRole({ ...common, sections, start: (options) => run(name, options) })
}

function checkSettings(name: ConsumerName, { afterSale, services }: Options['config']): void {
  const prefix = `MARTILLO_${name.toUpperCase()}`
  const problems: string[] = []
  if (afterSale[`${name}DatabaseUrl`] === undefined)
    problems.push(`set ${prefix}_DATABASE_URL to the database of ${name}`)
  if (!services.afterSaleServices.some((entry) => entry.startsWith(`${name}=`)))
    problems.push(
      `set MARTILLO_AFTER_SALE_SERVICES to the addresses of all services, including ${name}=http://host:port`,
    )
  if (
    name !== 'orders' &&
    name !== 'reporting' &&
    chooseProviders(afterSale)[name] === 'simulated' &&
    afterSale.providersDatabaseUrl === undefined
  )
    problems.push('set MARTILLO_PROVIDERS_DATABASE_URL to the database of the simulated providers')
  if (problems.length > 0) throw new ConfigError(problems)
}

async function run(name: ConsumerName, options: Options, connect?: (start: StartService) => Promise<Link>) {
  const { clock, config, logger, metrics } = options
  checkSettings(name, config)
  const { HttpBus, openServicePort, remoteDesk, subscriptions } = await loadAfterSale()
  const { started: facts, stop } = await startServices({ clock, logger }, async (start) => {
    const link = await connect?.(start)
    const healthToken = () => healthTokensOf(config.process, link?.tcp.secrets)[0]
    const drill = await followClusterDrill(
      start,
      { ...options, config: config.backup, healthToken, readLinkedDrill: () => link?.cluster.drill },
      name !== 'orders',
    )
    stopWhenReplaced(drill, options.onFatal)
    if (drill.isOn)
      throw new ConfigError([`${name} does not run in drill mode: start it again after drill mode has ended`])
    const peers = await openPeers(start, config.services, logger)
    const lookUpDeliveries = remoteDesk(peers).deliveries
    const parts = {
      clock,
      logger,
      metrics,
      config: config.afterSale,
      cluster: link?.cluster,
      lookUpDeliveries,
    }
    const urlOf = (database: DatabaseName): string => config.afterSale[settingOfDatabase(database)] as string
    const providers = chooseProviders(config.afterSale)

    let started: Started | undefined
    const hasBroker = (config.afterSale.amqpUrl ?? config.afterSale.pulsarUrl) !== undefined
    const trialCheck = { clock, logger, databaseUrl: urlOf(name), hasBroker, lookUpDeliveries }
    const hold = name === 'orders' ? drill : await awaitOrders(start, trialCheck)
    await startUnlessDrill(start, hold, options, async (start) => {
      const bus = (await openBroker(start, parts, [...peers.keys()])) ?? new HttpBus(peers, subscriptions)
      const running = await startConfigured(
        start,
        { ...parts, ordersPeer: peers.get('orders') },
        { names: [name], bus, urlOf, providers, isShared: true },
      )
      if (name !== 'orders') await keepLiveMark(start, trialCheck)
      started = { running, bus }
    })

    const token = config.services.afterSaleToken as string
    const { url } = await open(start, 'port', () =>
      openServicePort(() => started, token, { ...config.listen, clock, logger }),
    )
    const isReady = (): boolean =>
      name === 'reporting' ? started !== undefined : started?.running[name]?.isWriter === true
    const health = await open(start, 'health', () =>
      openHealth(config.process, {
        metrics,
        tokens: () => healthTokensOf(config.process, link?.tcp.secrets),
        isReady,
        status: () => ({ service: name, isReady: isReady() }),
      }),
    )
    const provider = name === 'orders' || name === 'reporting' ? undefined : providers[name]
    return { url, ...(provider && { provider }), ...(health && { healthUrl: health.url }) }
  })
  return { facts, stop }
}

async function openLink(start: StartService, options: RoleOptions<LoadedConfig<typeof ordersSections>>) {
  const { clock, config, logger } = options
  const nodes = stateNodesOf(config.link)
  const tcp: TcpOptions = (await start(keysService(() => followClusterKeys(config, options)))).inUse
  const cluster = await start({
    ...linkDeadlines(config.link),
    name: 'link',
    start: () =>
      connectCluster({
        nodes,
        dial: tcpDial(tcp),
        timing: createTiming(clock, config.process),
        instance: `orders.${randomBytes(4).toString('hex')}`,
        principal: ordersPrincipal,
        hold: config.upgrade.holdUpgrade,
        limits: { startTimeoutMs: config.link.stateWaitMs },
        fault: linkFault(logger, clock),
      }),
    stop: (cluster) => cluster.close(),
  })
  await start(floorService(cluster, options))
  return { cluster, tcp }
}

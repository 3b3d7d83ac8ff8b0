/**
 * `martillo monitor` runs a monitor, which reassigns the auctions of failed servers. Of several monitors, one
 * is active.
 *
 * The health port serves its page for operators, and `/status` as JSON. It stores nothing and serves no
 * clients. Running auctions continue without any monitor.
 *
 * Source: docs/internals/design.md, "Owners, the monitor, and fencing".
 */

import { randomBytes } from 'node:crypto'
import {
  countReassignments,
  measureMonitor,
  monitorLeaseMsDefault,
} from '../deployment/process/monitoring.ts'
import { defineRole, type RoleOptions } from '../deployment/process/role.ts'
import {
  createTiming,
  deadlines,
  healthTokensOf,
  linkDeadlines,
  linkFault,
  roleSection,
  secretSection,
  stateNodesOf,
  stateNodesSection,
  tlsSection,
  warnIfOpen,
} from '../deployment/process/settings.ts'
import { upgradeSection } from '../deployment/upgrade/settings.ts'
import { configSection, integer, type LoadedConfig, text } from '../lib/runtime/config.ts'
import { type StartService, startServices } from '../lib/runtime/services.ts'
import type { Address } from '../lib/wire/stream.ts'
import { refuseUnprotected, type TcpOptions, tcpDial, tcpListen } from '../lib/wire/tcp.ts'
import { type MonitorStatus, monitorPage, type RunningMonitor, startMonitor } from '../monitor/index.ts'
import { connectCluster, readClusterView } from '../state-cluster/index.ts'
import { followClusterKeys, keysService } from './wiring/cluster-keys.ts'
import { type Health, openHealth } from './wiring/health.ts'

const monitorSection = configSection('monitor', {
  host: { is: text().default('127.0.0.1'), doc: 'Address to listen on for server heartbeats' },
  port: {
    is: integer(0, 65_535).default(8080),
    doc: 'Port to listen on for server heartbeats; 0 picks a free one',
  },
  monitorId: { is: text().default('monitor'), doc: 'Name of this monitor in logs and pages' },
  monitorSilenceMs: {
    is: integer(150, 60_000).default(350),
    doc: 'A connected server that sends nothing for this long is considered dead',
  },
  monitorLeaseMs: {
    is: integer(300, 60_000).default(monitorLeaseMsDefault),
    doc: 'A standby monitor takes over after the active monitor has been silent for this long',
  },
})

const sections = {
  process: roleSection,
  monitor: monitorSection,
  link: stateNodesSection,
  secret: secretSection,
  tls: tlsSection,
  upgrade: upgradeSection,
}

/** A monitor that stops has only connections to close. */
const stopDeadlineMs = 10_000

export const monitorRole = defineRole({
  name: 'monitor',
  sections,
  logLevel: 'info',
  async start(options) {
    const { config, clock, logger } = options
    const nodes = stateNodesOf(config.link)
    const monitorId = `${config.monitor.monitorId}.${randomBytes(4).toString('hex')}`
    const { started, stop } = await startServices({ clock, logger }, async (start) => {
      const { inUse: tcp } = await start(keysService(() => followClusterKeys(config, options)))
      refuseUnprotected(config.monitor, tcp)
      warnIfOpen(logger, tcp)
      return await startParts(start, options, { nodes, tcp, monitorId })
    })
    const { host, port } = started.monitor.address
    const url = `tcp://${host}:${port}`
    const health = started.health && { healthUrl: started.health.url }
    return { facts: { url, monitorId, host, port, ...health }, stop }
  },
})

async function startParts(
  start: StartService,
  { config, clock, logger, logs, metrics }: RoleOptions<LoadedConfig<typeof sections>>,
  self: { readonly nodes: readonly Address[]; readonly tcp: TcpOptions; readonly monitorId: string },
): Promise<{ readonly monitor: RunningMonitor; readonly health: Health | undefined }> {
  const { host, port, monitorLeaseMs, monitorSilenceMs } = config.monitor
  const { nodes, tcp, monitorId } = self
  const limits = { startTimeoutMs: config.link.stateWaitMs, proposalTimeoutMs: monitorLeaseMs }
  const cluster = await start({
    ...linkDeadlines(config.link),
    stopDeadlineMs,
    name: 'link',
    start: () =>
      connectCluster({
        nodes,
        dial: tcpDial(tcp),
        timing: createTiming(clock, config.process),
        instance: monitorId,
        principal: `monitor:${config.monitor.monitorId}`,
        hold: config.upgrade.holdUpgrade,
        limits,
        fault: linkFault(logger, clock),
      }),
    stop: (cluster) => cluster.close(),
  })
  const monitor = await start({
    ...deadlines,
    stopDeadlineMs,
    name: 'monitor',
    start: () =>
      startMonitor({
        cluster,
        timing: createTiming(clock, config.process),
        logger,
        listen: tcpListen(tcp),
        address: { host, port },
        monitorId,
        name: config.monitor.monitorId,
        leaseMs: monitorLeaseMs,
        silenceMs: monitorSilenceMs,
        reassigned: countReassignments(metrics),
        failedOver: (failover) => cluster.announce({ failover }),
        fault: (error, where) => logger.error('monitor_failed', { where, error }),
      }),
    stop: (monitor) => monitor.stop(),
  })
  measureMonitor(metrics, () => monitor.status())
  async function readStatus(): Promise<MonitorStatus> {
    const view = await readClusterView(cluster, clock.nowMs())
    return { ...monitor.status(), ...(view && { view }) }
  }
  const health = await start({
    ...deadlines,
    stopDeadlineMs,
    name: 'page',
    start: () =>
      openHealth(config.process, {
        logFolder: logs.folder,
        metrics,
        tokens: () => healthTokensOf(config.process, tcp.secrets),
        isReady: () => cluster.status().ready,
        status: readStatus,
        page: async () => monitorPage(await readStatus(), clock.nowMs()),
      }),
    stop: async (health) => health?.close(),
  })
  return { monitor, health }
}

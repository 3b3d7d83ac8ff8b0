/** The separate roles of `martillo cluster`, with their secrets and settings, and the order in which they start and stop. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createTiming } from '../../deployment/process/settings.ts'
import { systemClock } from '../../lib/runtime/clock.ts'
import { newSecretText, parseSecrets } from '../../lib/wire/proof.ts'
import { tcpDial } from '../../lib/wire/tcp.ts'
import type { ClusterView } from '../../protocol/operating/cluster-view.ts'
import { connectCluster, type RemoteCluster, readClusterView } from '../../state-cluster/index.ts'
import {
  copyOperatorToken,
  type LocalCluster,
  type LocalClusterOptions,
  listTrialSettings,
  startAll,
  timeoutScaleDefault,
} from './local-cluster.ts'
import { ManagedProcess } from './managed-process.ts'
import { loopback } from './ports.ts'

interface DeploymentOptions extends LocalClusterOptions {
  /** Whether the nodes' usual ports belong to relays (links.ts). */
  readonly isRelayed: boolean
}

export class Deployment implements LocalCluster {
  readonly nodes: readonly ManagedProcess[]
  readonly servers: readonly ManagedProcess[]
  readonly monitors: readonly ManagedProcess[]
  readonly notifier: ManagedProcess
  readonly secretFile: string
  /** The value for `--state`. */
  readonly stateNodes: string
  readonly #options: DeploymentOptions
  readonly #env: NodeJS.ProcessEnv
  #link: RemoteCluster | undefined

  constructor(options: DeploymentOptions) {
    const { data, env, isRelayed, ports, url } = options
    this.#options = options
    mkdirSync(join(data, 'logs'), { recursive: true })
    this.secretFile = keepSecret(join(data, 'cluster.secret'))
    this.#env = {
      ...listTrialSettings(url),
      MARTILLO_PICTURES: join(data, 'pictures'),
      MARTILLO_LOG_DIR: join(data, 'logs'),
      MARTILLO_BACKUP_NODES: ports.nodeHealth.map((port) => `http://${loopback}:${port}`).join(','),
      MARTILLO_JWT_SECRET: readFileSync(keepSecret(join(data, 'jwt.secret')), 'utf8').trim(),
      ...env,
      MARTILLO_HOST: loopback,
      MARTILLO_CLUSTER_SECRET: undefined,
      MARTILLO_CLUSTER_SECRET_FILE: this.secretFile,
    }
    const members = ports.nodes.map((port, at) => `${at + 1}=${loopback}:${port}`).join(',')
    const listAddresses = (some: readonly number[]) => some.map((port) => `${loopback}:${port}`).join(',')
    this.stateNodes = listAddresses(ports.nodes)
    const state = ['--state', this.stateNodes]
    this.nodes = (isRelayed ? ports.relayedNodes : ports.nodes).map((port, at) => {
      const args = ['state', '--node-id', `${at + 1}`, '--members', members]
      return this.#define(`node-${at + 1}`, args, port, ports.nodeHealth[at])
    })
    this.servers = ports.servers.map((port, at) => {
      const name = `server-${at + 1}`
      const args = ['server', '--id', name, ...state, '--monitors', listAddresses(ports.monitors)]
      return this.#define(name, args, port)
    })
    this.monitors = ports.monitors.map((port, at) => {
      const name = `monitor-${at + 1}`
      return this.#define(name, ['monitor', '--id', name, ...state], port, ports.monitorPages[at])
    })
    this.notifier = this.#define('notifier', ['notifier', ...state], 0, ports.notifierHealth[0])
  }

  get all(): readonly ManagedProcess[] {
    return [...this.nodes, ...this.servers, ...this.monitors, this.notifier]
  }

  async start(): Promise<void> {
    const { data, ports } = this.#options
    await startAll(this.nodes)
    await startAll([...this.monitors, this.notifier, ...this.servers])
    copyOperatorToken(this.servers[0] as ManagedProcess, data)
    const timeoutScale = Number(this.#env['MARTILLO_TIMEOUT_SCALE']) || timeoutScaleDefault
    this.#link = await connectCluster({
      nodes: ports.nodes.map((port) => ({ host: loopback, port })),
      dial: tcpDial({ secrets: parseSecrets(readFileSync(this.secretFile, 'utf8')) }),
      timing: createTiming(systemClock, { timeoutScale }),
      instance: `cluster.${process.pid}`,
      principal: 'tool:cluster',
    })
  }

  async readView(): Promise<ClusterView | undefined> {
    return this.#link && (await readClusterView(this.#link, systemClock.nowMs()))
  }

  /** Stops the servers first, so that bidders are informed while the nodes still run. */
  async stop(): Promise<void> {
    await this.#link?.close()
    for (const tier of [[...this.servers, this.notifier], this.monitors, this.nodes])
      await Promise.all(tier.map((one) => one.stop()))
  }

  #define(name: string, args: readonly string[], port: number, healthPort?: number): ManagedProcess {
    const { command, data } = this.#options
    const dataDir = join(data, name)
    return new ManagedProcess({
      name,
      argv: [...command, ...args, ...(port === 0 ? [] : ['--port', `${port}`]), '--data', dataDir, '--json'],
      env: { ...this.#env, MARTILLO_HEALTH_PORT: healthPort?.toString() },
      logFile: join(data, 'logs', `${name}.log`),
      dataDir,
      address: loopback,
      port,
      ...(healthPort !== undefined && { healthPort }),
      hasOwnSignals: true,
      stopsWithParent: true,
    })
  }
}

function keepSecret(path: string): string {
  if (!existsSync(path)) writeFileSync(path, `${newSecretText()}\n`, { mode: 0o600 })
  return path
}

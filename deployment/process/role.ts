/**
 * Defines a role, which is one kind of Martillo process: its settings, its startup and its first output.
 *
 * Each role is declared with `defineRole` in its own file, and cmd/roles.ts lists the roles by command. A role
 * receives all its dependencies as arguments; only main.ts handles the environment, signals and exits.
 *
 * Source: ARCHITECTURE.md, "Processes".
 */

import { hostname } from 'node:os'
import type { Clock } from '../../lib/runtime/clock.ts'
import {
  type ConfigOf,
  type ConfigSections,
  type ConfigSources,
  type LoadedConfig,
  loadConfig,
} from '../../lib/runtime/config.ts'
import type { Logger, LogLevel } from '../../lib/runtime/logger.ts'
import type { Metrics } from '../../lib/runtime/metrics.ts'
import { isLoopback } from '../../lib/runtime/networks.ts'
import { OutsideCalls } from '../../lib/runtime/outside-calls.ts'
import type { StartProgress } from '../../state-cluster/index.ts'
import { warnOfLowDisk } from './disk-warning.ts'
import { type LogPlaces, logsSection, openLogs } from './logs.ts'

/** The dependencies that the process passes to every role. */
export interface RoleParts {
  readonly clock: Clock
  readonly metrics: Metrics
  readonly onProgress: (progress: StartProgress) => void
  /** Called after an unrecoverable failure. It must end the process. */
  readonly onFatal: (error: Error) => void
}

export interface RoleOptions<Config> extends RoleParts {
  readonly config: Config
  readonly logger: Logger
  readonly logs: LogPlaces
  readonly outside: OutsideCalls
}

/** The fields of the line that a role prints at startup. `url` is where the role listens. */
export type RoleFacts = Readonly<Record<string, unknown>> & { readonly url: string }

export interface RunningRole {
  readonly facts: RoleFacts
  /** Resolves with the errors of any parts that failed to stop. It never rejects. */
  stop(): Promise<readonly Error[]>
}

export interface Role {
  readonly sections: ConfigSections
  /** Loads the settings with every check that a start makes. Throws ConfigError. */
  loadConfig(sources: ConfigSources): LoadedConfig<ConfigSections>
  /** Loads the settings and starts the role. Rejects with ConfigError, or with the error of the service that failed to start. */
  start(sources: ConfigSources, parts: RoleParts): Promise<RunningRole>
  /** Formats the human-readable startup message. */
  greeting(facts: RoleFacts): string
}

export interface RoleDeclaration<All extends ConfigSections> {
  /** The role's name in log lines. */
  readonly name: string
  readonly sections: All
  /** The default log level. */
  readonly logLevel: LogLevel
  /** Checks what no single section can. Throws ConfigError. */
  readonly checkConfig?: (config: LoadedConfig<All>) => void
  readonly start: (options: RoleOptions<LoadedConfig<All>>, sources: ConfigSources) => Promise<RunningRole>
  /** Formats the startup message. Default: one line that lists the facts. */
  readonly greeting?: (facts: RoleFacts) => string
}

export function defineRole<const All extends ConfigSections>(declared: RoleDeclaration<All>): Role {
  const { name } = declared
  const sections = { ...declared.sections, logs: logsSection }

  function loadChecked(sources: ConfigSources): LoadedConfig<typeof sections> {
    const config = loadConfig(sections, sources)
    declared.checkConfig?.(config)
    return config
  }

  return {
    sections,
    loadConfig: loadChecked,
    greeting: declared.greeting ?? ((facts) => lineOf(name, facts)),
    async start(sources, parts) {
      const config = loadChecked(sources)
      const settings: CommonSettings = Object.assign({}, ...Object.values(config))
      const { dataDir, logLevel: level = declared.logLevel } = settings
      const outside = new OutsideCalls(parts.clock)
      const logs = await openLogs({
        ...parts,
        outside,
        config: settings,
        role: name,
        process: processName(name, settings),
        dataDir,
        level,
      })
      function onFatal(error: Error): void {
        logs.logger.error('process_crashed', { error })
        parts.onFatal(error)
      }
      const running = await declared.start(
        { ...parts, onFatal, outside, config, logger: logs.logger, logs: logs.places },
        sources,
      )
      logs.started()
      if (name === 'house' || name === 'server') warnOfHostPort(sources, settings, logs.logger)
      const endWarnings = dataDir === undefined ? undefined : warnOfLowDisk(dataDir, parts.clock, logs.logger)
      return { facts: running.facts, stop: () => running.stop().finally(endWarnings).finally(logs.close) }
    },
  }
}

/** Settings that the logs and warnings need, from whichever sections a role has. */
interface CommonSettings extends ConfigOf<typeof logsSection.settings> {
  readonly logLevel?: LogLevel
  readonly dataDir?: string
  readonly host?: string
  readonly port?: number
  readonly nodeId?: number
  readonly serverId?: string
  readonly monitorId?: string
}

/** A name such as `state-2`. Roles without an id are named after their machine. */
function processName(role: string, { monitorId, nodeId, serverId }: CommonSettings): string {
  if (role === 'house') return role
  const id = String(nodeId ?? serverId ?? monitorId ?? hostname())
  return id.startsWith(role) ? id : `${role}-${id}`
}

function lineOf(name: string, facts: RoleFacts): string {
  const words = Object.entries(facts).map(([fact, value]) => `${fact} ${value}`)
  return `martillo ${name}: ${words.join(', ')}\n`
}

/** Hosting platforms send requests to `PORT`. It is not a setting, because a site beside the server may use it too. */
function warnOfHostPort({ env }: ConfigSources, { host = '', port }: CommonSettings, logger: Logger): void {
  const { PORT: wanted = '' } = env
  if (!/^[1-9]\d*$/.test(wanted)) return

  const needed: string[] = []
  if (Number(wanted) !== port) needed.push(`MARTILLO_PORT=${wanted}`)
  if (isLoopback(host)) needed.push('MARTILLO_HOST=0.0.0.0')
  if (needed.length === 0) return

  const remedy = `PORT is ${wanted}, but the server listens elsewhere: on a hosting platform, set ${needed.join(' and ')}`
  logger.warn('host_port_unused', { host, port, remedy })
}

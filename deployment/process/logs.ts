/**
 * The logs of a process: standard error, rolling files and an OTLP collector.
 *
 * Invariant: a full disk, a paused terminal or a dead collector loses lines and delays nothing. Files are written only once the role has started,
 * so a refused start leaves its data folder untouched. Source: docs/operating/logs.md; docs/internals/spec.md LOG5, LOG8.
 */

import { join } from 'node:path'
import type { Clock } from '../../lib/runtime/clock.ts'
import { type ConfigOf, configSection, integer, isHttpUrl, list, text } from '../../lib/runtime/config.ts'
import { createLogger, type Logger, type LogLevel } from '../../lib/runtime/logger.ts'
import type { Metrics } from '../../lib/runtime/metrics.ts'
import { NoteLimit } from '../../lib/runtime/note-limit.ts'
import { watchOutputLoss } from '../../lib/runtime/output/server-output.ts'
import type { OutsideCalls } from '../../lib/runtime/outside-calls.ts'
import { RollingFile } from '../../lib/runtime/rolling-file.ts'
import { chooseOtlpProtocol, otlpProtocolSetting } from './otlp-protocol.ts'

export const logsSection = configSection('logs', {
  logDir: {
    is: text().optional(),
    scope: 'machine',
    doc: 'Folder for log files; several processes may share it. Default: logs/ in the data folder',
  },
  logMegabytesMax: {
    is: integer(0, 1_024).default(32),
    scope: 'machine',
    doc: "Disk space in megabytes for this process's log files; 0 turns log files off",
  },
  logPeers: {
    is: list(isHttpUrl, 'must be an http or https address').default([]),
    scope: 'machine',
    doc: 'Health ports (http://host:port) of other processes to include in log searches, separated by commas',
  },
  otlpProtocol: otlpProtocolSetting,
  otlpLogsProtocol: {
    is: text().optional(),
    env: 'OTEL_EXPORTER_OTLP_LOGS_PROTOCOL',
    scope: 'machine',
    doc: 'Overrides OTEL_EXPORTER_OTLP_PROTOCOL for logs',
  },
  otlpLogsEndpoint: {
    is: text().refine(isHttpUrl, 'must be an http or https address').optional(),
    env: 'OTEL_EXPORTER_OTLP_LOGS_ENDPOINT',
    takesLogin: true,
    scope: 'machine',
    doc: 'Full URL of an OTLP/HTTP logs endpoint, such as http://collector:4318/v1/logs. Default: logs are not exported',
  },
})

/** Where logs can be searched. */
export interface LogPlaces {
  readonly folder: string
  readonly peers: readonly string[]
}

interface LogOptions {
  readonly config: ConfigOf<typeof logsSection.settings>
  readonly role: string
  /** The process name, which is unique within a deployment. */
  readonly process: string
  /** A role without a data directory writes log files only if `logDir` is set. */
  readonly dataDir: string | undefined
  /** The minimum level for standard error. */
  readonly level: LogLevel
  readonly clock: Clock
  readonly metrics: Metrics
  readonly outside?: OutsideCalls | undefined
}

interface Logs {
  readonly logger: Logger
  readonly places: LogPlaces
  /** Begins to write files, starting with the lines so far. */
  started(): void
  close(): Promise<void>
}

const startLinesMax = 1_000

const destinations = ['file', 'otlp', 'stdout', 'stderr'] as const

export const logFailuresMetric = {
  name: 'martillo_log_write_failures_total',
  help: 'Times that log lines were lost, by destination.',
  labels: { to: destinations },
}

export async function openLogs(options: LogOptions): Promise<Logs> {
  const { clock, config, dataDir, level, metrics, process, role } = options
  const { logDir: folder = join(dataDir ?? '.', 'logs'), logMegabytesMax, otlpLogsEndpoint: url } = config
  const failures = metrics.counter(logFailuresMetric)
  const notes = new NoteLimit({ clock, everyMs: 600_000, kindsMax: destinations.length })
  const lost = (to: (typeof destinations)[number]) => (error: Error | undefined) => {
    failures.add(1, { to })
    if (notes.pass(to) !== undefined) logger.warn('log_lines_lost', { to, reason: error?.message })
  }
  const bytesMax = (config.logDir ?? dataDir) === undefined ? 0 : logMegabytesMax * 1_000_000
  const own = join(folder, process.replace(/[^\w.@-]/g, '_'))
  const file =
    bytesMax === 0 ? undefined : new RollingFile({ folder: own, bytesMax, clock, onFault: lost('file') })
  const { protocol, warning } = chooseOtlpProtocol(config.otlpLogsProtocol ?? config.otlpProtocol)
  const collector =
    url === undefined
      ? undefined
      : (await import('../../lib/runtime/otlp.ts')).otlpLogs({
          url,
          protocol,
          service: role,
          process,
          onSent: () => options.outside?.note('log collector', undefined),
          onLost(error) {
            options.outside?.note('log collector', error ?? 'it gave no reason')
            lost('otlp')(error)
          },
        })
  let early: string[] | undefined = []
  const write = (line: string): void => {
    collector?.write(line)
    if (early === undefined) file?.write(line.trimEnd())
    else if (early.length < startLinesMax) early.push(line.trimEnd())
  }
  const logger: Logger = createLogger({ level, role, copy: { write } })
  if (collector !== undefined && warning !== undefined) logger.warn('otlp_protocol_unsupported', warning)
  const unwatchOutput = watchOutputLoss((stream, error) => lost(stream)(error))

  // Standard error gets the cause too, but its reader may be paused.
  const logCrash = (error: unknown): void => logger.error('process_crashed', { error })
  const flushFile = (): void => file?.flushNow()
  return {
    logger,
    places: { folder, peers: config.logPeers },
    started() {
      for (const line of early ?? []) file?.write(line)
      early = undefined
      // The flush goes first, because it would recreate a folder that another exit handler has deleted.
      globalThis.process.on('uncaughtExceptionMonitor', logCrash).prependListener('exit', flushFile)
    },
    async close() {
      unwatchOutput()
      globalThis.process.off('uncaughtExceptionMonitor', logCrash).off('exit', flushFile)
      await Promise.all([file?.close(), collector?.close()])
    },
  }
}

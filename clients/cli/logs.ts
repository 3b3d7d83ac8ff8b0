/**
 * `martillo logs`: prints the log lines of all processes in a deployment, in time order.
 *
 * Each line is printed once. If the result is incomplete, a warning goes to standard error. Source:
 * docs/operating/logs.md.
 */
import { type Command, Option } from 'commander'
import { sleep, systemClock } from '../../lib/runtime/clock.ts'
import type { HttpQueryOf } from '../../protocol/http/http-queries.ts'
import { pageLimitMax } from '../../protocol/limits.ts'
import type { LogLinesBody } from '../../protocol/operating/reports.ts'
import { apiOf } from '../core/api/index.ts'
import { type Io, note, printJson, printLine } from './io.ts'
import { momentOf } from './report-options.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { readDuration, readInteger } from './values.ts'

interface LogsOptions
  extends TargetOptions,
    Pick<HttpQueryOf<'logLines'>, 'level' | 'request' | 'role' | 'text'> {
  readonly since?: string
  readonly until?: string
  readonly limit: string
  readonly follow?: true
}

const pollMs = 1_000

export function registerLogsVerb(program: Command, io: Io): void {
  withTargetOptions(
    program
      .command('logs')
      .description('search the logs of all server processes')
      .option('--since <time>', 'start of the time range, e.g. 10m (ago) or 2026-11-20T18:00:00Z')
      .option('--until <time>', 'end of the time range, in the same format as --since')
      .option('--request <id>', 'follow one request across all processes, by request id or trace id')
      .addOption(
        new Option('--level <level>', 'minimum log level').choices(['debug', 'info', 'warn', 'error']),
      )
      .option('--role <role>', 'e.g. server, state, notifier or after-sale')
      .option('--text <text>', 'only lines that contain this text')
      .option('--limit <count>', `number of most recent lines to show, at most ${pageLimitMax}`, '200')
      .option('--follow', 'keep printing new lines'),
  )
    .addHelpText(
      'after',
      '\nExamples:\n  $ martillo logs --since 1h --level warn\n  $ martillo logs --request ID',
    )
    .action((options: LogsOptions) => logs(options, io))
}

const timeOf = (text: string): number =>
  /^\d{4}-/.test(text) ? momentOf(text) : Math.max(0, Date.now() - readDuration(text))

function lineText({ event, level, process, role, time, ...facts }: LogLinesBody['lines'][number]): string {
  const fields = Object.entries(facts).map(([name, value]) => `${name}=${JSON.stringify(value)}`)
  return [
    time,
    level.padEnd(5),
    process.startsWith(role) ? process : `${process}/${role}`,
    event,
    ...fields,
  ].join(' ')
}

function queryOf({ level, limit, request, role, since, text, until }: LogsOptions): HttpQueryOf<'logLines'> {
  return {
    limit: readInteger('--limit', limit, 1, pageLimitMax),
    ...(since && { since: timeOf(since) }),
    ...(until && { until: timeOf(until) }),
    ...(level && { level }),
    ...(request && { request }),
    ...(role && { role }),
    ...(text && { text }),
  }
}

async function logs(options: LogsOptions, io: Io): Promise<void> {
  const query = queryOf(options)
  const target = new Target(options, io)
  const http = target.http(
    await target.requireManagingToken(),
    options.follow ? { unreachableRepeatsMax: 10 } : {},
  )
  const seen = new Set<string>()
  const isNew = (value: object): boolean => seen.size < seen.add(JSON.stringify(value)).size
  do {
    const { isTruncated, lines, unreachable } = await apiOf(http).searchLogs({ query })
    const fresh = lines.filter((line) => !seen.has(JSON.stringify(line)))
    if (isTruncated && fresh.length === lines.length)
      note(io, 'earlier lines were omitted: raise --limit, or use --until')
    for (const { process, reason } of unreachable.filter(isNew))
      note(io, `no logs from ${process}: ${reason}`)
    for (const line of fresh) {
      seen.add(JSON.stringify(line))
      if (target.isJson) printJson(io, line)
      else printLine(io, lineText(line))
    }
    for (const old of [...seen].slice(0, -4 * pageLimitMax)) seen.delete(old)
    if (options.follow) await sleep(systemClock, pollMs, io.signal)
  } while (options.follow && !io.signal.aborted)
}

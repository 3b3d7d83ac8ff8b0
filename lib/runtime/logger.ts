/**
 * Structured logging, with one JSON object per line. No other file imports pino.
 *
 * The message is a stable event name, and the details are fields. Each `main.ts` builds one logger and passes
 * it down; pure code does not log. Fields named in `redactedFields` are masked, and so is the login of any address.
 *
 * Source: docs/internals/style.md, "Configuration, logs, metrics".
 */
import pino from 'pino'
import { maskLogins } from './address-logins.ts'

export const logLevels = ['debug', 'info', 'warn', 'error', 'silent'] as const
export type LogLevel = (typeof logLevels)[number]

export type LogFacts = Readonly<Record<string, unknown>>

export interface Logger {
  /** Details for developers. */
  debug(event: string, facts?: LogFacts): void
  /** Events that an operator wants in a timeline. Never log a line per bid. */
  info(event: string, facts?: LogFacts): void
  /** The system still works, but someone should take a look. */
  warn(event: string, facts?: LogFacts): void
  /** A requested operation failed. Put the `Error` in `facts.error`. */
  error(event: string, facts?: LogFacts): void
  /** A logger that adds these facts to each line. */
  child(facts: LogFacts): Logger
}

export interface LogDestination {
  write(line: string): void
}

/** Fields that are replaced by `[secret]`, at the top level of the facts and one level below. */
export const redactedFields = [
  'token',
  'authorization',
  'secret',
  'password',
  'reserve',
  'maxBid',
  'amount',
  'signature',
] as const

const redactedPaths = redactedFields.flatMap((field) => [field, `*.${field}`])

/**
 * A logger for a process or a role in it. Lines go to `destination` (default: standard error, so that standard
 * output stays free for what a command prints). A server buffers that stream, in output/server-output.ts.
 */
export function createLogger(options: {
  readonly level: LogLevel
  readonly role: string
  readonly destination?: LogDestination
  /** Also gets the lines, from `info` up even if `level` is higher. */
  readonly copy?: LogDestination
}): Logger {
  const { copy, destination = process.stderr, level } = options
  const copyLevel = level === 'debug' ? 'debug' : 'info'
  const own = level === 'silent' ? [] : [{ level, stream: destination }]
  const base = pino(
    {
      level: copy === undefined ? level : copyLevel,
      base: null,
      messageKey: 'event',
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
      redact: { paths: redactedPaths, censor: '[secret]' },
      hooks: { streamWrite: maskLogins },
      serializers: { error: pino.stdSerializers.err },
    },
    copy === undefined ? destination : pino.multistream([...own, { level: copyLevel, stream: copy }]),
  )
  return wrap(base, { role: options.role })
}

/** Drops every line. */
export const silentLogger: Logger = {
  debug() {},
  info() {},
  warn() {},
  error() {},
  child: () => silentLogger,
}

/** Keys that pino writes itself. A fact with one of these names gets a trailing underscore. */
const reservedKeys = new Set(['level', 'time', 'event'])

function mergeFacts(inherited: LogFacts, facts: LogFacts = {}): LogFacts {
  const merged = { ...inherited }
  for (const [key, value] of Object.entries(facts))
    if (value !== undefined) merged[reservedKeys.has(key) ? `${key}_` : key] = value
  return merged
}

/** Facts are merged here because pino's own child loggers write a repeated key twice. */
function wrap(base: pino.Logger, inherited: LogFacts): Logger {
  const writeAt = (level: pino.Level) => (event: string, facts?: LogFacts) => {
    if (base.isLevelEnabled(level)) base[level](mergeFacts(inherited, facts), event)
  }
  return {
    debug: writeAt('debug'),
    info: writeAt('info'),
    warn: writeAt('warn'),
    error: writeAt('error'),
    child: (facts) => wrap(base, mergeFacts(inherited, facts)),
  }
}

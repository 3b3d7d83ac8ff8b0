/**
 * The parts of the process that commands may use: output streams, environment and stop signal.
 *
 * Commands never access the process directly or exit it; `run` returns the exit code. Output is sanitised, so
 * that text from a server, a file or an argument cannot control the terminal (docs/internals/spec.md CLI40).
 */
import { withHiddenReplaced } from '../../protocol/values/visible-text.ts'

export interface Output {
  write(text: string): unknown
  /** True for a terminal, where progress is redrawn on one line. */
  readonly isTTY?: boolean
  /** Size of the terminal. */
  readonly columns?: number
  readonly rows?: number
}

export interface Io {
  readonly stdout: Output
  readonly stderr: Output
  readonly env: Readonly<Record<string, string | undefined>>
  /** Aborted by Ctrl-C: `watch` and `rehearse` finish and report. */
  readonly signal: AbortSignal
  /** Asks a question and resolves with the typed line. Absent unless a person is at a terminal. */
  readonly prompt?: (question: string) => Promise<string>
  /**
   * A long job calls this to lower its priority, so that it does not slow down a server on the same machine.
   */
  readonly runInBackground?: () => void
}

/**
 * Makes text safe for a terminal, by replacing control and invisible characters other than newline and tab.
 */
export function inert(text: string): string {
  return withHiddenReplaced(text, () => '\uFFFD', '\n\t')
}

/**
 * Prints one line of JSON. Control and invisible characters are escaped, which does not change the parsed
 * value.
 */
export function printJson(io: Io, value: unknown): void {
  io.stdout.write(`${withHiddenReplaced(JSON.stringify(value), escaped)}\n`)
}

function escaped(point: string): string {
  const units = Array.from({ length: point.length }, (_unit, at) => point.charCodeAt(at))
  return units.map((unit) => `\\u${unit.toString(16).padStart(4, '0')}`).join('')
}

export function printLine(io: Io, text: string): void {
  io.stdout.write(`${inert(text)}\n`)
}

/** Prints a status message to standard error, so that it stays out of piped output. */
export function note(io: Io, text: string): void {
  io.stderr.write(`${inert(text)}\n`)
}

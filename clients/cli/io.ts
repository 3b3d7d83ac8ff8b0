/**
 * The parts of the process that verbs may use: streams, environment, stop signal.
 * Invariant: no verb reads the process itself or ends it; its exit code is a return value. Nothing that others wrote
 * drives the terminal, whether a house, a file or an argument brought it (docs/reference/spec.md CLI40).
 */
import { withHiddenReplaced } from '../../protocol/visible-text.ts'

export interface Output {
  write(text: string): unknown
  /** Whether it is a terminal: then progress overwrites its line. */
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
  /** Called by a long job that should leave the machine to a house. */
  readonly runInBackground?: () => void
}

/** Readable text for a terminal: nothing in it is hidden, and nothing drives the terminal. */
export function inert(text: string): string {
  return withHiddenReplaced(text, () => '\uFFFD', '\n\t')
}

/** One line of machine-readable output. Hidden characters are escaped, which says the same to a reader of JSON. */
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

/** A remark about the run, to standard error, never to the output. */
export function note(io: Io, text: string): void {
  io.stderr.write(`${inert(text)}\n`)
}

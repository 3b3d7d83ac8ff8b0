/**
 * The interface through which commands use their process, and the mapping from errors to exit codes.
 *
 * A failure that a user can cause prints one line that says what to do, and has a documented exit code. Only
 * a bug prints a stack trace.
 * Source: docs/reference/protocol.md, "Command line".
 */
import { CliFailure, exitCodes, type Io } from '../../clients/cli/index.ts'

export interface Shell {
  readonly io: Io
  /** Marks the process as a server, which its output can neither block nor end. Lines may be lost instead. */
  becomeServer(role: string): void
  /** Marks the role as started. From now on a signal triggers a graceful stop, not an immediate exit. */
  serving(): void
  /** Sets a variable in `io.env`. */
  setEnv(name: string, value: string): void
  /** The file and line of each variable that `--config` has set. */
  readonly origins: Map<string, string>
  /** Exits without running any more work. A slow reader of a server's output gets half a second. */
  exit(code: number): never
}

interface JsonOption {
  readonly json?: true
}

/** Prints one line of output: `facts` as JSON with `--json`, and otherwise `text`. */
export function print({ io }: Shell, options: JsonOption, line: { text: string; facts: object }): void {
  io.stdout.write(`${options.json === true ? JSON.stringify(line.facts) : line.text}\n`)
}

/** Runs `work`, and converts its expected errors into `CliFailure`. */
export async function asFailures<Value>(work: () => Promise<Value>): Promise<Value> {
  try {
    return await work()
  } catch (error) {
    const { name, code, message } = error as { name?: string; code?: string; message?: string }
    if (error instanceof CliFailure) throw error
    if (name === 'ConfigError') throw new CliFailure(exitCodes.usage, String(message).split('\n').join('; '))
    if (typeof code === 'string') throw new CliFailure(exitCodes.refused, String(message), { code })
    throw error
  }
}

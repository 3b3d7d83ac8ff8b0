/**
 * Runs commands in the test's process and captures their output. Each command gets its own streams,
 * environment and stop signal.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { run } from '../run.ts'

export interface Ran {
  readonly code: number
  readonly stdout: string
  readonly stderr: string
}

/** A command that is still running. */
export interface Running {
  readonly ended: Promise<Ran>
  stdout(): string
  stderr(): string
  /** Simulates Ctrl-C. */
  interrupt(): void
}

export function startVerb(
  argv: readonly string[],
  env: Readonly<Record<string, string>> = {},
  prompt?: (question: string) => Promise<string>,
): Running {
  let stdout = ''
  let stderr = ''
  const stopping = new AbortController()
  const io = {
    stdout: { write: (text: string) => (stdout += text) },
    stderr: { write: (text: string) => (stderr += text) },
    env: { XDG_CONFIG_HOME: process.env['XDG_CONFIG_HOME'], ...env },
    signal: stopping.signal,
    ...(prompt && { prompt }),
  }
  return {
    ended: run(argv, io, '1.2.3').then((code) => ({ code, stdout, stderr })),
    stdout: () => stdout,
    stderr: () => stderr,
    interrupt: () => stopping.abort(),
  }
}

export function temporaryFolder(): { readonly path: string; remove(): void } {
  const path = mkdtempSync(join(tmpdir(), 'martillo-cli-'))
  return { path, remove: () => rmSync(path, { recursive: true, force: true }) }
}

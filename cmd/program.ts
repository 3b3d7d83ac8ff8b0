/**
 * The process of the `martillo` command: its output, its signals and its exit.
 *
 * Client commands come from clients/cli, and the commands that run roles from commands.ts. No other file in the
 * process reads the environment, handles signals or decides to exit.
 *
 * Exit codes: 0 done, 1 refused or failed, 2 wrong usage, 3 no server responds. A signal that arrives during
 * startup, or a second SIGINT or SIGTERM, exits with 128 plus the signal's number.
 *
 * Source: docs/reference/protocol.md, "Command line".
 */

import { constants } from 'node:os'
import { isatty } from 'node:tty'
import { inspect } from 'node:util'
import { exitCodes, run } from '../clients/cli/index.ts'
import { readVersion } from '../deployment/process/installation.ts'
import { listServiceLinks } from '../deployment/process/service-links.ts'
import { runInBackground } from '../lib/runtime/background.ts'
import { limitHeapGrowth } from '../lib/runtime/heap-growth.ts'
import { keepNextTickFast } from '../lib/runtime/next-tick.ts'
import { bufferOutput, exitWithError, flushOutput } from '../lib/runtime/output/server-output.ts'
import { ProcessOutput } from '../lib/runtime/process-output.ts'
import type { Shell } from './admin/shell.ts'
import { createServerModule } from './command-module.ts'
import { roleNames } from './roles.ts'

// Removed here, so that no command or child process takes them for settings.
for (const name of listServiceLinks(process.env)) delete process.env[name]

keepNextTickFast()

const argv = process.argv.slice(2)
const stopping = new AbortController()
/** Whether the command handles a signal itself. A role that is still starting exits immediately. */
let stopsItself = !(roleNames as readonly string[]).includes(argv[0] ?? '')
let hasStopSignal = false
let isExiting = false
let hasLostOutput = false

const stdout = new ProcessOutput(process.stdout, (error) => {
  // A reader that has seen enough (`| head`) is no error.
  if (error.code !== 'EPIPE') {
    hasLostOutput = true
    stderr.write(`martillo: cannot write to standard output: ${error.message}\n`)
  }
  // A command that is about to fail gets the chance to set its own exit code.
  setImmediate(() => void exitAfterFlush(exitCodes.done))
})
const stderr = new ProcessOutput(process.stderr, (error) => {
  if (error.code !== 'EPIPE') hasLostOutput = true
})

/** Exits once all output is written. The first call decides the exit code, but a lost result is never a success. */
async function exitAfterFlush(code: number): Promise<void> {
  if (isExiting) return
  isExiting = true
  stopsItself = false
  await flushOutput()
  await stdout.flush()
  await stderr.flush()
  process.exit(code === exitCodes.done && hasLostOutput ? exitCodes.refused : code)
}

/** The terminal edits the line itself, so Ctrl-C stays a signal. That, or the end of the input, gives an empty answer. */
async function prompt(question: string): Promise<string> {
  const { createInterface } = await import('node:readline')
  if (process.stdin.readableEnded) return ''

  stderr.write(question)
  const lines = createInterface({ input: process.stdin, terminal: false, signal: stopping.signal })
  const answer = await new Promise<string>((resolve) => {
    lines.once('line', resolve).once('close', () => resolve(''))
  })
  lines.close()
  return answer
}

/** A server stops with its terminal. Without one it goes on, as `nohup` intends: Node resets what `nohup` has set. */
function handleHangUps(): void {
  const hasTerminal = isatty(1) || isatty(2)
  process.on('SIGHUP', () => {
    // A terminal that closes sends several, through the shell and the kernel.
    if (!hasTerminal || stopping.signal.aborted) return
    if (!stopsItself) process.exit(128 + constants.signals.SIGHUP)
    stopping.abort()
  })
}

const shell: Shell = {
  io: {
    stdout,
    stderr,
    env: process.env,
    signal: stopping.signal,
    runInBackground,
    ...([0, 1, 2].every(isatty) && { prompt }),
  },
  becomeServer(role) {
    bufferOutput(role)
    handleHangUps()
    // A role must not keep running after a bug.
    if (!stopsItself) process.on('uncaughtException', exitWithError)
  },
  serving() {
    stopsItself = true
    // Only these roles serve crowds. In a state node, more collections would add to the cost of a bid.
    if (argv[0] === 'start' || argv[0] === 'server') limitHeapGrowth()
  },
  setEnv(name, value) {
    process.env[name] = value
  },
  origins: new Map(),
  exit: (code) => process.exit(code),
}

for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.on(signal, () => {
    if (hasStopSignal || !stopsItself) process.exit(128 + constants.signals[signal])
    hasStopSignal = true
    stopping.abort()
  })
}
// A child of `martillo cluster` must not outlive it. Its peers are leaving too, so there is nothing to hand over.
if (process.env['STOPS_WITH_PARENT'] === '1') {
  process.on('disconnect', () => process.exit(exitCodes.refused))
  if (!process.connected) process.exit(exitCodes.refused)
}
// A client command reports a bug after the output so far.
if (stopsItself)
  process.on('uncaughtException', (error) => {
    stderr.write(`${inspect(error)}\n`)
    hasLostOutput = true
    stopping.abort()
    void exitAfterFlush(exitCodes.refused)
  })

/**
 * Node's `fetch` may never settle if a proxy closes a new connection immediately. The command then has nothing left to wait
 * for, and Node would exit with 0 and no message.
 */
function reportLostConnection(): void {
  stderr.write('martillo: the connection was closed without a response: check that the server is running\n')
  void exitAfterFlush(exitCodes.unreachable)
}

export async function runProgram(): Promise<void> {
  process.once('beforeExit', reportLostConnection)
  const exitCode = await run(argv, shell.io, readVersion(), [createServerModule(shell)])
  process.off('beforeExit', reportLostConnection)
  await exitAfterFlush(exitCode)
}

/**
 * The checks that a mutant must pass to survive, quickest first: unit tests, types, the Raft fuzzer and the
 * simulator.
 *
 * A mutant is killed by the first check that fails, or that takes several times longer than usual. Unit tests
 * run in a long-lived process (test-server.ts), because starting Vitest takes longer than most tests. Every
 * other check runs in its own process, which is killed with its children afterwards.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { existsSync, readdirSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'

export interface Check {
  readonly name: string
  /** Test files or folders, for a check that runs tests. */
  readonly tests?: readonly string[]
  /** Node.js arguments, for a check that runs a process. */
  readonly args?: readonly string[]
}

export type Outcome = 'passed' | 'failed' | 'timed out'

/** Asks the test server to run `tests`, after reloading the file `changed`. */
export interface TestRequest {
  readonly changed: string
  readonly tests: readonly string[]
}

/** From the test server. */
export interface TestAnswer {
  readonly hasPassed: boolean
}

/** Finds the unit tests closest to a file. For Raft this excludes the fuzzer, which is a separate check. */
function nearestTests(root: string, file: string): readonly string[] {
  const folder = dirname(file)
  const own = join(folder, `${basename(file, '.ts')}.test.ts`)
  if (!folder.endsWith('raft')) return existsSync(join(root, own)) ? [own] : [folder]
  const names = readdirSync(join(root, folder)).filter((name) => name.endsWith('.test.ts'))
  return [...names.map((name) => join(folder, name)), join(folder, 'scenario')]
}

/** The checks of one file, the quickest first. */
export function checksOf(root: string, file: string): readonly Check[] {
  const driver = ['scripts/fuzz/raft-fuzz.ts']
  // Only what the changed file can reach is checked again.
  const incremental = ['--incremental', '--tsBuildInfoFile', 'types.tsbuildinfo']
  return [
    { name: 'nearest tests', tests: nearestTests(root, file) },
    { name: 'types', args: ['node_modules/typescript/bin/tsc', '--noEmit', '-p', '.', ...incremental] },
    { name: 'driver', args: [...driver, '--seed', '1', '--steps', '20000'] },
    { name: 'driver, long', args: [...driver, '--seed', '2', '--steps', '150000'] },
    {
      name: 'simulator',
      args: ['scripts/fuzz/sim.ts', '--seeds', '3', '--minutes', '1'],
    },
    { name: 'unit tests', tests: ['state-cluster/raft', 'state-cluster/replica', 'state-cluster/storage'] },
  ]
}

/** Runs checks in one copy of the project. Their output is discarded; apply a mutant by hand to see it. */
export class Checker {
  readonly #root: string
  #server: ChildProcess | undefined

  constructor(root: string) {
    this.#root = root
  }

  /** `changed` is the path of the file that has changed since the last check. */
  run({ tests, args }: Check, changed: string, timeoutMs: number): Promise<Outcome> {
    return tests === undefined
      ? this.#runAlone(args ?? [], timeoutMs)
      : this.#ask({ tests, changed }, timeoutMs)
  }

  /** Stops the test server. */
  close(): void {
    if (this.#server !== undefined) killGroup(this.#server)
    this.#server = undefined
  }

  #runAlone(args: readonly string[], timeoutMs: number): Promise<Outcome> {
    return new Promise((resolve) => {
      const child = this.#spawn(args)
      const timer = setTimeout(() => {
        killGroup(child)
        resolve('timed out')
      }, timeoutMs)
      child.once('exit', (code) => {
        clearTimeout(timer)
        killGroup(child)
        resolve(code === 0 ? 'passed' : 'failed')
      })
    })
  }

  #ask(request: TestRequest, timeoutMs: number): Promise<Outcome> {
    this.#server ??= this.#spawn(['scripts/mutants/test-server.ts'])
    const server = this.#server
    return new Promise((resolve) => {
      const end = (outcome: Outcome, isOver: boolean): void => {
        clearTimeout(timer)
        server.off('message', answered).off('exit', ended)
        if (isOver) this.close()
        resolve(outcome)
      }
      const answered = (answer: unknown): void =>
        end((answer as TestAnswer).hasPassed ? 'passed' : 'failed', false)
      // A mutant that crashes the test server counts as killed.
      const ended = (): void => end('failed', true)
      const timer = setTimeout(() => end('timed out', true), timeoutMs)
      server.once('message', answered).once('exit', ended)
      server.send(request)
    })
  }

  /**
   * Spawns in a new process group, so that its children can be killed too. Temporary files go into the copy
   * and are deleted with it.
   */
  #spawn(args: readonly string[]): ChildProcess {
    return spawn(process.execPath, args, {
      cwd: this.#root,
      env: { ...process.env, TMPDIR: this.#root },
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      detached: true,
    })
  }
}

function killGroup({ pid }: ChildProcess): void {
  try {
    if (pid !== undefined) process.kill(-pid, 'SIGKILL')
  } catch {
    // The group has ended by itself.
  }
}

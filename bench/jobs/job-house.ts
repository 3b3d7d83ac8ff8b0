/** A server for one job, and the cost of the programs that the job runs against it. Needs Linux. */
import { execFileSync, spawn } from 'node:child_process'
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { listProcessTree } from '../../tests/support/process-tree.ts'
import { builtMain, collect, type House, root, succeeded } from '../../tests/support/processes.ts'
import { python } from '../../tests/support/python.ts'
import { Api } from '../old-house/api.ts'
import { cpuMsOf, readExitedChildrenMs, readPeakBytes } from '../usage.ts'

const sampleEveryMs = 20
/** A server counts as idle once it uses no more than `idleCpuMsMax` in this time. */
const idleForMs = 400
const idleCpuMsMax = 10

export interface ProgramCost {
  readonly cpuMs: number
  /** What the server used meanwhile. */
  readonly serverCpuMs: number
  readonly peakBytes: number
  readonly stdout: string
}

export const addServerCpu = ({ cpuMs, serverCpuMs }: ProgramCost): number => cpuMs + serverCpuMs

export class JobHouse {
  readonly server: House
  readonly api: Api
  readonly #folder: string

  /** Programs run in `folder`. */
  constructor(server: House, folder: string) {
    this.server = server
    this.api = new Api(server)
    this.#folder = folder
  }

  readServerCpuMs(): number {
    const ms = cpuMsOf(listProcessTree(this.server.process.pid as number))
    if (ms === undefined) throw new Error('this system does not report the CPU time of a process')
    return ms
  }

  /** Returns the server's CPU time for `work`, including what it goes on to do in the background. */
  async measureServer(work: () => Promise<unknown>): Promise<number> {
    const earlierMs = await this.waitUntilIdle()
    await work()
    return (await this.waitUntilIdle()) - earlierMs
  }

  /** Resolves with the CPU time that the server has used by then. */
  async waitUntilIdle(): Promise<number> {
    for (;;) {
      const earlierMs = this.readServerCpuMs()
      await sleep(idleForMs)
      const ms = this.readServerCpuMs()
      if (ms - earlierMs <= idleCpuMsMax) return ms
    }
  }

  /** Runs a JavaScript module, which finds `args` in `process.argv.slice(1)`. */
  runScript(source: string, args: readonly string[], env?: NodeJS.ProcessEnv): Promise<ProgramCost> {
    return this.runProgram(process.execPath, ['--input-type=module', '--eval', source, '--', ...args], env)
  }

  /** Runs a Python program that can import the client, which is copied and compiled as pip would do. */
  runPython(source: string, args: readonly string[], env?: NodeJS.ProcessEnv): Promise<ProgramCost> {
    const packages = join(this.#folder, 'python')
    cpSync(join(root, 'clients/python/src'), packages, { recursive: true })
    execFileSync(python, ['-m', 'compileall', '-q', packages])
    return this.runProgram(python, ['-c', source, ...args], { PYTHONPATH: packages, ...env })
  }

  /** Runs `martillo ARGS` as the operator. */
  runCommand(...args: readonly string[]): Promise<ProgramCost> {
    return this.runProgram(process.execPath, [builtMain(), ...args])
  }

  /** Rejects unless the program exits with 0. Run one at a time, or their CPU times mix. */
  async runProgram(
    program: string,
    args: readonly string[],
    env: NodeJS.ProcessEnv = {},
  ): Promise<ProgramCost> {
    const earlierMs = readExitedChildrenMs()
    const earlierServerMs = this.readServerCpuMs()
    const child = spawn(program, args, {
      cwd: this.#folder,
      env: {
        ...process.env,
        // It slows down every start of Node.js.
        NODE_EXTRA_CA_CERTS: undefined,
        MARTILLO_URL: this.server.url,
        MARTILLO_TOKEN: this.api.operatorToken,
        XDG_CONFIG_HOME: join(this.#folder, 'config'),
        ...env,
      },
    })

    let peakBytes = 0
    const sampler = setInterval(() => {
      peakBytes = Math.max(peakBytes, readPeakBytes(child.pid))
    }, sampleEveryMs)
    const { stdout } = succeeded(await collect(child).exit.finally(() => clearInterval(sampler)))
    const cpuMs = readExitedChildrenMs() - earlierMs
    return { cpuMs, serverCpuMs: this.readServerCpuMs() - earlierServerMs, peakBytes, stdout }
  }
}

/** A server for one job, and the cost of the programs that the job runs against it. Needs Linux. */
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { listProcessTree } from '../../tests/support/process-tree.ts'
import { builtMain, collect, type House, succeeded } from '../../tests/support/processes.ts'
import { Api } from '../old-house/api.ts'
import { cpuMsOf, readExitedChildrenMs, readPeakBytes } from '../usage.ts'

const sampleEveryMs = 20

export interface ProgramCost {
  readonly cpuMs: number
  /** What the server used meanwhile. */
  readonly serverCpuMs: number
  readonly peakBytes: number
  readonly stdout: string
}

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

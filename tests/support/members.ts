/** Runs members of a cluster as real processes on loopback. Call `close` at the end of the test. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { MembersBody } from '../../protocol/operating/members.ts'
import {
  call,
  type Exit,
  freePort,
  type House,
  localEnv,
  martillo,
  removeFolder,
  startHouse,
  temporaryFolder,
  until,
} from './processes.ts'

export interface StartOptions {
  readonly args?: readonly string[]
  readonly env?: NodeJS.ProcessEnv
  /** Another build's entry point, for `start`. */
  readonly main?: string
}

/** One machine. Its ports and folder outlast its process, and a test may change them between starts. */
export class Machine {
  /** `host:port` of its member port. Without it, the machine starts as a single server. */
  address: string | undefined
  dataDir: string
  readonly port: number
  readonly #env: NodeJS.ProcessEnv
  #house: House | undefined

  constructor(
    dataDir: string,
    ports: { readonly http: number; readonly member: number },
    env: NodeJS.ProcessEnv,
  ) {
    this.dataDir = dataDir
    this.port = ports.http
    this.address = `127.0.0.1:${ports.member}`
    this.#env = env
  }

  get url(): string {
    return `http://127.0.0.1:${this.port}`
  }

  get name(): string {
    return `member-${JSON.parse(readFileSync(join(this.dataDir, 'member.json'), 'utf8')).nodeId}`
  }

  /** The running process. */
  get house(): House {
    if (this.#house === undefined) throw new Error('this machine has not been started')
    return this.#house
  }

  /** Resolves when it listens. Rejects with its output if it exits first. */
  async start({ args = [], env, main }: StartOptions = {}): Promise<void> {
    const { dataDir, port } = this
    const all = { args: [...this.#addressArgs, ...args], env: { ...this.#env, ...env } }
    this.#house = await startHouse({ dataDir, port, ...all, ...(main && { main }) })
  }

  /** Runs a start that is expected to be refused, and resolves when it has exited. */
  tryStart({ args = [], env }: StartOptions = {}): Promise<Exit> {
    const own = ['--port', String(this.port), '--data', this.dataDir, ...this.#addressArgs]
    return martillo(['start', ...own, ...args], { ...localEnv, ...this.#env, ...env })
  }

  /** Resolves when both of its processes are gone. */
  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<Exit | undefined> {
    return await this.#house?.stop(signal)
  }

  /** The machine and its disk are gone. */
  async lose(): Promise<void> {
    await this.stop('SIGKILL')
    removeFolder(this.dataDir)
  }

  /** Runs a command of the command line against this machine, as its operator. */
  run(...args: string[]): Promise<Exit> {
    return martillo([...args, '--url', this.url, '--data', this.dataDir])
  }

  /** One request with this machine's operator token. */
  ask(method: string, path: string, body?: unknown): ReturnType<typeof call> {
    return call(this.url, method, path, { token: this.house.operatorToken(), body })
  }

  async invite(): Promise<string> {
    const { body, status } = await this.ask('POST', '/members/invitations', {})
    if (status !== 201) throw new Error(`no invitation: ${JSON.stringify(body)}`)
    return body['invitation'] as string
  }

  async list(): Promise<MembersBody> {
    return (await this.ask('GET', '/members')).body as MembersBody
  }

  get #addressArgs(): readonly string[] {
    return this.address === undefined ? [] : ['--member-address', this.address]
  }
}

export class Members {
  readonly folder = temporaryFolder()
  readonly machines: Machine[] = []
  readonly #env: NodeJS.ProcessEnv

  /** `env` is given to every machine. */
  constructor(env: NodeJS.ProcessEnv = {}) {
    this.#env = { MARTILLO_TIMEOUT_SCALE: '3', MARTILLO_DRAIN_GRACE_MS: '200', ...env }
  }

  /** A machine that is not started yet. */
  async create(): Promise<Machine> {
    const ports = { http: await freePort(), member: await freePort() }
    const machine = new Machine(join(this.folder, `machine-${this.machines.length + 1}`), ports, this.#env)
    this.machines.push(machine)
    return machine
  }

  async found(options?: StartOptions): Promise<Machine> {
    const first = await this.create()
    await first.start(options)
    return first
  }

  async join(inviter: Machine, { args = [], env = {} }: StartOptions = {}): Promise<Machine> {
    const machine = await this.create()
    await machine.start({ args: ['--join', await inviter.invite(), ...args], env })
    return machine
  }

  /** Adds two members, and waits until any one may fail. */
  async grow(first: Machine): Promise<readonly [Machine, Machine]> {
    const others = [await this.join(first), await this.join(first)] as const
    await untilSafe(first)
    return others
  }

  async startThree(): Promise<readonly [Machine, Machine, Machine]> {
    const first = await this.found()
    return [first, ...(await this.grow(first))]
  }

  async close(): Promise<void> {
    await Promise.all(this.machines.map((machine) => machine.stop('SIGKILL')))
    removeFolder(this.folder)
  }
}

export function untilSafe(machine: Machine): Promise<void> {
  return until('one member may fail', async () => (await machine.list()).canLose === 1)
}

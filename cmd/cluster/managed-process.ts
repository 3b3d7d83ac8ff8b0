/** A child process that can be killed, paused and restarted with the same name, folder, port and log. */
import { type ChildProcess, spawn } from 'node:child_process'
import { closeSync, existsSync, fstatSync, openSync, readFileSync, readSync } from 'node:fs'

/** How much of the end of its log a process's exit reports. */
const tailBytesMax = 1_048_576

/** How the process exited. `stderr` covers only its last start. */
interface End {
  readonly code: number | null
  readonly signal: NodeJS.Signals | null
  readonly stderr: string
}

export interface ManagedProcessOptions {
  readonly name: string
  readonly argv: readonly string[]
  /** The whole environment. */
  readonly env: NodeJS.ProcessEnv
  readonly cwd?: string
  readonly logFile: string
  readonly dataDir: string
  readonly address: string
  readonly port: number
  readonly healthPort?: number
  /** A command prefix, such as `ip netns exec …`. */
  readonly wrap?: readonly string[]
  /** Shields the process from the terminal's signals, such as Ctrl-C. The caller must stop it. */
  readonly hasOwnSignals?: boolean
  /** Makes a `martillo` process stop when this one is gone, even after SIGKILL. */
  readonly stopsWithParent?: boolean
  readonly onSpawn?: (child: ChildProcess) => void
}

/** One process of the deployment, running or not. */
export class ManagedProcess {
  readonly name: string
  readonly port: number
  readonly address: string
  readonly dataDir: string
  readonly healthUrl: string | undefined
  readonly #options: ManagedProcessOptions
  /** Overrides the `main.js` to run. Set by `runsNext`. */
  #main: string | undefined
  #child: ChildProcess | undefined
  #ended: Promise<End> = Promise.resolve({ code: null, signal: null, stderr: '' })
  /** The fields of the `listening` line from the last start. */
  facts: Readonly<Record<string, unknown>> = {}

  constructor(options: ManagedProcessOptions) {
    this.#options = options
    this.name = options.name
    this.port = options.port
    this.address = options.address
    this.dataDir = options.dataDir
    this.healthUrl =
      options.healthPort === undefined ? undefined : `http://${options.address}:${options.healthPort}`
  }

  get pid(): number | undefined {
    return this.#child?.pid
  }

  get url(): string {
    return `http://${this.address}:${this.port}`
  }

  get isRunning(): boolean {
    return this.#child !== undefined && this.#child.exitCode === null && this.#child.signalCode === null
  }

  /** Everything that it wrote to standard error over all its starts. */
  get log(): string {
    return existsSync(this.#options.logFile) ? readFileSync(this.#options.logFile, 'utf8') : ''
  }

  /** Runs another build, given by the path of its `main.js`, from the next start on. */
  runsNext(main: string): void {
    this.#main = main
  }

  /**
   * Starts the process and waits until it listens. Rejects with the end of its log if it exits first. `more`
   * holds environment variables for this start only.
   */
  async start(more: NodeJS.ProcessEnv = {}): Promise<void> {
    const {
      wrap = [],
      argv,
      cwd,
      env,
      logFile,
      hasOwnSignals = false,
      stopsWithParent = false,
    } = this.#options
    const log = openSync(logFile, 'a')
    const earlier = fstatSync(log).size
    const [own, ...rest] = argv as [string, ...string[]]
    const [command, ...args] = [...wrap, process.execPath, this.#main ?? own, ...rest] as [
      string,
      ...string[],
    ]
    const child = spawn(command, args, {
      cwd,
      env: { ...env, ...more, ...(stopsWithParent && { STOPS_WITH_PARENT: '1' }) },
      stdio: ['ignore', 'pipe', log, ...(stopsWithParent ? (['ipc'] as const) : [])],
      detached: hasOwnSignals,
    })
    closeSync(log)
    this.#child = child
    this.#options.onSpawn?.(child)
    this.#ended = new Promise((resolve) => {
      child.on('exit', (code, signal) => {
        resolve({ code, signal, stderr: readTail(logFile, earlier) })
      })
    })
    const ended = this.#ended.then(
      ({ code, signal, stderr }) => `${this.name} (${signal ?? code}): ${stderr.slice(-2_000)}`,
    )
    this.facts = await listening(child, ended)
  }

  signal(signal: NodeJS.Signals): void {
    this.#child?.kill(signal)
  }

  /** A process with its own signals leads a process group, so its children fail with it, as on a machine that fails. */
  #signalAll(signal: NodeJS.Signals): void {
    const { pid } = this
    const hasGroup = this.#options.hasOwnSignals === true && process.platform !== 'win32'
    if (hasGroup && pid !== undefined && this.isRunning) process.kill(-pid, signal)
    else this.signal(signal)
  }

  /** Sends SIGKILL and waits for the exit. */
  async kill(): Promise<void> {
    this.#signalAll('SIGKILL')
    await this.#ended
  }

  pause(): void {
    this.#signalAll('SIGSTOP')
  }

  resume(): void {
    this.#signalAll('SIGCONT')
  }

  /** Stops the process gracefully, with SIGTERM. */
  async stop(): Promise<End> {
    this.signal('SIGTERM')
    return await this.#ended
  }

  async ended(): Promise<End> {
    return await this.#ended
  }
}

/** Reads the end of a file, from `start` at the earliest. A file that was removed counts as empty. */
function readTail(path: string, start: number): string {
  if (!existsSync(path)) return ''
  const file = openSync(path, 'r')
  try {
    const { size } = fstatSync(file)
    const tail = Buffer.alloc(Math.max(0, Math.min(size - start, tailBytesMax)))
    readSync(file, tail, 0, tail.length, size - tail.length)
    return tail.toString('utf8')
  } finally {
    closeSync(file)
  }
}

/** The JSON line that a process prints once it listens. */
export type ListeningRecord = { readonly url: string } & Readonly<Record<string, unknown>>

/**
 * Waits for the `listening` line. Rejects if the process exits first; `ended` resolves with the details for
 * the error message.
 */
export async function listening(child: ChildProcess, ended: Promise<string>): Promise<ListeningRecord> {
  return await new Promise((resolve, reject) => {
    let rest = ''
    const look = (chunk: Buffer): void => {
      const lines = (rest + chunk).split('\n')
      rest = lines.pop() ?? ''
      for (const line of lines) {
        if (!line.startsWith('{')) continue
        const record = JSON.parse(line) as { event?: string; url?: string }
        if (record.event !== 'listening' || record.url === undefined) continue
        child.stdout?.off('data', look)
        child.stdout?.resume()
        resolve({ ...record, url: record.url })
        return
      }
    }
    child.stdout?.on('data', look)
    void ended.then((how) => reject(new Error(`it ended at start: ${how}`)))
  })
}

/**
 * Runs the built `martillo` as real processes, for tests, chaos tests and benchmarks.
 *
 * Starting a process waits for the JSON line that reports where it listens. Each server gets a free port and
 * its own folder, and must be stopped by the test that started it.
 */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, relative } from 'node:path'
import { listening } from '../../cmd/cluster/managed-process.ts'

export { freePort } from './ports.ts'
export { until } from './until.ts'
export { listening }

export const root = join(import.meta.dirname, '../..')
const main = join(root, 'dist/main.js')

const notBuilt = /\.test\.ts$|\.md$|[/\\]test(ing|data)[/\\]/

/**
 * Lists the input files of a build, packages included, from its source maps. Paths are relative to the
 * project.
 */
export function filesOf(dist: string): readonly string[] {
  const maps = readdirSync(dist).filter((name) => name.endsWith('.js.map'))
  const sources = maps.flatMap(
    (name) => (JSON.parse(readFileSync(join(dist, name), 'utf8')) as { readonly sources: string[] }).sources,
  )
  return [...new Set(sources.map((path) => relative(dirname(dist), join(dist, path))))].sort()
}

/** Lists the input files of a build that are this project's own TypeScript sources. */
export const sourcesOf = (dist: string): readonly string[] =>
  filesOf(dist).filter((path) => /^(?!node_modules|\.\.).*\.ts$/.test(path))

/** Finds a source file that was changed or deleted after `builtMs`. */
function changedSince(builtMs: number): string | undefined {
  const pages = readdirSync(join(root, 'clients/web'), { recursive: true, encoding: 'utf8' })
    .map((path) => join('clients/web', path))
    .filter((path) => !notBuilt.test(path))
  return [...sourcesOf(dirname(main)), ...pages].find((path) => {
    const stats = statSync(join(root, path), { throwIfNoEntry: false })
    return stats === undefined || (stats.isFile() && stats.mtimeMs > builtMs)
  })
}

let isChecked = false

/**
 * Returns the path of the built `martillo`. Throws if the build is missing or stale, so that old code is
 * never tested.
 */
export function builtMain(): string {
  if (isChecked) return main
  if (!existsSync(main)) throw new Error('dist/main.js is missing: run `npm run build` first')
  const changed = changedSince(statSync(main).mtimeMs)
  if (changed !== undefined) throw new Error(`${changed} is newer than dist/: run \`npm run build\` first`)
  isChecked = true
  return main
}

/** Secrets shared by the processes of one test run. Set a variable to '' to withhold it from a process. */
export const clusterEnv = {
  MARTILLO_CLUSTER_SECRET: randomBytes(32).toString('base64url'),
  MARTILLO_HEALTH_TOKEN: randomBytes(32).toString('base64url'),
}
/** Test servers must be allowed to send webhooks to this machine. */
export const localEnv = { MARTILLO_WEBHOOK_PRIVATE_ADDRESSES: 'allow' }
/** Authorizes requests to the health ports of these processes. */
export const healthHeaders = { authorization: `Bearer ${clusterEnv.MARTILLO_HEALTH_TOKEN}` }

export function temporaryFolder(): string {
  return mkdtempSync(join(tmpdir(), 'martillo-'))
}

export function removeFolder(folder: string): void {
  rmSync(folder, { recursive: true, force: true })
}

export interface Exit {
  readonly code: number | null
  readonly signal: NodeJS.Signals | null
  readonly stdout: string
  readonly stderr: string
}

export interface House {
  readonly url: string
  readonly dataDir: string
  readonly process: ChildProcess
  /** Sends a signal and resolves when the process is gone. */
  stop(signal?: NodeJS.Signals): Promise<Exit>
  operatorToken(): string
}

/** Collects a child's output and exit status. */
export function collect(child: ChildProcess): {
  stdout: () => string
  stderr: () => string
  exit: Promise<Exit>
} {
  let stdout = ''
  let stderr = ''
  child.stdout?.on('data', (chunk) => {
    stdout += chunk
  })
  child.stderr?.on('data', (chunk) => {
    stderr += chunk
  })
  const exit = new Promise<Exit>((resolve) => {
    child.on('close', (code, signal) => resolve({ code, signal, stdout, stderr }))
  })
  return { stdout: () => stdout, stderr: () => stderr, exit }
}

export function spawnMartillo(
  args: readonly string[],
  env: NodeJS.ProcessEnv = {},
  main = builtMain(),
): ChildProcess {
  return spawn(process.execPath, [main, ...args], {
    cwd: root,
    // NODE_EXTRA_CA_CERTS slows down every start of Node.js. A test that needs it passes its own.
    env: { ...process.env, NODE_EXTRA_CA_CERTS: undefined, ...clusterEnv, ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
  })
}

/** Starts `martillo start --json` and waits until it listens. Rejects with its output if it exits first. */
export async function startHouse(options: {
  readonly dataDir: string
  /** 0, the default, is any free port. */
  readonly port?: number
  readonly args?: readonly string[]
  readonly env?: NodeJS.ProcessEnv
  /** Another build's entry point, such as that of a release fixture. */
  readonly main?: string
}): Promise<House> {
  const child = spawnMartillo(
    [
      'start',
      '--json',
      '--port',
      String(options.port ?? 0),
      '--data',
      options.dataDir,
      ...(options.args ?? []),
    ],
    { ...localEnv, ...options.env },
    options.main,
  )
  const output = collect(child)
  const ended = output.exit.then((exit) => JSON.stringify(exit))
  const { url } = await listening(child, ended)
  return {
    url,
    dataDir: options.dataDir,
    process: child,
    async stop(signal = 'SIGTERM') {
      child.kill(signal)
      return await output.exit
    },
    operatorToken: () => readFileSync(join(options.dataDir, 'operator.token'), 'utf8').trim(),
  }
}

/** Runs `martillo ARGS` and waits until it exits. */
export async function martillo(args: readonly string[], env?: NodeJS.ProcessEnv): Promise<Exit> {
  return await collect(spawnMartillo(args, env)).exit
}

/** Returns `exit` if the command succeeded, and otherwise throws an error with its output. */
export function succeeded(exit: Exit): Exit {
  const { code, signal, stdout, stderr } = exit
  if (code !== 0) throw new Error(`it ended with ${signal ?? code}: ${stderr}\n${stdout}`)
  return exit
}

/** Returns whether an optional program is installed. Throws if it is missing under TEST_REQUIRE_TOOLS=1. */
export function hasTool(name: string, command: string, args: readonly string[], env = process.env): boolean {
  const found = spawnSync(command, args, { env, stdio: 'ignore' }).status === 0
  if (!found && process.env['TEST_REQUIRE_TOOLS'] === '1') throw new Error(`${name} is required and missing`)
  return found
}

/**
 * Returns the path of a file in `../shared`. If it is missing, returns `undefined`, or throws under
 * TEST_REQUIRE_SHARED=1.
 */
export function sharedFile(path: string): string | undefined {
  const file = join(root, '../shared', path)
  if (existsSync(file)) return file
  if (process.env['TEST_REQUIRE_SHARED'] === '1') throw new Error(`../shared/${path} is required and missing`)
  return undefined
}

/** Background work that runs during a test. */
export interface Beside {
  /** Throws if the work has failed. Call it inside conditions that the test waits for. */
  check(): void
  /** Resolves when all the work has finished, or rejects with its first error. */
  readonly done: Promise<unknown>
}

/**
 * Tracks background work. A failure surfaces through `check` or `done` instead of as an unhandled rejection,
 * which would hide what failed first.
 */
export function beside(...work: readonly Promise<unknown>[]): Beside {
  let failure: { readonly error: unknown } | undefined
  const done = Promise.all(work)
  done.catch((error) => {
    failure = { error }
  })
  return {
    check() {
      if (failure !== undefined) throw failure.error
    },
    done,
  }
}

/** One HTTP call; both bodies are JSON. */
export async function call(
  url: string,
  method: string,
  path: string,
  options: { readonly token?: string; readonly body?: unknown; readonly key?: string } = {},
): Promise<{ readonly status: number; readonly body: Record<string, unknown>; readonly headers: Headers }> {
  const response = await fetch(url + path, {
    method,
    headers: {
      ...(options.body === undefined ? {} : { 'content-type': 'application/json' }),
      ...(options.token === undefined ? {} : { authorization: `Bearer ${options.token}` }),
      ...(options.key === undefined ? {} : { 'idempotency-key': options.key }),
    },
    ...(options.body === undefined ? {} : { body: JSON.stringify(options.body) }),
  })
  const text = await response.text()
  const isJson = response.headers.get('content-type')?.includes('json') === true
  return { status: response.status, body: isJson ? JSON.parse(text) : { text }, headers: response.headers }
}

/** The entry point `martillo/testing`: starts a real server for a program's own tests. */
import type { ChildProcess } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import type { Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { ManagedProcess } from './cluster/managed-process.ts'

export interface TestServerOptions {
  /** Settings by the names of their environment variables, such as `{ MARTILLO_REGISTRATION_OPEN: 'false' }`. */
  readonly env?: Readonly<Record<string, string>>
}

export interface TestServer {
  readonly url: string
  readonly operatorToken: string
  /** Ends the server and deletes its data. It may be called more than once. */
  readonly stop: () => Promise<void>
}

const entry = fileURLToPath(new URL('test-server-main.js', import.meta.url))
/** Any other variable could point a test at real mail, cards, queues or backups. */
const inherited = ['PATH', 'SystemRoot', 'TEMP', 'TMPDIR', 'TZ']

/**
 * Starts a server on a free port of this machine, with an empty temporary folder. Its webhooks may call this machine.
 * If the calling process ends first, the server stops and deletes the folder. Rejects with the server's message if it cannot start.
 */
export async function startServer({ env }: TestServerOptions = {}): Promise<TestServer> {
  const folder = mkdtempSync(join(tmpdir(), 'martillo-test-'))
  const dataDir = join(folder, 'data')
  let child: ChildProcess | undefined
  const server = new ManagedProcess({
    name: 'martillo',
    argv: [entry, 'start', '--json', '--data', dataDir],
    env: {
      ...Object.fromEntries(inherited.map((name) => [name, process.env[name]])),
      MARTILLO_PORT: '0',
      MARTILLO_WEBHOOK_PRIVATE_ADDRESSES: 'allow',
      ...env,
      TEST_SERVER_FOLDER: folder,
    },
    logFile: join(folder, 'server.log'),
    dataDir,
    address: '127.0.0.1',
    port: 0,
    stopsWithParent: true,
    onSpawn: (spawned) => {
      child = spawned
    },
  })

  async function stop(): Promise<void> {
    child?.ref()
    await server.kill()
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
  }

  try {
    await server.start()
    const operatorToken = readFileSync(join(dataDir, 'operator.token'), 'utf8').trim()
    release(child as ChildProcess)
    return { url: String(server.facts['url']), operatorToken, stop }
  } catch (error) {
    await stop()
    throw error
  }
}

/** A test that fails before it calls `stop` must still be able to exit. */
function release(child: ChildProcess): void {
  const output = child.stdout as Socket
  child.unref()
  child.channel?.unref()
  output.unref()
}

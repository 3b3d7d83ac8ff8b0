/** Runs PostgreSQL for comparison: alone, or with two standbys, one of which must have each commit on its disk. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { chownSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import pg from 'pg'
import { cpuMicrosOfTree } from '../../tests/support/process-tree.ts'
import { freePort, removeFolder, temporaryFolder, until } from '../../tests/support/processes.ts'

export const postgresPrograms = ['postgres', 'initdb']

/** PostgreSQL refuses to run as root, so use the unprivileged user `nobody`. */
const nobody = { uid: 65_534, gid: 65_534 }
const user = process.getuid?.() === 0 ? nobody : {}

function run(program: string, argv: readonly string[]): void {
  const { status, stderr, error } = spawnSync(program, argv, { ...user, cwd: '/', encoding: 'utf8' })
  if (status !== 0) throw new Error(`${program} failed: ${error?.message ?? stderr}`)
}

export class Postgres {
  readonly url: string
  readonly #folder = temporaryFolder()
  readonly #port: number
  readonly #children: ChildProcess[] = []

  static async start(nodes: number): Promise<Postgres> {
    const postgres = new Postgres(await freePort())
    try {
      await postgres.#start(nodes - 1)
      return postgres
    } catch (error) {
      await postgres.close()
      throw error
    }
  }

  private constructor(port: number) {
    this.#port = port
    this.url = `postgres://bench@127.0.0.1:${port}/postgres`
  }

  get cpuMs(): number {
    return this.#children.reduce((sum, { pid }) => sum + cpuMicrosOfTree(pid as number) / 1_000, 0)
  }

  async close(): Promise<void> {
    for (const child of this.#children.splice(0)) {
      if (child.exitCode !== null) continue
      // An immediate shutdown, which also stops its child processes.
      child.kill('SIGQUIT')
      await once(child, 'exit')
    }
    removeFolder(this.#folder)
  }

  async #start(standbyCount: number): Promise<void> {
    if (user === nobody) chownSync(this.#folder, nobody.uid, nobody.gid)
    const primary = join(this.#folder, 'primary')
    run('initdb', ['--pgdata', primary, '--username', 'bench', '--auth', 'trust'])

    // A copy of a folder that has never run is a valid base backup.
    const standbys = Array.from({ length: standbyCount }, (_, at) => join(this.#folder, `standby${at}`))
    for (const standby of standbys) {
      run('cp', ['-a', primary, standby])
      writeFileSync(join(standby, 'standby.signal'), '')
      if (user === nobody) chownSync(join(standby, 'standby.signal'), nobody.uid, nobody.gid)
    }

    this.#spawn(primary, this.#port, `synchronous_standby_names=${standbyCount === 0 ? '' : 'ANY 1 (*)'}`)
    await until('PostgreSQL answers', async () => (await this.#countStandbys()) !== undefined)
    for (const standby of standbys)
      this.#spawn(standby, await freePort(), `primary_conninfo=host=127.0.0.1 port=${this.#port} user=bench`)
    await until('the standbys follow', async () => (await this.#countStandbys()) === standbyCount)
  }

  #spawn(data: string, port: number, setting: string): void {
    const argv = ['-D', data, '-p', String(port), '-k', this.#folder, '-c', setting]
    this.#children.push(spawn('postgres', argv, { ...user, cwd: '/', stdio: 'ignore' }))
  }

  /** Resolves with `undefined` while the primary does not answer. */
  async #countStandbys(): Promise<number | undefined> {
    const client = new pg.Client(this.url)
    try {
      await client.connect()
      return (await client.query("SELECT 1 FROM pg_stat_replication WHERE sync_state = 'quorum'")).rows.length
    } catch {
      return undefined
    } finally {
      await client.end()
    }
  }
}

/** Connections to a real PostgreSQL through PgBouncer, and over TLS with a private certificate. */
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chownSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import pg from 'pg'
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { systemClock as clock } from '../../../lib/runtime/clock.ts'
import { silentLogger as logger } from '../../../lib/runtime/logger.ts'
import { freePort, hasTool, until } from '../../../tests/support/processes.ts'
import { directBus } from '../bus/direct.ts'
import { orders } from '../orders/machine.ts'
import { hasPostgres, temporaryFolder, testPostgres } from '../testing/postgres.ts'
import { Database, type DatabaseOptions } from './database.ts'
import { Service } from './service.ts'

const pgBouncer = '/usr/sbin/pgbouncer'
const hasPgBouncer = hasTool('PgBouncer', pgBouncer, ['--version'])
if (!hasPgBouncer) console.warn('LEFT OUT: tests that need PgBouncer (apt-get install pgbouncer)')
const hasOpenSsl = hasTool('OpenSSL', 'openssl', ['version'])
if (!hasOpenSsl) console.warn('LEFT OUT: the test of database certificates, which needs openssl')

function open(options: DatabaseOptions): Database {
  const database = new Database(options)
  onTestFinished(() => database.close())
  return database
}

const startService = (url: string) =>
  Service.start({ machine: orders, url, bus: directBus(['orders']), clock, random: Math.random, logger })

/** Resolves with the URL of the same database behind a new PgBouncer. */
async function startPooler(url: string, ...settings: string[]): Promise<string> {
  const pooled = new URL(url)
  const { password, port, username } = pooled
  pooled.port = String(await freePort())
  const file = join(temporaryFolder(), 'pgbouncer.ini')
  const lines = [
    '[databases]',
    `${pooled.pathname.slice(1)} = host=127.0.0.1 port=${port} user=${username} password=${password}`,
    '[pgbouncer]',
    'listen_addr = 127.0.0.1',
    `listen_port = ${pooled.port}`,
    'unix_socket_dir =',
    'auth_type = any',
    ...(process.getuid?.() === 0 ? ['user = nobody'] : []),
    ...settings,
  ]
  writeFileSync(file, `${lines.join('\n')}\n`)
  const child = spawn(pgBouncer, [file], { stdio: ['ignore', 'ignore', 'pipe'] })
  onTestFinished(async () => {
    if (child.kill('SIGKILL')) await once(child, 'exit')
  })
  let log = ''
  child.stderr.on('data', (chunk) => {
    log += chunk
  })
  await until('PgBouncer listens', () => log.includes('process up'))
  return pooled.href
}

describe.runIf(hasPostgres)('PostgreSQL', () => {
  let server: Awaited<ReturnType<typeof testPostgres>>
  beforeAll(async () => {
    server = await testPostgres()
  })

  test.runIf(hasPgBouncer).each([
    ['transaction', 0],
    ['transaction', 1],
    ['statement', 0],
  ])('a service refuses to start behind PgBouncer in %s mode (round-robin: %i)', async (mode, roundRobin) => {
    const direct = await server.urlOf('pooled')
    const url = await startPooler(direct, `pool_mode = ${mode}`, `server_round_robin = ${roundRobin}`)
    // Fills the pool with several sessions.
    await Promise.all([1, 2, 3].map(() => open({ url }).rows('select pg_sleep(0.1)')))
    await expect(startService(url)).rejects.toThrow('pool_mode=session')
    // No lock is left in the pool.
    expect(await open({ url: direct, isSole: true }).rows('select 1 as one')).toEqual([{ one: 1 }])
  })

  test.runIf(hasPgBouncer).each([true, false])(
    'SERVICE8 other programs of a pool in transaction mode get no time limit from us (writer: %s)',
    async (isSole) => {
      const url = await startPooler(await server.urlOf('limits'), 'pool_mode = transaction')
      const [ours] = await Promise.allSettled([open({ url, isSole }).rows('select 1')])
      expect(ours.status).toBe(isSole ? 'rejected' : 'fulfilled')

      const other = new pg.Client(url).on('error', () => undefined)
      onTestFinished(() => other.end())
      await other.connect()
      expect((await other.query('show statement_timeout')).rows).toEqual([{ statement_timeout: '0' }])
    },
  )

  test.runIf(hasPgBouncer)(
    'a service works behind PgBouncer in session mode, also after a restart',
    async () => {
      const url = await startPooler(await server.urlOf('session'), 'pool_mode = session')
      for (let start = 0; start < 2; start++) {
        const service = await startService(url)
        await until('the service holds its lock', () => service.isWriter)
        await expect(open({ url, isSole: true }).rows('select 1')).rejects.toMatchObject({
          code: 'database_in_use',
        })
        await service.stop()
      }
    },
  )

  test.runIf(hasPgBouncer)(
    'databases without a sole writer migrate in transaction mode, and leave no lock',
    async () => {
      const url = await startPooler(
        await server.urlOf('shared'),
        'pool_mode = transaction',
        'server_round_robin = 1',
      )
      await Promise.all([1, 2, 3].map(() => open({ url }).rows('select pg_sleep(0.1)')))
      const migrations = ['create table one (id int)']
      await Promise.all([1, 2].map(() => open({ url, migrations }).rows('select * from one')))
      expect(
        await open({ url }).rows(`select 1 from pg_locks where locktype = 'advisory' and objid = 4712`),
      ).toEqual([])
    },
  )

  test.runIf(hasOpenSsl)('a private certificate is refused with a remedy that works', async () => {
    const url = await server.urlOf('tls')
    const admin = open({ url })
    const folder = temporaryFolder()
    const key = join(folder, 'key.pem')
    const certificate = join(folder, 'certificate.pem')
    const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=localhost'
    execFileSync('openssl', [...request.split(' '), '-keyout', key, '-out', certificate], { stdio: 'ignore' })
    const [owner] = await admin.rows<{ pid: number }>('select pg_backend_pid() as pid')
    if (process.getuid?.() === 0) {
      const { gid, uid } = statSync(`/proc/${owner?.pid}`)
      chownSync(key, uid, gid)
    }
    await admin.rows(`alter system set ssl_key_file = '${key}'`)
    await admin.rows(`alter system set ssl_cert_file = '${certificate}'`)
    await admin.rows('alter system set ssl = on')
    await admin.rows('select pg_reload_conf()')
    const secure = `${url.replace('127.0.0.1', 'localhost')}?sslmode=require`
    await vi.waitFor(
      () =>
        expect(new Database({ url: secure }).rows('select 1')).rejects.toThrow(/not trusted.*sslrootcert=/),
      { timeout: 30_000 },
    )
    const trusted = `${secure}&sslrootcert=${certificate}`
    const isEncrypted = 'select ssl from pg_stat_ssl where pid = pg_backend_pid()'
    expect(await open({ url: trusted }).rows(isEncrypted)).toEqual([{ ssl: true }])
    await expect(open({ url: trusted.replace('localhost', '127.0.0.1') }).rows('select 1')).rejects.toThrow(
      'for another host',
    )
  })
})

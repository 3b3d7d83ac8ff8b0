/** The server that a house on one machine brings along. */
import { execFileSync, spawn } from 'node:child_process'
import { chmod, mkdir, readdir, readFile, stat, writeFile } from 'node:fs/promises'
import { dirname, join, relative } from 'node:path'
import { describe, expect, test, vi } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import { hasPostgres, temporaryFolder } from '../testing/postgres.ts'
import { Database } from './database.ts'
import { startEmbedded } from './embedded.ts'
import { embeddedPrograms, PostgresPrograms } from './postgres-programs.ts'

async function query(server: { urlOf(name: string): Promise<string> }, text: string) {
  const database = new Database({ url: await server.urlOf('kept') })
  return await database.rows(text).finally(() => database.close())
}

const pidFile = (folder: string) => join(folder, 'postgres/postmaster.pid')

describe.skipIf(!hasPostgres)('the embedded server', () => {
  test('AFTER8 a folder has one user; a server that is killed starts again, with what was committed', async () => {
    const folder = join(temporaryFolder(), 'house')
    const first = await startEmbedded(folder, systemClock)
    const database = new Database({ url: await first.urlOf('kept') })
    await database.rows('create table kept (number int)')
    await database.rows('insert into kept values (4711)')
    expect(await database.rows('show fsync')).toEqual([{ fsync: 'on' }])
    await expect(startEmbedded(folder, systemClock)).rejects.toThrow(/in use by another Martillo process/)
    const [pid] = (await readFile(join(folder, 'postgres/postmaster.pid'), 'utf8')).split('\n')
    process.kill(Number(pid), 'SIGKILL')
    const log = () => readFile(join(folder, 'postgres/server.log'), 'utf8')
    const starts = async () => (await log()).split('ready to accept connections').length - 1
    await vi.waitFor(async () => expect(await starts()).toBe(2), { timeout: 200_000, interval: 100 })
    await vi.waitFor(
      async () => {
        expect(await database.rows('select number from kept')).toEqual([{ number: 4711 }])
      },
      { timeout: 60_000 },
    )
    await database.close()
    await first.stop()
  })

  test('files of another major version are left alone, and the error says what to do', async () => {
    const folder = temporaryFolder()
    await mkdir(join(folder, 'postgres'))
    await writeFile(join(folder, 'postgres/PG_VERSION'), '16\n')
    await expect(startEmbedded(folder, systemClock)).rejects.toThrow(
      /written by PostgreSQL 16.*pg_upgrade from 16/,
    )
    await writeFile(join(folder, 'postgres/PG_VERSION'), '99\n')
    await expect(startEmbedded(folder, systemClock)).rejects.toThrow('Start the newer Martillo release')
    expect(await readdir(folder, { recursive: true })).toEqual(['postgres', 'postgres/PG_VERSION'])
  })

  test('AFTER8 it starts at a long, relative path with odd characters, below a directory that is closed to others', async () => {
    const closed = temporaryFolder()
    await chmod(closed, 0o700)
    const folder = join(closed, `Subasta de "otoño" $HOME \`id\` 競売 ${'x'.repeat(150)}`, 'data')
    await mkdir(folder, { recursive: true, mode: 0o700 })
    const server = await startEmbedded(relative('.', folder), systemClock)
    expect(await query(server, 'select 1 as one').finally(() => server.stop())).toEqual([{ one: 1 }])
    for (const path of [closed, dirname(folder), folder]) expect((await stat(path)).mode & 0o777).toBe(0o700)
    await expect(stat(pidFile(folder))).rejects.toThrow('ENOENT')
  })

  test('AFTER8 a copy gets its own server, and leaves the process in its postmaster.pid alone', async () => {
    const folder = join(temporaryFolder(), 'original')
    const copy = join(temporaryFolder(), 'copy')
    const original = await startEmbedded(folder, systemClock)
    const bystander = spawn('sleep', ['600'], { uid: (await stat(pidFile(folder))).uid })
    try {
      await query(original, 'create table kept as select 1 as number')
      await query(original, 'checkpoint')
      const before = await readFile(pidFile(folder), 'utf8')
      // Neither owners nor modes survive this copy.
      execFileSync('cp', ['-R', folder, copy])
      await chmod(join(copy, 'postgres'), 0o755)
      const copied = await startEmbedded(copy, systemClock)
      await query(copied, 'update kept set number = 2').finally(() => copied.stop())
      expect(await query(original, 'select number from kept')).toEqual([{ number: 1 }])
      expect(await readFile(pidFile(folder), 'utf8')).toBe(before)

      // After a reboot, the process id may belong to any program.
      await writeFile(pidFile(copy), before.replace(/^\d+/, String(bystander.pid)))
      const again = await startEmbedded(copy, systemClock)
      expect(await query(again, 'select number from kept').finally(() => again.stop())).toEqual([
        { number: 2 },
      ])
      expect(bystander.signalCode).toBeNull()
    } finally {
      bystander.kill()
      await original.stop()
    }
  })

  test.skipIf(process.getuid?.() !== 0)(
    'AFTER8 root runs programs from a copy if they are installed where other users cannot reach them',
    async () => {
      const closed = temporaryFolder()
      const cache = join(temporaryFolder(), 'cache')
      execFileSync('cp', [
        '-R',
        join((await embeddedPrograms())?.postgres ?? '', '../../..'),
        join(closed, 'package'),
      ])
      execFileSync('chmod', ['-R', 'go-rwx', closed])
      const home = join(closed, 'package/native')
      const cluster = join(closed, 'postgres')
      const programs = await PostgresPrograms.from(home, cluster, cache)
      await programs.run('initdb', ['--show', '--pgdata=unused'], '/')
      expect((await stat(closed)).mode & 0o777).toBe(0o700)
      await expect(PostgresPrograms.from(home, cluster, join(closed, 'cache'))).rejects.toThrow(
        /does not run as root.*start Martillo as another user/,
      )
    },
  )
})

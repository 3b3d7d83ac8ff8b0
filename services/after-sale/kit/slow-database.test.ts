/** Statements and migrations that take long, in a real PostgreSQL. */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { describe, expect, onTestFinished, test } from 'vitest'
import { hasPostgres, testPostgres } from '../testing/postgres.ts'
import { Database, type DatabaseOptions } from './database.ts'

const table = 'create table marks (name text)'
const away = { code: 'database_away' }

function open(options: DatabaseOptions): Database {
  const database = new Database(options)
  onTestFinished(() => database.close())
  return database
}

const createDatabase = async (name: string): Promise<string> => await (await testPostgres()).urlOf(name)

describe.skipIf(!hasPostgres)('SERVICE8 a slow database', () => {
  test('ends a statement itself, so it never commits, and the writer keeps its lock', async () => {
    const url = await createDatabase('slow_statement')
    const writer = open({ url, isSole: true, statementMs: 1_000, migrations: [table] })
    const slow = writer.rows(`insert into marks select 'late' from pg_sleep(30)`)
    await expect(slow).rejects.toMatchObject({
      ...away,
      message: expect.stringContaining('statement timeout'),
    })

    expect(writer.isConnected).toBe(true)
    const running = `select from pg_stat_activity where state = 'active' and query like 'insert into marks%'`
    expect(await writer.rows(running)).toEqual([])
    expect(await writer.rows('select from marks')).toEqual([])
  })

  test('does not take our own abandoned session for another process', async () => {
    const url = new URL(await createDatabase('slow_session'))
    const target = { host: url.hostname, port: Number(url.port) }
    const sockets: Socket[] = []
    // The server never learns that a client has gone.
    const relay = createServer((client) => {
      const server = connect(target).on('error', () => undefined)
      sockets.push(client, server)
      client
        .on('error', () => undefined)
        .pipe(server, { end: false })
        .pipe(client)
    })
    await once(relay.listen(0, '127.0.0.1'), 'listening')
    onTestFinished(() => {
      for (const socket of sockets) socket.destroy()
      relay.close()
    })
    url.port = String((relay.address() as AddressInfo).port)

    const writer = open({ url: url.href, isSole: true })
    await writer.rows('select 1')
    sockets[0]?.destroy()
    await expect.poll(() => writer.isConnected).toBe(false)
    expect(await writer.rows('select 1 as one')).toEqual([{ one: 1 }])
  })

  test('lets a migration take longer than a statement may, and says why work waits', async () => {
    const url = await createDatabase('slow_migration')
    const gate = open({ url })
    await gate.rows('select pg_advisory_lock(1)')
    const migration = `${table}; select pg_advisory_xact_lock(1)`
    const writer = open({ url, isSole: true, statementMs: 1_000, migrations: [migration] })

    for (let call = 0; call < 2; call++)
      await expect(writer.rows('select 1')).rejects.toThrow(/is being migrated/)
    await gate.close()
    expect(await writer.rows('select from marks')).toEqual([])
    expect(await writer.rows('show statement_timeout')).toEqual([{ statement_timeout: '1s' }])
  })
})

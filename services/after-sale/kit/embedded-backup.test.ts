import { mkdir, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import { hasPostgres, temporaryFolder } from '../testing/postgres.ts'
import { Database } from './database.ts'
import { startEmbedded } from './embedded.ts'
import { copyEmbedded, WalReader, WalWriter } from './embedded-backup.ts'

async function connect(folder: string) {
  const server = await startEmbedded(folder, systemClock)
  const database = new Database({ url: await server.urlOf('postgres') })
  const stop = () => database.close().then(() => server.stop())
  onTestFinished(stop)
  return { database, stop }
}

async function copy(from: string, to: string, meanwhile = async () => {}) {
  let count = 0
  for await (const { body, name } of copyEmbedded(from)) {
    await mkdir(body === undefined ? join(to, name) : dirname(join(to, name)), { recursive: true })
    if (body !== undefined) await writeFile(join(to, name), body)
    if (count++ % 200 === 100) await meanwhile()
  }
}

test.skipIf(!hasPostgres)(
  'a copy taken during writes and checkpoints, with the WAL after it, has every row',
  async () => {
    const original = temporaryFolder()
    const hot = temporaryFolder()
    const cold = temporaryFolder()
    const { database, stop } = await connect(original)
    await database.rows('create table kept (number serial primary key)')
    let rows = 0
    async function write() {
      await database.rows('insert into kept select from generate_series(1, 1000)')
      rows += 1_000
      await database.rows('checkpoint')
    }
    const reader = (await WalReader.open(original)) as WalReader
    await copy(original, hot, write)
    await write()
    await database.rows('select pg_switch_wal()')
    await write()
    const writer = await WalWriter.open(hot)
    for (let piece = await reader.read(); piece !== undefined; piece = await reader.read()) {
      expect(await writer.append(piece.lsn + 2 ** 32, piece.bytes), 'a gap is refused').toBe(false)
      expect(await writer.append(piece.lsn, piece.bytes)).toBe(true)
      reader.confirm(piece)
    }
    await reader.close()
    await stop()
    await copy(original, cold)

    for (const folder of [hot, cold]) {
      const restored = await connect(folder)
      expect(await restored.database.rows('select count(*) from kept')).toEqual([{ count: rows }])
      await restored.stop()
    }
  },
)

/** The command line uploads a photo for longer than Node's `fetch` waits for a response. */
import { spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { type AddressInfo, connect, createServer } from 'node:net'
import { join } from 'node:path'
import { Transform } from 'node:stream'
import sharp from 'sharp'
import { expect, onTestFinished, test } from 'vitest'
import { folderForTest } from '../support/backups.ts'
import { builtMain, call, collect, startHouse, succeeded } from '../support/processes.ts'

/** Node's `fetch` counts its five minutes in ticks of 499 ms. With this, they pass in about a second. */
const hurry = `const set = setTimeout
globalThis.setTimeout = (run, ms, ...rest) => set(run, ms === 499 ? 1 : ms, ...rest)`
const bytesPerMs = 60

test('PICTURE7 a photo that keeps moving is sent once, however long it takes', async () => {
  const folder = folderForTest()
  const house = await startHouse({ dataDir: join(folder, 'data') })
  onTestFinished(async () => void (await house.stop('SIGKILL')))
  const token = house.operatorToken()
  const { id } = (await call(house.url, 'POST', '/sales', { token, body: { title: 'A sale' } })).body as {
    id: string
  }

  let uploads = 0
  const line = createServer((client) => {
    const server = connect(Number(new URL(house.url).port), '127.0.0.1').on('error', () => client.destroy())
    const slow = new Transform({
      transform(chunk: Buffer, _, pass) {
        if (chunk.includes('POST /pictures')) uploads += 1
        setTimeout(() => pass(null, chunk), chunk.length / bytesPerMs)
      },
    })
    client.on('error', () => server.destroy())
    client.pipe(slow).pipe(server).pipe(client)
  })
  await once(line.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void line.close())

  mkdirSync(join(folder, 'photos'))
  const raw = { width: 300, height: 300, channels: 3 } as const
  await sharp(randomBytes(300 * 300 * 3), { raw }).toFile(join(folder, 'photos', '1.png'))
  writeFileSync(join(folder, 'lots.csv'), 'Lot,Title,Starting bid\n1,A lamp,10\n')
  const hurryFile = join(folder, 'hurry.cjs')
  writeFileSync(hurryFile, hurry)

  const url = `http://127.0.0.1:${(line.address() as AddressInfo).port}`
  const command = ['sale', 'import', id, 'lots.csv', '--pictures', 'photos', '--url', url, '--token', token]
  const env = { ...process.env, XDG_CONFIG_HOME: folder }
  const child = spawn(process.execPath, ['--require', hurryFile, builtMain(), ...command], {
    cwd: folder,
    env,
  })
  succeeded(await collect(child).exit)
  expect(uploads).toBe(1)
})

import { spawnSync } from 'node:child_process'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { beforeEach, expect, it, onTestFinished } from 'vitest'
import { removeFolder, root, temporaryFolder } from '../../tests/support/processes.ts'
import { startReceiver } from '../../tests/support/webhook-receiver.ts'
import { checkUwsBinaries } from './uws-check.ts'

const nested = 'app/node_modules/other/node_modules/@uwsjs/win32-x64-24'
let folder: string

function write(path: string, text: string): void {
  mkdirSync(dirname(join(folder, path)), { recursive: true })
  writeFileSync(join(folder, path), text)
}

function install(path: string, version: string, original: string): void {
  const name = path.slice(path.indexOf('@'))
  write(`${path}/package.json`, JSON.stringify({ name, version, main: './index.js' }))
  write(`${path}/index.js`, "module.exports = require('./uws.node');\n")
  write(`${path}/uws.node`, name)
  write(`author/${original}`, name)
}

const check = () => checkUwsBinaries(join(folder, 'app'), join(folder, 'author'))

beforeEach(() => {
  folder = temporaryFolder()
  install('app/node_modules/@uwsjs/linux-arm64-26', '20.69.4', 'v20.69.0/uws_linux_arm64_147.node')
  install(nested, '20.69.0', 'v20.69.0/uws_win32_x64_137.node')
  return () => removeFolder(folder)
})

it("accepts the author's binaries, wherever npm has put them", async () => {
  expect(await check()).toHaveLength(2)
})

it('the command fails on a binary that differs', () => {
  write(`${nested}/uws.node`, 'changed')
  const args = [
    'scripts/download/uws-check-command.ts',
    join(folder, 'app'),
    '--originals',
    join(folder, 'author'),
  ]
  const ran = spawnSync(process.execPath, [...args], { cwd: root, encoding: 'utf8' })
  expect(ran).toMatchObject({ status: 1, stderr: expect.stringMatching(/win32-x64-24.uws.node differs/) })
})

it.each([
  ['extra.node', 'unknown', 'differs'],
  ['index.js', "require('./other.js')", 'does more than load'],
  ['package.json', '{"name":"@uwsjs/win32-x64-99","version":"20.69.0"}', 'no known original'],
])('refuses a package with an unexpected %s', async (file, text, message) => {
  write(`${nested}/${file}`, text)
  await expect(check()).rejects.toThrow(message)
})

it('does not pass when there is nothing to compare', async () => {
  const server = await startReceiver((_, response) => response.writeHead(404).end())
  onTestFinished(() => server.stop())
  await expect(checkUwsBinaries(folder, server.endpoint('author'))).rejects.toThrow('404')

  rmSync(join(folder, 'app/node_modules'), { recursive: true })
  await expect(check()).rejects.toThrow('has no binary')
})

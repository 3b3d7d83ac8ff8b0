/** A `Station` is killed with its parent process, even if the parent hangs and is terminated by a signal. */
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { collect, removeFolder, root, temporaryFolder, until } from './processes.ts'

const source = `
  import { Station } from './tests/support/station.ts'
  const line = JSON.stringify({ event: 'listening', url: 'none' })
  const station = new Station({
    name: 'child',
    argv: ['--eval', 'console.log(' + JSON.stringify(line) + '); setInterval(() => undefined, 1000)'],
    env: {},
    logFile: process.env.LOG_FILE,
    dataDir: '.',
    address: '127.0.0.1',
    port: 0,
  })
  await station.start()
  console.log('child ' + station.pid)
  setInterval(() => undefined, 1000)`

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0)
  } catch {
    return false
  }
}

test('SIGTERM to who started a station ends the station', async () => {
  const folder = temporaryFolder()
  const args = ['--input-type=module', '--eval', source]
  const env = { ...process.env, LOG_FILE: join(folder, 'log') }
  const parent = spawn(process.execPath, args, { cwd: root, env, stdio: ['ignore', 'pipe', 'pipe'] })
  const output = collect(parent)
  const pid = (): number => Number(/^child (\d+)$/m.exec(output.stdout())?.[1] ?? 0)
  await until('the child runs', () => pid() > 0)
  expect(isAlive(pid())).toBe(true)
  parent.kill('SIGTERM')
  expect((await output.exit).code).toBe(143)
  await until('the child has ended', () => !isAlive(pid()))
  removeFolder(folder)
})

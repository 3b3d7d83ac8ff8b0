/**
 * `node scripts/release/smoke.mjs [MAIN]` checks a build on this system: it sells a lot, kills the server, and looks for the bid after a
 * restart and in a backup. It needs nothing but Node, so the Node of a download can run it on Windows and macOS.
 */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'

const main = resolve(process.argv[2] ?? 'dist/main.js')
const folder = mkdtempSync(join(tmpdir(), 'my sale '))
const running = []

/** Output goes to a file, because Node cannot write to a pipe under Wine. */
function launch(...args) {
  const path = join(folder, `${running.length}.log`)
  const file = openSync(path, 'w')
  const child = spawn(process.execPath, [main, ...args, '--json'], {
    cwd: folder,
    stdio: ['ignore', file, file],
    timeout: 240_000,
  })
  closeSync(file)
  const exit = once(child, 'exit')
  const launched = {
    child,
    exit,
    read: () => readFileSync(path, 'utf8'),
    kill: () => child.kill('SIGKILL') && exit,
  }
  running.push(launched)
  return launched
}

async function run(...args) {
  const { exit, read } = launch(...args)
  assert.equal((await exit)[0], 0, `${args.join(' ')}: ${read()}`)
  return JSON.parse(read().match(/^\{.*/gm).at(-1))
}

async function start(data) {
  const { child, kill, read } = launch('start', '--port', '0', '--data', data)
  while (child.exitCode === null && child.signalCode === null) {
    const [line] = /^\{"event":"listening".*\n/m.exec(read()) ?? []
    if (line !== undefined) return { url: JSON.parse(line).url, kill }
    await sleep(100)
  }
  throw new Error(`the server exited with ${child.exitCode ?? child.signalCode}: ${read()}`)
}

async function checkSold({ url }, id) {
  const { price, status } = await (await fetch(`${url}/auctions/${id}`)).json()
  assert.deepEqual({ price, status }, { price: 1_250, status: 'sold' })
}

try {
  const first = await start('data')
  const [script] = /assets\/[\w.-]+\.js/.exec(await (await fetch(first.url)).text())
  assert.match((await fetch(`${first.url}/${script}`)).headers.get('content-type'), /javascript/)
  await assert.rejects(start('data'), /is in use by process/)
  const { id } = await run('auction', 'create', '--title', 'A clock', '--opening', '10', '--url', first.url)
  await run('bid', id, '12.50', '--exact', '--url', first.url)
  await run('auction', 'close', id, '--url', first.url)
  await first.kill()
  const second = await start('data')
  await checkSold(second, id)
  console.log(`${process.platform}: the bid outlasts a kill`)
  assert.ok(
    statSync(join(folder, 'data/state/data.mdb')).size < 2 ** 30,
    'the data file takes only the space that it needs',
  )
  await run('backup', 'sale.tar.gz', '--url', second.url)
  await run('restore', 'sale.tar.gz', '--live', '--data', 'restored')
  await checkSold(await start('restored'), id)
  console.log(`${process.platform}: the bid is in the restored backup`)
} finally {
  await Promise.all(running.map(({ kill }) => kill()))
  rmSync(folder, { recursive: true, force: true, maxRetries: 10 })
}

/** The package's entry points, as a program imports them. In a checkout, the name `martillo` refers to the package itself. */
import { spawn } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { builtMain, collect, removeFolder, root, succeeded, temporaryFolder } from '../support/processes.ts'

let temporary = ''
beforeEach(() => {
  builtMain()
  temporary = temporaryFolder()
})
afterEach(() => removeFolder(temporary))

function run(program: string, env: NodeJS.ProcessEnv = {}) {
  const args = ['--input-type=module', '--eval', program]
  return collect(
    spawn(process.execPath, args, { cwd: root, env: { ...process.env, TMPDIR: temporary, ...env } }),
  ).exit
}

const starting = `import { startServer } from 'martillo/testing'
  const { operatorToken, stop, url } = await startServer()`

test('CLIENT70 a program starts a server and bids on a socket, with no WebSocket to pass in', async () => {
  const program = `${starting}
    import { connect, connectHttp } from 'martillo/client'
    import { createApi } from 'martillo/client/api'
    const operator = connectHttp(url, operatorToken)
    const { id } = await createApi(operator).createAuction({ body: { title: 'A clock', openingBid: 100, durationMs: 3600000 } })
    const { token } = await operator.issueToken({ subject: 'shop:ada', roles: ['bidder'] })
    const { session } = connect(url, { token })
    console.log((await session.placeBid({ auctionId: id, amount: 100 })).type)
    session.close()
    await Promise.all([stop(), stop()])
    console.log(await fetch(url).then(() => 'open', () => 'closed'))`
  // The server must not take the settings of the program under test.
  const { stdout } = succeeded(await run(program, { MARTILLO_HOST: 'no such host', MARTILLO_PORT: '1' }))
  expect(stdout).toBe('bid_accepted\nclosed\n')
  expect(readdirSync(temporary)).toEqual([])
})

test.each([
  ['ends', ''],
  ['is killed', "process.kill(process.pid, 'SIGKILL')"],
])('CLIENT71 a test that %s without stopping its server leaves nothing behind', async (_, ending) => {
  const { stdout } = await run(`${starting}\nconsole.log(url)\n${ending}`)
  expect(stdout).toMatch(/^http:/)
  await expect.poll(() => readdirSync(temporary)).toEqual([])
})

test('CLIENT71 a server that cannot start says why', async () => {
  const { stderr } = await run(
    starting.replace('startServer()', "startServer({ env: { MARTILLO_PORT: 'x' } })"),
  )
  expect(stderr).toContain('MARTILLO_PORT')
  expect(readdirSync(temporary)).toEqual([])
})

test('CLIENT70 every entry point loads, and so do the paths that resolved before there were any', async () => {
  const program = `import { createRequire } from 'node:module'
    const require = createRequire(process.cwd() + '/')
    for (const name of ['client/billing', 'webhooks']) require('martillo/' + name)
    for (const path of ['dist/main.js', 'dist/main', 'package.json', 'dist/web/openapi.json']) require.resolve('martillo/' + path)
    const onNode = Object.keys(await import('martillo/client'))
    console.log(String(onNode) === String(Object.keys(await import('martillo/dist/client/index.js'))))`
  expect(succeeded(await run(program)).stdout).toBe('true\n')
})

test('CLIENT70 every entry point works where `require` loads no ES module, as in Jest', async () => {
  const program = `import { createRequire } from 'node:module'
    const require = createRequire(process.cwd() + '/')
    for (const name of ['client/api', 'client/billing', 'webhooks']) require('martillo/' + name)
    const { stop, url } = await require('martillo/testing').startServer()
    const { session } = require('martillo/client').connect(url)
    await session.opened()
    console.log(session.state.name)
    session.close()
    await stop()`
  const { stdout } = succeeded(await run(program, { NODE_OPTIONS: '--no-experimental-require-module' }))
  expect(stdout).toBe('open\n')
})

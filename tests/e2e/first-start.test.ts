/** What a newcomer does first with a checkout: start it and sell something. */
import { spawn } from 'node:child_process'
import { expect, onTestFinished, test } from 'vitest'
import { folderForTest, houseForTest } from '../support/backups.ts'
import { hasUws, withoutUws } from '../support/carriers.ts'
import { sellToHighestBidder } from '../support/competing-bids.ts'
import { builtMain, collect, martillo, root, spawnMartillo, succeeded } from '../support/processes.ts'

test('EDGE1 a checkout starts, on uWebSockets.js if that loads, takes competing bids and names the winner', async () => {
  const house = await houseForTest({ dataDir: folderForTest() })
  await sellToHighestBidder(house.operatorToken(), house.url)
  expect((await fetch(`${house.url}/up`)).headers.has('uwebsockets')).toBe(hasUws)
})

test('EDGE1 it sells in the same way where uWebSockets.js does not load', async () => {
  const house = await houseForTest({ dataDir: folderForTest(), env: withoutUws })
  await sellToHighestBidder(house.operatorToken(), house.url)
  expect((await fetch(`${house.url}/up`)).headers.has('uwebsockets')).toBe(false)
})

test("EDGE1 the start names Node's transport in one sentence, and doctor says the same", async () => {
  const data = ['--data', folderForTest()]
  const server = spawnMartillo(['start', '--port', '0', ...data], withoutUws)
  const output = collect(server)
  onTestFinished(async () => {
    server.kill()
    await output.exit
  })
  await expect.poll(output.stdout).toContain('Ctrl-C')

  const [, url = ''] = /open at (\S+)/.exec(output.stdout()) ?? []
  const [, sentence] = /^Transport: (.+)\.$/m.exec(output.stdout()) ?? []
  expect(sentence).toContain("Node's own HTTP server")
  expect(output.stdout() + output.stderr()).not.toMatch(/slow_carrier|GLIBC/)
  expect((await martillo(['doctor', '--url', url, ...data], withoutUws)).stdout).toContain(sentence)
})

test('on an older Node, the command, the install and the tools say so in one sentence', async () => {
  const pretend = "Object.defineProperty(process.versions, 'node', { value: '24.9.0' })"
  const env = { NODE_OPTIONS: `--import=data:text/javascript;base64,${btoa(pretend)}` }
  for (const program of [
    builtMain(),
    'scripts/build/prepare.mjs',
    'scripts/runner/test.mjs',
    'scripts/tool.mjs',
  ])
    expect(await collect(spawnMartillo([], env, program)).exit).toMatchObject({
      code: 1,
      stdout: '',
      stderr: 'martillo: install Node 26 or later, because Node 24.9.0 is too old.\n',
    })
})

test('a bid from the command line outlasts a kill, and is in a restored backup', async () => {
  const smoke = spawn(process.execPath, ['scripts/release/smoke.mjs', builtMain()], { cwd: root })
  expect(succeeded(await collect(smoke).exit).stdout).toContain('the bid is in the restored backup')
})

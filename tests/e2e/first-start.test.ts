/** What a newcomer does first with a checkout: start it and sell something. */
import { spawn } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { folderForTest, houseForTest } from '../support/backups.ts'
import { sellToHighestBidder } from '../support/competing-bids.ts'
import { builtMain, collect, root, succeeded } from '../support/processes.ts'

test('a checkout starts, takes competing bids and names the winner', async () => {
  const house = await houseForTest({ dataDir: folderForTest() })
  await sellToHighestBidder(house.operatorToken(), house.url)
})

test('EDGE1 it does the same where uWebSockets.js does not load, and warns of the slower transport', async () => {
  const preload = join(folderForTest(), 'older-system.cjs')
  writeFileSync(
    preload,
    `const open = process.dlopen
    process.dlopen = (module, path, ...rest) => {
      if (/uws[^/]*\\.node$/.test(path)) throw new Error('version GLIBC_2.38 not found')
      return open.call(process, module, path, ...rest)
    }`,
  )
  const env = { NODE_OPTIONS: `--require ${JSON.stringify(preload)}` }
  const house = await houseForTest({ dataDir: folderForTest(), env })
  await sellToHighestBidder(house.operatorToken(), house.url)
  expect(await house.stop()).toMatchObject({ code: 0, stderr: expect.stringContaining('slow_carrier') })
})

test('a bid from the command line outlasts a kill, and is in a restored backup', async () => {
  const smoke = spawn(process.execPath, ['scripts/release/smoke.mjs', builtMain()], { cwd: root })
  expect(succeeded(await collect(smoke).exit).stdout).toContain('the bid is in the restored backup')
})

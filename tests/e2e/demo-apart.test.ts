/** The demo and a real deployment share a working folder, and then a data folder. */
import { spawn } from 'node:child_process'
import { chmodSync, existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import type { SubjectId } from '../../protocol/ids.ts'
import { isTourSale, tourBidder } from '../../protocol/sales/demo.ts'
import { houseHttp } from '../support/bidder.ts'
import { builtMain, collect, freePort, removeFolder, temporaryFolder, until } from '../support/processes.ts'

const patience = { timeout: 120_000 }

test('AFTER38 the demo and a real deployment do not meet, in either order', async () => {
  const cwd = temporaryFolder()
  chmodSync(cwd, 0o755)
  onTestFinished(() => removeFolder(cwd))
  const port = String(await freePort())
  const url = `http://127.0.0.1:${port}`
  const visitor = houseHttp(url)
  const readToken = (): string => readFileSync(join(cwd, 'data', 'operator.token'), 'utf8').trim()
  const countSales = async (): Promise<number> => (await visitor.sales()).sales.length

  async function start(...args: string[]) {
    const env = { ...process.env, MARTILLO_AFTER_SALE: 'false' }
    const child = spawn(process.execPath, [builtMain(), 'start', '--port', port, ...args], { cwd, env })
    const { exit } = collect(child)
    onTestFinished(() => void child.kill('SIGKILL'))
    await until(
      'the server is ready',
      () =>
        fetch(`${url}/readyz`).then(
          ({ ok }) => ok,
          () => false,
        ),
      patience.timeout,
    )
    return (signal: NodeJS.Signals = 'SIGINT') => {
      child.kill(signal)
      return exit
    }
  }

  let stop = await start('--demo')
  expect((await apiOf(houseHttp(url, readToken())).showHouse()).features).not.toEqual([])
  await expect.poll(countSales, patience).toBeGreaterThan(0)
  expect(await visitor.signInMethods()).toMatchObject({ demo: true })
  expect((await stop('SIGKILL')).stdout).toContain('This is a demo. Its data is stored in ./demo-data')

  stop = await start()
  const realToken = readToken()
  expect(await countSales()).toBe(0)
  expect(await visitor.signInMethods()).not.toHaveProperty('demo')
  await apiOf(houseHttp(url, realToken)).createSale({ body: { title: 'Our first sale' } })
  expect((await stop()).stderr).not.toContain('token_secret_lost')

  stop = await start('--demo')
  expect(JSON.stringify(await visitor.sales())).not.toContain('Our first sale')
  await stop()
  expect(readToken()).toBe(realToken)
  expect(existsSync(join(cwd, 'demo-data', 'state'))).toBe(true)

  stop = await start('--demo', '--data', 'data')
  await expect.poll(countSales, patience).toBeGreaterThan(1)
  const site = await visitor.signInMethods()
  expect([site.demo, site.organisation.name]).toEqual([undefined, undefined])
  // Visitors of a real deployment get no play money, while the demo's traders go on.
  const { token } = await visitor.registerBuyer({ name: 'Nina' })
  const readSeq = async (): Promise<number> => (await visitor.book('demo:silver', 0)).seq
  const seq = await readSeq()
  await expect.poll(readSeq, patience).toBeGreaterThan(seq + 4)
  await expect(houseHttp(url, token).account('demo')).rejects.toMatchObject({
    problem: { code: 'account_not_found' },
  })

  // The tour's bidder and its sale exist only on a demo.
  expect((await visitor.sales()).sales.filter(isTourSale)).toEqual([])
  await expect(houseHttp(url, realToken).buyer(tourBidder.id as SubjectId)).rejects.toMatchObject({
    problem: { status: 404 },
  })
  const { stderr, stdout } = await stop()
  expect(stderr).toContain('is not a demo')
  expect(stdout).toMatch(/#\/sale\/.*#\/book\/demo:silver/s)
})

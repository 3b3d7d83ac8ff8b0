/** The office's cluster page, while its server does not respond. */
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { TestHouse } from '../../server/testing/test-server.ts'
import { hasChromium, openChromium } from '../support/browser.ts'
import { builtMain } from '../support/processes.ts'

test.runIf(hasChromium())('WATCH14 the page withdraws its verdict while no response arrives', async () => {
  const house = await TestHouse.open({ webDir: join(dirname(builtMain()), 'web') })
  onTestFinished(() => house.close())
  const browser = await openChromium()
  onTestFinished(() => browser.close())
  const page = await browser.newPage()
  let frozen = Promise.resolve()
  await page.route('**/house/servers', (route) => frozen.then(() => route.continue()))
  await page.routeWebSocket(/\/ws$/, (socket) => {
    socket.connectToServer().onMessage((frame) => void frozen.then(() => socket.send(frame)))
  })
  const { code } = (await house.ask('/sign-in/codes', { token: house.operatorToken, body: {} })).body
  await page.goto(`${house.server.url}/#/sign-in/${code}`)
  await page.getByText('Set up your first sale').waitFor()
  await page.goto(`${house.server.url}/#/office/cluster`)
  const verdict = () => page.locator('.cluster-verdict h2').textContent()
  await expect.poll(verdict).toBe('Everything is running')

  let thaw = (): void => {}
  frozen = new Promise<void>((resolve) => {
    thaw = resolve
  })
  await expect.poll(verdict, { timeout: 20_000 }).toBe('The state of the cluster is unknown')
  expect(await page.getByRole('alert').textContent()).toContain('This view is not current.')

  thaw()
  await expect.poll(verdict).toBe('Everything is running')
})

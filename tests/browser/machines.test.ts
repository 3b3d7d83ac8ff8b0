/** An operator grows one server to three members on the office's cluster page, and removes one that is lost. */
import { expect, onTestFinished, test } from 'vitest'
import { hasChromium, openChromium, type Page } from '../support/browser.ts'
import { type Machine, Members } from '../support/members.ts'
import { keepScreenshot, wantsScreenshots } from '../support/screenshots.ts'

const patience = { timeout: 120_000 }

async function openClusterPage(page: Page, machine: Machine): Promise<void> {
  const { body } = await machine.ask('POST', '/sign-in/codes', {})
  await page.goto(`${machine.url}/#/sign-in/${body['code']}`)
  await page.waitForURL(/#\/office/)
  await page.goto(`${machine.url}/#/office/cluster`)
}

/** Takes the page at a desktop's width and a phone's. */
async function keepScreenshots(page: Page, name: string): Promise<void> {
  if (!wantsScreenshots) return
  await page.setViewportSize({ width: 390, height: 844 })
  await keepScreenshot(page, `machines-${name}-phone`, { fullPage: !name.includes('dialog') })
  await page.setViewportSize({ width: 1280, height: 800 })
  await keepScreenshot(page, `machines-${name}-desktop`, { fullPage: !name.includes('dialog') })
}

test.runIf(hasChromium())(
  'the cluster page adds two machines, and removes only one that the others can spare',
  async () => {
    const members = new Members()
    const browser = await openChromium()
    onTestFinished(() => browser.close().then(() => members.close()))
    const page = await browser.newPage()
    const panel = page.getByRole('region', { name: 'Machines' })
    const press = (name: string) => page.getByRole('button', { name, exact: true }).last().click()

    // A single server says how it becomes a member.
    const first = await members.create()
    const { address } = first
    first.address = undefined
    await first.start()
    await openClusterPage(page, first)
    await press('Add a machine')
    expect(await page.getByLabel('Option for martillo start').inputValue()).toContain('--member-address')
    await keepScreenshots(page, 'single-dialog')
    await press('Close')
    await first.stop()
    first.address = address
    await first.start()
    await panel.getByText('You are using this one').waitFor(patience)

    async function addMachine(): Promise<Machine> {
      await press('Add a machine')
      await press('Create invitation')
      const command = await page.getByLabel('Command').inputValue()
      await keepScreenshots(page, 'invitation-dialog')
      await press('Close')
      const machine = await members.create()
      await machine.start({ args: command.split(' ').slice(-2) })
      return machine
    }
    const second = await addMachine()
    await panel.getByText('Does not vote yet').waitFor(patience)
    const third = await addMachine()
    await panel.getByText('Machines that can fail while bidding continues: 1.').waitFor(patience)

    const lost = third.name
    await third.lose()
    await panel.getByText('Not responding since').waitFor(patience)
    await panel.getByText('No machine is spare now.').waitFor(patience)
    await page
      .getByRole('heading', { name: `Bidding continues without ${lost}`, exact: true })
      .waitFor(patience)
    await keepScreenshots(page, 'down')

    const spanish = await browser.newPage({ locale: 'es' })
    await openClusterPage(spanish, second)
    await spanish.getByRole('region', { name: 'Máquinas' }).getByText('No responde').waitFor(patience)
    await keepScreenshots(spanish, 'down-es')
    await spanish.getByRole('button', { name: `Eliminar ${second.name}` }).click()
    await keepScreenshots(spanish, 'remove-dialog-es')
    await spanish.getByRole('button', { name: 'Eliminar', exact: true }).click()
    await spanish.getByText(`No se ha eliminado ${second.name}`).waitFor(patience)
    await spanish.close()

    await press(`Remove ${lost}`)
    await page.getByText('This is final').waitFor()
    await press('Remove')
    await page.getByText(`${lost} was removed.`).waitFor(patience)
    await expect.poll(() => panel.getByRole('row').count(), patience).toBe(3)
    await page.getByRole('heading', { name: 'Everything is running' }).waitFor(patience)
    expect((await second.list()).members.map(({ name }) => name)).toEqual([first.name, second.name])
  },
  600_000,
)

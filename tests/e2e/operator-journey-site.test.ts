/**
 * The first half of the operator's journey: from the Linux download to a paid invoice, with one command and then only the browser.
 * The service is installed under a temporary root, and its ExecStart is run directly, with no Node on the PATH.
 */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect } from 'vitest'
import { runJson } from '../support/backups.ts'
import { hasChromium, type Page } from '../support/browser.ts'
import {
  defineSteps,
  enterCard,
  findButton,
  findLink,
  findPanel,
  Journey,
  nextWeek,
  openOfficeTab,
  openSaleTab,
  pressInMore,
  readSaleAddress,
  submitDialog,
  waitForText,
} from '../support/journey.ts'
import { mailPassword, type OutsideServices, startOutsideServices } from '../support/outside-services.ts'
import { hasRegistry, runProgram } from '../support/package.ts'
import { hasPebble, type Pebble, startPebble, testDomain } from '../support/pebble.ts'
import { builtMain, removeFolder, root, temporaryFolder, until } from '../support/processes.ts'

const certificateSeconds = 45
const saved = 'The settings are saved and in use.'

/** Returns the words of the unit's ExecStart. */
async function installDownload(folder: string): Promise<string[]> {
  builtMain()
  const archive = (
    await runProgram('npm', ['run', '--silent', 'tool', '--', 'download', folder], root)
  ).trim()
  await runProgram('tar', ['-xzf', archive], folder)
  const unpacked = archive.replace('.tar.gz', '')
  execFileSync(join(unpacked, 'martillo'), ['service', 'install', '--domain', testDomain, '--root', folder], {
    env: { PATH: folder },
  })
  removeFolder(unpacked)
  const [, command = ''] =
    /^ExecStart=(.+)$/m.exec(readFileSync(join(folder, 'etc/systemd/system/martillo.service'), 'utf8')) ?? []
  return command
    .replaceAll('"', '')
    .split(' ')
    .map((word) => (word.startsWith('/') ? folder + word : word))
}

describe.runIf(process.platform === 'linux' && hasChromium() && hasPebble() && hasRegistry())(
  'a public site',
  () => {
    let folder: string
    let pebble: Pebble
    let outside: OutsideServices
    let journey: Journey
    let operator: Page
    let guest: Page
    let keyFile = ''
    let saleAddress = ''
    let dollars = 10
    const step = defineSteps(() => journey)
    const readSerial = (): Promise<string> => pebble.readSerial(Number(new URL(journey.url).port))

    beforeAll(async () => {
      folder = temporaryFolder()
      const [command = '', ...args] = await installDownload(folder)
      outside = await startOutsideServices()
      pebble = await startPebble(certificateSeconds)
      await pebble.addDnsRecord()
      const settings = () => ({ ...pebble.env, ...outside.env, PATH: folder })
      journey = await Journey.open({
        name: 'operator',
        command,
        args,
        host: testDomain,
        timeZone: 'UTC',
        settings,
      })
    }, 600_000)
    afterAll(async () => {
      await journey?.close()
      await outside?.close()
      pebble?.close()
      removeFolder(folder)
    })

    async function submit(
      title: string,
      fields: Record<string, string>,
      button: string,
      result: string | RegExp,
    ): Promise<void> {
      const panel = findPanel(operator, title)
      for (const [label, value] of Object.entries(fields))
        await panel.getByLabel(label, { exact: true }).fill(value)
      await findButton(panel, button).click()
      await waitForText(panel, result)
    }

    async function openSale(tab: string): Promise<void> {
      await openOfficeTab(operator, 'Sales')
      await findLink(operator, 'Spring gala').click()
      await openSaleTab(operator, tab)
    }

    step(
      '1. the server obtains a certificate, and its link opens the office, where a sale is published',
      async () => {
        const link = await journey.startServer()
        expect(link).toContain(`${journey.url}/#/sign-in/`)
        expect(await readSerial()).toMatch(/^[\dA-F]+$/)
        operator = await journey.visit('laptop', link)
        await findLink(operator, 'Get started').click()
        await operator.getByLabel('Organisation name').fill('Harbour School')
        await operator.getByLabel('Currency').selectOption('USD')
        await findButton(operator, 'Save and continue').click()
        await operator.getByRole('radio', { name: /^Silent auction/ }).check()
        await operator.getByLabel('Title').fill('Spring gala')
        await operator.getByLabel('First lot closes').fill(`${nextWeek()}T21:30`)
        await findButton(operator, 'Create sale').click()
        await waitForText(operator, 'Until then, only staff can see it.')

        await findButton(operator, 'Add a lot').click()
        await submitDialog(operator, { Title: 'Sailing day', 'Opening bid': '10' }, 'Save and close')
        await findButton(operator, 'Publish').click()
        await submitDialog(operator, {}, 'Publish now')
        saleAddress = await readSaleAddress(operator)
      },
    )

    step('2. mail, cards and the backup are tested and saved', async () => {
      await findLink(findPanel(operator, 'What to do next'), 'Set up').click()
      const mail = {
        'Mail server': '127.0.0.1',
        Port: String(outside.mailPort),
        'User name': 'ann@gala.test',
        Password: mailPassword,
        'Sender’s address': 'bids@gala.test',
        'Send the test message to': 'ann@gala.test',
      }
      await submit('E-mail', mail, 'Test', 'Press Save')
      await outside.mail.next('ann@gala.test', /Test/)
      await submit('E-mail', {}, 'Save', saved)
      await submit('Card payments', { 'Secret key': outside.stripe.key }, 'Save', saved)
      await findButton(findPanel(operator, 'Card payments'), 'Turn off').click()
      await submitDialog(operator, {}, 'Turn off')
      await waitForText(operator, 'Guests cannot pay by card.')
      await submit('Card payments', { 'Secret key': outside.stripe.key }, 'Save', 'through a webhook')
      expect(outside.stripe.all('webhook_endpoint')).toMatchObject([{ url: `${journey.url}/stripe/webhook` }])
      keyFile = await journey.download(operator, findButton(operator, 'Create and download a key'))
      const { accessKeyId, endpoint, secretAccessKey } = outside.bucket
      await submit(
        'Backup',
        {
          Bucket: 'reports',
          Endpoint: endpoint,
          'Access key ID': accessKeyId,
          'Secret access key': secretAccessKey,
        },
        'Save',
        saved,
      )
    })

    step('3. a wrong password, key and bucket are explained, and the site stays ready', async () => {
      await submit('E-mail', { Password: 'mistyped' }, 'Save', /nothing was changed.*app password/)
      await submit(
        'Card payments',
        { 'Secret key': 'sk_live_mistyped' },
        'Test',
        /nothing was changed.*refused the secret key/,
      )
      await submit('Backup', { Bucket: 'mistyped' }, 'Save', /nothing was changed.*no such bucket/)
      await journey.screenshot(operator, 'setup')
      // The form is left without submitting it, so the preset's server is never contacted.
      await operator.getByLabel('Mail provider').selectOption('Gmail')
      await expect.poll(() => operator.getByLabel('Mail server').inputValue()).toBe('smtp.gmail.com')
      await openOfficeTab(operator, 'Ready for guests?')
      for (const name of ['Public address', 'Certificate', 'E-mail', 'Card payments', 'Backup', 'Clock'])
        await waitForText(
          operator.getByRole('listitem').filter({ has: operator.getByText(name, { exact: true }) }),
          'In order',
        )
      await journey.screenshot(operator, 'ready')
    })

    step('4. two guests bid through a renewal, which closes no socket and loses no bid', async () => {
      let openedSockets = 0
      let socketChanges = 0
      async function enterBid(page: Page, button: string): Promise<void> {
        dollars += 10
        await page.getByRole('textbox', { name: /^Your (maximum )?bid/ }).fill(String(dollars))
        await findButton(page, button).click()
      }
      async function register(name: string): Promise<Page> {
        const page = await journey.visit('phone', 'about:blank')
        page.on('websocket', (socket) => {
          openedSockets += 1
          socketChanges += 1
          socket.on('close', () => socketChanges++)
        })
        await page.goto(saleAddress)
        await findLink(page.getByRole('main'), /Sailing day/).click()
        await page.getByText('Exactly', { exact: true }).click()
        await enterBid(page, 'Register to bid')
        await page.getByLabel('Your name').fill(name)
        await page.getByLabel('E-mail').fill(`${name}@gala.test`)
        await findButton(page, 'Register').click()
        await waitForText(page, 'You are in the lead')
        await findButton(page, 'Enter code').click()
        const { text } = await outside.mail.next(`${name}@gala.test`, /code/i)
        await page.getByLabel('Code').fill(/\b\d{6,8}\b/.exec(text)?.[0] ?? '')
        await findButton(page, 'Confirm').click()
        await waitForText(page, 'Your e-mail address is confirmed.')
        return page
      }
      const rival = await register('bo')
      guest = await register('cy')
      async function bidInTurn(): Promise<void> {
        for (const page of [rival, guest]) {
          await page.getByText('You are in the lead').first().waitFor({ state: 'hidden' })
          await page.getByText('Exactly', { exact: true }).click()
          await enterBid(page, 'Place bid')
          await waitForText(page, 'You are in the lead')
        }
      }
      await bidInTurn()
      const serial = await readSerial()
      const changesBefore = socketChanges
      await until('the certificate is renewed', async () => {
        // Above this, the increment exceeds $10.
        if (dollars < 150) await bidInTurn()
        return (await readSerial().catch(() => serial)) !== serial
      })
      await bidInTurn()
      expect(openedSockets).toBeGreaterThanOrEqual(2)
      expect(socketChanges).toBe(changesBefore)
      await waitForText(rival, `${dollars / 10 - 1} bids`)
    })

    step('5. the winner pays from the mailed link', async () => {
      await openSale('Run the sale')
      await pressInMore(operator, 'Close now', 'Bidding')
      await findButton(operator, 'Close the lots').click()
      await waitForText(guest, /You won/)
      await openSale('Invoices')
      await findButton(operator, 'Issue all invoices').click()
      const [link = ''] =
        /https:\S+\/pay\/\S+/.exec((await outside.mail.next('cy@gala.test', /invoice/i)).text) ?? []
      expect(link).toContain(journey.url)
      await guest.goto(link)
      await findButton(guest, /^Pay/).click()
      await enterCard(guest)
      await waitForText(guest, 'This invoice is paid.')
      await journey.screenshot(guest, 'paid')
      expect(outside.stripe.charges).toMatchObject([{ amount: dollars * 100 }])
    })

    step(
      '6. after a kill, the payment and the settings are there, and failing mail shows as a banner',
      async () => {
        await journey.killServer()
        await journey.startServer()
        await openSale('Invoices')
        await waitForText(operator, 'Still to pay: $0.00')
        expect(
          await runJson(['verify', 's3://reports', '--identity', keyFile], outside.bucketEnv),
        ).toMatchObject({ auctions: 1 })
        outside.mail.limits.messages = 0
        await openOfficeTab(operator, 'Organisation')
        await submit(
          'E-mail delivery',
          { 'Your e-mail address': 'ann@gala.test' },
          'Send a test message',
          'not sent',
        )
        await openOfficeTab(operator, 'Sales')
        await waitForText(findPanel(operator, 'Failing checks'), 'E-mail is not being sent')
        await journey.screenshot(operator, 'banner')
      },
    )
  },
)

/** A gala without e-mail, whose guests have only phone numbers. The steps run in order and build on each other. */
import { afterAll, beforeAll, describe, expect } from 'vitest'
import { hasChromium, type Page } from '../support/browser.ts'
import {
  defineSteps,
  enterCard,
  findButton,
  findLink,
  findPanel,
  installMartillo,
  Journey,
  nextWeek,
  openOfficeTab,
  openSaleTab,
  pressInMore,
  readSaleAddress,
  submitDialog,
  toCsvFile,
  toStripeSettings,
  waitForText,
} from '../support/journey.ts'
import { FakeStripe } from '../support/stripe/fake-stripe.ts'
import { LocalTwilio, type ReceivedText, twilioAccount } from '../support/twilio.ts'

const numbers = { organiser: '+12025550100', maya: '+12025550143', wei: '+12025550144' }

const findUrl = ({ body }: ReceivedText): string => /http\S+/.exec(body)?.[0] ?? ''

describe.runIf(hasChromium())('gala-texts', () => {
  let journey: Journey
  let stripe: FakeStripe
  let twilio: LocalTwilio
  let organiser: Page
  let maya: Page
  let wei: Page
  let saleAddress = ''
  let outbid: ReceivedText
  const step = defineSteps(() => journey)

  beforeAll(async () => {
    const command = await installMartillo()
    stripe = await FakeStripe.start({ livemode: true })
    twilio = await LocalTwilio.start()
    const settings = () => ({ ...toStripeSettings(stripe), MARTILLO_TWILIO_URL: twilio.url })
    journey = await Journey.open({ name: 'gala-texts', command, timeZone: 'America/Chicago', settings })
    stripe.webhookUrl = `${journey.url}/stripe/webhook`
  }, 900_000)
  afterAll(async () => {
    await journey?.close()
    await twilio?.close()
    stripe?.close()
  })

  async function openSale(tab: string): Promise<void> {
    await openOfficeTab(organiser, 'Sales')
    await findLink(organiser, 'School gala').click()
    await openSaleTab(organiser, tab)
  }

  async function bidExactly(page: Page, dollars: number): Promise<void> {
    await page.getByText('Exactly', { exact: true }).click()
    await page.getByRole('textbox', { name: /^Your (maximum )?bid/ }).fill(String(dollars))
    await findButton(page, 'Place bid').click()
    await waitForText(page, 'You are in the lead')
  }

  async function enterCode(page: Page): Promise<void> {
    await page.getByLabel('Code', { exact: true }).fill(await twilio.nextCode(numbers.maya))
    await journey.screenshot(page, 'code')
    await findButton(page, 'Confirm').click()
  }

  step('1. the organiser publishes a sale, and sets up texts with a test message', async () => {
    organiser = await journey.visit('laptop', await journey.startServer())
    await findLink(organiser, 'Get started').click()
    await organiser.getByLabel('Organisation name').fill('Hill School')
    await organiser.getByLabel('Currency').selectOption('USD')
    await findButton(organiser, 'Save and continue').click()
    await organiser.getByLabel('Title').fill('School gala')
    await organiser.getByLabel('First lot closes').fill(`${nextWeek()}T21:00`)
    await findButton(organiser, 'Create sale').click()
    await openSaleTab(organiser, 'Catalogue')
    const catalogue = toCsvFile(['Item #', 'Item name', 'Starting bid'], [[1, 'Spa day', 20]])
    await organiser.getByLabel('Catalogue file').setInputFiles(catalogue)
    await findButton(organiser, 'Review changes').click()
    await findButton(organiser, 'Import').click()
    await waitForText(organiser, 'Import finished. Added: 1.')
    await findButton(organiser, 'Publish').click()
    await submitDialog(organiser, {}, 'Publish now')
    await openSaleTab(organiser, 'Overview')
    saleAddress = await readSaleAddress(organiser)

    await openOfficeTab(organiser, 'Text messages')
    const panel = findPanel(organiser, 'Twilio account')
    await panel.getByLabel('Account SID').fill(twilioAccount.accountSid)
    await panel.getByLabel('Auth token').fill(twilioAccount.authToken)
    await panel.getByLabel('Twilio number').fill('(202) 555-0199')
    await panel.getByLabel('Countries to text').fill('USA')
    await panel.getByLabel('Mobile number for the test').fill('202 555 0100')
    await findButton(panel, 'Save').click()
    await waitForText(panel, 'Start the Twilio number with +')
    await panel.getByLabel('Twilio number').fill(twilioAccount.from)
    await findButton(panel, 'Save').click()
    await waitForText(panel, 'Write each country with two letters')
    await panel.getByLabel('Countries to text').fill('us, ca')
    await panel.getByLabel('Segments per second').fill('10')
    await panel.getByLabel('Link to your privacy notice').fill('https://example.org/privacy')
    await findButton(panel, 'Save').click()
    await twilio.report(await twilio.next(numbers.organiser), 'delivered')
    await waitForText(panel, 'The settings are saved and in use.')
  })

  step('2. a guest from the list is invited by text', async () => {
    const dialog = organiser.getByRole('dialog')
    await openSale('Guests')
    await findButton(organiser, 'Import a guest list').click()
    const guests = toCsvFile(['Guest name', 'Mobile'], [['Wei Li', '(202) 555-0144']])
    await dialog.getByLabel('Guest list file').setInputFiles(guests)
    await findButton(dialog, 'Import guests').click()
    await waitForText(dialog, 'Imported: 1.')
    await findButton(dialog, 'Close').click()
    await openSaleTab(organiser, 'Overview')
    await waitForText(organiser, 'Guests who have had no invitation: 1.')
    await openSaleTab(organiser, 'Guests')
    await findButton(organiser, 'Invite everyone').click()
    const warning = dialog.getByText('Guests whom the invitation does not reach: 1')
    await warning.waitFor()
    await dialog.getByLabel('Also text the guests with a phone number').check()
    await warning.waitFor({ state: 'hidden' })
    await journey.screenshot(organiser, 'invite')
    await findButton(dialog, 'Send invitations').click()

    wei = await journey.visit('phone', findUrl(await twilio.next(numbers.wei)))
    await findButton(wei, 'Continue as Wei Li').click()
    await waitForText(wei, 'Welcome, Wei Li.')
    await findButton(dialog, 'Close').click()
  })

  step('3. a walk-in bids, gives only her phone number, and closes the page', async () => {
    maya = await journey.visit('phone', saleAddress)
    await findLink(maya, /Spa day/).click()
    await findButton(maya, 'Register to bid').click()
    await maya.getByLabel('Your name').fill('Maya Okafor')
    await findButton(maya, 'Register').click()
    await findButton(maya, 'Get alerts').click()
    await maya.getByLabel('Mobile number').fill('202-555-0143')
    await journey.screenshot(maya, 'consent')
    await findLink(maya, 'Privacy notice').waitFor()
    await findButton(maya, 'Turn on texts').click()
    await enterCode(maya)
    await waitForText(maya, 'Texts are on.')
    await maya.goto('about:blank')
  })

  step('4. after a crash she is outbid, and the text opens her signed-in browser', async () => {
    await journey.killServer()
    await journey.startServer()
    await wei.reload()
    await findLink(wei.getByRole('main'), /Spa day/).click()
    await bidExactly(wei, 40)

    outbid = await twilio.next(numbers.maya)
    expect(outbid.body).toContain('Hill School: You are outbid on lot 1 (Spa day).')
    await maya.goto(findUrl(outbid))
    await bidExactly(maya, 50)
    await maya.goto('about:blank')
  })

  step('5. in another browser, the same link needs a code', async () => {
    const other = await journey.visit('phone', findUrl(outbid))
    await findLink(other, 'Sign in').click()
    await findButton(other, 'Sign in by text').click()
    await other.getByLabel('Mobile number').fill('2025550143')
    await journey.screenshot(other, 'sign-in')
    await findButton(other, 'Send me a code').click()
    await enterCode(other)
    await waitForText(other, 'You are in the lead')
    await other.close()
  })

  step('6. she wins, and reaches the card page in two taps, although staff have issued nothing', async () => {
    await openSale('Run the sale')
    await pressInMore(organiser, 'Close now', 'Bidding')
    await findButton(organiser, 'Close the lots').click()
    const won = await twilio.next(numbers.maya)
    expect(won.body).toContain('You won lot 1 (Spa day) for $50.00. Pay: ')

    await maya.goto(findUrl(won))
    await findButton(maya, 'Pay $50.00').click()
    await enterCard(maya)
    await expect.poll(() => stripe.charges).toMatchObject([{ amount: 5_000, currency: 'usd' }])
  })

  step('7. the organiser sees that a text did not arrive', async () => {
    await openOfficeTab(organiser, 'Text messages')
    await twilio.report(await twilio.next(numbers.wei), 'undelivered')
    const panel = findPanel(organiser, 'Delivery of texts')
    await waitForText(panel, 'Wei Li')
    await waitForText(panel, 'The text was not delivered.')
    await twilio.reply(new URL(findUrl(outbid)).origin, numbers.wei, 'Who is this?')
    await waitForText(findPanel(organiser, 'Replies from guests'), 'Who is this?')
    await waitForText(findPanel(organiser, 'Texts that you will need'), 'expect about 13 texts')
    await journey.screenshot(organiser, 'delivery')
  })

  step('8. staff correct that number, and record the consent again', async () => {
    await findLink(organiser, 'Wei Li').click()
    await waitForText(organiser, 'The latest text failed.')
    await findButton(organiser, 'Edit').click()
    const agrees = organiser.getByLabel('They agree to texts about their bids')
    await organiser.getByRole('dialog').getByLabel('Phone').fill('202 555 0145')
    await expect.poll(() => agrees.isChecked()).toBe(false)
    await agrees.check()
    await submitDialog(organiser, {}, 'Save')
    await waitForText(organiser, 'Gets texts at +12025550145.')
    await waitForText(wei, 'You have been signed out')
  })
})

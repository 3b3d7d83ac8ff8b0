/**
 * A server of release 0.6.0 grows to three members of the installed package, and its machine is lost in the last minute of a sale.
 *
 * Each member has a network namespace, so this needs root. The certificate authority, the mail server and Stripe's stand-in are on
 * the test's loopback, which relays bring into each namespace. The public name points to the first machine alone, which is the worst case.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect } from 'vitest'
import { apiOf } from '../../clients/core/api/index.ts'
import { listInvoices } from '../../clients/core/billing/invoices.ts'
import {
  type Fetch,
  HouseHttp,
  newId,
  platformClock,
  type SaleId,
  type SubjectId,
} from '../../clients/core/index.ts'
import { fetchFromSelf } from '../../deployment/certificates/own-fetch.ts'
import type { InvitationBody, MembersBody } from '../../protocol/operating/members.ts'
import { lotIdOf } from '../../protocol/sales/lots.ts'
import { Namespaces } from '../chaos/network.ts'
import { houseHttp } from '../support/bidder.ts'
import { hasChromium, type Page } from '../support/browser.ts'
import {
  defineSteps,
  enterCard,
  findButton,
  findLink,
  installMartillo,
  Journey,
  openAllSales,
  toPhotoFile,
  toStripeSettings,
  waitForText,
} from '../support/journey.ts'
import { type MailServer, startMailServer } from '../support/mail-server.ts'
import { hasPebble, type Pebble, startPebble, testDomain } from '../support/pebble.ts'
import { portRelayProgram, relayPorts } from '../support/port-relay.ts'
import { hasTool, startHouse, until } from '../support/processes.ts'
import { lastRelease, unpackRelease } from '../support/releases.ts'
import { Station } from '../support/station.ts'
import { testCards } from '../support/stripe/account.ts'
import { FakeStripe } from '../support/stripe/fake-stripe.ts'

const canRun = hasChromium() && hasPebble() && hasTool('iptables, as root', 'iptables', ['-S'])
const machines = ['first', 'second', 'third'] as const
type Machine = (typeof machines)[number]
const memberPort = 7400
const hourMs = 3_600_000
const clockDollars = 50
const vaseDollars = 35

describe.runIf(canRun)('three members', () => {
  let command: string
  let network: Namespaces
  let pebble: Pebble
  let mail: MailServer
  let stripe: FakeStripe
  let journey: Journey
  let saleId: SaleId
  let operatorToken: string
  let vasePicture: string
  let ada: Page
  let ben: Page
  let closePublicName = (): void => {}
  const tokens = { ada: '', ben: '' }
  const ends: (() => unknown)[] = []
  const step = defineSteps(() => journey)
  const readPort = (): number => Number(new URL(journey.url).port)

  beforeAll(async () => {
    command = await installMartillo()
    const opened = Namespaces.open(machines, '10.213.78.')
    if (typeof opened === 'string') throw new Error(opened)
    network = opened
    ends.push(() => network.close())

    ;[pebble, mail, stripe] = await Promise.all([
      startPebble(),
      startMailServer(),
      FakeStripe.start({ livemode: true }),
    ])
    ends.push(pebble.close, mail.close, () => stripe.close())
    const hosts = Object.fromEntries(
      machines.map((name) => [`${name}.${testDomain}`, network.addressOf(name)]),
    )
    for (const [name, address] of Object.entries(hosts)) await pebble.addDnsRecord(name, address)
    journey = await Journey.open({ name: 'members', command, host: testDomain, hosts, timeZone: 'UTC' })
    ends.push(
      () => journey.close(),
      () => closePublicName(),
    )

    const services = [pebble.env['MARTILLO_ACME_DIRECTORY'] ?? '', mail.url, stripe.url]
    const ports = services.map((url) => Number(new URL(url).port))
    const bridge = network.addressOf('test')
    ends.push(await relayPorts(bridge, '127.0.0.1', ports))
    const relay = [portRelayProgram, '127.0.0.1', bridge, ...ports.map(String)]
    await Promise.all(machines.map((name) => runOn(name, 'relay', relay)))
  }, 900_000)
  afterAll(async () => {
    for (const end of ends.toReversed()) await end()
  })

  async function runOn(name: Machine, program: string, argv: readonly string[]): Promise<void> {
    const station = new Station({
      name,
      argv,
      env: {
        ...pebble.env,
        ...mail.env,
        ...toStripeSettings(stripe),
        MARTILLO_HOST: '0.0.0.0',
        MARTILLO_TIMEOUT_SCALE: '3',
      },
      logFile: join(journey.folder, `${name}-${program}.log`),
      dataDir: join(journey.folder, name),
      address: network.addressOf(name),
      port: readPort(),
      wrap: network.wrapOf(name),
    })
    ends.push(() => station.kill())
    await station.start()
  }

  function startMember(name: Machine, ...args: string[]): Promise<void> {
    const names = ['--domain', testDomain, '--member-domain', `${name}.${testDomain}`]
    const place = ['--port', String(readPort()), '--data', join(journey.folder, name), '--json']
    const address = `${network.addressOf(name)}:${memberPort}`
    return runOn(name, 'martillo', [
      command,
      'start',
      '--member-address',
      address,
      ...names,
      ...place,
      ...args,
    ])
  }

  /** The browser resolves the public name to loopback, so a relay stands for its record in the DNS. */
  async function pointPublicName(name: Machine): Promise<void> {
    closePublicName()
    closePublicName = await relayPorts('127.0.0.1', network.addressOf(name), [readPort()])
    await pebble.addDnsRecord(testDomain, network.addressOf(name))
  }

  const asOperator = (name: Machine): HouseHttp =>
    new HouseHttp({
      url: `https://${network.addressOf(name)}:${readPort()}`,
      token: () => operatorToken,
      fetch: fetchFromSelf as Fetch,
      clock: platformClock,
      random: Math.random,
      newId,
    })

  /** Returns the path of the lot's picture. */
  async function addLot(http: HouseHttp, lot: string, title: string, side: 192 | 512): Promise<string> {
    const { buffer, mimeType } = toPhotoFile(title, side)
    const { url } = await http.uploadPicture(new Uint8Array(buffer), mimeType)
    await apiOf(http).createLot({
      id: saleId,
      body: { lot, title, tags: [], openingBid: 1_000, item: { images: [{ url }] } },
    })
    return url
  }

  async function openLot(page: Page, title: string): Promise<void> {
    await openAllSales(page)
    await findLink(page, /Spring gala/).click()
    await findLink(page.getByRole('main'), new RegExp(title)).click()
    await page.getByRole('heading', { name: title }).waitFor()
  }

  async function bidExactly(page: Page, dollars: number): Promise<void> {
    await page.getByText('Exactly', { exact: true }).click()
    await page.locator('#bid-amount').fill(String(dollars))
    await page.locator('.bid-button').click()
    await waitForText(page, 'You are in the lead')
  }

  step(
    '1. a single server of the last release has a sale with a picture, two guests and a saved card',
    async () => {
      const house = await startHouse({
        main: unpackRelease(lastRelease(), join(journey.folder, 'release')),
        dataDir: join(journey.folder, 'first'),
        env: { ...mail.env, ...toStripeSettings(stripe) },
      })
      ends.push(() => house.stop('SIGKILL'))
      const operator = houseHttp(house.url, house.operatorToken())
      saleId = (
        await apiOf(operator).createSale({ body: { title: 'Spring gala', closesAt: Date.now() + hourMs } })
      ).id
      await addLot(operator, '1', 'Station clock', 192)

      for (const name of ['ada', 'ben'] as const) {
        const { id } = await operator.send<{ id: SubjectId }>('POST', '/buyers', {
          name,
          email: `${name}@example.org`,
        })
        tokens[name] = (await operator.issueToken({ subject: id, roles: ['bidder'] })).token
        await houseHttp(house.url, tokens[name]).enterSale(saleId)
      }
      const own = houseHttp(house.url, tokens.ben)
      stripe.submitPage((await apiOf(own).openCardSetup({ id: saleId })).url, testCards.works)
      await apiOf(own).checkSavedCard({ id: saleId })
      expect((await house.stop()).code).toBe(0)
    },
  )

  step('2. it becomes a member, and two machines join, each with a certificate', async () => {
    await pointPublicName('first')
    await startMember('first')
    operatorToken = readFileSync(join(journey.folder, 'first', 'operator.token'), 'utf8').trim()
    for (const name of ['second', 'third'] as const) {
      const { invitation } = await asOperator('first').send<InvitationBody>('POST', '/members/invitations')
      await startMember(name, '--join', invitation)
    }

    const members = machines.map((name) => ({ url: `https://${name}.${testDomain}:${readPort()}` }))
    await expect
      .poll(() => asOperator('first').get<MembersBody>('/members'))
      .toMatchObject({ canLose: 1, members })
    for (const name of machines)
      for (const certified of [testDomain, `${name}.${testDomain}`])
        expect(await pebble.readSerial(readPort(), certified, network.addressOf(name))).toMatch(/^[\dA-F]+$/)
    vasePicture = await addLot(asOperator('first'), '2', 'Blue vase', 512)
  })

  step('3. guests come by the public name, with the sign-ins that they had', async () => {
    ada = await journey.visit('phone', `${journey.url}/#/sign-in/${tokens.ada}`)
    ben = await journey.visit('phone', `${journey.url}/#/sign-in/${tokens.ben}`)
    const hasLastPart = `performance.getEntriesByType('resource').some(({ name }) => name.includes('price-chart'))`
    for (const page of [ada, ben]) {
      await page.evaluate(`location.hash = '#/auction/${lotIdOf(saleId, '1')}'`)
      await until('the pages are loaded ahead', () => page.evaluate<boolean>(hasLastPart))
    }
    await waitForText(ben, 'Station clock')
    await journey.screenshot(ben, 'lot')
  })

  step(
    "4. in the last minute, the first machine's packets are dropped, and the guests go on bidding",
    async () => {
      const operator = asOperator('first')
      const { closesAt: from } = await operator.auction(lotIdOf(saleId, '1'))
      await operator.send('POST', `/sales/${saleId}/move`, { from, to: Date.now() + 60_000 })
      await bidExactly(ben, 20)
      await waitForText(ada.locator('.lot-clock'), /^\d\d s$/)
      network.isolate('first')

      await bidExactly(ada, clockDollars)
      await journey.screenshot(ada, 'bid-after-the-loss')
      await waitForText(ben, 'You have been outbid')
      await openLot(ben, 'Blue vase')
      await bidExactly(ben, vaseDollars)

      const readPicture = `[...document.images].find(({ naturalWidth, src }) => naturalWidth > 0 && src.includes('${vasePicture}'))?.src`
      await expect.poll(() => ben.evaluate(readPicture)).toMatch(/^https:\/\/(second|third)\./)
      await journey.screenshot(ben, 'picture-after-the-loss')
    },
  )

  step('5. they are told that they won, on their pages and by e-mail', async () => {
    for (const page of [ada, ben]) await page.getByText('You won this lot').waitFor({ timeout: 240_000 })
    await journey.screenshot(ada, 'won')
    expect((await mail.next('ada@example.org', /won/i)).text).toContain(`$${clockDollars}.00`)
    expect((await mail.next('ben@example.org', /won/i)).text).toContain(`$${vaseDollars}.00`)
  })

  step('6. both pay, and no card is charged twice', async () => {
    const survivors = [asOperator('second'), asOperator('third')] as const
    await apiOf(survivors[0]).issueInvoices({ id: saleId })
    await Promise.all(survivors.map((http) => apiOf(http).chargeInvoices({ id: saleId })))
    await findLink(ben, 'View your invoice').click()
    await waitForText(ben.locator('.invoice-balance'), '$0.00')

    await findLink(ada, 'View your invoice').click()
    await waitForText(ada.locator('.invoice-balance'), `$${clockDollars}.00`)
    await journey.screenshot(ada, 'invoice')
    // Stripe sends her back to the public name, so the operator must have taken the lost machine out of the DNS.
    await pointPublicName('second')
    await findButton(ada, /^Pay by card/).click()
    await enterCard(ada)
    await waitForText(ada, 'Your card payment has been recorded.')
    await journey.screenshot(ada, 'paid')

    await apiOf(survivors[1]).chargeInvoices({ id: saleId })
    expect(stripe.charges.map(({ amount }) => amount)).toEqual([vaseDollars * 100, clockDollars * 100])
    expect((await listInvoices(survivors[1], saleId)).invoices).toMatchObject([
      { status: 'paid' },
      { status: 'paid' },
    ])
  })
})

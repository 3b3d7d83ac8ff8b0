/**
 * Commit-and-reveal bids leave no amount or nonce on the server's disk or in its logs until they are
 * revealed.
 */
import { randomBytes, randomUUID } from 'node:crypto'
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { SealedBids, type Session } from '../../clients/core/index.ts'
import type { AuctionId } from '../../protocol/ids.ts'
import { houseHttp, openSession } from '../support/bidder.ts'
import { hasChromium, openChromium } from '../support/browser.ts'
import {
  type Exit,
  type House,
  removeFolder,
  startHouse,
  temporaryFolder,
  until,
} from '../support/processes.ts'

const dataDir = temporaryFolder()
afterAll(() => removeFolder(dataDir))

const biddersCount = 8
/** These amounts are distinctive, so no other stored number matches them by chance. */
const hidden = Array.from({ length: biddersCount }, (_, at) => 7_310_000_001 + at * 1_000_003)
const plain = hidden.map((amount) => amount + 500_000_000)

/** The encodings in which an amount might be stored. */
function bytesOf(amount: number): readonly Buffer[] {
  const numbers = [0, 1, 2, 3].map(() => Buffer.alloc(8))
  numbers[0]?.writeDoubleBE(amount)
  numbers[1]?.writeDoubleLE(amount)
  numbers[2]?.writeBigUInt64BE(BigInt(amount))
  numbers[3]?.writeBigUInt64LE(BigInt(amount))
  return [Buffer.from(String(amount)), ...numbers]
}

/** Everything that the server leaves behind: its data files and its output. */
function leftBy({ stderr, stdout }: Pick<Exit, 'stderr' | 'stdout'>): readonly Buffer[] {
  const paths = readdirSync(dataDir, { recursive: true, encoding: 'utf8' }).map((path) => join(dataDir, path))
  const files = paths.filter((path) => statSync(path).isFile()).map((path) => readFileSync(path))
  return [...files, Buffer.from(stdout + stderr)]
}

/** Returns the amounts or nonces that occur anywhere in the data. */
function foundIn<Secret extends number | string>(
  secrets: readonly Secret[],
  left: readonly Buffer[],
): Secret[] {
  const formsOf = (secret: Secret): readonly Buffer[] =>
    typeof secret === 'number' ? bytesOf(secret) : [Buffer.from(secret), Buffer.from(secret, 'hex')]
  return secrets.filter((secret) => formsOf(secret).some((form) => left.some((one) => one.includes(form))))
}

test('COMMIT9 no byte of the data folder and no log line has amount or nonce of a bid before it is revealed', async () => {
  const env = { MARTILLO_LOG_LEVEL: 'debug' }
  const keep = new Map<string, string>()
  const kept = { getItem: (key: string) => keep.get(key) ?? null, setItem: keep.set.bind(keep) }
  const tokens: string[] = []
  const buyers: string[] = []
  const opened: Session[] = []
  const bidderOf = async (house: House, token: string) => {
    const session = openSession(house.url, token, 'msgpack')
    opened.push(session)
    await session.opened()
    const http = houseHttp(house.url, token)
    return { session, bids: new SealedBids({ session, http, keep: kept, randomBytes }) }
  }
  const leave = () => {
    for (const session of opened.splice(0)) session.close()
  }

  const first = await startHouse({ dataDir, env })
  const seller = houseHttp(first.url, first.operatorToken())
  const terms = { title: 'Clock', tags: [], openingBid: 100, durationMs: 3_600_000, format: 'sealed' }
  const create = async (more: object): Promise<AuctionId> =>
    (await seller.createAuction({ ...terms, ...more }, randomUUID() as never)).id
  const committed = await create({ formatTerms: { revealForMs: 20_000, deposit: 500 } })
  const sealed = await create({})
  for (let at = 0; at < biddersCount; at++) {
    const { id, token } = await houseHttp(first.url).registerBuyer({ name: `Ada ${at}`, interests: [] })
    tokens.push(token)
    buyers.push(id)
    const { bids, session } = await bidderOf(first, token)
    expect(await bids.commit(committed, hidden[at] as number)).toMatchObject({ type: 'bid_accepted' })
    const bid = { auctionId: sealed, amount: plain[at] as number }
    expect(await session.placeBid(bid)).toMatchObject({ type: 'bid_accepted' })
  }
  leave()
  const nonces = [...keep.values()].flatMap((text) =>
    text.startsWith('{') ? [(JSON.parse(text) as { nonce: string }).nonce] : [],
  )
  expect(nonces).toHaveLength(biddersCount)
  const sealedHouse = leftBy(await first.stop())
  // Finding the ordinary bids shows that the search works, so the hidden bids really are absent.
  expect(foundIn(plain, sealedHouse)).toEqual(plain)
  expect(foundIn(hidden, sealedHouse)).toEqual([])
  expect(foundIn(nonces, sealedHouse)).toEqual([])

  const second = await startHouse({ dataDir, env })
  const operator = houseHttp(second.url, second.operatorToken())
  expect(await operator.manage(committed, 'close')).toMatchObject({ status: 'open', revealing: true })
  for (const token of tokens.slice(1)) {
    const { bids } = await bidderOf(second, token)
    expect(await bids.reveal(committed)).toMatchObject({ type: 'bid_accepted' })
  }
  const ended = async () => (await operator.auction(committed)).status === 'sold'
  await until('the time to reveal is over', ended)
  expect(await operator.auction(committed)).toMatchObject({
    hammerPrice: hidden.at(-1),
    winner: `bidder-${biddersCount}`,
    bidCount: biddersCount - 1,
  })
  const { events } = await operator.stream('sales')
  expect(events.map(({ event }) => event)).toMatchObject([
    { type: 'sale_made', winnerId: buyers.at(-1), hammerPrice: hidden.at(-1) },
    { type: 'deposit_forfeited', payerId: buyers[0], deposit: 500 },
  ])
  leave()
  // The bid that was never revealed is still not stored.
  const openedHouse = leftBy(await second.stop())
  expect(foundIn(hidden, openedHouse)).toEqual(hidden.slice(1))
  expect(foundIn(nonces, openedHouse)).toEqual(nonces.slice(1))
})

test.runIf(hasChromium())(
  'COMMIT8, COMMIT10 a page hides a bid from the house, and reveals it after the close, whatever it shows then',
  async () => {
    const folder = temporaryFolder()
    const house = await startHouse({ dataDir: folder })
    const browser = await openChromium()
    try {
      const operator = houseHttp(house.url, house.operatorToken())
      const terms = {
        title: 'A sextant',
        tags: [],
        openingBid: 1_000,
        durationMs: 3_600_000,
        format: 'vickrey',
        formatTerms: { revealForMs: 3_600_000, deposit: 5_000 },
      }
      const { id } = await operator.createAuction(terms)
      const { id: other } = await operator.createAuction(terms)
      const { token } = await operator.registerBuyer({ name: 'Ada', interests: [] })
      const page = await browser.newPage()
      const complaints: string[] = []
      page.on('pageerror', (error) => complaints.push(String(error)))
      const kept = JSON.stringify(JSON.stringify({ token }))
      await page.addInitScript({ content: `localStorage.setItem('martillo.identity', ${kept})` })
      await page.goto(`${house.url}/#/auction/${id}`)
      await page.locator('#bid-amount').fill('15.00')
      await page.getByRole('button', { name: 'Place hidden bid' }).click()
      await page.getByText('Your bid is hidden').waitFor()
      const own = () => houseHttp(house.url, token).auction(id)
      expect((await own()).you).toEqual({ status: 'none', commitment: expect.any(String) })
      // The hidden bid survives a reload.
      await page.reload()
      await page.getByText('Your bid is hidden').waitFor()

      await operator.manage(id, 'close')
      await page.getByText('Your bid has been revealed').waitFor()
      await page.getByText('You bid $15').waitFor()
      expect((await own()).you).toEqual({ status: 'none', maxBid: 1_500 })

      await page.goto(`${house.url}/#/auction/${other}`)
      await page.locator('#bid-amount').fill('17.00')
      await page.getByRole('button', { name: 'Place hidden bid' }).click()
      await page.getByText('Your bid is hidden').waitFor()
      await page.goto(`${house.url}/#/sales`)
      await operator.manage(other, 'close')
      await page.getByText('your hidden bid has been revealed').waitFor()
      expect((await houseHttp(house.url, token).auction(other)).you).toEqual({
        status: 'none',
        maxBid: 1_700,
      })
      expect(complaints).toEqual([])
    } finally {
      await browser.close()
      await house.stop()
      removeFolder(folder)
    }
  },
)

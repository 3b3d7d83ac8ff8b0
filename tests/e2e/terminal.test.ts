/** The command line against a real server: in a pseudo-terminal, and in a pipe with `--json`. */
import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { startVerb } from '../../clients/cli/testing/harness.ts'
import { apiOf } from '../../clients/core/api/index.ts'
import type { HouseHttp } from '../../clients/core/index.ts'
import { tokenFor } from '../browser/views.ts'
import { houseHttp } from '../support/bidder.ts'
import {
  collect,
  freePort,
  type House,
  martillo,
  removeFolder,
  spawnMartillo,
  startHouse,
  succeeded,
  temporaryFolder,
  until,
} from '../support/processes.ts'
import { hasTerminal, inTerminal, martilloCommand } from '../support/terminal.ts'

const here = hasTerminal()
const folder = temporaryFolder()
const terms = { title: 'A clock', openingBid: 1_000, durationMs: 3_600_000 }
const recorded = join(folder, 'sale.csv')
let house: House
let http: HouseHttp
let ann: HouseHttp
let bob: HouseHttp
let env: Record<string, string>

beforeAll(async () => {
  house = await startHouse({ dataDir: folder })
  http = houseHttp(house.url, house.operatorToken())
  ann = houseHttp(house.url, await tokenFor(house, 'ann', 'bidder'))
  bob = houseHttp(house.url, await tokenFor(house, 'bob', 'bidder'))
  env = { MARTILLO_URL: house.url, MARTILLO_DATA_DIR: folder, XDG_CONFIG_HOME: folder }
  const rows = ['1,Clock,1,10,20.50,0,ann,20', '1,Clock,1,10,20.50,1.1,bob,40']
  writeFileSync(recorded, ['auctionid,item,days,openbid,price,bidtime,bidder,bid', ...rows].join('\n'))
})
afterAll(async () => {
  await house?.stop()
  removeFolder(folder)
})

function terminal(args: readonly string[], more = {}, columns = 100) {
  const running = inTerminal(martilloCommand(...args), { ...env, ...more }, columns)
  onTestFinished(() => void running.kill())
  return running
}
const linesOf = (text: string) =>
  text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
const piped = async (...args: string[]) => linesOf(succeeded(await martillo([...args, '--json'], env)).stdout)
/** Runs a subcommand in this process, which is faster than spawning one. */
const verb = (...args: string[]) => startVerb(args, env).ended

test.runIf(here)('watch is one table on a terminal, and lines in a pipe', async () => {
  const { id } = await http.createAuction(terms)
  const { id: other } = await http.createAuction({ ...terms, title: '古い時計'.repeat(20) })
  await ann.placeBid({ auctionId: id, amount: 2_000 })
  const live = terminal(['watch', id, other, '--token', await tokenFor(house, 'ann', 'bidder')], {}, 80)
  const plain = terminal(['watch', id], { NO_COLOR: '1' })
  const pipe = collect(spawnMartillo(['watch', id, other, '--json'], env))
  await live.shows(/A clock +10\.00.* left, in the lead/)
  await until('both snapshots', () => pipe.stdout().split('\n').length > 2)
  await bob.placeBid({ auctionId: id, amount: 4_000 })
  await live.shows(/A clock +20\.50.* left, outbid +▁█/)
  await plain.shows(/20\.50/)
  plain.type('\u0003')
  expect(await plain.code).toBe(0)
  for (const one of [id, other]) await http.manage(one, 'close')
  expect(await live.code).toBe(0)
  expect(live.screen()).toMatch(/^LOT.*\nA clock.*sold.*\n古.*passed$/)
  expect([live, plain].map(({ raw }) => /\[\d+m/.test(raw()))).toEqual([true, false])
  const types = linesOf(succeeded(await pipe.exit).stdout).map(({ type }) => type)
  expect(types).toEqual(['snapshot', 'snapshot', 'bid_placed', 'auction_sold', 'auction_passed'])
})

test.runIf(here)('bid --up-to leaves a maximum, or waits for a falling price', async () => {
  const { id } = await http.createAuction(terms)
  expect(await piped('bid', id, '--up-to', '50')).toMatchObject([{ price: 1_000, you: { maxBid: 5_000 } }])
  const dutch = (fallEveryMs: number) =>
    http.createAuction({ ...terms, format: 'dutch', formatTerms: { floor: 800, fallBy: 100, fallEveryMs } })
  const slow = await dutch(600_000)
  const waiting = terminal(['bid', slow.id, '--up-to', '8'])
  await waiting.shows(/waiting for the price/)
  waiting.type('\u0003')
  expect(await waiting.code).toBe(1)
  expect(waiting.screen()).toContain('no bid was placed')
  expect((await verb('bid', slow.id, '--up-to', '7')).code).toBe(2)
  expect((await verb('bid', (await dutch(300)).id, '--up-to', '8')).stdout).toContain('sold to you for 8.00')
})

test.runIf(here)('rehearse, doctor and completion on a terminal and in a pipe', async () => {
  const rehearsal = terminal(['rehearse', recorded, '--format', 'sealed'])
  expect(await rehearsal.code).toBe(0)
  expect(rehearsal.screen()).toMatch(/^AUCTION.*\n1 +20\.50.*40\.00.*\+95\.1% +same/)
  expect((await piped('rehearse', recorded)).at(-1)).toMatchObject({ event: 'summary', prices: 1 })

  await terminal(['doctor']).shows(
    /ok +house .* is ready.*proxy +the server sees your address as 127\.0\.0\.1/s,
  )
  expect(await piped('doctor')).toContainEqual(expect.objectContaining({ name: 'house', state: 'well' }))

  const rc = join(folder, 'bashrc')
  writeFileSync(rc, `${succeeded(await martillo(['completion'])).stdout}\nunset HISTFILE; PS1='ready> '`)
  const shell = inTerminal(`bash --rcfile ${rc}`)
  await shell.shows(/ready>/)
  shell.type('martillo rehe\t--pic\t')
  await shell.shows(/martillo rehearse --picture/).finally(() => shell.type('\u0015exit\n'))
  await shell.code
})

test.runIf(here)('init configures a house, which a verb waits for; its link has no token', async () => {
  const file = join(folder, 'martillo.env')
  await piped('init', file)
  const port = await freePort()
  writeFileSync(file, readFileSync(file, 'utf8').replace('#MARTILLO_PORT=8080', `MARTILLO_PORT=${port}`))
  expect((await martillo(['init', file])).code).toBe(2)
  const url = `http://127.0.0.1:${port}`
  const listing = startVerb(['auction', 'list', '--url', url, '--wait-ready', '2m'], env)
  await until('the command has found no server', () => listing.stderr().includes('waiting for'))
  const started = terminal(['start', '--config', file, '--data', join(folder, 'other')])
  expect(await listing.ended).toMatchObject({ code: 0 })
  await started.shows(/Press Ctrl-C to stop/)
  const { token } = await houseHttp(url).redeemSignInCode(/sign-in\/(\S+)/.exec(started.screen())?.[1] ?? '')
  expect(await apiOf(houseHttp(url, token)).showHouse()).toHaveProperty('settings')
  started.type('\u0003')
  expect(await started.code).toBe(0)
})

test('a profile has its own address and token, and gets no others', async () => {
  await verb('profile', 'add', 'live', '--url', house.url, '--token', house.operatorToken())
  await verb('profile', 'add', 'bare', '--url', house.url)
  const others = { ...env, MARTILLO_URL: 'http://127.0.0.1:1', MARTILLO_TOKEN: house.operatorToken() }
  const codeOf = async (name: string) =>
    (await startVerb(['house', 'show', '--house', name], others).ended).code
  expect([await codeOf('live'), await codeOf('bare'), await codeOf('../houses/live')]).toEqual([0, 2, 2])
  expect(statSync(join(folder, 'martillo/houses/live/profile.json')).mode & 0o777).toBe(0o600)
  await verb('profile', 'remove', 'bare')
  expect(linesOf((await verb('profile', 'list', '--json')).stdout)).toEqual([
    { name: 'live', url: house.url },
  ])
})

test('other rules give other outcomes', async () => {
  const under = async (...rules: string[]) =>
    linesOf((await verb('rehearse', recorded, '--json', ...rules)).stdout).at(-1)
  const picture = join(folder, 'prices.svg')
  expect(await under('--format', 'vickrey', '--picture', picture)).toMatchObject({
    obtainedTotal: 2_000,
    sameWinner: 1,
  })
  expect(readFileSync(picture, 'utf8').match(/<circle/g)).toHaveLength(1)
  expect(await under('--reserve', '30')).toMatchObject({ obtainedTotal: 3_000 })
  expect(await under('--reserve', '300%')).toMatchObject({ sold: 0 })
  // A day takes five seconds. The second bid comes after the close, unless the first one moves it.
  const speed = ['--speed', '17280']
  const soft = startVerb(
    ['rehearse', recorded, '--json', ...speed, '--soft-close', '100d', '--currency', 'CHF'],
    env,
  )
  expect(await under(...speed, '--compare')).toMatchObject({ lateBids: 1, sameWinner: 0 })
  await until(
    'the late bid counts',
    async () => (await http.auctions({ currency: 'CHF' })).auctions[0]?.bidCount === 2,
  )
  soft.interrupt()
  expect(linesOf((await soft.ended).stdout).at(-1)).toMatchObject({
    lateBids: 0,
    sameWinner: 1,
    extensions: 2,
  })
})

test('a live sale is recorded, and rehearses to the same result', async () => {
  const sale = await apiOf(http).createSale({ body: { title: 'Clocks' } })
  const { id } = await apiOf(http).createLot({ id: sale.id, body: { ...terms, lot: '1' } })
  const { id: defended } = await apiOf(http).createLot({ id: sale.id, body: { ...terms, lot: '2' } })
  const recording = startVerb(['record', sale.id], env)
  await until('it waits', () => recording.stderr() !== '')
  for (const bidder of [ann, bob]) await bidder.enterSale(sale.id)
  await ann.placeBid({ auctionId: defended, amount: 9_000 })
  await bob.placeBid({ auctionId: defended, amount: 4_000 })
  for (const [bidder, amount] of [
    [ann, 3_000],
    [bob, 2_000],
    [bob, 5_000],
    [ann, 4_990],
    [ann, 9_000],
  ] as const)
    await bidder.placeBid({ auctionId: id, amount })
  await apiOf(http).retractBid({ id })
  for (const lot of [id, defended]) await http.manage(lot, 'close')
  const file = join(folder, 'live.csv')
  writeFileSync(file, (await recording.ended).stdout)
  const { stdout } = await verb('rehearse', file, '--exact', '--json')
  expect(linesOf(stdout).at(-1)).toMatchObject({ auctions: 2, winners: 2, prices: 2 })
})

import { mkdirSync, writeFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { systemClock } from '../../lib/runtime/clock.ts'
import { TestHouse } from '../../server/testing/test-server.ts'
import { startVerb, temporaryFolder } from './testing/harness.ts'

const folder = temporaryFolder()
let house: TestHouse
beforeAll(async () => {
  // The CLI counts down by the system clock.
  house = await TestHouse.open({ clock: systemClock })
})
afterAll(async () => {
  await house.close()
  folder.remove()
})

const martillo = (...argv: string[]) =>
  startVerb(argv, { MARTILLO_URL: house.server.url, MARTILLO_DATA_DIR: folder.path }).ended

it('uses ./data when MARTILLO_DATA_DIR is empty', async ({ onTestFinished }) => {
  const previous = process.cwd()
  const current = temporaryFolder()
  process.chdir(current.path)
  onTestFinished(() => {
    process.chdir(previous)
    current.remove()
  })
  mkdirSync('data')
  writeFileSync('data/operator.token', house.operatorToken)
  const env = { MARTILLO_URL: house.server.url, MARTILLO_DATA_DIR: '' }
  expect(await startVerb(['buyer', 'blocked'], env).ended).toMatchObject({ code: 0, stderr: '' })
})

it('the operator blocks a bidder in all sales, and unblocks it', async () => {
  const operator = (...argv: string[]) => martillo(...argv, '--token', house.operatorToken)
  const blocked = await operator('buyer', 'block', 'cora', '--reason', 'two invoices unpaid')
  expect(blocked).toEqual({ code: 0, stdout: 'blocked cora in all sales\n', stderr: '' })
  expect((await operator('buyer', 'blocked')).stdout).toMatch(/cora +\S+ \S+ +two invoices unpaid/)
  expect(await operator('buyer', 'unblock', 'cora')).toMatchObject({ code: 0 })
  expect((await operator('buyer', 'blocked')).stdout).toBe('nobody is blocked\n')
  expect(await operator('buyer', 'block', 'a b ')).toMatchObject({ code: 2 })
})

it('lists what closes next, where a bidder has a bid, and what it has won', async () => {
  const none = await martillo('bids', '--as', 'ada')
  expect(none).toMatchObject({ code: 2, stdout: '' })
  expect(none.stderr).toContain('place a bid with that name first')

  const late = await house.createAuction({ title: 'A late clock', durationMs: 7_200_000, currency: 'EUR' })
  const soon = await house.createAuction({ title: 'A clock', durationMs: 600_000, currency: 'EUR' })
  const closing = (await martillo('auction', 'list', '--closing')).stdout
  expect(closing.indexOf('A late clock')).toBeGreaterThan(closing.indexOf('A clock'))

  for (const id of [late, soon]) expect((await martillo('bid', id, '500', '--as', 'ada')).code).toBe(0)
  const open = await martillo('bids', '--as', 'ada', '--limit', '1')
  expect(open.stdout).toMatch(/in the lead +[\d.]+ EUR +500\.00 EUR +open, closes in 1h 59m|2h/)
  const cursor = /more results are available: use --after (\S+)/.exec(open.stderr)?.[1]
  const rest = await martillo('bids', '--as', 'ada', '--after', String(cursor), '--json')
  expect(JSON.parse(rest.stdout)).toMatchObject({ id: soon, you: { status: 'winning' } })

  expect((await martillo('bids', '--as', 'ada', '--won')).stdout).toBe('nothing won yet\n')
  await house.ask(`/auctions/${soon}/close`, { token: house.operatorToken, body: {} })
  const won = await martillo('bids', '--as', 'ada', '--won')
  expect(won).toMatchObject({ code: 0, stderr: '' })
  expect(won.stdout).toMatch(new RegExp(`${soon} +[\\d.]+ EUR +\\S+ \\S+ +A clock\\n`))
  expect((await martillo('bids', '--as', 'ada', '--ended')).stdout).toMatch(new RegExp(`${soon} +won `))
  const json = await martillo('bids', '--as', 'ada', '--won', '--json')
  expect(JSON.parse(json.stdout)).toMatchObject({ event: { type: 'won', auctionId: soon } })

  await house.ask(`/auctions/${late}/close`, { token: house.operatorToken, body: {} })
  const later = await martillo('bids', '--as', 'ada', '--won', '--after', JSON.parse(json.stdout).cursor)
  expect(later.stdout).toContain(late)
  expect(later.stdout).not.toContain(soon)
})

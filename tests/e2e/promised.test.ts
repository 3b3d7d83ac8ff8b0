/** What a receipt proves after a correction: by the command line, with earlier releases, and in Chromium. */
import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { answerFault } from '../../server/testing/answer-check.ts'
import { hasChromium, openChromium } from '../support/browser.ts'
import { unpackScene } from '../support/kept-scenes.ts'
import {
  call,
  type House,
  martillo,
  removeFolder,
  startHouse,
  succeeded,
  temporaryFolder,
} from '../support/processes.ts'
import { lastRelease, unpackRelease } from '../support/releases.ts'

const folder = temporaryFolder()
const older = unpackRelease(lastRelease(), join(folder, 'older'))
const tokens: Record<string, string> = {}
const lot = {
  title: 'Harbour',
  openingBid: 1_000,
  durationMs: 3_600_000,
  item: { description: 'Oil, signed' },
}
const correction = { item: { description: 'Oil, not signed' }, reason: 'The signature is a later addition' }
let house: House
let keys: string

function save(name: string, text: string): string {
  writeFileSync(join(folder, name), text)
  return join(folder, name)
}

async function ask(who: string, method: string, path: string, body?: object) {
  const answer = await call(house.url, method, path, {
    body,
    key: crypto.randomUUID(),
    ...(tokens[who] && { token: tokens[who] }),
  })
  expect(answerFault({ method, path, ...answer })).toBeUndefined()
  return { status: answer.status, ...(answer.body as Record<string, string>) } as Record<string, string> & {
    readonly status: never
  }
}

const run = (who: string, ...args: string[]) =>
  martillo([...args, '--url', house.url, '--token', tokens[who] as string])
const verify = (path: string, ...more: string[]) => martillo(['verify', path, '--key', keys, ...more])
const receiptOf = async (who: string, id: string) =>
  (await ask(who, 'GET', `/auctions/${id}/outcome`))['receipt'] as string

async function openSale(lots: readonly object[], draft = false) {
  const sale = (await ask('sam', 'POST', '/sales', { title: 'Spring', conditions: 'Pay in 7 days', draft }))[
    'id'
  ]
  for (const [at, terms] of lots.entries())
    await ask('sam', 'POST', `/sales/${sale}/lots`, { ...lot, lot: `${at + 1}`, ...terms })
  if (draft) await ask('sam', 'POST', `/sales/${sale}/publish`, {})
  for (const who of ['ann', 'bob']) await ask(who, 'POST', `/sales/${sale}/paddle`, {})
  return sale as string
}

beforeAll(async () => {
  house = await startHouse({ dataDir: join(folder, 'data') })
  tokens['operator'] = readFileSync(join(folder, 'data', 'operator.token'), 'utf8').trim()
  for (const [subject, role] of Object.entries({
    sam: 'seller',
    ann: 'bidder',
    bob: 'bidder',
    aude: 'auditor',
  }))
    tokens[subject] = (await ask('operator', 'POST', '/tokens', { subject, roles: [role] }))[
      'token'
    ] as string
  await ask('operator', 'POST', '/marketplace/sellers', { subject: 'sam', name: 'sam', vouched: true })
  keys = save('keys', (await ask('', 'GET', '/ledger'))['policy'] as string)
})
afterAll(async () => {
  await house?.stop()
  removeFolder(folder)
})

test('PROOF3: a receipt proves the old description and conditions, and no other version can take their place', async () => {
  const sale = await openSale(
    [{ reserve: 876_543, private: { consignor: 'Lady Grey' } }, { format: 'sealed' }],
    true,
  )
  const id = `${sale}:1`
  const sealed = `${sale}:2`
  for (const auctionId of [id, sealed])
    await ask('ann', 'POST', '/bids', { auctionId, amount: 9_000, version: 1 })
  for (const one of [id, sealed]) await ask('sam', 'PATCH', `/auctions/${one}`, correction)
  await ask('sam', 'PATCH', `/sales/${sale}`, { conditions: 'Pay in 3 days', reason: 'The hall closes' })
  for (const seen of [{ version: 1 }, { conditionsVersion: 1 }])
    expect(await ask('bob', 'POST', '/bids', { auctionId: id, amount: 2_000, ...seen })).toMatchObject({
      code: 'state_changed',
    })
  await ask('bob', 'POST', '/bids', { auctionId: id, amount: 2_000, version: 2, conditionsVersion: 2 })
  expect(succeeded(await run('ann', 'withdraw-bid', id)).stdout).toMatch(/your maximum is \D*2\d\.\d\d/)
  await ask('sam', 'PATCH', `/auctions/${id}`, { reserve: 1_500, reason: 'Agreed with the consignor' })
  for (const one of [id, sealed]) await ask('sam', 'POST', `/auctions/${one}/close`, {})

  // With everything signed, all three receipts have one checkpoint, so a swapped entry still has a valid proof.
  await ask('', 'GET', '/ledger')
  const early = await receiptOf('ann', id)
  const late = await receiptOf('bob', id)
  const unsealed = await receiptOf('ann', sealed)
  const earlyFile = save('early', early)
  const oldConditions = save('conditions', 'Pay in 7 days\r\n')
  const { stdout } = succeeded(
    await verify(earlyFile, '--description', 'Oil, signed', '--conditions-file', oldConditions),
  )
  expect(stdout).toMatch(/version 1 of the lot.*Oil, signed.*Pay in 7 days/s)
  expect(await verify(earlyFile, '--description', 'Oil, not signed')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('not the description'),
  })
  succeeded(await verify(save('late', late), '--description-file', save('new', 'Oil, not signed\n')))
  succeeded(await verify(save('unsealed', unsealed), '--description', 'Oil, signed'))
  const attached = (receipt: string) => receipt.match(/^— martillo\/terms .*\n/gm) as [string, string]
  const decoded = attached(early).map((line) => atob(line.trim().split(' ')[2] as string))
  expect(decoded.join()).not.toMatch(/876543|Lady Grey/)
  for (const [at, other, why] of [
    [0, late, 'version 1 of the lot'],
    [1, late, 'is not a version'],
    [0, unsealed, 'is not a version'],
  ] as const) {
    const swapped = save('swapped', early.replace(attached(early)[at], attached(other)[at]))
    expect(await verify(swapped)).toMatchObject({ code: 1, stderr: expect.stringContaining(why) })
  }
  expect(
    spawnSync(process.execPath, [older, 'verify', earlyFile, join(folder, 'late'), '--key', keys]).status,
  ).toBe(0)

  succeeded(await run('aude', 'audit', sale, '--export', join(folder, 'bundle')))
  expect(
    succeeded(await verify(join(folder, 'bundle'))).stdout.match(/replays by its rules.*sold to bidder-1/g),
  ).toHaveLength(2)
  expect(readFileSync(join(folder, 'bundle'), 'utf8')).toContain('The hall closes')
  expect(await ask('', 'GET', `/auctions/${id}/versions?after=1`)).toMatchObject({
    versions: [correction, { version: 3 }],
  })
})

test('a receipt from release 0.3.0 still verifies, and does not claim to prove a description', async () => {
  const { facts } = unpackScene('0.3.0', 'receipt', join(folder, 'scene'))
  const args = ['verify', save('older-receipt', facts.receipt), '--key', save('older-keys', facts.keys)]
  expect(succeeded(await martillo(args)).stdout).toContain('amount=2000')
  expect(await martillo([...args, '--description', 'Oil, signed'])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('does not carry'),
  })
})

test.runIf(hasChromium())(
  'PROOF5: earlier bidders see a correction live, withdraw with one button, and keep the old text',
  async () => {
    const sale = await openSale([{}, { opensAt: Date.now() + 86_400_000 }])
    const id = `${sale}:1`
    const absentee = `${sale}:2`
    for (const auctionId of [id, absentee]) await ask('ann', 'POST', '/bids', { auctionId, amount: 9_000 })
    const browser = await openChromium()
    onTestFinished(() => browser.close())
    const page = await (await browser.newContext()).newPage()
    page.setDefaultTimeout(60_000)
    const identity = JSON.stringify(JSON.stringify({ token: tokens['ann'] }))
    await page.addInitScript({ content: `localStorage.setItem('martillo.identity', ${identity})` })
    await page.goto(`${house.url}/#/auction/${id}`)
    await page.getByText('Oil, signed').waitFor()
    await ask('sam', 'PATCH', `/auctions/${id}`, correction)
    await page.getByText('Oil, not signed').waitFor()
    await page.getByText(correction.reason).waitFor()
    await page.getByText('What it said before').click()
    await page.getByText('Oil, signed').waitFor()
    await ask('sam', 'PATCH', `/auctions/${absentee}`, correction)
    await page.getByText('A lot was corrected after you bid').waitFor()
    await page.getByText('We keep bidding for you up to your maximum, unless').waitFor()
    await page.getByRole('button', { name: 'Withdraw the unused part' }).click()
    await page.getByRole('button', { name: 'Withdraw the unused part' }).waitFor({ state: 'detached' })
    expect(await ask('ann', 'GET', `/auctions/${id}`)).toMatchObject({
      you: { status: 'winning', maxBid: 1_000 },
    })

    await page.getByRole('link', { name: 'Your receipt' }).click()
    await page.getByText('The lot when the bid was placed (version 1)').waitFor()
    await page.getByText('Oil, signed').waitFor()
    await page.getByRole('link', { name: 'Check a proof' }).first().click()
    await page.getByLabel('Trusted keys').fill(readFileSync(keys, 'utf8'))
    await page.getByLabel('Receipt or bundle').setInputFiles(save('page', await receiptOf('ann', id)))
    for (const [text, verdict] of [
      ['Oil, signed', 'The description matches.'],
      ['Oil, not signed', 'is not the description'],
    ] as const) {
      await page.getByLabel('Description to compare').fill(text)
      await page.getByRole('button', { name: 'Check the proof' }).click()
      await page.getByText(verdict).waitFor()
    }

    await page.goto(`${house.url}/#/sale/${sale}`)
    await page.getByText('Conditions of sale', { exact: true }).click()
    await page.getByText('Pay in 7 days').waitFor()
    await ask('sam', 'PATCH', `/sales/${sale}`, { conditions: 'Pay in 3 days', reason: 'The hall closes' })
    await page.getByText('The hall closes').waitFor()
    await page.getByText('The conditions of sale changed after you bid.').waitFor()
  },
)

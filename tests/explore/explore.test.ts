import { range } from 'es-toolkit'
import { expect, test } from 'vitest'
import { operations } from '../../protocol/operations/index.ts'
import { type Outcome, runWalk } from './explore.ts'
import { addresses, isForStaff } from './pages/addresses.ts'
import type { Mishap } from './pages/network.ts'
import { shorten } from './shorten.ts'
import { Finding, type Step } from './steps.ts'
import type { Move, Reader } from './stories/moves.ts'
import { Coverage } from './stories/steering.ts'
import { formatReport, Theatre } from './stories/stories.ts'
import type { Report } from './stories/story.ts'
import { Tally } from './tally.ts'

/** The first themes are about money. `every-theme.test.ts` has them all. */
const stories = 3

/** Unless a move says otherwise, Olga acts on Ann in the gala, and Cy is the second person. */
const writeStory = (moves: readonly (Pick<Move, 'name'> & Partial<Move>)[]): Move[] =>
  moves.map((move, at) => ({
    staff: 'olga',
    colleague: 'vera',
    guest: 'ann',
    other: 'cy',
    sale: 'gala',
    seed: 10 ** 9 + at,
    fixed: {},
    ...move,
  }))

/** Ann's two records share a bill, which the second one holds. Her payment must get one receipt, not one for each. */
const paymentAfterMerges = writeStory([
  { name: 'win' },
  { name: 'mergePaddles' },
  { name: 'mergePeople' },
  { name: 'payOwnBill' },
])

/** Only the lot leaves Ann's blocked paddle. Her page must still ask for the shipping, and Cy's for the rest. */
const debtLeftByJoin = writeStory([
  { name: 'win' },
  { name: 'addInvoiceLine', fixed: { kind: 'shipping', amount: 700 } },
  { name: 'issueInvoices' },
  { name: 'admitBidder', fixed: { status: 'blocked' } },
  { name: 'mergePaddles' },
  { name: 'payOwnBill', guest: 'cy' },
])

/** Ann is told that the lot went to Cy. Once they turn out to be one person, the win must be announced again. */
const lotRegainedByJoin = writeStory([
  { name: 'importResults', seed: 60_496_298, fixed: { premiumBasisPoints: 500 } },
  { name: 'mixUpPaddles', seed: 1_121_832_694 },
  { name: 'blockBidder', seed: 3_400_902_659 },
  { name: 'mergePaddles', seed: 537_000_953 },
])

/** Ann has only receipts for the first invoice, and no money is left to carry over. She must still get its replacement. */
const reissueAfterDispute = writeStory([
  { name: 'win' },
  { name: 'payFromMail' },
  { name: 'loseDispute' },
  { name: 'reissueInvoice', fixed: { name: 'Ann Ltd' } },
])

test('stories break no law', { timeout: 900_000 }, async () => {
  const coverage = new Coverage()
  const reports: Report[] = []
  await Theatre.use({}, coverage, async (theatre) => {
    for (const number of range(stories)) reports.push(...(await theatre.improvise(1, number, true, 0)))
    for (const moves of [paymentAfterMerges, debtLeftByJoin, lotRegainedByJoin, reissueAfterDispute])
      reports.push(...(await theatre.replay(moves)))
  })
  expect(
    reports.map(formatReport).join('\n'),
    `npm run explore -- --stories ${stories} --pages 0 --steps 0 --repeatable`,
  ).toBe('')
  expect(coverage.episodes, coverage.format()).toBeGreaterThan(15 * stories)
})

/** Cy wins without an account and does not pay. Ann's first offer is withdrawn, she declines the second, and accepts the third. */
const writeResale = (sale: string): Move[] =>
  writeStory([
    { name: 'winAfterErasure' },
    { name: 'offerLot' },
    { name: 'withdrawOffer' },
    { name: 'offerLot' },
    { name: 'answerOffer', fixed: { accept: false } },
    { name: 'offerLot' },
    { name: 'answerOffer', fixed: { accept: true } },
    { name: 'issueInvoices' },
    { name: 'sendInvoice' },
    { name: 'payCashier' },
    { name: 'openMailedLinks' },
  ]).map((move) => ({ ...move, sale }))

test("a single item follows the same laws as a sale's lot", { timeout: 900_000 }, async () => {
  const coverage = new Coverage()
  const resales = [writeResale('gala'), writeResale('single')]
  await Theatre.use({}, coverage, async (theatre) => {
    for (const moves of resales) expect((await theatre.replay(moves)).map(formatReport).join('\n')).toBe('')
  })
  expect(coverage.episodes, 'no move is refused').toBe(resales.flat().length)
})

/** Ann's purchase is already void, so the reopening changes no debt, and History has no amount for it. */
const soldAgainByTimer = writeStory([
  { name: 'winByTimer' },
  { name: 'voidPurchase' },
  { name: 'reopenUntilTimer' },
])

test('a sale by the timer is not put down to the act that reopened the lot', {
  timeout: 900_000,
}, async () => {
  const coverage = new Coverage()
  const reports = await Theatre.use({}, coverage, (theatre) => theatre.replay(soldAgainByTimer))
  expect(reports.map(formatReport).join('\n')).toBe('')
  expect(coverage.episodes, 'no move is refused').toBe(soldAgainByTimer.length)
})

/** Ann has signed in by e-mail before staff mistype her number, and Dee has not. */
const eveningOnPhones = writeStory([
  { name: 'signInByMail' },
  { name: 'turnOnPush' },
  { name: 'win' },
  { name: 'voidPurchase' },
  { name: 'regainLead' },
  { name: 'mistypeNumber' },
  { name: 'tryWrongNumber' },
  { name: 'mistypeNumber', guest: 'dee' },
  { name: 'tryWrongNumber', guest: 'dee' },
  { name: 'correctNumber', guest: 'dee' },
  { name: 'signInByText', guest: 'dee' },
])

test('push and mistyped numbers break no law', { timeout: 900_000 }, async () => {
  const coverage = new Coverage()
  const reports = await Theatre.use({}, coverage, (theatre) => theatre.replay(eveningOnPhones))
  expect(reports.map(formatReport).join('\n')).toBe('')
  expect(coverage.episodes, 'no move is refused').toBe(eveningOnPhones.length)
})

const open = (address: string, reader: Reader, sale = 'gala', mishap?: Mishap['kind']) =>
  ({ name: 'page', sale, page: { act: 'open', address, reader, mishap } }) as const
const disconnect = (reader: Reader) => ({ name: 'page', page: { act: 'disconnect', reader } }) as const
const compare = { name: 'page', page: { act: 'compare' } } as const

const mishaps = [undefined, 'fail', 'delay'] as const

/** Sockets drop early, because a reconnect would hide a change that a page had missed. */
const eveningWithEveryPage = writeStory([
  { name: 'win' },
  { name: 'issueInvoices' },
  { name: 'win', sale: 'single' },
  ...addresses.map((address, at) =>
    open(address, isForStaff(address) ? 'olga' : 'ann', 'gala', mishaps[at % 3]),
  ),
  open('#/bids', 'cy', 'gala', 'fail'),
  open('#/auction/ID', 'cy', 'spring', 'delay'),
  open('#/sale/ID', 'visitor'),
  open('#/desk/ID', 'omar', 'spring'),
  open('#/manage/ID/door', 'vera'),
  open('#/manage/ID/checkout', 'carl'),
  open('#/desk/ID', 'vera'),
  open('#/office/balances', 'manager'),
  open('#/manage/ID', 'manager'),
  open('#/manage/ID', 'sol', 'market'),
  disconnect('ann'),
  disconnect('carl'),
  { name: 'loseLot' },
  { name: 'correctPurchase', fixed: { price: 4_000 } },
  { name: 'payAtDesk' },
  { name: 'donate', fixed: { amount: 5_000 } },
  { name: 'checkIn', guest: 'dee' },
  { name: 'editSale', fixed: { title: 'Winter gala' } },
  { name: 'bidOnSocket', sale: 'spring' },
  { name: 'win', sale: 'market' },
  { name: 'correctPurchase', sale: 'single', fixed: { price: 15_000 } },
  compare,
])

test('every page that stays open on another server equals a fresh one', { timeout: 900_000 }, async () => {
  const coverage = new Coverage()
  const reports = await Theatre.use({ hasOtherServer: true }, coverage, (theatre) =>
    theatre.replay(eveningWithEveryPage),
  )
  expect(reports.map(({ detail }) => detail).join('\n')).toBe('')
  expect(addresses).toEqual(expect.arrayContaining(['#/bids', '#/desk/ID', '#/manage/ID/guests/PERSON']))
  expect(coverage.pageComparisons).toBeGreaterThan(addresses.length)
})

test('a short walk is clean, and most operations succeed', { timeout: 900_000 }, async () => {
  const tally = new Tally()
  const { finding, steps } = await runWalk({ seed: 1, steps: 600 }, tally)
  expect(finding?.message, 'npm run explore -- --stories 0 --steps 600').toBeUndefined()
  expect(steps).toEqual(expect.arrayContaining(['archive', 'restart', 'crash', 'restore']))
  expect(tally.listFailing().length, tally.format()).toBeLessThan(Object.keys(operations).length / 2)
})

test('a failed walk is shortened to the steps that cause the same finding', async () => {
  const all = range(200).map((at) => ({
    method: 'POST',
    path: `/sales/${'abc'.charAt(at % 3).repeat(20)}/${at}`,
  }))
  const needed = all.filter((_, at) => [7, 90, 199].includes(at))
  const replay = async (steps: readonly Step[]): Promise<Outcome> => ({
    steps,
    idle: new Set(),
    finding: new Finding(needed.every((step) => steps.includes(step)) ? 'exit' : 'incident', ''),
  })
  expect((await shorten(await replay(all), replay, () => false)).steps).toEqual(needed)
})

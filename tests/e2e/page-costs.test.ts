/**
 * Keeps every page of the office open in a small sale and in a large one, and compares what one ordinary change costs it.
 * `TEST_LONG=1` makes the large sale larger, and `TEST_PRINT=1` prints the counts.
 */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { addresses, findRecordKind, isForStaff } from '../explore/pages/addresses.ts'
import { isLongRun } from '../support/long-run.ts'
import { type Cost, MeasuredOffice } from '../support/measured-office.ts'

const sizes = [100, isLongRun ? 3_000 : 600] as const
const pages = addresses.filter((one) => isForStaff(one) && findRecordKind(one) === 'sale')

/** These search, count or show a whole list. A change sends them only its rows, but runs each page of that list. */
const withWholeList = new Set(
  ['', '/evening', '/guests', '/history', '/results'].map((section) => `#/manage/ID${section}`),
)
/** Lots come in two lists, whose pages overlap and hold 100 each. */
const wholeListRunsMax = sizes[1] / 40

const offices: MeasuredOffice[] = []

beforeAll(async () => {
  for (const size of sizes) offices.push(await MeasuredOffice.start(size))
}, 300_000)

afterAll(async () => {
  for (const office of offices) await office.stop()
})

const formatCost = ({ bytes, runs }: Cost): string => `${bytes} bytes, ${runs} runs`

/** Longer numbers, a page's end that moves, and a read that happens to expire are no growth. */
function hasGrown(page: string, small: Cost, large: Cost): boolean {
  const spareRuns = withWholeList.has(page) ? wholeListRunsMax : 2
  return large.bytes > 2 * small.bytes + 1_000 || large.runs > 2 * small.runs + spareRuns
}

async function listGrowth(
  name: string,
  change: (office: MeasuredOffice) => Promise<unknown>,
): Promise<string[]> {
  const costs: Map<string, Cost>[] = []
  for (const office of offices) costs.push(await office.measure(() => change(office)))
  expect(costs.map((one) => [...one.values()].some(({ bytes }) => bytes > 0))).toEqual([true, true])

  return pages.flatMap((page) => {
    const [small, large] = costs.map((one) => one.get(page)) as [Cost, Cost]
    const line = `${name}, ${page}: ${formatCost(small)} at ${sizes[0]}; ${formatCost(large)} at ${sizes[1]}`
    if (process.env['TEST_PRINT'] === '1' && large.bytes + large.runs > 0)
      process.stdout.write(`${line} (${large.reads})\n`)
    return hasGrown(page, small, large) ? [`${line} (${large.reads})`] : []
  })
}

async function openPages(prepare: (office: MeasuredOffice) => Promise<unknown>): Promise<void> {
  for (const office of offices) {
    office.closePages()
    await prepare(office)
    await office.openPages(pages)
  }
}

test('FRESH12 a change to a draft costs no page more in a large sale', async () => {
  await openPages(async () => {})
  expect([
    ...(await listGrowth('a new lot', (office) => office.addLot(String(office.size + 1)))),
    ...(await listGrowth('an edited lot', (office) => office.editLot())),
    ...(await listGrowth('a new guest', (office) => office.addGuest('Ada'))),
  ]).toEqual([])
})

test('FRESH12 a change during bidding costs no page more in a large sale', async () => {
  await openPages((office) => office.publishAndBid())
  expect([
    ...(await listGrowth('a bid', (office) => office.outbid())),
    ...(await listGrowth('a late guest', (office) => office.addGuest('Ben'))),
    ...(await listGrowth('a closed lot', (office) => office.closeLot())),
  ]).toEqual([])
})

test('FRESH12 a payment costs no page more in a large sale', async () => {
  await openPages((office) => office.closeAndInvoice())
  expect(await listGrowth('a payment', (office) => office.recordPayment())).toEqual([])
})

import { expect, test } from 'vitest'
import type { CatalogueSummary } from '../../../protocol/sales/browsing.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { arrangeSales, type CurrentSale, findOnlySale } from './arrangement.ts'

const nowMs = 1_800_000_000_000
const hourMs = 3_600_000
const dayMs = 24 * hourMs

/** A sale of ten lots, which are all scheduled unless `counts` says otherwise. */
function buildSale(title: string, terms: object, counts: Partial<CatalogueSummary> = {}): CurrentSale {
  const summary = { version: '', count: 10, scheduled: 10, open: 0, over: 0, sold: 0, hammer: 0, ...counts }
  return { sale: { title, ...terms } as SaleBody, summary, lotIds: [] }
}

function arrange(...oldestFirst: CurrentSale[]) {
  const { called, coming, rows } = arrangeSales(oldestFirst.reverse(), nowMs)
  const name = ({ sale }: CurrentSale): string => sale.title
  return { called: called && name(called), rows: rows.map(name), coming: coming.map(name) }
}

const running = { scheduled: 0, open: 10 }
const calling = { scheduled: 9, open: 1, live: { uncalled: '2..10', current: '1', lastCalledAt: nowMs } }

test('HOME1 open sales get four rows, ending soonest first, and a second auctioneer the first of them', () => {
  const timed = [4, 2, 1, 3].map((hours) =>
    buildSale(`${hours} h`, { closesAt: nowMs + hours * hourMs }, running),
  )
  expect(arrange(buildSale('Clocks', {}, calling), ...timed, buildSale('Maps', {}, calling))).toEqual({
    called: 'Clocks',
    rows: ['Maps', '1 h', '2 h', '3 h'],
    coming: [],
  })
})

test('HOME1 a sale is coming until a lot opens, also after a withdrawal, and one without a date comes last', () => {
  const withdrawn = { scheduled: 9, over: 1, withdrawn: 1, live: { uncalled: '2..10' } }
  const sales = [
    buildSale('Undated', {}),
    buildSale('Later', { opensAt: nowMs + 500 * hourMs }, withdrawn),
    buildSale('Today', { opensAt: nowMs + hourMs }),
  ]
  expect(arrange(...sales)).toEqual({ rows: [], coming: ['Today', 'Later', 'Undated'] })
})

test('HOME1 a live sale has a row during a pause or a break, and a gala has one beside its called lot', () => {
  const overnight = { scheduled: 5, over: 5, live: { uncalled: '6..10', lastCalledAt: nowMs - 9 * hourMs } }
  expect(
    arrange(buildSale('Paused', { pausedAt: nowMs }, calling), buildSale('Break', {}, overnight)),
  ).toEqual({
    rows: ['Paused', 'Break'],
    coming: [],
  })
  expect(arrange(buildSale('Gala', {}, { ...calling, scheduled: 4, open: 6 }))).toEqual({
    called: 'Gala',
    rows: ['Gala'],
    coming: [],
  })
})

test('HOME1 a gala keeps its row between its silent section and its auctioneer', () => {
  const between = { scheduled: 4, over: 6, sold: 5, live: { uncalled: '7..10' } }
  expect(arrange(buildSale('Gala', {}, between))).toEqual({ rows: ['Gala'], coming: [] })
})

test('HOME1 a row takes its place from the next lot to close, whatever the dates of its sale', () => {
  const closeIn = (title: string, terms: object, hours: number): CurrentSale =>
    buildSale(title, terms, { ...running, closesAt: nowMs + hours * hourMs })
  const sales = [
    closeIn('Just opened', { opensAt: nowMs }, 170),
    closeIn('Own close, later', { closesAt: nowMs - hourMs }, 160),
    closeIn('Next week', { closesAt: nowMs + 150 * hourMs }, 150),
    closeIn('Own close, soon', { closesAt: nowMs - 20 * dayMs }, 2),
    closeIn('Tonight', { closesAt: nowMs + hourMs }, 1),
  ]
  expect(arrange(...sales).rows).toEqual(['Tonight', 'Own close, soon', 'Next week', 'Own close, later'])
})

test.each([{ closesAt: nowMs - 1_000 }, {}])(
  'HOME1 two sales whose lots are closing in turn keep their rows, with the terms %j',
  (terms) => {
    const closeNextIn = (title: string, seconds: number): CurrentSale =>
      buildSale(title, terms, { ...running, closesAt: nowMs + seconds * 1_000 })
    for (const seconds of [10, 50])
      expect(arrange(closeNextIn('Wine', 30), closeNextIn('Books', seconds)).rows).toEqual(['Wine', 'Books'])
  },
)

test.each([1, 24, 48, 100, 600])(
  'HOME1 sales that closed %i hours ago with a lot left come after those that go on, the latest first',
  (hours) => {
    const oneLeft = { scheduled: 0, over: 9, sold: 9 }
    const past = [3, 2, 1, 0].map((earlier) =>
      buildSale(`Past ${earlier}`, { closesAt: nowMs - (hours + earlier) * hourMs }, oneLeft),
    )
    const live = { uncalled: '10', lastCalledAt: nowMs - hourMs / 2 }
    const resting = buildSale('Break', {}, { ...oneLeft, scheduled: 1, live })
    const closesAt = nowMs + 150 * hourMs
    const timed = buildSale('Timed', { closesAt }, { ...running, closesAt })
    expect(arrange(...past, resting, timed).rows).toEqual(['Timed', 'Break', 'Past 0', 'Past 1'])
  },
)

test('HOME1 a paused sale keeps its place until its closing time, and then leads the sales that wait', () => {
  const buildPaused = (title: string, closesAt: number): CurrentSale =>
    buildSale(title, { closesAt, pausedAt: nowMs }, { scheduled: 0 })
  const sales = [
    buildSale('Yesterday', { closesAt: nowMs - dayMs }, { scheduled: 0, over: 9, sold: 9 }),
    buildPaused('Overdue', nowMs - 5 * dayMs),
    buildSale('Tomorrow', {}, { ...running, closesAt: nowMs + dayMs }),
    buildPaused('Tonight', nowMs + hourMs),
  ]
  expect(arrange(...sales).rows).toEqual(['Tonight', 'Tomorrow', 'Overdue', 'Yesterday'])
})

test('HOME1 live sales that never took place come after the next one, and a late start keeps its place', () => {
  const missed = [22, 21, 20].map((days) => buildSale(`${days} days ago`, { opensAt: nowMs - days * dayMs }))
  const next = buildSale('Next', { opensAt: nowMs + 2 * dayMs })
  const late = buildSale('Late', { opensAt: nowMs - 3 * hourMs })
  expect(arrange(...missed, next, late).coming).toEqual(['Late', 'Next', '20 days ago'])
})

test('HOME1 a lot that was left open gives the large card up to a sale that is being called, and after three days', () => {
  const leaveOpen = (days: number): CurrentSale =>
    buildSale('Left', {}, { ...calling, live: { ...calling.live, lastCalledAt: nowMs - days * dayMs } })
  const today = buildSale('Today', { opensAt: nowMs - 10 * dayMs }, calling)

  expect(arrange(leaveOpen(1), today)).toEqual({ called: 'Today', rows: ['Left'], coming: [] })
  expect(arrange(leaveOpen(1))).toEqual({ called: 'Left', rows: [], coming: [] })
  expect(arrange(leaveOpen(4))).toEqual({ rows: ['Left'], coming: [] })
})

test('HOME3 a charity’s address opens no other sale while a lot waits for its auctioneer', () => {
  const buildWithLot = (title: string, closesAt: number, counts: object) =>
    ({ ...buildSale(title, { closesAt }, counts), lotIds: ['a:1'] }) as unknown as CurrentSale
  const gala = buildWithLot('Gala', nowMs - 4 * dayMs, { scheduled: 1, over: 9, sold: 9 })
  const golf = buildWithLot('Golf day', nowMs + 150 * dayMs, running)

  expect(findOnlySale([gala], nowMs)).toBe(gala)
  expect(findOnlySale([golf, gala], nowMs)).toBeUndefined()
})

test('HOME3 a charity’s sale is its only one for three days after the end, if it has sold a lot', () => {
  const ended = { scheduled: 0, over: 10, sold: 7 }
  const findTitle = (...sales: CurrentSale[]) => findOnlySale(sales, nowMs)?.sale.title
  const silent = buildSale('Silent', { closesAt: nowMs - hourMs }, ended)
  const live = buildSale('Live', { opensAt: nowMs - 3 * hourMs }, ended)
  const old = buildSale('Old', { opensAt: nowMs - 100 * hourMs }, ended)
  const calledOff = buildSale('Called off', { closesAt: nowMs + hourMs }, { ...ended, sold: 0 })

  expect(findTitle(silent, old, calledOff)).toBe('Silent')
  expect(findTitle(live)).toBe('Live')
  expect(findTitle(silent, live)).toBeUndefined()
})

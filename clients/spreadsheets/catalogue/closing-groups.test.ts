import { expect, test } from 'vitest'
import { matchGroups } from './closing-groups.ts'
import { matchHeading } from './headings.ts'
import { readText } from './testing/read-text.ts'

/** The rows are lots 1, 2, 3 and so on. `stored` has the groups of the sale's lots, by number. */
function match(cells: readonly string[], stored: Record<string, string> = {}) {
  const rows = cells.map((closingGroup, at) => ({
    row: at + 2,
    lot: String(at + 1),
    closingGroup,
    facts: {},
    private: {},
  }))
  const existing = Object.entries(stored).map(([lot, closingGroup]) => ({
    lot,
    status: 'open' as const,
    ...(closingGroup && { closingGroup }),
  }))
  const { errors, lots } = matchGroups(rows, existing)
  return errors.length > 0
    ? errors.map(({ code, row }) => `${code} in row ${row}`)
    : lots.map(({ closingGroup }) => closingGroup)
}

test.each(['Closes with', 'Linked lots', 'Soft close group', 'Cierra con'])(
  'the heading %s is known',
  (heading) => {
    expect(matchHeading(heading, 'USD')?.field).toBe('closeswith')
  },
)

test.each([
  ['', '1', '1'],
  ['3', '3', '3'],
  ['', 'Lot 1', '#2'],
  ['2, 3', '1; 3', '1 and 2'],
  ['Lots 1–3', '', ''],
  ['2 to 3', '', ''],
  ['2 3', '', ''],
  ['', 'previous lot', 'Prev.'],
  ['next', 'the lot below', ''],
  ['', 'with lot no. 1', 'same as above'],
  ['', 'Same as #1 (the gate)', 'ditto'],
  ['', 'previous and next', ''],
  ['items 1 through 3', '', ''],
  ['', 'con el lote 1', 'lote anterior'],
])('the cells "%s", "%s" and "%s" join three lots', (...cells) => {
  expect(match([...cells, 'n/a'])).toEqual(['Group 1', 'Group 1', 'Group 1', null])
})

test('a name joins its lots in any case, and those that name one of them', () => {
  expect(match(['Gates', 'G1', 'gates', '3', 'G1'])).toEqual(['Gates', 'G1', 'Gates', 'Gates', 'G1'])
})

test('punctuation and wide letters make no second group', () => {
  expect(match(['Gates', 'Gates.', 'Ｇａｔｅｓ'])).toEqual(['Gates', 'Gates', 'Gates'])
})

test('a lot outside the file gives its group, or joins a new one', () => {
  expect(match(['8', '9'], { 8: 'Gates', 9: '' })).toEqual(['Gates', 'Group 2', 'Group 2'])
})

test('a second import keeps the names, and can split or end a group', () => {
  const stored = { 1: 'Gates', 2: 'Gates', 3: 'Gates', 4: 'Gates', 5: 'Gates', 6: '1' }
  expect(match(['2', '', '4', '', '', '1'], stored)).toEqual([
    'Gates',
    'Gates',
    'Group 3',
    'Group 3',
    null,
    '1',
  ])
})

test.each(['99', 'Lot 99', 'with lot 99', 'next lot', '2-1', '1-99', '2026-01-02', '=1+1', 'x'.repeat(41)])(
  '"%s" is an error',
  (cell) => {
    expect(match(['', cell])).toEqual(['group_lot_unknown in row 3'])
  },
)

test('a group that is too large is reported once', () => {
  expect(match(Array(51).fill('All'))).toEqual(['group_too_large in row 2'])
})

test.each([
  [['', 'field gate', '', ''], []],
  [['Gates', 'Gates', '', 'previous'], []],
  [
    ['Gates', 'Gate', '', ''],
    ['1', '2'],
  ],
  [['yes', 'yes', 'yes', ''], ['1, 2, 3']],
  [['', 'its neighbour', '', 'its neighbour'], ['2, 4']],
])('the cells %j raise doubts about the groups %j', async (cells, groups) => {
  const rows = ['Field gate', 'Yard gate', 'Ram', 'Ewe'].map(
    (title, at) => `${at + 1},${title},5,${cells[at]}`,
  )
  const { errors, notices } = await readText(['Lot,Title,Opening,Closes with', ...rows].join('\n'))
  expect([...errors, ...notices]).toMatchObject(groups.map((detail) => ({ code: 'group_doubtful', detail })))
})

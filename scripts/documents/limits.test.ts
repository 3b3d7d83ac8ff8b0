/** The limits page is built from the code. documents.test.ts checks that the committed page is up to date. */
import { expect, test } from 'vitest'
import * as contract from '../../protocol/limits.ts'
import { limits } from '../../state-cluster/machine/index.ts'
import { findLimits, internalStateLimits, writeLimitsPage } from './limits-page.ts'

test('LIMIT5 the page has the limits that concern users, with values and descriptions', () => {
  const page = writeLimitsPage()
  const forUsers = Object.entries({ ...limits, ...contract }).filter(
    ([name]) => !internalStateLimits.includes(name),
  )
  for (const [name, value] of forUsers)
    expect(page).toMatch(new RegExp(`^\\| \`${name}\` \\| ${value.toLocaleString('en')} \\| \\S.+ \\|$`, 'm'))
  for (const name of [
    'sectionsMax',
    'chargeClassesMax',
    'partyMax',
    'letterTextLengthMax',
    'queuedReadMsMax',
    'slotsQuick',
    'deferralsMax',
    'clOrdIdLengthMax',
  ])
    expect(page).toContain(`| \`${name}\` |`)
})

test("LIMIT5 the users' page has no internal constant, and only the stricter of two limits", () => {
  const page = writeLimitsPage()
  expect(page).not.toMatch(/readSlotsMax|conductBatchMax/)
  expect(page.match(/`titleLengthMax` \| \d+/g)).toEqual([`\`titleLengthMax\` | ${contract.titleLengthMax}`])
})

test('LIMIT5 a constant is described by the first paragraph of its own doc comment', () => {
  const text = `/** The file's header. */
const other = 1
/**
 * Bytes of a body.
 * A larger one gets 413.
 *
 * A note for implementers.
 */
export const bodyBytesMax = 64 * 1_024
`
  expect(findLimits({ path: 'a.ts', text })).toEqual([
    { name: 'bodyBytesMax', value: 65_536, description: 'Bytes of a body. A larger one gets 413.' },
  ])
})

test('LIMIT5 a limit without a doc comment is an error that names it', () => {
  const text = '/** Rows. */\nconst rowsMax = 1\nconst cellsMax = 2\n'
  expect(() => findLimits({ path: 'a.ts', text })).toThrow('cellsMax in a.ts needs a doc comment')
})

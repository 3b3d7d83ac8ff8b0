import { expect, test } from 'vitest'
import { listLotsAfter } from './lot-queue.ts'

test.each([
  ['in catalogue order', '8', '9..10,10A,12', ['9', '10', '10A', '12']],
  ['without the lot that was just called', '2', '2..3', ['3']],
  ['with the skipped ones last', '5', '2,6..7', ['6', '7', '2']],
  ['when only skipped ones are left', '9', '2,4', ['2', '4']],
  ['as none after the last lot', '9', '', []],
])('LIVE16 the next lots are listed %s', (_, front, uncalled, expected) => {
  expect(listLotsAfter(front, { count: 20, live: { uncalled } })).toEqual(expected)
})

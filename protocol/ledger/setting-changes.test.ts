import { expect, test } from 'vitest'
import { compareSettings } from './setting-changes.ts'

test('AUDIT9 numbers and switches have their values, and texts and lists only their names', () => {
  const before = {
    bank: 'IBAN 1',
    days: 14,
    limit: 500,
    fee: { basisPoints: 250, fixed: 30 },
    tags: [1],
    same: 3,
  }
  const after = {
    bank: 'IBAN 2',
    days: 30,
    isOpen: true,
    fee: { fixed: 30, basisPoints: 300 },
    tags: [2],
    same: 3,
  }

  expect(compareSettings(before, { ...after, goal: 900 })).toEqual({
    fields: ['bank', 'days', 'fee', 'goal', 'isOpen', 'limit', 'tags'],
    amounts: [
      { name: 'days', before: 14, after: 30 },
      { name: 'feeRate', before: 250, after: 300 },
      { name: 'goal', after: 900 },
      { name: 'isOpen', before: 0, after: 1 },
      { name: 'limitRemoved', before: 500, after: 0 },
    ],
  })
})

test('a switch that is off equals one that is not set, but zero is a value', () => {
  expect(compareSettings({ isOpen: false }, {}).fields).toEqual([])
  expect(compareSettings({}, { recoveryMs: 0 }).amounts).toEqual([{ name: 'recoveryMs', after: 0 }])
})

import { expect, test } from 'vitest'
import { createBlank, needsReason, readLotChanges } from './lot-values.ts'

test('CONSIGN13 a form confirms a former code only if the user has chosen it, and needs no reason for that', () => {
  const terms = {
    ...createBlank({ currency: 'USD' } as Parameters<typeof createBlank>[0]),
    title: 'A clock',
    hasBids: true,
    private: { consignor: '12' },
    formerConsignorTexts: ['21'],
  }
  const patch = readLotChanges(terms, { consignor: '21' })
  expect(patch).toEqual({ private: { consignor: '21' }, changesConsignor: true })
  expect(needsReason(terms, patch)).toBe(false)
  expect(readLotChanges(terms, { title: 'An oak clock' })).toEqual({ title: 'An oak clock' })
})

import { expect, test } from 'vitest'
import { maskEvent, maskSubject } from './masked-subjects.ts'

test('AUDIT7 an address is masked as the subject of an audit event, but not as its actor', () => {
  const address = 'carla.ruiz@example.org'
  expect(
    maskEvent({ type: 'act_done', actor: 'olga@example.org', object: address, person: address }),
  ).toEqual({
    type: 'act_done',
    actor: 'olga@example.org',
    object: 'c…@example.org',
    person: 'c…@example.org',
  })
})

test.each(['staff:6r5y', 'spring:12', 'spring/4', 'ann@shop'])('the id %s stays as it is', (id) => {
  expect(maskSubject(id)).toBe(id)
})

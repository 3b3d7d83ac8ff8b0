import { expect, test } from 'vitest'
import { systemClock } from '../../../lib/runtime/clock.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import { SignOuts } from './sign-outs.ts'

const ann = 'ann' as SubjectId
const dayMs = 86_400_000
const atMs = 10 * dayMs

test.each([ann, undefined])(
  'AUTH10 a sign-out of %s ends the tokens that did not see it, whatever their time',
  (subject) => {
    const signOuts = new SignOuts(systemClock)
    // The clock was set back after this sign-out, which lowered its time and kept its serial number.
    const serial = atMs + dayMs
    signOuts.replace({ signOuts: [{ ...(subject && { subject }), kind: 'revocation', atMs, serial }] })
    const ends = (issuedAtMs: number, seen?: number) =>
      signOuts.ends({ subject: ann, issuedAtMs, ...(seen !== undefined && { seen }) })
    expect([ends(atMs), ends(atMs + dayMs, 0), ends(atMs + dayMs, serial - 1)]).toEqual([true, true, true])
    expect([ends(atMs + dayMs, serial), ends(atMs + 300, 0), ends(atMs + dayMs)]).toEqual([
      false,
      false,
      false,
    ])
  },
)

test('AUTH10 a server states what it has seen only while its copy is fresh', () => {
  let nowMs = 0
  const signOuts = new SignOuts({ ...systemClock, monotonicMs: () => nowMs })
  expect(signOuts.seen).toBeUndefined()
  signOuts.confirm(nowMs)
  expect(signOuts.seen).toBe(0)
  nowMs += 2_000
  expect(signOuts.seen).toBeUndefined()
})

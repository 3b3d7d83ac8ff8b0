import { expectTypeOf, it } from 'vitest'
import { money } from '../money-text.ts'
import { t } from '../text.ts'
import type { Question } from './question.ts'

it('TAP9 a question about money compiles only with its person and amount', () => {
  const amount = money(50_000, 'USD')
  const text = t`Bid ${amount}`

  expectTypeOf(t`Lot ${7}`).toExtend<Question>()
  expectTypeOf({ person: 'Bea', amount, text }).toExtend<Question>()
  expectTypeOf(text).not.toExtend<Question>()
  expectTypeOf({ amount, text }).not.toExtend<Question>()
  expectTypeOf({ person: 'Bea', text }).not.toExtend<Question>()
})

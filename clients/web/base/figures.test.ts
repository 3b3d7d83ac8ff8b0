import { expect, it } from 'vitest'
import { countdown } from './countdown.ts'
import { splitAtFigures } from './figures.ts'
import { money } from './money-text.ts'

it.each(['en-US', 'es-PE', 'de-DE', 'de-CH', 'fr-FR', 'pt-BR', 'pl-PL', 'zh-CN', 'ja-JP', 'hi-IN'])(
  'finds whole amounts in the notation of %s',
  (locale) => {
    for (const currency of ['USD', 'EUR', 'PEN', 'JPY', 'PLN']) {
      const amount = money(123_456_750, currency, locale)
      expect(splitAtFigures(`Bid ${amount} on lot 7.`)).toEqual(['Bid ', amount, ' on lot 7.'])
    }
  },
)

it.each([9_400, 271_000, 11_229_000])('finds a clock with %i ms left', (leftMs) => {
  const { text } = countdown(leftMs)
  expect(splitAtFigures(`Opens in ${text}`)).toEqual(['Opens in ', text, ''])
})

import { expect, test } from 'vitest'
import type { AuctionId } from '../ids.ts'
import { matchesInterest } from './interest-words.ts'
import { matchWords, searchTextOf } from './search.ts'

test.each([
  ['wine', 'A case of claret', ['wine & spirits'], true],
  ['wine and spirits', 'A case of claret', ['wine & spirits'], true],
  ['Black & Decker', 'A Black and Decker drill', [], true],
  ['Y chair', 'A Windsor chair', [], false],
  ['Coca-Cola', 'A Coca Cola crate', [], true],
  ['C++', 'A vase, c. 1900', [], false],
  ['C++', 'A C# primer', [], false],
  ['C++', 'A C++ primer', [], true],
  ['disney', 'A year of Disney+', [], true],
  ['कला', 'पुराना किला', [], false],
  ['कला', 'लोक कला', [], true],
  ['バッグ', 'タロット パック', [], false],
  ['バッグ', 'ﾊﾞｯｸﾞ', [], true],
  ['ข้าว', 'ขาว', [], false],
  ['שלום', 'שָׁלוֹם', [], true],
  ['viet', 'Việt', [], true],
  ['rolex', 'A ROLEX Submariner, 1968', [], true],
  ['clock', 'A regulator', ['clocks'], true],
  ['watches', 'A pocket-watch', [], true],
  ['lapiz', 'Lápices de colores', [], true],
  ['relojes', 'Reloj de pared', [], true],
  ['wines', 'Win a weekend', [], false],
  ['canes', 'A watering can', [], false],
  ['pin', 'Pines at dusk', [], false],
  ['planes', 'A plan of London', [], false],
  ['news', 'A new bicycle', [], false],
  ['wines', 'Red wine', [], true],
  ['trenes', 'Tren de hojalata', [], true],
  ['flor', 'Jarrón con flores', [], true],
  ['leones', 'León de bronce', [], true],
  ['gold ring', 'A ring', ['gold'], true],
  ['gold ring', 'A silver ring', [], false],
  ['mid century', 'A mid-century chair', [], true],
  ['art', 'A Quartz watch', [], false],
  ['art', 'An artist’s easel', [], false],
  ['🍷', 'Claret', ['🍷'], true],
  ['🍷', 'Claret', ['🎨'], false],
])('MATCH8 the interest "%s" against "%s" with the tags %j is %s', (interest, title, tags, isMatch) => {
  expect(matchesInterest(interest, { title, tags })).toBe(isMatch)

  const text = searchTextOf({ id: 'a1' as AuctionId, title, tags, currency: 'USD', item: null })
  if (isMatch) expect(matchWords(interest)(text)).toBe(true)
})

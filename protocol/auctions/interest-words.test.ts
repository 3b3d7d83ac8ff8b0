import { expect, test } from 'vitest'
import { matchesInterest } from './interest-words.ts'

test.each([
  ['wine', 'A case of claret', ['wine & spirits'], true],
  ['wine and spirits', 'A case of claret', ['wine & spirits'], false],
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
})

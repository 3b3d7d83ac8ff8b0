import { describe, expect, it } from 'vitest'
import type { AuctionView } from '../../../protocol/auction-view.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { isFound } from './lot-search.ts'

const lot = {
  id: 'spring:12A' as AuctionId,
  title: 'Reloj de bolsillo, Perú',
  tags: ['clocks'],
  item: { description: { en: 'An **eight-day** movement', es: 'Cuerda para ocho días' } },
} as unknown as AuctionView

describe('CLIENT44 searching a catalogue', () => {
  it('finds words of number, title, tags and description, without case and accents', () => {
    for (const search of ['', '  ', '12a', 'PERU', 'perú reloj', 'dias', 'eight', 'clocks bolsillo'])
      expect(isFound(lot, search), search).toBe(true)
    for (const search of ['13', 'peru globe', 'chile']) expect(isFound(lot, search), search).toBe(false)
  })
})

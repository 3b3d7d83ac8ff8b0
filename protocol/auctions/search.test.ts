import { expect, it } from 'vitest'
import type { AuctionView } from './auction-view.ts'
import { hasWords, matchPerson, searchTextOf } from './search.ts'

const finds = (lot: object, search: string) =>
  hasWords(
    searchTextOf({ id: 'sale:7', title: 'x', tags: [], currency: 'USD', ...lot } as unknown as AuctionView),
    search,
  )

it.each([
  ["Ship's bell", 'ship’s'],
  ['Writer’s desk', "writer's"],
  ['Writer’s desk', 'writers'],
  ['Hawaiʻi', 'hawai´i'],
  ['„Große“ Straße', '"grosse" STRAẞE'],
  ['Jørgen Ærø', 'jorgen aero'],
  ['Łódź Đoković', 'lodz dokovic'],
  ['Œuvre Þór', 'oeuvre thor'],
  ['İznik Kadıköy', 'iznik kadikoy'],
  ['1914–1918', '1914-1918'],
  ['12″ ﬁgure, ½ size', '12" figure 1/2'],
  ['ΟΔΥΣΣΕΑΣ', 'οδυσ'],
  ['Αμφορέας', 'ΑΜΦΟΡΕΑΣ'],
  ['Ёлка Фаберже', 'елка'],
  ['清代青花瓷瓶', '青花'],
  ['سَجَّادة فارسـية', 'سجادة فارسية'],
])('%s and %s find each other as lots and as people', (text, search) => {
  expect(finds({ title: text }, search)).toBe(true)
  expect(matchPerson(search)({ name: text })).toBe(true)
  expect(finds({ title: 'Plain table' }, search)).toBe(false)
  expect(matchPerson(search)({ name: 'Ann Lee' })).toBe(false)
})

it.each([
  ['Blue vase', 'vase, blue'],
  ['Ming bowl', 'bowl (Ming)'],
  ['St Ives', 'St. Ives?'],
  ['Ann Smith', 'Smith, Ann'],
])('%s is found by %s, whatever the punctuation around the words', (text, search) => {
  expect(finds({ title: text }, search)).toBe(true)
  expect(matchPerson(search)({ name: text })).toBe(true)
  expect(finds({ title: text }, '?')).toBe(false)
})

it('covers every public field, but no field names, private fields or picture addresses', () => {
  const lot = {
    private: { consignor: 'Quentin' },
    item: {
      description: { en: 'Harbour', de: 'Hafen' },
      provenance: ['Ostrava museum'],
      estimate: { low: 80_000, high: 120_000 },
      images: [
        {
          url: 'https://cdn.example/zebra.jpg',
          thumbnail: '/pictures/yak.jpg',
          width: 640,
          alt: 'Gilt frame',
        },
      ],
      artist: 'Hiroshige',
      year: 1857,
      signed: true,
      size: { sheet: ['oban'] },
    },
  }
  for (const search of [
    'hafen harbour',
    'ostrava',
    'gilt',
    'hiroshige',
    '1857',
    'signed',
    'oban',
    '800',
    '$1,200.00',
    '800–1.200',
  ])
    expect(finds(lot, search), search).toBe(true)
  for (const search of ['quentin', 'zebra', 'yak', 'https', '640', 'artist', 'description', '80', '80000'])
    expect(finds(lot, search), search).toBe(false)
  expect(finds({ item: { estimate: 'On request' } }, 'request')).toBe(true)
  expect(finds({ item: 'Only text' }, 'only')).toBe(true)
  expect(finds({ item: null }, 'null')).toBe(false)
})

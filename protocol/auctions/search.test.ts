import { expect, it } from 'vitest'
import type { AuctionView } from './auction-view.ts'
import { matchPerson, matchWords, putBestFirst, searchTextOf } from './search.ts'

const finds = (lot: object, search: string) =>
  matchWords(search)(
    searchTextOf({ id: 'sale:7', title: 'x', tags: [], currency: 'USD', ...lot } as unknown as AuctionView),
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

it.each([
  ['clock', 'clocks'],
  ['glass', 'glasses'],
  ['watch', 'watches'],
  ['vase', 'vases'],
  ['toy', 'toys'],
  ['LP', 'LPs'],
  ['trophy', 'trophies'],
  ['knife', 'knives'],
  ['shelf', 'shelves'],
  ['scarf', 'scarves'],
  ['woman', 'women'],
  ['child', 'children'],
  ['reloj', 'relojes'],
  ['jarrón', 'jarrones'],
  ['lápiz', 'lápices'],
  ['luz', 'luces'],
  ['collar', 'collares'],
  ['rubí', 'rubíes'],
  ['silla antigua', 'sillas antiguas'],
])('CLIENT44 %s and %s find each other', (singular, plural) => {
  expect(finds({ title: `Old ${singular}, boxed` }, plural)).toBe(true)
  expect(finds({ title: `Old ${plural}, boxed` }, singular)).toBe(true)
})

it.each([
  ['Armchair', 'chairs', true],
  ['Carved panel', 'cars', false],
  ['Oscar Wilde', 'cars', false],
  ['Glasgow', 'glass', false],
  ['Windsor chair', 'wines', false],
  ['Bracket clock', 'cloc', true],
  ['Currier & Ives', 'currier and iv', true],
  ['A vase, c. 1900', 'C++', false],
  ['タロット パック', 'バッグ', false],
])('CLIENT44 whether %s is found by %s is %s', (title, search, isFound) => {
  expect(finds({ title }, search)).toBe(isFound)
})

it.each(['Lot 12', 'lot12', '#12', 'Lote 12', 'Lot #012', 'No. 12'])(
  'CLIENT44 %s finds only that lot',
  (search) => {
    expect(['12', '112', '12A'].filter((lot) => finds({ id: `sale:${lot}` }, search))).toEqual(['12'])
  },
)

it('CLIENT44 a lot number is also searched for as words, and a paddle is no lot', () => {
  expect(finds({ title: 'Job lot of 12 plates' }, 'lot 12')).toBe(true)
  expect(finds({ id: 'sale:L-2B' }, 'lot l-2b')).toBe(true)
  expect(finds({}, 'paddle 7')).toBe(false)
})

it('CLIENT44 the number ranks first, and whole words before parts of words', () => {
  const titles = { 1: 'Spring chart, 1912', 2: 'Lot of 12 rings', 12: 'A vase' }
  const lots = Object.entries(titles).map(([lot, title]) =>
    searchTextOf({ id: `sale:${lot}`, title, tags: [], currency: 'USD' } as unknown as AuctionView),
  )
  const list = (search: string) =>
    putBestFirst(lots.filter(matchWords(search)), search, (text) => text).map(({ lot }) => lot)

  expect(list('ring')).toEqual(['2', '1'])
  expect(list('12')).toEqual(['12', '2', '1'])
  expect(list('Lot 12')).toEqual(['12', '2'])
})

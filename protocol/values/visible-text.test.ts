import { expect, it } from 'vitest'
import { detailsFault } from '../auctions/lot-details.ts'
import { matchWords, searchTextOf } from '../auctions/search.ts'
import { readHttpBody } from '../http/http-bodies.ts'
import { isVisibleText, withHiddenReplaced } from './visible-text.ts'

/** Each text with the words that its refusal must contain. */
const hidden: Readonly<Record<string, string>> = {
  'U+202E (right-to-left override)': '\u202Eana\u202C',
  'U+202D (left-to-right override)': '\u2066\u202Dana\u2069',
  'U+202B (unpaired direction control)': '\u202Bana\u2069',
  'U+2067 (unpaired direction control)': '\u2067ana',
  'U+2069 (unpaired direction control)': 'ana\u2069\u2067',
  'U+3164 (invisible character)': 'Ana\u3164x',
  'U+2800 (invisible character)': 'Ana\u2800x',
  'U+E0041 (tag character outside a flag)': 'Ana\u{E0041}x',
  'U+E0067 (tag character outside a flag)': `🏴${'\u{E0067}'.repeat(20)}\u{E007F}`,
  'U+2028 (line break)': 'Ana\u2028x',
  'U+2029 (line break)': 'Ana\u2029x',
  'U+001B (control character)': '\u001B[2Jx',
  'U+009B (control character)': '\u009B2Jx',
  'U+007F (control character)': 'A\u007Fna',
  'U+D800 (half of a surrogate pair)': 'A\uD800na',
  'only invisible characters, such as U+200B': '\u200B \u200D\u00AD',
  'only invisible characters, such as U+2067': '\u2067\uFE0F\u2069',
}
const visible = [
  'Ana',
  'Müller & Søn, Ltd.',
  'e\u0301tude',
  'ship’s clock — 1968',
  '👩‍🚀 and 👍🏽 and 👩🏽‍🚀 and ❤️‍🔥 and 1️⃣',
  'می\u200Cخواهم',
  'क्\u200Dष',
  'שלום',
  'السعر ١٠',
  '日本の時計',
  'Zauber\u00ADflöte',
  'Auf\u200Clage',
  'שעון\u200F (1968)\u200E',
  'ساعة\u061C 10',
  '\u202A+44 20\u202C and \u2067שעון \u2066A\u2069\u2069',
  'അവന്\u200D',
  'A\u200Dna',
  'นาฬิกา\u200Bโบราณ',
  'No.\u2060\uFEFF5',
  '葛\u{E0100}飾',
  '🇪🇸 🏳️‍🌈 🏴‍☠️',
  'Whisky 🏴\u{E0067}\u{E0062}\u{E0073}\u{E0063}\u{E0074}\u{E007F}',
  '',
]

it('WIRE40 a hidden character is refused by name, in titles, names, tags and descriptions', () => {
  for (const [what, text] of Object.entries(hidden)) {
    expect(isVisibleText(text), what).toBe(false)
    const title = JSON.stringify({ title: text, tags: [], openingBid: 1, durationMs: 1 })
    expect(readHttpBody('createAuction', title), what).toMatchObject({
      ok: false,
      message: expect.stringContaining(what),
    })
    expect(detailsFault({ description: { en: text } })).toContain(what)
    expect(detailsFault({ provenance: [text] })).toContain(what)
    const buyer = { name: text, interests: [] }
    expect(readHttpBody('registerBuyer', JSON.stringify(buyer)), what).toMatchObject({ ok: false })
    const tagged = { name: 'Ana', interests: [text] }
    expect(readHttpBody('registerBuyer', JSON.stringify(tagged)), what).toMatchObject({ ok: false })
  }
})

it('WIRE40 what writing and emoji need is visible', () => {
  for (const text of visible) {
    expect(isVisibleText(text), text).toBe(true)
    expect(withHiddenReplaced(text, () => '?')).toBe(text)
    if (text === '') continue
    const name = readHttpBody('registerBuyer', JSON.stringify({ name: text, interests: [] }))
    expect(name, text).toMatchObject({ ok: true, body: { name: text } })
    expect(detailsFault({ description: `${text}\n${text}`, provenance: [text] }), text).toBeUndefined()
  }
})

it('WIRE40 hidden characters are replaced one by one, but for those that are kept', () => {
  expect(withHiddenReplaced('a\u3164b\u202Ec\n', () => '?')).toBe('a?b?c?')
  expect(withHiddenReplaced('a\u3164b\n\tc', (point) => `<${point.codePointAt(0)}>`, '\n\t')).toBe(
    'a<12644>b\n\tc',
  )
})

it('WIRE40 a soft hyphen or direction mark changes no tag and no search, and is refused in an address', () => {
  const buyer = { name: 'Ana', interests: ['Wand\u00ADuhr\u200F', 'wanduhr'] }
  expect(readHttpBody('registerBuyer', JSON.stringify(buyer))).toMatchObject({
    body: { interests: ['wanduhr'] },
  })
  const view = { id: 'a', title: 'Wand\u00ADuhr', tags: [], item: null }
  expect(matchWords('wanduhr')(searchTextOf(view as never))).toBe(true)
  expect(readHttpBody('setEndpoint', '{"url":"https://a.example/b\u00ADc"}').ok).toBe(false)
})

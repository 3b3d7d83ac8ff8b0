import { describe, expect, it } from 'vitest'
import { readHttpBody } from '../http/http-bodies.ts'
import { imageSideMax, imagesMax, languagesMax, provenanceMax } from '../limits.ts'
import { detailsFault, detailsOf } from './lot-details.ts'

const url = 'https://images.example/clock-1.jpg?width=800'
const whole = {
  description: { en: 'A *clock*.\n\nIt runs.', 'es-AR': 'Un reloj.' },
  images: [{ url, width: 800, height: 600, alt: 'Its face' }, { url }],
  provenance: ['John Harrison', 'Private collection, London'],
  estimate: { low: 100_000, high: 150_000 },
  wood: 'oak',
}

describe('SALE10 what a lot is', () => {
  it('is text, or details and facts', () => {
    for (const item of [null, 'A clock', {}, whole, { estimate: 'on request', description: 'A clock' }])
      expect(detailsFault(item), JSON.stringify(item)).toBeUndefined()
    const { wood: _, ...details } = whole
    expect(detailsOf(whole)).toEqual(details)
  })

  it.each([
    [5, 'it must be text'],
    ['a\u202Eb', 'it must be text'],
    [{ description: {} }, 'description must be text, or {language: text}'],
    [{ description: { en: 'A clock', 'en-a1': 'A clock' } }, 'description must be text, or {language: text}'],
    [{ description: { english: 'A clock' } }, 'description must be'],
    [{ description: { en: 'a\u202Eb' } }, 'description must be'],
    [
      {
        description: Object.fromEntries(
          Array.from({ length: languagesMax + 1 }, (_, at) => [`en-${100 + at}`, 'A']),
        ),
      },
      'description must be',
    ],
    [{ images: url }, 'images must be an array'],
    [{ images: [url] }, 'images.0 must be {url'],
    [
      { images: Array.from({ length: imagesMax + 1 }, () => ({ url })) },
      'images must be an array of at most',
    ],
    [{ images: [{ url }, { url, width: imageSideMax + 1 }] }, 'images.1.width must be an integer'],
    [{ images: [{ url, alt: 5 }] }, 'images.0.alt must be text'],
    [{ provenance: [''] }, 'provenance.0 must be text'],
    [{ provenance: Array.from({ length: provenanceMax + 1 }, () => 'A') }, 'provenance must be an array'],
    [{ estimate: { low: 2, high: 1 } }, 'estimate must be text, or {low, high}'],
    [{ estimate: { low: 0.5, high: 1 } }, 'estimate must be'],
  ])('%j is refused by name', (item, fault) => {
    expect(detailsFault(item)).toContain(fault)
    // Other auctions may have it, and show nothing of it.
    expect(detailsOf(item)).toEqual({})
  })

  it.each([
    'http://images.example/a.jpg',
    'javascript:alert(1)',
    'data:image/svg+xml,<svg/>',
    '//images.example/a.jpg',
    'https://ann:secret@images.example/a.jpg',
    'https://images.example/a b.jpg',
    'https://images.example/a.jpg" onerror="x',
    "https://images.example/'a.jpg",
    'https://images.example\\a.jpg',
    'https:///a.jpg',
    `https://images.example/${'a'.repeat(2_048)}`,
  ])('no image has the address %s', (address) => {
    expect(detailsFault({ images: [{ url: address }] })).toContain('images.0.url must be an https address')
  })

  it('is checked where a lot is added, and not in other auctions', () => {
    const terms = { title: 'Clock', openingBid: 100, durationMs: 1_000, item: { images: [url] } }
    expect(readHttpBody('createLot', JSON.stringify({ ...terms, lot: '1' }))).toMatchObject({
      ok: false,
      message: 'item must describe a lot: images.0 must be {url, width?, height?, alt?}',
    })
    expect(readHttpBody('createAuction', JSON.stringify(terms))).toMatchObject({ ok: true })
  })
})

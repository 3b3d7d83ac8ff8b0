/** Handlers that serve parts of a catalogue from its shared index. Source: docs/internals/spec.md ROOM1, ROOM2. */
import { gzipSync } from 'node:zlib'
import { LRUCache } from 'lru-cache'
import { cardsMax, readLotRanges } from '../../../protocol/auctions/lot-ranges.ts'
import type { CardPrices, CardTexts, CatalogueIndex } from '../../../protocol/sales/browsing.ts'
import { jsonAnswer } from '../http/answers.ts'
import { acceptsCoding } from '../http/compression.ts'
import type { Handlers } from '../http/route.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import type { Catalogues } from './catalogues.ts'

const cacheable = { 'Cache-Control': 'public, max-age=31536000, immutable', Vary: 'Accept-Encoding' }

/** The query's schema has checked the ranges. */
const readNumbers = (ranges: string): readonly string[] => readLotRanges(ranges, cardsMax) ?? []

export function browsingHandlers(catalogues: Catalogues) {
  const encoded = new LRUCache<string, HttpAnswer>({ maxSize: 16 * 1024 * 1024 })
  return {
    async searchLots({ cluster, query }, _, sale) {
      const index = await catalogues.read(sale, { cluster })
      return jsonAnswer(200, { summary: index.summary, lots: index.search(query) } satisfies CatalogueIndex)
    },
    async listLotPrices({ cluster, query }, _, sale) {
      const lots = (await catalogues.read(sale, { cluster })).pick(readNumbers(query.lots))
      return jsonAnswer(200, { lots: lots.map(({ prices }) => prices) } satisfies CardPrices)
    },
    async listLotTexts({ cluster, query, request }, _, sale) {
      const index = await catalogues.read(sale, { cluster })
      const list = (): CardTexts => ({ lots: index.pick(readNumbers(query.lots)).map(({ text }) => text) })
      if (sale.stage === 'draft' || query.version !== index.version) return jsonAnswer(200, list())
      if (!acceptsCoding(request, 'gzip')) return jsonAnswer(200, list(), cacheable)
      const key = `${sale.id} ${index.version} ${query.lots}`
      const known = encoded.get(key)
      if (known !== undefined) return known
      const plain = jsonAnswer(200, list(), { ...cacheable, 'Content-Encoding': 'gzip' })
      // A copy, because zlib's result holds on to a larger buffer.
      const answer = { ...plain, body: new Uint8Array(gzipSync(plain.body as string)) }
      encoded.set(key, answer, { size: answer.body.length + 1024 })
      return answer
    },
  } satisfies Partial<Handlers>
}

/** Serves everything public that a sale's page shows first, in one response. Source: docs/reference/spec.md ROOM11. */
import { hash } from 'node:crypto'
import { gzipSync } from 'node:zlib'
import { LRUCache } from 'lru-cache'
import { cardsMax } from '../../../protocol/auctions/lot-ranges.ts'
import type { FirstScreen } from '../../../protocol/sales/browsing.ts'
import type { Engine } from '../../engine/feature.ts'
import { jsonAnswer } from '../../engine/http/answers.ts'
import { acceptsCoding } from '../../engine/http/compression.ts'
import type { Handlers } from '../../engine/http/route.ts'
import type { HttpAnswer, HttpRequest } from '../../engine/transport/socket.ts'

const compressedKept = 64

export function firstScreenHandlers({ catalogues, findRoute }: Pick<Engine, 'catalogues' | 'findRoute'>) {
  const compressedByTag = new LRUCache<string, HttpAnswer>({ max: compressedKept })

  /** A cache must revalidate the response each time, so no guest sees an old price. */
  function answerPublicly(request: HttpRequest, screen: FirstScreen): HttpAnswer {
    // Every arrival changes the count of paddles, so guests could share nothing if the tag covered it.
    const content = JSON.stringify({ ...screen, sale: { ...screen.sale, paddles: undefined } })
    const tag = `"${hash('sha256', content, 'base64url')}"`
    const headers = { ETag: `W/${tag}`, 'Cache-Control': 'public, no-cache', Vary: 'Accept-Encoding' }

    if (request.header('if-none-match').includes(tag)) return { status: 304, headers, body: '' }
    if (!acceptsCoding(request, 'gzip')) return jsonAnswer(200, screen, headers)

    const known = compressedByTag.get(tag)
    if (known !== undefined) return known
    const plain = jsonAnswer(200, screen, { ...headers, 'Content-Encoding': 'gzip' })
    const answer = { ...plain, body: gzipSync(plain.body as string) }
    compressedByTag.set(tag, answer)
    return answer
  }

  return {
    async showFirstScreen(call, _, saleView) {
      const inner = { ...call, query: new URLSearchParams() }
      const [site, sale, index] = await Promise.all([
        findRoute('showSignInMethods').handle(inner, ''),
        findRoute('showSale').handle(inner, ''),
        catalogues.read(saleView),
      ])
      const refusal = [site, sale].find(({ status }) => status !== 200)
      if (refusal !== undefined) return refusal

      const screen: FirstScreen = {
        site: JSON.parse(site.body as string),
        sale: JSON.parse(sale.body as string),
        index: { summary: index.summary, lots: index.search({}) },
        cards: index.listFirstCards(cardsMax),
      }
      const { draft, hidden, permissions } = screen.sale
      const isPrivate = draft || hidden || permissions !== undefined
      return isPrivate ? jsonAnswer(200, screen) : answerPublicly(call.request, screen)
    },
  } satisfies Partial<Handlers>
}

/** Serves everything public that a sale's page shows first, in one response. Source: docs/internals/spec.md ROOM11. */
import { hash } from 'node:crypto'
import { gzipSync } from 'node:zlib'
import { LRUCache } from 'lru-cache'
import { cardsMax } from '../../../protocol/auctions/lot-ranges.ts'
import type { CatalogueSummary, FirstScreen } from '../../../protocol/sales/browsing.ts'
import { reads } from '../../../state-cluster/index.ts'
import type { Engine } from '../../engine/feature.ts'
import { jsonAnswer } from '../../engine/http/answers.ts'
import { acceptsCoding } from '../../engine/http/compression.ts'
import type { Handlers } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'

const screensKept = 64

/** A public screen, which serves every guest until one of its parts changes. */
interface SharedScreen {
  /** The site, the sale and its fundraising goal, serialised so that a change to any of them can be detected. */
  readonly heading: string
  /** The index makes a new summary after any change to a lot. */
  readonly summary: CatalogueSummary
  readonly tag: string
  readonly headers: HttpAnswer['headers']
  readonly compressed: HttpAnswer
}

/** A cache must revalidate the response each time, so no guest sees an old price. */
function shareScreen(screen: FirstScreen, heading: string, before: SharedScreen | undefined): SharedScreen {
  const { summary } = screen.index
  const tag = `"${hash('sha256', heading + JSON.stringify([screen.index, screen.cards]), 'base64url')}"`
  if (before?.tag === tag) return { ...before, summary }

  const headers = { ETag: `W/${tag}`, 'Cache-Control': 'public, no-cache', Vary: 'Accept-Encoding' }
  const plain = jsonAnswer(200, screen, { ...headers, 'Content-Encoding': 'gzip' })
  return { heading, summary, tag, headers, compressed: { ...plain, body: gzipSync(plain.body as string) } }
}

export function firstScreenHandlers({ catalogues, findRoute }: Pick<Engine, 'catalogues' | 'findRoute'>) {
  const sharedBySale = new LRUCache<string, SharedScreen>({ max: screensKept })

  return {
    async showFirstScreen(call, _, saleView) {
      const inner = { ...call, query: new URLSearchParams() }
      const [site, sale, index, giving] = await Promise.all([
        findRoute('showSignInMethods').handle(inner, ''),
        findRoute('showSale').handle(inner, ''),
        catalogues.read(saleView, call),
        call.cluster.read(reads.giving, { bookId: saleView.id }),
      ])
      const refusal = [site, sale].find(({ status }) => status !== 200)
      if (refusal !== undefined) return refusal

      const saleBody: FirstScreen['sale'] = JSON.parse(sale.body as string)
      const goal = giving?.goal ?? 0
      const buildScreen = (): FirstScreen => ({
        site: JSON.parse(site.body as string),
        sale: saleBody,
        ...(goal > 0 && { goal }),
        index: { summary: index.summary, lots: index.search({}) },
        cards: index.listFirstCards(cardsMax),
      })

      // Every arrival changes the count of paddles, so guests could share nothing if the tag covered it.
      const heading = site.body + JSON.stringify({ ...saleBody, paddles: 0, goal })
      let shared = sharedBySale.get(saleView.id)
      if (shared?.heading !== heading || shared.summary !== index.summary) {
        const screen = buildScreen()
        const { draft, hidden, permissions } = screen.sale
        if (draft || hidden || permissions !== undefined) return jsonAnswer(200, screen)
        shared = shareScreen(screen, heading, shared)
        sharedBySale.set(saleView.id, shared)
      }

      const { compressed, headers, tag } = shared
      if (call.request.header('if-none-match').includes(tag)) return { status: 304, headers, body: '' }
      return acceptsCoding(call.request, 'gzip') ? compressed : jsonAnswer(200, buildScreen(), headers)
    },
  } satisfies Partial<Handlers>
}

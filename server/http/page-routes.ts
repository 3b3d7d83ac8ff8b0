/**
 * Read-only handlers for the web pages: link previews, servers.
 *
 * Invariant: a seller's text is escaped before it enters HTML.
 * Source: The Open Graph protocol; docs/reference/spec.md PAGE1, PAGE2.
 */

import type { AuctionView } from '../../protocol/auction-view.ts'
import { type AuctionId, isId } from '../../protocol/ids.ts'
import { detailsOf } from '../../protocol/lot-details.ts'
import type { ServersBody, WatchersBody } from '../../protocol/page-answers.ts'
import { reads } from '../../state-cluster/index.ts'
import type { Admission } from '../auth/admission.ts'
import type { ServerConfig } from '../config.ts'
import { wireView } from '../frames.ts'
import { jsonAnswer, problemAnswer } from './answers.ts'
import type { Handlers } from './route.ts'

const summaryLength = 200

interface PageContext {
  readonly admission: Admission
  readonly config: ServerConfig
  readonly watchersOf: (auctionId: AuctionId) => Promise<number>
}

export function pageHandlers({ admission, config, watchersOf }: PageContext) {
  return {
    showConnection: ({ address, request }) => jsonAnswer(200, { address, ...admission.proxyOf(request) }),
    shareAuction: async ({ cluster, params, request }) => {
      const auctionId = params['id'] as AuctionId
      const view = isId(auctionId) ? await cluster.read(reads.auction, { auctionId }) : undefined
      if (view === undefined) return problemAnswer('auction_not_found')
      const headers = {
        'Content-Type': 'text/html; charset=utf-8',
        'Cache-Control': 'no-cache',
        'X-Content-Type-Options': 'nosniff',
        'Content-Security-Policy': "default-src 'none'; base-uri 'none'; frame-ancestors 'none'",
      }
      // Never the Host header: a client could poison a shared cache with it.
      const house = config.publicUrl ?? (request.path.endsWith('/') ? '../..' : '..')
      return { status: 200, headers, body: previewOf(wireView(view), house) }
    },
    countWatchers: async ({ cluster, params }) => {
      const auctionId = params['id'] as AuctionId
      const view = isId(auctionId) ? await cluster.read(reads.auction, { auctionId }) : undefined
      if (view === undefined) return problemAnswer('auction_not_found')
      // In sealed, Dutch and reverse auctions the number of rivals changes what one should bid.
      if (view.format !== 'english') return jsonAnswer(200, {} satisfies WatchersBody)
      return jsonAnswer(200, { watchers: await watchersOf(auctionId) } satisfies WatchersBody)
    },
    listServers: async ({ cluster }) => {
      const groups = cluster.status().groups.map(async ({ groupId, ready }) => {
        const known = ready ? (await cluster.read(reads.owners, { groupId })).servers : []
        const servers = known.map(({ auctions, serverId, standing }) => ({
          id: serverId,
          status: standing,
          auctions,
        }))
        return { group: groupId, ready, servers }
      })
      return jsonAnswer(200, { groups: await Promise.all(groups) } satisfies ServersBody)
    },
  } satisfies Partial<Handlers>
}

const escaped = (text: string): string => text.replace(/[&<>"']/g, (mark) => `&#${mark.charCodeAt(0)};`)

function previewOf({ id, item, title }: AuctionView, house: string): string {
  const { description = '', images } = detailsOf(item)
  const text = typeof description === 'string' ? description : (Object.values(description)[0] ?? '')
  const words = text
    .slice(0, 4 * summaryLength)
    .replace(/\]\([^)]*\)|[*`#[]/g, '')
    .replace(/\s+/g, ' ')
  const summary = [...words.trim()].slice(0, summaryLength).join('')
  const image = images?.[0]?.url ?? ''
  const page = escaped(`${house}/#/auction/${encodeURIComponent(id)}`)
  const graph = {
    type: 'website',
    title,
    description: summary,
    image: image.startsWith('/') ? house + image : image,
  }
  return [
    '<!doctype html>',
    '<meta charset="utf-8">',
    `<title>${escaped(title)}</title>`,
    `<meta name="description" content="${escaped(summary)}">`,
    ...Object.entries(graph)
      .filter(([, content]) => content !== '')
      .map(([name, content]) => `<meta property="og:${name}" content="${escaped(content)}">`),
    `<meta name="twitter:card" content="${image === '' ? 'summary' : 'summary_large_image'}">`,
    `<meta http-equiv="refresh" content="0; url=${page}">`,
    `<a href="${page}">${escaped(title)}</a>`,
  ].join('\n')
}

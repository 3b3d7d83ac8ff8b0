/**
 * The page behind a shared link. Messengers read its Open Graph tags, and browsers go on to the lot or the sale.
 * All users' text is escaped.
 *
 * Source: The Open Graph protocol; docs/internals/spec.md PAGE1.
 */
import { reads } from '../../../state-cluster/engine.ts'
import { firstGroup } from '../access/revoked.ts'
import type { ServerConfig } from '../config.ts'
import type { Call } from '../http/route.ts'
import type { HttpAnswer } from '../transport/socket.ts'

const summaryLength = 200

interface Shared {
  readonly page: 'auction' | 'sale'
  readonly id: string
  readonly title: string
  /** Markdown. */
  readonly text: string
  /** Without one, the preview shows the organisation's logo. */
  readonly image: string | undefined
}

const headers = {
  'Content-Type': 'text/html; charset=utf-8',
  'Cache-Control': 'no-cache',
  'X-Content-Type-Options': 'nosniff',
  'Content-Security-Policy': "default-src 'none'; base-uri 'none'; frame-ancestors 'none'",
}

const escaped = (text: string): string => text.replace(/[&<>"']/g, (mark) => `&#${mark.charCodeAt(0)};`)

/** The start of a Markdown text as one plain line, of at most `length` characters. */
export function summarise(markdown: string, length = summaryLength): string {
  const words = markdown
    .slice(0, 4 * length)
    .replace(/\]\([^)]*\)|[*`#[]/g, '')
    .replace(/\s+/g, ' ')
  return [...words.trim()].slice(0, length).join('')
}

export async function showLinkPreview(
  { cluster, request }: Call,
  { publicUrl }: ServerConfig,
  { id, image, page, text, title }: Shared,
): Promise<HttpAnswer> {
  const { settings } = await cluster.read(reads.house, { groupId: firstGroup(cluster) })
  // Never the Host header: a client could poison a shared cache with it.
  const site = publicUrl ?? '../'.repeat(request.path.split('/').length - 2).slice(0, -1)
  const address = escaped(`${site}/#/${page}/${encodeURIComponent(id)}`)
  const picture = image ?? settings.logo ?? ''
  const graph = {
    type: 'website',
    site_name: settings.organisationName ?? '',
    title,
    description: summarise(text),
    image: picture.startsWith('/') ? site + picture : picture,
  }
  const body = [
    '<!doctype html>',
    '<meta charset="utf-8">',
    `<title>${escaped(title)}</title>`,
    `<meta name="description" content="${escaped(graph.description)}">`,
    ...Object.entries(graph)
      .filter(([, content]) => content !== '')
      .map(([name, content]) => `<meta property="og:${name}" content="${escaped(content)}">`),
    `<meta name="twitter:card" content="${image === undefined ? 'summary' : 'summary_large_image'}">`,
    `<meta http-equiv="refresh" content="0; url=${address}">`,
    `<a href="${address}">${escaped(title)}</a>`,
  ].join('\n')
  return { status: 200, headers, body }
}

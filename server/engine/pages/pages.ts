/**
 * Serves the built web client from memory. API routes take precedence (http.ts), and the build precompresses
 * the files.
 *
 * A request path is only a key into a map of the files found at startup, so no path can escape the folder.
 * The Content Security Policy forbids everything that the pages do not need.
 * Source: RFC 9111; CSP Level 3; docs/internals/spec.md HTTP12.
 */
import { createHash } from 'node:crypto'
import { readdir, readFile } from 'node:fs/promises'
import { extname, join, sep } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { once } from 'es-toolkit'
import { acceptsCoding, type ContentCoding } from '../http/compression.ts'
import type { HttpAnswer, HttpRequest } from '../transport/socket.ts'
import { createVideoPolicy } from './video-policy.ts'

const contentTypes: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.json': 'application/json',
  '.webmanifest': 'application/manifest+json',
  '.svg': 'image/svg+xml',
  '.png': 'image/png',
  '.ico': 'image/x-icon',
  '.woff2': 'font/woff2',
  '.txt': 'text/plain; charset=utf-8',
}
/** The compressed copies that the build may put beside a file, smallest first. */
const codings = [
  { coding: 'br', suffix: '.br' },
  { coding: 'gzip', suffix: '.gz' },
] as const

/** Views of the web client that also have a short URL. */
const views = new Set(['/audit', '/verify', '/logs', '/reports'])

/** Files in the built web pages. With more, the server does not start. */
const filesMax = 1000
/** Total size of the built web pages. With more, the server does not start. */
const bytesMax = 64 * 1024 * 1024

/** `ownOrigins` are the deployment's servers. A page reads, listens and loads pictures there when its own has failed. */
function createPagePolicy(ownOrigins: readonly string[]): string {
  const socketOrigins = ownOrigins.map((origin) => origin.replace(/^http/, 'ws'))
  return [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self'",
    // Sellers may host the images of their lots anywhere.
    ["img-src 'self' data: https:", ...ownOrigins].join(' '),
    "font-src 'self'",
    ["connect-src 'self'", ...ownOrigins, ...socketOrigins].join(' '),
    // The video player.
    "frame-src 'self'",
    "manifest-src 'self'",
    "base-uri 'none'",
    "form-action 'self'",
    "frame-ancestors 'none'",
  ].join('; ')
}

interface Page {
  /** Returns the uncompressed bytes. */
  readonly read: () => Uint8Array
  readonly copies: readonly { readonly coding: ContentCoding; readonly bytes: Uint8Array }[]
  readonly etag: string
  readonly headers: Readonly<Record<string, string>>
}

export class PagesError extends Error {
  readonly code = 'pages_unusable'
  readonly retryable = false
}

/** Returns the response to a page request, or `undefined` if there is no page at its path. */
export type Pages = (request: HttpRequest, ownOrigins?: readonly string[]) => HttpAnswer | undefined

/**
 * Loads all files of a folder (at most 1,000 files and 64 MiB) and returns their GET handler. A directory
 * serves its `index.html`, and a missing folder serves nothing. Files under `assets/` have a hash in their
 * name and may be cached forever.
 */
export async function loadPages(folder: string): Promise<Pages> {
  return servePages(await readPages(folder))
}

async function readPages(folder: string): Promise<ReadonlyMap<string, Page>> {
  const files = new Map<string, Uint8Array>()
  let totalBytes = 0
  for (const name of await filesIn(folder)) {
    const bytes = await readFile(join(folder, name))
    totalBytes += bytes.length
    if (files.size >= filesMax || totalBytes > bytesMax)
      throw new PagesError(
        `${folder} is too large for a web page: at most ${filesMax} files of 64 MiB together`,
      )
    files.set(`/${name.split(sep).join('/')}`, bytes)
  }
  const pages = new Map<string, Page>()
  for (const [path, bytes] of files) {
    if (codings.some(({ suffix }) => path.endsWith(suffix))) continue
    const copies = codings.flatMap(({ coding, suffix }) => {
      const copy = files.get(path + suffix)
      return copy === undefined ? [] : [{ coding, bytes: copy }]
    })
    const page = pageOf(path, bytes, copies)
    pages.set(path, page)
    if (path.endsWith('/index.html')) pages.set(path.slice(0, -'index.html'.length), page)
  }
  return pages
}

function servePages(pages: ReadonlyMap<string, Page>): Pages {
  return (request, ownOrigins = []) => {
    const page = pages.get(request.path)
    if (page !== undefined)
      return answer(
        page === pages.get('/video/') ? withVideoPolicy(page, request) : withOrigins(page, ownOrigins),
        request,
      )
    if (views.has(request.path) && pages.has('/'))
      return {
        status: 308,
        headers: { Location: `./#${request.path}`, 'Cache-Control': 'no-cache' },
        body: '',
      }
    return pages.has(`${request.path}/`) ? folderAnswer(request.path) : undefined
  }
}

/**
 * Redirects a directory to its URL with a trailing slash, because a page's links are relative. The redirect
 * is relative too, because a proxy may add a path prefix.
 */
function folderAnswer(path: string): HttpAnswer {
  const name = path.slice(path.lastIndexOf('/') + 1)
  return { status: 308, headers: { Location: `./${name}/`, 'Cache-Control': 'no-cache' }, body: '' }
}

async function filesIn(folder: string): Promise<readonly string[]> {
  try {
    const entries = await readdir(folder, { recursive: true, withFileTypes: true })
    return entries
      .filter((entry) => entry.isFile())
      .map((entry) =>
        join(entry.parentPath, entry.name)
          .slice(folder.length)
          .replace(/^[\\/]+/, ''),
      )
      .sort()
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return []
    throw new PagesError(`cannot read the web page in ${folder}`, { cause: error })
  }
}

const keepBytes =
  (bytes: Uint8Array): Page['read'] =>
  () =>
    bytes

/** Nearly every client takes a compressed copy, so the much larger original is kept only once somebody has asked for it. */
const unzipOnDemand = (zipped: Uint8Array): Page['read'] => once(() => gunzipSync(zipped))

function pageOf(path: string, bytes: Uint8Array, copies: Page['copies']): Page {
  const extension = extname(path)
  const isHashed = path.startsWith('/assets/')
  const zipped = copies.find(({ coding }) => coding === 'gzip')
  return {
    read: zipped === undefined ? keepBytes(bytes) : unzipOnDemand(zipped.bytes),
    copies,
    etag: computeEtag(bytes),
    headers: {
      'Content-Type': contentTypes[extension] ?? 'application/octet-stream',
      'Cache-Control': isHashed ? 'public, max-age=31536000, immutable' : 'no-cache',
      'X-Content-Type-Options': 'nosniff',
      'Referrer-Policy': 'no-referrer',
      'Cross-Origin-Opener-Policy': 'same-origin',
      ...(extension === '.html' ? { 'Content-Security-Policy': createPagePolicy([]) } : {}),
    },
  }
}

function withOrigins(page: Page, ownOrigins: readonly string[]): Page {
  if (ownOrigins.length === 0 || page.headers['Content-Security-Policy'] === undefined) return page
  const policy = createPagePolicy(ownOrigins)
  // The policy is part of the tag, so that no cache keeps a page whose policy lacks a new server.
  const etag = computeEtag(page.etag + policy)
  return { ...page, etag, headers: { ...page.headers, 'Content-Security-Policy': policy } }
}

function computeEtag(content: Uint8Array | string): string {
  return createHash('sha256').update(content).digest('base64url').slice(0, 22)
}

function withVideoPolicy(page: Page, request: HttpRequest): Page {
  const policy = createVideoPolicy(new URLSearchParams(request.query).get('src') ?? '')
  return { ...page, headers: { ...page.headers, 'Content-Security-Policy': policy } }
}

function answer(page: Page, request: HttpRequest): HttpAnswer {
  const copy = page.copies.find(({ coding }) => acceptsCoding(request, coding))
  const etag = `"${page.etag}${copy ? `-${copy.coding}` : ''}"`
  const headers = {
    ...page.headers,
    ETag: etag,
    ...(page.copies.length === 0 ? {} : { Vary: 'Accept-Encoding' }),
    ...(copy ? { 'Content-Encoding': copy.coding } : {}),
  }
  const known = request
    .header('if-none-match')
    .split(',')
    .map((tag) => tag.trim().replace(/^W\//, ''))
  if (known.includes(etag)) return { status: 304, headers, body: '' }
  return { status: 200, headers, body: copy?.bytes ?? page.read() }
}
